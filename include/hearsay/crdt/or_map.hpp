// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <exception>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/crdt/causal.hpp>
#include <hearsay/crdt/detail/erase_matching.hpp>
#include <hearsay/crdt/detail/print.hpp>
#include <hearsay/crdt/detail/stores/dot_map.hpp>
#include <hearsay/crdt/optional_copy.hpp>
#include <hearsay/crdt/replica.hpp>
#include <hearsay/crdt/report.hpp>
#include <hearsay/crdt/sorted_keys.hpp>
#include <hearsay/crdt/total_order.hpp>
#include <hearsay/crdt/type_name.hpp>

namespace hearsay {

/// The readable part of an or_map: its keys and the contents of their values.
template <class K, class V>
class or_map_contents : public sorted_keys<or_map_contents<K, V>, K> {
  static_assert(
      detail::causal_type<V> || !detail::has_merge<V>,
      "hearsay: the values of an or_map have to be causal types, which an erase can take apart. Use a "
      "counter_map or an or_counter instead of another counter, an lww_field instead of an lww_register, "
      "an or_set instead of a g_set, an or_map instead of an lww_map, and a record instead of a product");
  static_assert(detail::has_merge<V>,
                "hearsay: the values of an or_map have to be causal types, not plain values or structs. Use "
                "record<T> for a struct of causal types, and lww_field<T> or an lww_map for a plain value");

 public:
  /// The type of the keys.
  using key_type = K;
  /// Iterates over the entries as pairs of references, in unspecified order. Valid until the map changes.
  using const_iterator = typename detail::dot_map<K, V>::const_iterator;
  /// The same as const_iterator, because entries cannot be changed in place.
  using iterator = const_iterator;

  /// The contents under a key, or null. Valid until the map changes. O(1).
  const typename V::contents* get(const K& key) const& HEARSAY_LIFETIME_BOUND { return store_.get(key); }
  /// The same for text, without making a std::string.
  template <detail::text_for<K> Text>
  const typename V::contents* get(const Text& key) const& HEARSAY_LIFETIME_BOUND {
    return store_.get(std::string_view(key));
  }
  /// A copy, because a pointer would outlive a temporary map.
  template <class Any = K>
  optional_copy<typename V::contents> get(const Any& key) const&& {
    return optional_copy<typename V::contents>(std::as_const(*this).get(key));
  }
  /// Whether the key is in the map. O(1).
  bool contains(const K& key) const { return get(key) != nullptr; }
  /// The same for text, without making a std::string.
  template <detail::text_for<K> Text>
  bool contains(const Text& key) const {
    return get(key) != nullptr;
  }
  /// The number of keys. O(1).
  std::size_t size() const noexcept { return store_.shown(); }
  /// Whether there are no keys. O(1).
  bool empty() const noexcept { return size() == 0; }

  /// An iterator to the entry with a key, or `end()` if it is not there. O(1).
  const_iterator find(const K& key) const& { return store_.at(key); }
  /// The same for text, without making a std::string.
  template <detail::text_for<K> Text>
  const_iterator find(const Text& key) const& {
    return store_.at(std::string_view(key));
  }
  /// The iterator would outlive a temporary.
  template <class Any>
  void find(const Any&) const&& = delete;

  /// An iterator to the first entry.
  const_iterator begin() const { return store_.begin(); }
  /// The end of the range.
  const_iterator end() const { return store_.end(); }

  /// Whether the content can be printed.
  static constexpr bool prints = detail::can_print<K, V>;
  /// Prints the entries as `{key: value}`, by ascending key.
  fmt::appender print(fmt::appender out) const requires prints { return detail::print_map(out, *this); }

 protected:
  detail::dot_map<K, V> store_;

 private:
  friend sorted_keys<or_map_contents, K>;
  const auto& entry_table() const noexcept { return store_.entry_table(); }
};

/// A map whose values are causal types: or_set, rw_set, mv_register, ew_flag, dw_flag, lww_field, or_counter,
/// resettable_counter, counter_map, text, list, record, or another or_map, nested to any depth. An erase
/// removes only what its replica has observed. A concurrent update survives, without the erased content,
/// unless the value is a `record` with `required` members.
///
///     hearsay::replica alice, bob;
///     hearsay::or_map<std::string, hearsay::or_set<std::string>> here, there;
///     here.update(alice, "fruit", [&](auto& fruit) { fruit.add(alice, "apple"); });
///     there.merge(here);
///     const auto gone = there.erase(bob, "fruit");
///     here.update(alice, "fruit", [&](auto& fruit) { fruit.add(alice, "pear"); });
///     here.merge(gone);  // here.get("fruit") holds only the pear
///
/// A key is in the map as long as its value is not empty. Empty values leave nothing behind. All values share
/// the causal context of the map (ORMap of Almeida, Shoker and Baquero, "Delta State Replicated Data Types",
/// 2018). The map therefore exposes only the `contents` of a value, which has all functions of `V` that read
/// it. Comparison, merge and encoding need a context, so `contents` has none of these.
///
/// `K` must have a total order (total_order.hpp), be serializable with cereal, and move without throwing.
/// Below, n is the number of keys.
template <class K, class V>
class or_map : public causal<or_map<K, V>, or_map_contents<K, V>> {
  static_assert(detail::require_key<K>());

 public:
  /// See hearsay::reports_changes.
  using reports_changes = or_map;

  /// Changes the value under a key. `f(value)` calls mutators of `V`, and returns nothing. If the key is new,
  /// the value is empty. Returns the delta of the map. O(1) plus the cost of the mutators.
  ///
  /// `f` can read the map, but its mutators throw std::logic_error meanwhile. Exceptions of `f` are passed
  /// on, and what it has changed before stays. Mutators of hearsay change nothing if they throw. (`f` may
  /// also return the delta of the value. It has to if `V` is a type of your own that does not report its
  /// changes; see hearsay::report.) A record with `required` members that is not in the map is created as by
  /// `put`. The value is built in its final place, in the map and in the delta, which halves the time.
  ///
  /// While `f` runs, the map may show this value as an empty one, and assigning or encoding the map throws
  /// std::logic_error, too. The same holds for a list, a tree, a record and a `lexicographic`.
  template <class F>
  or_map update([[maybe_unused]] replica& by, K key, F&& f) {
    if constexpr (detail::has_required<V>) {  // a new record must not inherit the remains of an erased one
      if (!this->contains(key)) return put(by, std::move(key), f);
    }
    return edit(std::move(key), [&](V& value, V& news, const auto& most, const auto& name) {
      return detail::causal_access::change(value, *this, news, f, most, name);
    });
  }

  /// Erases a key and updates it in one step. The new value is exactly what `f` makes of an empty one, apart
  /// from concurrent updates. Returns the delta. O(m) for an old value with m dots. The rules for `f` are
  /// those of `update`, but if it throws, the old value stays.
  template <class F>
  or_map put(replica&, K key, F&& f) {
    return edit(std::move(key), [&](V& value, V& news, const auto& most, const auto& name) {
      V old = value, erased;
      if constexpr (detail::lasts<V>) {
        store_of(value).cancel(context_of(erased), store_of(erased));
      } else {
        value = V();
        context_of(erased) = dots_of(old);
      }
      std::exception_ptr failure;
      try {
        failure = detail::causal_access::change(value, *this, news, f, most, name, true);
      } catch (...) {
        value = std::move(old);
        throw;
      }
      if constexpr (detail::has_required<V>) {
        if (!failure && !news.is_bottom() && !store_of(value).complete())
          failure = detail::incomplete_record();
      }
      if (failure) {  // the dots that `f` has used stay in the context
        value = std::move(old);
        store_of(news) = {};
        context_of(news) = context_of(news).minus(dots_of(value));
      } else {
        news.merge(erased);
      }
      return failure;
    });
  }

  /// A copy of a value as a state of its own, which has seen all that the map has seen. Use it to compare a
  /// value with an older copy, or to merge it into one, as text::apply does. You can also edit it, and merge
  /// it back in an `update` of the same key. O(m) for a value with m dots, plus the number of writers.
  ///
  /// Assigning or returning the edited copy works, too, but an assignment throws if the value has changed
  /// since the copy. `put` refuses a copy with content.
  V copy(const K& key) const {
    const V* value = this->store_.get(key);
    V out = value == nullptr ? V() : *value;
    // A value that has lent the context on is half changed, so its copy gets none.
    const bool lends =
        value != nullptr && &detail::nested_change::follow(value->context()) != &value->context();
    if (!lends) context_of(out) = detail::nested_change::follow(this->context_);
    detail::nested_change::note_copy(
        context_of(out), [key](const detail::nested_change& running) -> const void* {
          const auto* const map = running.container<or_map>();
          const detail::slot_number slot = map != nullptr ? map->store_.find(key) : detail::no_slot;
          return slot != detail::no_slot ? &map->store_[slot].cell : nullptr;
        });
    return out;
  }

  /// Erases a key. Returns the delta, which is bottom if the key is not in the map. O(m) for a value with m
  /// dots. Strong exception guarantee.
  or_map erase(replica&, const K& key) {
    this->require_context();
    or_map delta;
    this->store_.erase(key, delta.context_, delta.store_);
    return report(*this, std::move(delta));
  }

  /// Erases the keys for which `matches(key, value)` or `matches(entry)` is true. Returns the delta. O(n)
  /// plus the calls of `erase`. `matches` must not change the map. If it throws, nothing has changed.
  template <class Matches>
  or_map erase_if(replica& by, Matches&& matches) {
    return detail::erase_matching<K>(*this, matches, [&](const K& key) { return erase(by, key); });
  }

  /// Erases all keys. Returns the delta, which is bottom if there are none. O(n) plus the number of dots.
  /// Strong exception guarantee.
  or_map clear(replica&) {
    this->require_context();
    or_map delta;
    this->store_.clear(delta.context_, delta.store_);
    return report(*this, std::move(delta));
  }

 private:
  // Changes the value under a key by `change(value, news, limits, name)`, which sets `news` to the delta of
  // the value and returns the exception that ended it.
  template <class Change>
  or_map edit(K key, const Change& change) {
    this->require_context();
    const auto mine = detail::journal::limits_of(this);
    const auto most = mine.within(1, mine.check(3, key));
    or_map delta;
    const auto name = [&] { return hash_of(delta.store_[0].key); };
    std::exception_ptr failure;
    this->store_.edit(std::move(key), delta.context_, delta.store_, [&](V& value, V& news) {
      failure = change(value, news, most, detail::value_name{name});
      delta.context_ = std::move(context_of(news));
    });
    detail::report_in_place(*this, delta);
    if (failure) std::rethrow_exception(failure);
    return delta;
  }

  static std::optional<std::uint64_t> hash_of([[maybe_unused]] const K& key) {
    if constexpr (std::same_as<K, std::string> || std::same_as<K, dot>) return detail::stable_hash(key);
    if constexpr (std::integral<K> || std::is_enum_v<K>) return static_cast<std::uint64_t>(key);
    return std::nullopt;
  }

  static causal_context& context_of(V& value) { return detail::causal_access::context(value); }
  static auto& store_of(V& value) { return detail::causal_access::store(value); }

  static causal_context dots_of(V& value) {
    causal_context dots;
    store_of(value).for_each_dot([&](replica_id by, interval run) { dots.insert(by, run); });
    return dots;
  }
};

template <class K, class V>
struct name_of<or_map<K, V>> {
  static std::string get() { return "or_map<" + type_name<K>() + "," + type_name<V>() + ">"; }
};

}  // namespace hearsay
