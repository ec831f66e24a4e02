// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <functional>
#include <utility>

#include <hearsay/crdt/concepts.hpp>
#include <hearsay/node/detail/fork.hpp>

namespace hearsay {

template <crdt T>
class shared;
namespace detail {
class presence_topic;
}

/// Keeps a listener subscribed. The listener is unsubscribed when the subscription is destroyed.
///
/// The destructor waits for a running call of the listener and then destroys the listener. To avoid a
/// deadlock, do not destroy a subscription while holding a lock that the listener takes, such as that of an
/// object which it reads. A listener may destroy its own subscription. The destructor does not wait then, and
/// the running call is the last one.
class [[nodiscard]] subscription {
 public:
  /// An empty subscription.
  subscription() = default;
  /// Takes over the listener of `other`, which becomes empty.
  subscription(subscription&& other) noexcept : end_(std::exchange(other.end_, nullptr)) {}
  /// Unsubscribes the current listener and takes over that of `other`, which becomes empty.
  subscription& operator=(subscription&& other) noexcept {
    subscription(std::move(other)).end_.swap(end_);
    return *this;
  }
  /// Unsubscribes the listener.
  ~subscription() {
    if (end_) end_();
  }

  /// Whether the subscription has a listener.
  explicit operator bool() const noexcept { return end_ != nullptr; }

 private:
  template <crdt T>
  friend class shared;
  friend class detail::presence_topic;
  explicit subscription(std::function<void()> end)
      : end_([end = std::move(end), here = detail::process_mark()] {
          if (!here.inherited()) end();
        }) {}

  std::function<void()> end_;
};

}  // namespace hearsay
