// SPDX-License-Identifier: BSL-1.0
#include "transport/node/executor.hpp"

#include <algorithm>
#include <exception>
#include <utility>

#include "transport/system/system.hpp"

bool hearsay::detail::callback::post() noexcept { return threads_->post(*this); }
void hearsay::detail::callback::end() noexcept { threads_->end(*this); }

namespace hearsay::transport {
namespace {

constexpr auto idle_time = std::chrono::seconds(5);

}  // namespace

executor::~executor() {
  // A callback that destroyed the node leaves its thread here. This may be that thread, which cannot join
  // itself.
  for (std::thread& each : ended_) each.detach();
}

std::shared_ptr<detail::callback> executor::add(std::function<void()> call) {
  auto made = std::make_shared<task>(shared_from_this());
  const std::lock_guard held(mutex_);
  made->ended_ = closed_;
  if (closed_) return made;
  made->position_ = others_.insert(others_.end(), made);
  made->call_ = std::move(call);
  return made;
}

bool executor::post(task& job) noexcept {
  const std::lock_guard held(mutex_);
  if (job.ended_ || closed_) return false;
  if (job.due_++ == 0 && !job.in_use()) {
    due_.splice(due_.end(), others_, job.position_);
    provide_thread();
  }
  return true;
}

void executor::provide_thread() noexcept {
  if (idle_ > 0) return work_.notify_one();
  if (starting_) return;  // the new thread calls this again if it leaves work
  auto fresh = threads_.end();
  try {
    fresh = threads_.emplace(threads_.end());
    *fresh = start_quiet_thread([self = shared_from_this(), fresh] { self->serve(fresh); });
    starting_ = true;
  } catch (const std::exception&) {
    // No thread could be started. The work waits for a running thread or for the next post.
    if (fresh != threads_.end()) threads_.erase(fresh);
  }
}

void executor::serve(std::list<std::thread>::iterator own) noexcept {
  lock held(mutex_);
  starting_ = false;
  for (;;) {
    ++idle_;
    const bool found = work_.wait_for(held, idle_time, [&] { return closed_ || !due_.empty(); });
    --idle_;
    if (!found || closed_) break;
    const std::shared_ptr<task> job = due_.front();
    others_.splice(others_.end(), due_, job->position_);
    if (!due_.empty()) provide_thread();
    --job->due_;
    job->running_on_ = std::this_thread::get_id();
    ++running_;
    held.unlock();
    try {
      job->call_();
    } catch (...) {
    }
    held.lock();
    --running_;
    if (job->ended_) {
      destroy_call(held, *job);
    } else {
      job->running_on_ = {};
      if (job->due_ > 0) due_.splice(due_.end(), others_, job->position_);
    }
    progress_.notify_all();
  }
  std::list<std::thread> before;
  before.swap(ended_);
  ended_.splice(ended_.end(), threads_, own);
  progress_.notify_all();
  held.unlock();
  for (std::thread& each : before) each.join();
}

void executor::end(task& job) noexcept {
  lock held(mutex_);
  if (!job.ended_) drop(held, job);
  progress_.wait(held, [&] { return !job.in_use() || job.running_on_ == std::this_thread::get_id(); });
}

void executor::drop(lock& held, task& job) noexcept {
  job.ended_ = true;
  const bool waits = job.due_ > 0 && !job.in_use();
  const std::shared_ptr<task> kept = std::move(*job.position_);
  (waits ? due_ : others_).erase(job.position_);
  if (!job.in_use()) destroy_call(held, job);  // otherwise the thread that runs the call destroys it
}

void executor::destroy_call(lock& held, task& job) noexcept {
  job.running_on_ = std::this_thread::get_id();
  held.unlock();  // the destructor of the function may call this executor
  job.call_ = nullptr;
  held.lock();
  job.running_on_ = {};
  progress_.notify_all();
}

void executor::drain(std::chrono::nanoseconds grace) noexcept {
  lock held(mutex_);
  if (!closed_) progress_.wait_for(held, grace, [&] { return due_.empty() && running_ <= own_threads(); });
}

void executor::close(std::chrono::nanoseconds grace) noexcept {
  drain(grace);
  lock held(mutex_);
  closed_ = true;
  work_.notify_all();
  while (!due_.empty() || !others_.empty()) drop(held, *(due_.empty() ? others_ : due_).front());
}

void executor::join() noexcept {
  lock held(mutex_);
  progress_.wait(held, [&] { return threads_.size() == own_threads(); });
  std::list<std::thread> last;
  last.swap(ended_);
  held.unlock();
  for (std::thread& each : last) each.join();
}

std::size_t executor::own_threads() const {
  return static_cast<std::size_t>(
      std::ranges::count(threads_, std::this_thread::get_id(), &std::thread::get_id));
}

}  // namespace hearsay::transport
