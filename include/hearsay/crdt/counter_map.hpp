// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <hearsay/crdt/causal.hpp>
#include <hearsay/crdt/deadline.hpp>
#include <hearsay/crdt/detail/amount.hpp>
#include <hearsay/crdt/detail/erase_matching.hpp>
#include <hearsay/crdt/detail/print.hpp>
#include <hearsay/crdt/detail/stores/dot_map.hpp>
#include <hearsay/crdt/detail/stores/dot_sums.hpp>
#include <hearsay/crdt/replica.hpp>
#include <hearsay/crdt/report.hpp>
#include <hearsay/crdt/sorted_keys.hpp>
#include <hearsay/crdt/total_order.hpp>
#include <hearsay/crdt/type_name.hpp>

namespace hearsay {

/// The readable part of a counter_map. Below, n is the number of keys, and w that of the replicas that have
/// counted under a key.
template <class K>
class counter_map_contents : public sorted_keys<counter_map_contents<K>, K> {
  using store = detail::dot_map<K, detail::dot_sums>;

 public:
  /// The type of the keys.
  using key_type = K;
  /// Iterates over the entries as pairs of a key and its value, in unspecified order. Valid until the map
  /// changes.
  using const_iterator = typename store::const_iterator;
  /// The same as const_iterator, because entries cannot be changed in place.
  using iterator = const_iterator;

  /// The value under a key, or nothing if the key is not in the map. Throws std::overflow_error if concurrent
  /// changes took it out of the range of std::int64_t. O(1).
  std::optional<std::int64_t> get(const K& key) const { return value_of(store_.get(key)); }
  /// The same for text, without making a std::string.
  template <detail::text_for<K> Text>
  std::optional<std::int64_t> get(const Text& key) const {
    return value_of(store_.get(std::string_view(key)));
  }
  /// The value under a key, which is 0 if the key is not in the map. O(1).
  template <class Any = K>
  std::int64_t value(const Any& key) const {
    return get(key).value_or(0);
  }
  /// Whether the key is in the map. A counter that is back at 0 still is. O(1).
  template <class Any = K>
  bool contains(const Any& key) const {
    if constexpr (detail::text_for<Any, K>) {
      return store_.get(std::string_view(key)) != nullptr;
    } else {
      const K& wanted = key;
      return store_.get(wanted) != nullptr;
    }
  }
  /// The number of keys. O(1).
  std::size_t size() const noexcept { return store_.shown(); }
  /// Whether there are no keys. O(1).
  bool empty() const noexcept { return size() == 0; }

  /// An iterator to the first entry.
  const_iterator begin() const { return store_.begin(); }
  /// The end of the range.
  const_iterator end() const { return store_.end(); }

  /// Whether the content can be printed.
  static constexpr bool prints = detail::can_print<K>;
  /// Prints the entries as `{key: value}`, by ascending key.
  fmt::appender print(fmt::appender out) const requires prints { return detail::print_map(out, *this); }

 protected:
  store store_;

 private:
  friend sorted_keys<counter_map_contents, K>;
  const auto& entry_table() const noexcept { return store_.entry_table(); }

  static std::optional<std::int64_t> value_of(const detail::dot_sums* found) {
    return found == nullptr ? std::nullopt : std::optional(found->value());
  }
};

/// Counters by key: requests by user, stock by article, words. An erase cancels exactly the changes that it
/// has observed. None of them comes back, and no concurrent change is lost.
///
///     hearsay::replica alice, bob;
///     hearsay::counter_map<std::string> here, there;
///     there.merge(here.increment(alice, "apples", 5));
///     const auto gone = there.erase(bob, "apples");
///     here.increment(alice, "apples", 2);  // not seen by bob
///     here.merge(gone);                    // here.value("apples") == 2
///
/// The map keeps a sum for each key and each replica that has counted under it, about 80 bytes in memory. Its
/// size does not depend on the number of increments. Processes that follow each other continue the
/// same sums; see docs/operating/short-lived.md.
///
/// An erased key keeps a sum until its replica can no longer count on it unnoticed. A node removes its own
/// erased sums within about an hour, and those of processes that have stopped in good order. Those of a
/// process that has crashed stay, unless `gossip::options::keep_removals` is set.
///
/// **Deadlines.** The first increment under a key can give it a deadline, which later ones do not change.
/// When it has passed, the key ends, and the next increment begins anew: a window of a rate limit.
///
///     requests.increment(me, user, 1, me.time().after(1min));
///
/// `K` must have a total order (total_order.hpp), be serializable with cereal, and move without throwing.
template <class K>
class counter_map : public causal<counter_map<K>, counter_map_contents<K>> {
  static_assert(detail::require_key<K>());

 public:
  /// See hearsay::reports_changes.
  using reports_changes = counter_map;

  /// Adds `amount`, a value of any integer type. Returns the delta, which is bottom if `amount` is 0. Throws
  /// std::invalid_argument if `amount` is negative, and std::overflow_error if the value would leave the
  /// range of std::int64_t. O(log w). Strong exception guarantee. `until` counts if the key is not in the
  /// map.
  counter_map increment(replica& by, K key, detail::amount amount = 1, deadline until = {}) {
    return count(by, std::move(key), amount.value, false, until);
  }
  /// Adds 1 under a key that ends at a deadline.
  counter_map increment(replica& by, K key, deadline until) {
    return increment(by, std::move(key), 1, until);
  }
  /// Subtracts `amount`. Otherwise the same as `increment`.
  counter_map decrement(replica& by, K key, detail::amount amount = 1, deadline until = {}) {
    return count(by, std::move(key), amount.value, true, until);
  }

  /// Erases a key. Returns the delta, which is bottom if the key is not in the map. O(w). Strong exception
  /// guarantee.
  counter_map erase(replica&, const K& key) {
    counter_map delta;
    this->store_.erase(key, delta.context_, delta.store_);
    return report(*this, std::move(delta));
  }

  /// Erases the keys for which `matches(key, value)` or `matches(entry)` is true. Returns the delta. O(n)
  /// plus the calls of `erase`. `matches` must not change the map. If it throws, nothing has changed.
  template <class Matches>
  counter_map erase_if(replica& by, Matches&& matches) {
    return detail::erase_matching<K>(*this, matches, [&](const K& key) { return erase(by, key); });
  }

  /// Erases all keys. Returns the delta, which is bottom if there are none. O(n). Strong exception guarantee.
  counter_map clear(replica&) {
    counter_map delta;
    this->store_.clear(delta.context_, delta.store_);
    return report(*this, std::move(delta));
  }

 private:
  counter_map count(replica& by, K key, std::uint64_t amount, bool down, deadline until) {
    counter_map delta;
    if (amount == 0) return delta;
    detail::journal::require_sendable<3>(this, key);
    const auto count_on = [&](auto& cell, auto& news) {
      return cell.count_on(by, amount, down, delta.context_, news);
    };
    if (!this->store_.amend(key, delta.store_, count_on)) {
      this->store_.edit(std::move(key), delta.context_, delta.store_, [&](auto& cell, auto& news) {
        cell.count(this->context_, by, amount, down, until, delta.context_, news);
      });
    }
    detail::report_in_place(*this, delta);
    return delta;
  }
};

template <class K>
struct name_of<counter_map<K>> {
  static std::string get() { return "counter_map<" + type_name<K>() + ">"; }
};

}  // namespace hearsay
