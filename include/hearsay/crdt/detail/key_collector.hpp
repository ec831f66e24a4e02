// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <utility>

#include <hearsay/crdt/detail/process.hpp>

namespace hearsay::detail {

/// While it exists, a collector learns which keys of one set, map or record the calling thread changes.
/// Listeners need this, because a delta does not name the keys that it removes. The collectors of a thread
/// form a stack, because an update can update other objects.
class key_collector {
 public:
  /// Receives a key before its entry changes. `shown` is true if the key is in the container.
  using function = void (*)(void* to, const void* key, bool shown) noexcept;

  /// Calls `collect(to, ...)` for the keys of the container at this address.
  key_collector(const void* container, function collect, void* to) noexcept
      : container_(container), collect_(collect), to_(to), outer_(std::exchange(top(), this)) {}
  key_collector(const key_collector&) = delete;
  key_collector& operator=(const key_collector&) = delete;
  ~key_collector() { top() = outer_; }

  /// The collector of a container, or null.
  static const key_collector* of(const void* container) noexcept {
    const key_collector* each = top();
    while (each != nullptr && each->container_ != container) each = each->outer_;
    return each;
  }
  /// A container calls this before it changes the entry under a key.
  template <class Key>
  void touch(const Key& key, bool shown) const noexcept {
    collect_(to_, &key, shown);
  }

 private:
  static key_collector*& top() noexcept { return this_thread_state().top_collector; }

  const void* container_;
  function collect_;
  void* to_;
  key_collector* outer_;
};

}  // namespace hearsay::detail
