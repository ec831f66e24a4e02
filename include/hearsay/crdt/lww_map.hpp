// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <boost/container/small_vector.hpp>
#include <cereal/cereal.hpp>
#include <cereal/types/optional.hpp>
#include <cereal/types/string.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include <hearsay/crdt/causal_context.hpp>
#include <hearsay/crdt/clock.hpp>
#include <hearsay/crdt/detail/continuing.hpp>
#include <hearsay/crdt/detail/encoded_size.hpp>
#include <hearsay/crdt/detail/erase_matching.hpp>
#include <hearsay/crdt/detail/key_collector.hpp>
#include <hearsay/crdt/detail/keyed_slots.hpp>
#include <hearsay/crdt/detail/print.hpp>
#include <hearsay/crdt/detail/restamping.hpp>
#include <hearsay/crdt/detail/sequence.hpp>
#include <hearsay/crdt/detail/slot_table.hpp>
#include <hearsay/crdt/errors.hpp>
#include <hearsay/crdt/metrics.hpp>
#include <hearsay/crdt/optional_copy.hpp>
#include <hearsay/crdt/range.hpp>
#include <hearsay/crdt/replica.hpp>
#include <hearsay/crdt/report.hpp>
#include <hearsay/crdt/sorted_keys.hpp>
#include <hearsay/crdt/strips.hpp>
#include <hearsay/crdt/total_order.hpp>
#include <hearsay/crdt/type_name.hpp>

namespace hearsay {

/// A map in which the latest write to each key wins. Writes are ordered by their stamps: first by the
/// writer's hybrid logical clock, then by replica id.
///
///     hearsay::replica alice, bob;
///     hearsay::lww_map<std::string, int> here, there;
///     there.merge(here.put(alice, "x", 1));
///     there.put(bob, "x", 2);  // later than the write it replaces, even if bob's clock is slow
///     here.merge(there);       // *here.get("x") == 2
///
/// An erase is also a write. It leaves a tombstone, which is the key with a stamp, so that older writes
/// cannot bring the key back (the LWW-element-set of Shapiro et al., 2011, per key; hybrid clocks: Kulkarni
/// et al., 2014). A node removes tombstones after some hours (`forget_tombstones`). It still recognizes the
/// entries that they have erased, however late these arrive.
///
/// `K` must have a total_order, and `V` must be a register_value (total_order.hpp). Both must be serializable
/// with cereal and move without throwing. Mutators give the strong exception guarantee. Below, n is the
/// number of entries, tombstones included.
template <class K, class V>
class lww_map : public detail::assignable<lww_map<K, V>>, public sorted_keys<lww_map<K, V>, K> {
  static_assert(detail::require_key<K>() && detail::require_value<V>());
  static_assert(std::is_nothrow_move_constructible_v<K> && std::is_nothrow_move_constructible_v<V> &&
                    std::is_nothrow_move_assignable_v<V>,
                "keys and values must move without throwing: make their move operations noexcept");

  struct entry {
    entry(K&& k, std::optional<V>&& v, stamp s) : key(std::move(k)), value(std::move(v)), written(s) {}

    bool live() const noexcept { return value.has_value(); }
    std::pair<const K&, const V&> shown() const { return {key, *value}; }
    bool alike(const entry& other) const {
      return written == other.written && detail::same(value, other.value);
    }
    dot event() const noexcept { return {written.by, std::max<std::uint64_t>(written.time.value, 1)}; }
    bool counts(timestamp tombstones_from) const noexcept {
      return live() || written.time >= tombstones_from;
    }
    bool within(const range& all) const noexcept {
      return counts(all.tombstones_from) && all.contains({0, written.time.value, written.by.value});
    }
    std::uint64_t hash(const summary_key& keyed) const {
      return static_cast<std::uint64_t>(keyed(written.time.value, written.by.value));
    }

    K key;
    std::optional<V> value;  // empty in a tombstone
    stamp written;
  };
  using table = detail::keyed_slots<entry>;
  using slot_number = detail::slot_number;

 public:
  /// See hearsay::reports_changes.
  using reports_changes = lww_map;
  /// The type of the keys.
  using key_type = K;

  /// Iterates over the live entries as pairs of references, in unspecified order. Valid until the map
  /// changes.
  using const_iterator = typename table::const_iterator;
  /// The same as const_iterator, because entries cannot be changed in place.
  using iterator = const_iterator;

  /// A default-constructed map is bottom.
  lww_map() = default;
  lww_map(const lww_map&) = default;
  lww_map(lww_map&& other) noexcept { *this = std::move(other); }
  lww_map& operator=(const lww_map& other) {
    if (this != &other) *this = lww_map(other);
    return *this;
  }
  lww_map& operator=(lww_map&& other) noexcept {
    if (this != &other) {
      detail::assignable<lww_map>::operator=(std::move(other));
      entries_ = std::move(other.entries_);
      live_ = std::exchange(other.live_, 0);
      newest_ = std::exchange(other.newest_, {});
      ++writes_;
      ++other.writes_;
    }
    return *this;
  }

  /// Writes a value under a key. The write is later than every timestamp that the replica's clock has seen,
  /// and later than the write that it replaces. Returns the delta. O(1). Throws std::overflow_error if no
  /// later timestamp exists.
  lww_map put(replica& by, K key, V value) { return write(by, std::move(key), std::move(value)); }

  /// Erases a key by writing a tombstone, even if the key has no value here, because an older put may still
  /// arrive. Returns the delta. O(1). Throws std::overflow_error if no later timestamp exists.
  lww_map erase(replica& by, const K& key) { return write(by, key, std::nullopt); }

  /// Erases the keys for which `matches(key, value)` or `matches(entry)` is true. Returns the delta. O(n)
  /// plus the calls of `erase`. `matches` must not change the map. If it throws, nothing has changed.
  template <class Matches>
  lww_map erase_if(replica& by, Matches&& matches) {
    return detail::erase_matching<K>(*this, matches, [&](const K& key) { return erase(by, key); });
  }

  /// Erases all keys that have a value here. Unlike `erase`, it does not beat an older put to another key
  /// that is still on its way. Returns the delta. O(n).
  lww_map clear(replica& by) {
    return erase_if(by, [](const K&, const V&) { return true; });
  }

  /// The value under a key, or null. Valid until the map changes. O(1).
  const V* get(const K& key) const& HEARSAY_LIFETIME_BOUND { return value_of(entries_.find(key)); }
  /// The same for text, without making a std::string.
  template <detail::text_for<K> Text>
  const V* get(const Text& key) const& HEARSAY_LIFETIME_BOUND {
    return value_of(entries_.find(std::string_view(key)));
  }
  /// A copy, because a pointer would outlive a temporary map.
  template <class Any = K>
  optional_copy<V> get(const Any& key) const&& {
    return optional_copy<V>(std::as_const(*this).get(key));
  }
  /// Whether the key has a value. O(1).
  bool contains(const K& key) const { return get(key) != nullptr; }
  /// The same for text, without making a std::string.
  template <detail::text_for<K> Text>
  bool contains(const Text& key) const {
    return get(key) != nullptr;
  }
  /// The number of keys with a value. O(1).
  std::size_t size() const noexcept { return live_; }
  /// Whether no key has a value. O(1).
  bool empty() const noexcept { return size() == 0; }
  /// Whether the map has never been written. O(1).
  bool is_bottom() const noexcept { return entries_.size() == 0; }
  /// Changes whenever the state changes; see fingerprint_of. O(1).
  std::uint64_t fingerprint() const noexcept { return writes_; }

  /// An iterator to the entry with a key, or `end()` if it is not there. O(1).
  const_iterator find(const K& key) const& { return entries_.at(key); }
  /// The same for text, without making a std::string.
  template <detail::text_for<K> Text>
  const_iterator find(const Text& key) const& {
    return entries_.at(std::string_view(key));
  }
  /// The iterator would outlive a temporary.
  template <class Any>
  void find(const Any&) const&& = delete;

  /// An iterator to the first live entry.
  const_iterator begin() const { return entries_.begin(); }
  /// The end of the range.
  const_iterator end() const { return entries_.end(); }

  /// The largest timestamp in the map, or zero if there is none. O(1).
  timestamp newest() const noexcept { return newest_; }

  /// The size of the state. Each entry counts as one dot, tombstones included. O(n log r) for r replicas.
  hearsay::metrics metrics() const {
    std::set<replica_id> writers;
    entries_.for_each([&](const entry& e) { writers.insert(e.written.by); });
    return {size(), entries_.size(), writers.size(), 0, sizeof *this + entries_.heap()};
  }

  /// Whether both maps have the same values and tombstones from the same writes. O(n).
  friend bool operator==(const lww_map& a, const lww_map& b) {
    return a.newest_ == b.newest_ && a.entries_ == b.entries_;
  }

  /// Merges `other` into this map. O(m) for m entries of `other`. Throws collision_error if two writes have
  /// the same stamp and different values. If it throws, or memory runs out, a part of `other` may have been
  /// merged. The state is then still valid.
  void merge(const lww_map& other) {
    detail::journal::require_mergeable(*this, other);
    join(other, nullptr);
    report_merge(*this, other);
  }
  /// The same, but moves keys and values instead of copying them. `other` is bottom afterwards.
  void merge(lww_map&& other) {
    if (this == &other) return;
    lww_map taken = std::move(other);
    if (detail::journal::running()) return merge(std::as_const(taken));
    join(taken, nullptr);
  }

  /// Merges `delta` and returns the part of it that changed this map: the writes that won.
  lww_map absorb(const lww_map& delta) {
    detail::journal::require_mergeable(*this, delta);
    lww_map changes;
    join(delta, &changes);
    report_merge(*this, changes);
    return changes;
  }

  /// Removes the tombstones that were written earlier than `before`. See hearsay::forget_tombstones for when
  /// this is safe. O(n), or O(1) if there are no tombstones.
  void forget_tombstones(timestamp before) noexcept {
    if (entries_.size() == live_) return;
    newest_ = {};
    for (auto slot = entries_.next(0); slot != detail::no_slot; slot = entries_.next(slot + 1)) {
      if (!entries_[slot].live() && entries_[slot].written.time < before) {
        entries_.erase(slot);
      } else {
        newest_ = (std::max)(newest_, entries_[slot].written.time);
      }
    }
    ++writes_;
  }

  /// See hearsay::detail::restamped. O(m) for m entries of `delta`.
  lww_map restamped(const lww_map& delta, detail::restamp_rule rule, std::uint64_t field) const {
    lww_map out;
    delta.entries_.for_each([&](const entry& theirs) {
      const auto next = rule({{theirs.written, theirs.live()}, write_in(entries_.find(theirs.key)), field});
      if (next)
        out.set(out.entries_.locate(theirs.key), K(theirs.key),
                std::optional<V>(next->live ? theirs.value : std::nullopt), next->written);
    });
    return out;
  }

  /// Returns the next part, in the order of their places in memory; see hearsay::part. An entry keeps its
  /// place when it is written again. `at.first` is the next place. The events in `seen` are left out. A call
  /// looks at a limited number of entries, so the part can be empty.
  lww_map part(cursor& at, std::size_t max_bytes, const causal_context& seen = {}) const {
    constexpr std::size_t stamp_bytes = 6;  // estimate: the stamp is relative, and its replica id is shared
    lww_map out;
    detail::size_counter size;
    some_entries(at, [&](const entry& next) {
      if (size.bytes() + stamp_bytes * out.entries_.size() >= std::max<std::size_t>(1, max_bytes))
        return false;
      if (seen.contains(next.event())) return true;
      out.copy_in(next);
      size(next.key, next.value);
      return true;
    });
    return out;
  }

  /// See hearsay::comparable. An event is the stamp of an entry. A writer's events from its first entry to
  /// its last one count as seen.
  void add_events(cursor& at, causal_context& to) const {
    std::map<replica_id, interval> found;
    some_entries(at, [&](const entry& e) {
      const std::uint64_t event = e.event().counter;
      interval& all = found.try_emplace(e.written.by, interval{event, event}).first->second;
      all = {(std::min)(all.lo, event), (std::max)(all.hi, event)};
      return true;
    });
    for (auto [by, all] : found) {
      if (const auto first = to.next_interval({by, 0}); first && first->by == by)
        all = {(std::min)(all.lo, first->counters.lo), (std::max)(all.hi, (to.max)(by))};
      to.insert(by, all);
    }
  }
  /// See hearsay::comparable.
  void add_sums(cursor& at, const strips& all, std::vector<strips::tally>& to, timestamp tombstones_from,
                const summary_key& key) const {
    some_entries(at, [&](const entry& e) {
      const auto piece = e.counts(tombstones_from) ? all.find(e.written.by, e.event().counter) : std::nullopt;
      if (piece) to[*piece].count(e.hash(key));
      return true;
    });
  }
  /// See hearsay::comparable.
  lww_map difference(cursor& at, const strips& all, std::vector<strips::tally>& unequal,
                     timestamp tombstones_from, const summary_key& key) const {
    lww_map out;
    some_entries(at, [&](const entry& e) {
      const auto piece = e.counts(tombstones_from) ? all.find(e.written.by, e.event().counter) : std::nullopt;
      if (piece && unequal[*piece].wants(e.hash(key))) out.copy_in(e);
      return true;
    });
    return out;
  }

  /// See hearsay::overlap. O(m) for m entries of `other`.
  lww_map overlap(const lww_map& other) const {
    lww_map out;
    other.entries_.for_each([&](const entry& theirs) {
      const auto slot = entries_.find(theirs.key);
      if (slot == detail::no_slot) return;
      const entry& mine = entries_[slot];
      out.copy_in(mine);
    });
    return out;
  }

  /// See hearsay::summary_of. The place of an entry is its stamp. O(n).
  hearsay::summary summary(const range& within, const summary_key& key) const {
    return detail::summary_of_all_steps(*this, within, key);
  }
  /// The share of the next entries.
  hearsay::summary summary(cursor& at, const range& within, const summary_key& key) const {
    hearsay::summary sum = 0;
    some_entries(at, [&](const entry& e) {
      if (e.within(within)) sum += key(e.written.time.value, e.written.by.value);
      return true;
    });
    return sum;
  }
  /// See hearsay::part. O(n).
  lww_map part(const range& within, const summary_key&) const {
    lww_map out;
    for_each_within(within, [&](const entry& e) { out.copy_in(e); });
    return out;
  }

  /// Whether the content can be printed.
  static constexpr bool prints = detail::can_print<K, V>;
  /// See hearsay::detail::continuable. A delta contains no earlier write of its writer.
  void for_each_total(replica_id, detail::total_visitor) const noexcept {}

  /// Prints the live entries as `{key: value}`, by ascending key.
  fmt::appender print(fmt::appender out) const requires prints { return detail::print_map(out, *this); }

  /// Encodes the map with cereal, column by column, because similar data side by side compresses better. The
  /// columns are:
  ///
  /// - the newest timestamp,
  /// - the replicas in ascending order, each with the number of its entries,
  /// - the timestamps of each replica's entries, from latest to earliest, as differences to the one before,
  ///   where the first difference is to the newest timestamp,
  /// - the values in the same order, which are empty for tombstones,
  /// - the keys in the same order.
  template <class Archive>
  void save(Archive& archive) const {
    const auto all = by_writer();
    small_vector<std::pair<replica_id, std::uint64_t>> writers;
    for (const auto* e : all) {
      if (writers.empty() || writers.back().first != e->written.by) writers.emplace_back(e->written.by, 0);
      ++writers.back().second;
    }
    const auto save_writers = [&](auto& out) {
      for (const auto& writer : writers) {
        out(detail::with_fields{[&](auto& fields) {
          fields(cereal::make_nvp("by", writer.first), cereal::make_nvp("entries", writer.second));
        }});
      }
    };
    const auto save_times = [&](auto& out) {
      const entry* last = nullptr;
      for (const auto* e : all) {
        const bool first = last == nullptr || last->written.by != e->written.by;
        out((first ? newest_ : last->written.time).value - e->written.time.value);
        last = e;
      }
    };
    const auto save_values = [&](auto& out) {
      for (const auto* e : all) out(e->value);
    };
    const auto save_keys = [&](auto& out) {
      for (const auto* e : all) out(e->key);
    };
    archive(cereal::make_nvp("newest", newest_));
    archive(cereal::make_nvp("replicas", detail::saved_sequence{writers.size(), save_writers}));
    archive(cereal::make_nvp("before", detail::saved_sequence{all.size(), save_times}));
    archive(cereal::make_nvp("values", detail::saved_sequence{all.size(), save_values, true}));
    archive(cereal::make_nvp("keys", detail::saved_sequence{all.size(), save_keys, true}));
  }

  /// Decodes a map with cereal. If that throws, this map is unchanged.
  template <class Archive>
  void load(Archive& archive) {
    lww_map fresh;
    timestamp latest;
    small_vector<std::pair<replica_id, std::uint64_t>> writers;
    small_vector<stamp> written;
    small_vector<std::optional<V>> values;
    const auto load_writers = [&](auto& in, std::uint64_t size) {
      for (; size != 0; --size) {
        std::pair<replica_id, std::uint64_t> next;
        in(detail::with_fields{[&](auto& fields) {
          fields(cereal::make_nvp("by", next.first), cereal::make_nvp("entries", next.second));
        }});
        require(next.second != 0 && (writers.empty() || writers.back().first < next.first));
        writers.push_back(next);
      }
    };
    const auto load_times = [&](auto& in, std::uint64_t size) {
      for (const auto& writer : writers) {
        require(writer.second <= size);
        size -= writer.second;
        auto time = latest;
        for (std::uint64_t i = 0; i < writer.second; ++i) {
          std::uint64_t before = 0;
          in(before);
          require(before <= time.value);
          time.value -= before;
          written.push_back({time, writer.first});
        }
      }
      require(size == 0);
    };
    const auto load_values = [&](auto& in, std::uint64_t size) {
      require(size == written.size());
      for (std::size_t i = 0; i < written.size(); ++i) in(values.emplace_back());
    };
    const auto load_keys = [&](auto& in, std::uint64_t size) {
      require(size == written.size());
      fresh.entries_.reserve(written.size());
      for (std::size_t i = 0; i < written.size(); ++i) {
        K key{};
        in(key);
        const auto found = fresh.entries_.locate(key);
        require(found.slot == detail::no_slot);
        if (i != 0 && written[i - 1] == written[i])
          require(detail::ascending()(fresh.entries_[static_cast<slot_number>(i - 1)].key, key));
        fresh.set(found, std::move(key), std::move(values[i]), written[i]);
      }
    };
    archive(cereal::make_nvp("newest", latest));
    archive(cereal::make_nvp("replicas", detail::loaded_sequence{load_writers}));
    archive(cereal::make_nvp("before", detail::loaded_sequence{load_times}));
    archive(cereal::make_nvp("values", detail::loaded_sequence{load_values, written.size()}));
    archive(cereal::make_nvp("keys", detail::loaded_sequence{load_keys, written.size()}));
    require(fresh.newest_ == latest);
    *this = std::move(fresh);
  }

 private:
  friend sorted_keys<lww_map, K>;
  const table& entry_table() const noexcept { return entries_; }

  const V* value_of(slot_number slot) const noexcept {
    return slot != detail::no_slot && entries_[slot].value ? &*entries_[slot].value : nullptr;
  }

  std::optional<detail::stamped_write> write_in(slot_number slot) const noexcept {
    if (slot == detail::no_slot) return std::nullopt;
    return detail::stamped_write{entries_[slot].written, entries_[slot].live()};
  }

  static void require(bool canonical) {
    if (!canonical) throw decode_error("lww_map: the encoding is not canonical");
  }

  // Holds one element in place, so that a delta allocates nothing.
  template <class T>
  using small_vector = boost::container::small_vector<T, 1>;

  // By replica id, then from latest to earliest.
  small_vector<const entry*> by_writer() const {
    small_vector<const entry*> all;
    all.reserve(entries_.size());
    entries_.for_each([&](const entry& e) { all.push_back(&e); });
    if (all.size() <= 1) return all;
    const auto in_order = [](const entry* a, const entry* b) {
      if (a->written.by != b->written.by) return a->written.by < b->written.by;
      if (a->written.time != b->written.time) return a->written.time > b->written.time;
      return detail::ascending()(a->key, b->key);
    };
    std::ranges::reverse(all);  // new keys of one writer are then in order
    if (!std::ranges::is_sorted(all, in_order)) std::ranges::sort(all, in_order);
    return all;
  }

  // Calls `f(entry)` for some entries from the cursor on, until it returns false.
  template <class F>
  void some_entries(cursor& at, F&& f) const {
    std::size_t left = 16'384;
    entries_.walk(at, [&](const entry& next) { return left-- != 0 && f(next); });
  }

  template <class F>
  void for_each_within(const range& within, F&& f) const {
    entries_.for_each([&](const entry& e) {
      if (e.within(within)) f(e);
    });
  }

  // See `detail::merge_and_tell`.
  template <std::same_as<lww_map> T>
  friend bool merge_news(T& state, T& delta) {
    const std::uint64_t before = state.writes_;
    state.join(delta, nullptr);
    return state.writes_ != before;
  }

  friend void check_values(const lww_map& state, const detail::component_limits& most) {
    state.entries_.for_each([&](const entry& e) { most.check(2, e.key, e.value); });
  }

  lww_map write(replica& by, K key, std::optional<V> value) {
    detail::journal::require_sendable<2>(this, key, value);
    const auto found = entries_.locate(key);
    const slot_number old = found.slot;
    const bool known = old != detail::no_slot;
    const stamp written{by.time().now(known ? entries_[old].written.time : timestamp{}), by.author()};
    lww_map delta;
    delta.set({}, known ? std::move(key) : K(key), std::optional<V>(value), written);
    if (const auto* const observer = detail::write_observer::of(this))
      observer->tell({{written, value.has_value()}, write_in(old)});
    set(found, std::move(key), std::move(value), written);
    detail::report_in_place(*this, delta);
    return delta;
  }

  void copy_in(const entry& e) {
    set(entries_.locate(e.key), K(e.key), std::optional<V>(e.value), e.written);
  }

  // Overwrites the entry that was found, or adds a new one if there is none. Strong exception guarantee.
  void set(typename table::spot found, K&& key, std::optional<V>&& value, stamp written) {
    const slot_number old = found.slot;
    const bool live = value.has_value();
    if (const auto* const collector = detail::key_collector::of(this)) {
      const bool known = old != detail::no_slot;
      collector->touch(known ? entries_[old].key : key, known && entries_[old].live());
    }
    if (old == detail::no_slot) {
      entries_.add(found, std::move(key), std::move(value), written);
    } else {
      entry& e = entries_[old];
      live_ -= e.live() ? 1 : 0;
      e.value = std::move(value);
      e.written = written;
    }
    live_ += live ? 1 : 0;
    if (newest_ < written.time) newest_ = written.time;
    ++writes_;
  }

  // Moves keys and values out of `other` unless it is const.
  template <class Other>
  void join(Other& other, lww_map* changes) {
    const auto* const observer = detail::write_observer::of(this);
    other.entries_.for_each([&](const entry& theirs) {
      const auto found = entries_.locate(theirs.key);
      const slot_number slot = found.slot;
      const entry* const mine = slot == detail::no_slot ? nullptr : &entries_[slot];
      if (mine && mine->written >= theirs.written) {
        if (mine->written != theirs.written || detail::same(mine->value, theirs.value)) return;
        throw collision_error(
            fmt::format("lww_map: two different values have the stamp {}: two replicas use the same id; give "
                        "one of them a new id",
                        mine->written));
      }
      if (observer != nullptr) observer->tell({{theirs.written, theirs.live()}, write_in(slot)});
      if (changes != nullptr) changes->copy_in(theirs);
      std::conditional_t<std::is_const_v<Other>, entry, entry&> from = const_cast<entry&>(theirs);
      set(found, std::move(from.key), std::move(from.value), theirs.written);
    });
  }

  table entries_;
  std::size_t live_ = 0;  // entries with a value
  timestamp newest_;
  std::uint64_t writes_ = 0;  // grows with each write, merged write and assignment
};

template <class K, class V>
struct name_of<lww_map<K, V>> {
  static std::string get() { return "lww_map<" + type_name<K>() + "," + type_name<V>() + ">"; }
};

}  // namespace hearsay
