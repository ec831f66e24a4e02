// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <atomic>
#include <cstddef>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>

#include "transport/node/condition.hpp"
#include "transport/node/publisher.hpp"

namespace hearsay::transport {

/// Calls the callbacks of waits that have ended, one after the other. Unlike the calls of a listener, none of
/// them may be dropped: when the publisher's threads end, the thread that stops the node makes the rest.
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
  /// Closes the publisher, and makes the remaining calls. Requires that no `push` follows.
  void close(gossip::duration grace) noexcept;

 private:
  struct due_call {
    std::unique_ptr<callback> done;
    wait_result result;
  };

  bool call_next();

  const std::shared_ptr<publisher> out_;
  std::shared_ptr<detail::callback> caller_;
  std::atomic<std::size_t> reserved_ = 0;
  std::atomic<bool> closing_ = false;
  std::mutex mutex_;  // guards `due_`
  std::deque<due_call> due_;
};

}  // namespace hearsay::transport
