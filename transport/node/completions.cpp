// SPDX-License-Identifier: BSL-1.0
#include "transport/node/completions.hpp"

#include <fmt/format.h>

#include <stdexcept>
#include <utility>

namespace hearsay::transport {

void completions::start() {
  caller_ = out_->add_listener({}, [self = shared_from_this()] { self->call_due(); });
}

void completions::reserve() {
  if (reserved_ >= most)
    throw std::length_error(fmt::format(
        "{} callbacks of sync and catch_up are waiting already. Start the next wait when an earlier "
        "one has ended: it covers all updates before it",
        most));
  ++reserved_;
}

void completions::push(std::unique_ptr<callback> done, wait_result result) {
  const std::lock_guard lock(mutex_);
  due_.push_back({std::move(done), std::move(result)});
  caller_->post();
}

void completions::call_due() noexcept {
  std::unique_lock lock(mutex_);
  if (calling_ != std::thread::id()) return;
  calling_ = std::this_thread::get_id();
  for (; !due_.empty(); lock.lock()) {
    const due_call next = std::move(due_.front());  // is destroyed without the lock, too
    due_.pop_front();
    lock.unlock();
    --reserved_;
    out_->call_listener({}, [&] { (*next.done)(next.result); });
  }
  calling_ = {};
}

void completions::call_last() noexcept {
  if (const std::lock_guard lock(mutex_); calling_ == std::this_thread::get_id()) calling_ = {};
  call_due();
}

// A callback that tries again after each failure would otherwise overflow the stack once its node has
// stopped.
void completions::call_at_once(const callback& done, const wait_result& result) {
  thread_local std::size_t depth = 0;
  if (depth == deepest)
    throw std::logic_error(fmt::format(
        "the node has stopped, but {} callbacks in a row have called sync or catch_up again. Give up instead",
        deepest));
  ++depth;
  out_->call_listener({}, [&] { done(result); });
  --depth;
}

}  // namespace hearsay::transport
