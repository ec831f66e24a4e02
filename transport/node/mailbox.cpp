// SPDX-License-Identifier: BSL-1.0
#include "transport/node/mailbox.hpp"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <system_error>
#include <utility>

#include <hearsay/gossip/engine.hpp>

#include "transport/system/calls.hpp"
#include "transport/system/system.hpp"

namespace hearsay::transport {

mailbox::mailbox() {
  const auto [from, to] = open_pipe();
  if (from < 0) throw std::system_error(errno, std::generic_category(), "cannot create a pipe for the node");
  receiver_ = detail::descriptor(from);
  sender_ = detail::descriptor(to);
}

bool mailbox::run(const work& what) {
  std::unique_lock lock(mutex_);
  if (closed_) return false;
  call request{&what};
  calls_.push_back(&request);
  signal();
  changed_.wait(lock, [&] { return request.done; });
  if (request.error) std::rethrow_exception(request.error);
  return true;
}

void mailbox::touched(const std::shared_ptr<gossip::object>& object) {
  const std::lock_guard lock(mutex_);
  const instant now = steady_now();
  if (updates_.objects.empty()) updates_.since = now;
  updates_.objects.insert(object);
  if (!closed_ && wakes_at_ > std::max(now, collects_until_)) signal();
}

void mailbox::take_updates(gossip::engine& engine) {
  std::unique_lock lock(mutex_);
  const updates made = std::exchange(updates_, {});
  lock.unlock();
  tell(made, engine);
}

void mailbox::tell(const updates& made, gossip::engine& engine) {
  for (const auto& object : made.objects) engine.touched(object, made.since);
}

void mailbox::wake() {
  const std::lock_guard lock(mutex_);
  if (!closed_) signal();
}

void mailbox::notify() {
  const std::lock_guard lock(mutex_);
  ++activity_;
  changed_.notify_all();
}

bool mailbox::wait_for(time_limit timeout, const std::function<bool()>& holds) {
  const auto deadline = std::chrono::steady_clock::now() + timeout.value();
  std::unique_lock lock(mutex_);
  for (;;) {
    const std::uint64_t seen = activity_;
    const bool last = closed_;
    lock.unlock();
    if (holds()) return true;
    if (last) return false;
    lock.lock();
    if (!changed_.wait_until(lock, deadline, [&] { return activity_ != seen || closed_; })) return false;
  }
}

void mailbox::stop() {
  const std::lock_guard lock(mutex_);
  stopping_ = true;
  if (!closed_) signal();
}

bool mailbox::closed() {
  const std::lock_guard lock(mutex_);
  return closed_;
}

std::exception_ptr mailbox::error() {
  const std::lock_guard lock(mutex_);
  return error_;
}

mailbox::letters mailbox::take(gossip::engine& engine) {
  letters found;
  updates made;
  std::vector<call*> calls;
  {
    const std::lock_guard lock(mutex_);
    if (std::exchange(signalled_, false)) {
      for (char byte = 0; ::read(receiver_.get(), &byte, 1) < 0 && errno == EINTR;) {
      }
    }
    made = std::exchange(updates_, {});
    calls.swap(calls_);
    found = {!made.objects.empty(), stopping_};
  }
  tell(made, engine);
  if (!calls.empty()) answer(calls, engine);
  return found;
}

void mailbox::answer(const std::vector<call*>& calls, gossip::engine& engine) {
  for (call* each : calls) {
    try {
      (*each->what)(engine);
    } catch (...) {
      each->error = std::current_exception();
    }
  }
  const std::lock_guard lock(mutex_);
  for (call* each : calls) each->done = true;
  changed_.notify_all();
}

gossip::instant mailbox::sleep(instant until, instant collects_until) {
  const std::lock_guard lock(mutex_);
  if (!updates_.objects.empty()) until = std::min(until, std::max(updates_.since, collects_until));
  collects_until_ = collects_until;
  wakes_at_ = until;
  return until;
}

void mailbox::wake_up() {
  const std::lock_guard lock(mutex_);
  wakes_at_ = {};
}

void mailbox::close(gossip::engine& engine, std::exception_ptr error) {
  std::vector<call*> calls;
  {
    const std::lock_guard lock(mutex_);
    error_ = std::move(error);
    closed_ = true;
    calls.swap(calls_);
  }
  answer(calls, engine);
  sender_ = detail::descriptor();
  receiver_ = detail::descriptor();
}

void mailbox::signal() {
  if (std::exchange(signalled_, true)) return;
  while (::write(sender_.get(), "", 1) < 0 && errno == EINTR) {
  }
}

}  // namespace hearsay::transport
