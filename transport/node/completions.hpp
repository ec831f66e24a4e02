// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <atomic>
#include <cstddef>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <thread>
#include <utility>

#include "transport/node/condition.hpp"
#include "transport/node/publisher.hpp"

namespace hearsay::transport {

/// Calls the callbacks of waits that have ended, one after the other. Unlike the calls of a listener, none of
/// them may be dropped, so they also run after the publisher has closed.
class completions : public std::enable_shared_from_this<completions> {
 public:
  using callback = std::function<void(const wait_result&)>;

  /// The most callbacks that wait for their result or for their call.
  static constexpr std::size_t most = 100'000;
  /// How deeply `call_at_once` may be nested.
  static constexpr std::size_t deepest = 16;

  explicit completions(std::shared_ptr<publisher> out) : out_(std::move(out)) {}

  /// Call this once, before all else.
  void start();
  /// Makes room for one `push`. Throws `std::length_error` if there is none. For one thread at a time.
  void reserve();
  /// Has the callback called and destroyed on a thread of the publisher.
  void push(std::unique_ptr<callback> done, wait_result result);
  /// Calls it on this thread, for a node that has stopped. Throws `std::logic_error` beyond `deepest`.
  void call_at_once(const callback& done, const wait_result& result);
  /// Makes the calls that are due. If a callback is running, its thread makes them after it instead.
  void call_due() noexcept;
  /// The same for the destructor of the node, after the publisher's other threads have ended. If a callback
  /// destroys the node, the others run within it, since what they use may be gone when it returns.
  void call_last() noexcept;

 private:
  struct due_call {
    std::unique_ptr<callback> done;
    wait_result result;
  };

  const std::shared_ptr<publisher> out_;
  std::shared_ptr<detail::callback> caller_;
  std::atomic<std::size_t> reserved_ = 0;
  std::mutex mutex_;  // guards everything below
  std::deque<due_call> due_;
  std::thread::id calling_;  // the thread that is in `call_due`
};

}  // namespace hearsay::transport
