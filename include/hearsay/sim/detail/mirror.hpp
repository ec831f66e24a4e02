// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <concepts>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <utility>
#include <variant>
#include <vector>

#include <hearsay/gossip/news.hpp>
#include <hearsay/gossip/object.hpp>
#include <hearsay/sim/mutex.hpp>

namespace hearsay::sim::detail {

/// A copy of an object that a program keeps from `watch`.
template <class T>
class mirror {
 public:
  explicit mirror(watch_options options) : options_(options) {}

  /// The listener.
  void operator()(const news<T>& told) {
    for (const auto& each : told.entries) {
      const auto before = entries_.find(each.key);
      if (options_.old &&
          (before == entries_.end() ? each.old.has_value() : !each.old || !same(*each.old, before->second)))
        wrong_old_ = true;
      if constexpr (ordered) std::erase(order_, each.key);
    }
    if (told.again) entries_.clear(), order_.clear();
    for (const auto& each : told.entries) {
      each.value ? void(entries_.insert_or_assign(each.key, *each.value)) : void(entries_.erase(each.key));
      if (ordered && each.value) {
        const auto position = static_cast<std::ptrdiff_t>((std::min)(each.position, order_.size()));
        order_.insert(order_.begin() + position, each.key);
      }
    }
  }

  /// Says how the copy differs from a state. Null if it does not.
  const char* difference(const T& state) const {
    std::vector<key> keys;
    keyed::for_each_key(state, [&](const key& each) { keys.push_back(each); });
    if (wrong_old_) return "watch has reported a wrong old value";
    if (keys.size() != entries_.size()) return "a copy that is kept from watch has another size";
    if constexpr (ordered) {
      if (keys != order_) return "a copy that is kept from watch has another order";
    }
    for (const key& each : keys) {
      const auto found = entries_.find(each);
      if (found == entries_.end() || !same(found->second, *keyed::get(state, each)))
        return "a copy that is kept from watch has another entry";
    }
    return nullptr;
  }

 private:
  using keyed = hearsay::detail::keyed<T>;
  using key = typename keyed::key;
  static constexpr bool ordered = requires(const T& state, const key& id) { keyed::position(state, id); };

  template <class Value>
  static bool same(const Value& a, const Value& b) {
    if constexpr (keeps_tombstones<Value>) {  // a node removes tombstones without a call of its listeners
      Value first = a, second = b;
      for (Value* const each : {&first, &second}) each->forget_tombstones({UINT64_MAX});
      return first == second;
    } else if constexpr (register_value<Value>) {
      return hearsay::detail::same(a, b);
    } else if constexpr (std::equality_comparable<Value>) {
      return a == b;
    } else if constexpr (hearsay::detail::printable<Value>) {  // the contents of a nested value
      return fmt::to_string(a) == fmt::to_string(b);
    } else {
      return true;
    }
  }
  template <class... Fields>
  static bool same(const std::variant<Fields...>& a, const std::variant<Fields...>& b) {
    return [&]<std::size_t... I>(std::index_sequence<I...>) {
      return ((a.index() == I && b.index() == I && same(std::get<I>(a), std::get<I>(b))) || ...);
    }
    (std::index_sequence_for<Fields...>());
  }

  watch_options options_;
  std::map<key, typename keyed::value, hearsay::detail::ascending> entries_;
  std::vector<key> order_;
  bool wrong_old_ = false;
};

/// Two listeners of `watch`. One is called at once, and the other one is slow.
template <class T>
struct watchers {
  explicit watchers(auto&) {}
  const char* difference(const T&) { return nullptr; }
};
template <hearsay::detail::has_keys T>
class watchers<T> {
 public:
  explicit watchers(gossip::replicated<T, mutex>& of) : of_(of) {
    of.watch(std::ref(quick_));
    of.subscribe(inbox_, [this] { return woken_ = true; });
  }
  /// Call this under the lock, with the current state. The slow listener runs at every third call.
  const char* difference(const T& state) {
    if (const char* const found = quick_.difference(state)) return found;
    if (++reads_ % 3 != 0) return nullptr;
    if (std::exchange(woken_, false)) of_.deliver(*inbox_, slow_);
    return slow_.difference(state);
  }

 private:
  gossip::replicated<T, mutex>& of_;
  mirror<T> quick_{watch_options{}}, slow_{watch_options{.old = true}};
  std::shared_ptr<gossip::watch_inbox<T>> inbox_ =
      std::make_shared<gossip::watch_inbox<T>>(watch_options{.old = true});
  bool woken_ = false;
  std::size_t reads_ = 0;
};

/// The same for a `document`: two copies in plain JSON that follow its patches.
template <class T>
requires requires(const T& state) { state.whole_patch(); }
class watchers<T> {
 public:
  explicit watchers(gossip::replicated<T, mutex>& of) : of_(of) {
    of.subscribe(quick_.inbox, [this] { return of_.deliver(*quick_.inbox, quick_), true; });
    of.subscribe(slow_.inbox, [this] { return woken_ = true; });
  }
  const char* difference(const T& state) {
    const bool both = ++reads_ % 3 == 0;
    if (both && std::exchange(woken_, false)) of_.deliver(*slow_.inbox, slow_);
    const auto right = state.get().dump();
    const bool equal = quick_.plain.dump() == right && (!both || slow_.plain.dump() == right);
    return equal ? nullptr : "a copy that follows the patches has another value";
  }

 private:
  struct follower {
    void operator()(typename gossip::copy_inbox<T>::news& news) { plain.patch_inplace(news.patch(copy)); }

    std::shared_ptr<gossip::copy_inbox<T>> inbox = std::make_shared<gossip::copy_inbox<T>>();
    T copy;
    typename T::json plain;
  };

  gossip::replicated<T, mutex>& of_;
  follower quick_, slow_;
  bool woken_ = false;
  std::size_t reads_ = 0;
};

}  // namespace hearsay::sim::detail
