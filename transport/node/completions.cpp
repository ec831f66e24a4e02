// SPDX-License-Identifier: BSL-1.0
#include "transport/node/completions.hpp"

#include <fmt/format.h>

#include <stdexcept>
#include <utility>

namespace hearsay::transport {

void completions::start() {
  caller_ = out_->add_listener({}, [self = shared_from_this()] {
    if (!self->closing_) self->call_next();
  });
}

void completions::reserve() {
  if (reserved_ >= most)
    throw std::length_error(fmt::format(
        "hearsay: {} callbacks of sync and catch_up are waiting already. Start the next wait when an earlier "
        "one has ended: it covers all updates before it",
        most));
  ++reserved_;
}

void completions::push(std::unique_ptr<callback> done, wait_result result) {
  const std::lock_guard lock(mutex_);
  due_.push_back({std::move(done), std::move(result)});
  caller_->post();
}

bool completions::call_next() {
  std::unique_lock lock(mutex_);
  if (due_.empty()) return false;
  const due_call next = std::move(due_.front());
  due_.pop_front();
  lock.unlock();
  --reserved_;
  out_->call_listener({}, [&] { (*next.done)(next.result); });
  return true;
}

// A callback that tries again after each failure would otherwise overflow the stack once its node has
// stopped.
void completions::call_at_once(const callback& done, const wait_result& result) {
  thread_local std::size_t depth = 0;
  if (depth == deepest)
    throw std::logic_error(
        fmt::format("hearsay: the node has stopped, but {} callbacks in a row have called sync or catch_up "
                    "again. Give up "
                    "instead",
                    deepest));
  const auto out = out_;  // the callback may destroy the node
  ++depth;
  out->call_listener({}, [&] { done(result); });
  --depth;
}

void completions::close(gossip::duration grace) noexcept {
  closing_ = true;
  out_->close(grace);  // waits for the callback that runs
  while (call_next()) {
  }
}

}  // namespace hearsay::transport
