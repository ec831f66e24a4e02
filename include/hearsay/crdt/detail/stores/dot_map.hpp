// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <boost/container/small_vector.hpp>
#include <cereal/cereal.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <new>
#include <tuple>
#include <type_traits>
#include <utility>

#include <hearsay/crdt/causal.hpp>
#include <hearsay/crdt/causal_context.hpp>
#include <hearsay/crdt/detail/boxed.hpp>
#include <hearsay/crdt/detail/deadlines.hpp>
#include <hearsay/crdt/detail/encoded_size.hpp>
#include <hearsay/crdt/detail/function_ref.hpp>
#include <hearsay/crdt/detail/key_collector.hpp>
#include <hearsay/crdt/detail/keyed_slots.hpp>
#include <hearsay/crdt/detail/plain_values.hpp>
#include <hearsay/crdt/detail/sequence.hpp>
#include <hearsay/crdt/detail/slot_table.hpp>
#include <hearsay/crdt/detail/stores/dot_values.hpp>
#include <hearsay/crdt/detail/stores/key_numbers.hpp>
#include <hearsay/crdt/dot.hpp>
#include <hearsay/crdt/errors.hpp>

namespace hearsay::detail {

/// The default `Order` of a dot_map.
struct unordered {
  void reserve(slot_number) noexcept {}
  void changed(slot_number, const auto&) noexcept {}
  void gone(slot_number, const auto&) noexcept {}
};

/// The store of a set or a map: a cell for each key, and never an empty one. The cells of a set are stores.
/// Those of an or_map are causal types whose contexts are empty, because they share the context of the map.
///
/// `Order` can keep the keys in another order. It learns of every entry that changes or goes.
///
/// An index finds the key of a dot. There is none until there are more than `few_slots` keys, so that
/// deltas and small sets take little memory. There is also none after a change without memory for the index;
/// lookups are then slower until the next change.
template <class Key, class Cell, class Order = unordered>
class dot_map {
  static_assert(std::is_nothrow_move_constructible_v<Key> || std::is_array_v<Key>,  // see `require_value`
                "elements and keys must move without throwing: make their move constructor noexcept");
  static constexpr bool nested = causal_type<Cell> || is_a<Cell, without_context>;
  static constexpr bool bare = std::is_same_v<Cell, dot_values<>> && !std::is_empty_v<Key>;  // only keys

  static auto& store_of(auto& cell) noexcept {
    if constexpr (nested) {
      return causal_access::store(cell);
    } else {
      return cell;
    }
  }
  using store = std::remove_cvref_t<decltype(store_of(std::declval<Cell&>()))>;

  static constexpr bool hides = lasting<store> || requiring<store>;

  struct hiding {
    bool hidden = false;  // iterators leave it out
    bool erased = false;  // it has no content
  };
  struct entry {
    explicit entry(Key&& k) : key(std::move(k)) {}

    // Whether there is more than what an erase leaves.
    bool has_content() const noexcept {
      if constexpr (!nested || lasting<store>) return store_of(cell).live();
      return true;
    }
    bool live() const noexcept {
      if constexpr (requiring<store>) {
        return store_of(cell).complete();
      } else {
        return has_content();
      }
    }
    decltype(auto) shown() const {
      if constexpr (causal_type<Cell>) {
        return std::pair<const Key&, const typename Cell::contents&>(key, cell);
      } else if constexpr (requires { cell.value(); }) {
        return std::pair<const Key&, decltype(cell.value())>(key, cell.value());
      } else {
        return (key);
      }
    }

    Key key;
    Cell cell{};
    [[no_unique_address]] std::conditional_t<hides, hiding, std::false_type> counted{};  // in `hidden_`
  };

 public:
  struct leaf {  // of the cell in a slot
    slot_number slot;
    const entry* at;
    typename store::leaf inner;
  };
  using key_type = Key;
  using index = typename store::index;
  using const_iterator = typename keyed_slots<entry>::const_iterator;

  dot_map() = default;

  /// The slot of a key, or no_slot. O(1).
  template <class Wanted>
  slot_number find(const Wanted& key) const {
    return entries_.find(key);
  }
  /// The cell of a key, or null. O(1).
  template <class Wanted>
  const Cell* get(const Wanted& key) const {
    const auto slot = find(key);
    if (slot == no_slot || (hides && !entries_[slot].live())) return nullptr;
    return &entries_[slot].cell;
  }
  const keyed_slots<entry>& entry_table() const noexcept { return entries_; }
  const Order& order() const noexcept { return order_; }
  const entry& operator[](slot_number slot) const noexcept { return entries_[slot]; }
  const_iterator begin() const { return entries_.begin(); }
  const_iterator end() const { return entries_.end(); }
  /// Calls `f(key)` for the entries that iterators visit. Computes no value, which could overflow.
  void for_each_key(const auto& f) const {
    entries_.for_each([&](const entry& each) {
      if (each.live()) f(each.key);
    });
  }
  /// See keyed_slots::at.
  template <class Wanted>
  const_iterator at(const Wanted& key) const {
    return entries_.at(key);
  }

  /// Changes the cell of a key by `change(cell, delta_cell)`, which also adds the dots of the change to
  /// `seen`, the context of the delta. If `change` throws, the rest of the map is unchanged.
  template <class Change>
  void edit(Key key, causal_context& seen, dot_map& delta, Change&& change) {
    const slot_number in_delta = delta.reach(key).first;
    Cell& news = delta.entries_[in_delta].cell;
    const auto reached = reach(std::move(key));
    const slot_number slot = reached.first;
    touch(slot, reached.second);
    Cell& cell = entries_[slot].cell;
    try {
      change(cell, news);
    } catch (...) {
      if (weakening<store>) ++weakened_;
      keep_index([&](index& dots) {  // the change may have ended half way
        store_of(cell).for_each_dot([&](replica_id by, interval run) {
          dots.erase(by, run);
          dots.insert(by, run, slot);
        });
      });
      settle(slot);
      throw;
    }
    if (seen.empty()) return settle(slot), delta.settle(in_delta);  // a new index would change `dots`
    if (weakening<store>) ++weakened_;
    keep_index([&](index& dots) {
      seen.for_each_interval([&](replica_id by, interval within) {
        if (lasting<store> && within.lo == within.hi) {  // often a sum that has risen, and stays in the index
          const auto has = [&](const auto& all) {
            return !all.for_each(by, within, [](interval, const auto&) { return false; });
          };
          if (!has(store_of(cell))) return dots.erase(by, within);
          if (!has(dots)) dots.insert(by, within, slot);
          return;
        }
        if (!reached.second) dots.erase(by, within);
        store_of(cell).for_each(by, within, [&](interval run, const auto&) {
          dots.insert(by, run, slot);
          return true;
        });
      });
    });
    settle(slot);
    delta.settle(in_delta);
  }

  /// A shorter way for a change that keeps the dots and the deadline of a cell. `change` returns false, and
  /// does nothing, if it is another one. So does this function then, and if the key is new. `delta` must be
  /// empty.
  template <class Change>
  bool amend(const Key& key, dot_map& delta, const Change& change) {
    const slot_number slot = find(key);
    if (slot == no_slot) return false;
    touch(slot);
    Cell& news = delta.entries_[delta.reach(key).first].cell;
    if (!change(entries_[slot].cell, news)) return false;
    ++weakened_;
    delta.changed(0);
    return true;
  }

  /// Erases a key. `seen` and `delta` are the context and the store of the delta.
  void erase(const Key& key, causal_context& seen, dot_map& delta) {
    const auto slot = entries_.find(key);
    if (slot == no_slot) return;
    if constexpr (lasting<store>) {
      if (!entries_[slot].has_content()) return;
      const Key own_key = key;  // `key` may be that of the entry, which can go
      causal_context own;
      edit(own_key, own, delta, [&](Cell& cell, Cell& news) { store_of(cell).cancel(own, store_of(news)); });
      // Unlike other deltas, this one can have many keys.
      if (const slot_number news = delta.find(own_key); news != no_slot) {
        delta.keep_index([&](index& dots) {
          store_of(delta.entries_[news].cell).for_each_dot([&](replica_id by, interval run) {
            dots.insert(by, run, news);
          });
        });
      }
      seen.empty() ? void(seen = std::move(own)) : seen.merge(own);
      return;
    }
    touch(slot);
    const auto& gone = store_of(entries_[slot].cell);
    gone.for_each_dot([&](replica_id by, interval run) { seen.insert(by, run); });
    gone.for_each_dot([&](replica_id by, interval run) { unindex(by, run); });
    drop(slot);
  }
  /// Erases all keys. Strong exception guarantee.
  void clear(causal_context& seen, dot_map& delta) {
    if constexpr (lasting<store>) {
      dot_map left = *this;
      entries_.for_each([&](const entry& each) { left.erase(each.key, seen, delta); });
      touch_all();
      *this = std::move(left);
    } else {
      for_each_dot([&](replica_id by, interval run) { seen.insert(by, run); });
      touch_all();
      *this = {};
    }
  }
  /// The number of keys that iterators visit. O(1).
  std::size_t shown() const noexcept {
    if constexpr (hides) return size() - hidden_.hidden;
    return size();
  }

  /// @name See `dot_store`
  /// @{
  std::size_t size() const noexcept { return entries_.size(); }
  bool empty() const noexcept { return entries_.empty(); }
  std::uint64_t dots() const noexcept {
    if (dots_) return dots_->dots() - weakened_;
    std::uint64_t sum = 0 - weakened_;
    entries_.for_each([&](const entry& each) { sum += store_of(each.cell).dots(); });
    return sum;
  }
  std::size_t heap() const noexcept {
    std::size_t sum = entries_.heap() + (dots_ ? sizeof *dots_ + dots_->heap() : 0);
    if constexpr (requires { order_.heap(); }) sum += order_.heap();
    if constexpr (ending<store>) sum += deadlines_.heap();
    entries_.for_each([&](const entry& each) { sum += store_of(each.cell).heap(); });
    return sum;
  }

  bool for_each(replica_id by, interval within, function_ref<bool(interval, const leaf&)> f) const {
    const auto in_cell = [&](interval run, slot_number slot) {
      const entry& at = entries_[slot];
      return store_of(at.cell).for_each(by, run, [&](interval part, const auto& inner) {
        return f(part, leaf{slot, &at, inner});
      });
    };
    if (!dots_ && size() <= 1) return size() == 0 || in_cell(within, entries_.next(0));
    if (!dots_ && size() <= few_slots) return for_each_of_few(by, within, in_cell);
    boxed<index> temporary;
    if (!dots_) temporary.make() = indexed();
    return (dots_ ? *dots_ : *temporary).for_each(by, within, in_cell);
  }
  static constexpr hashing hashed = hashing_of<store>();
  hearsay::summary summary(replica_id by, interval within, const summary_key& key,
                           bool by_runs = false) const {
    hearsay::summary sum = 0;
    if constexpr (weakening<store>) {
      for_each(by, within, [&](interval run, const leaf& at) {
        sum += inner_summary(store_of(at.at->cell), by, run, key, by_runs);
        return true;
      });
      return sum;
    }
    if (dots_) return dots_->summary(by, within, key);
    entries_.for_each([&](const entry& each) { sum += store_of(each.cell).summary(by, within, key); });
    return sum;
  }
  void for_each_dot(function_ref<void(replica_id, interval)> f) const {
    entries_.for_each([&](const entry& each) { store_of(each.cell).for_each_dot(f); });
  }
  static bool same(const leaf& a, const leaf& b) {
    return detail::same(a.at->key, b.at->key) && store::same(a.inner, b.inner);
  }

  bool live() const noexcept requires lasting<store> { return hidden_.erased != size(); }
  void cancel(causal_context& seen, dot_map& delta) requires lasting<store> { clear(seen, delta); }

  deadline next_deadline() const noexcept requires ending<store> { return deadlines_.next().first; }
  static deadline until(const leaf& at) requires ending<store> { return store::until(at.inner); }
  void expire(std::uint64_t now, causal_context& removed) requires ending<store> {
    for (auto next = deadlines_.next(); next.first.passed(now); next = deadlines_.next()) {
      if (next.second == no_slot) {
        deadlines_.reset();
        for (auto slot = entries_.next(0); slot != no_slot; slot = entries_.next(slot + 1)) changed(slot);
        if (deadlines_.next().second == no_slot) return;  // memory is still short
        continue;
      }
      touch(next.second);
      causal_context over;
      store_of(entries_[next.second].cell).expire(now, over);
      over.for_each_interval([&](replica_id by, interval run) { unindex(by, run); });
      removed.merge(over);
      settle(next.second);
    }
  }
  timestamp newest() const noexcept requires stamped<store> {
    timestamp latest;
    entries_.for_each([&](const entry& each) { latest = (std::max)(latest, store_of(each.cell).newest()); });
    return latest;
  }

  bool sparse() const noexcept requires requires(const Order& order) { order.slot_count(); }
  { return is_sparse(size(), order_.slot_count()); }
  void reserve(std::size_t more) { entries_.reserve(more); }
  leaf insert(replica_id by, interval run, const leaf& from) {
    typename store::leaf inner;
    const auto slot =
        add(by, run, reach(from.at->key), [&](store& cell) { inner = cell.insert(by, run, from.inner); });
    return {slot, &entries_[slot], inner};
  }
  void erase(replica_id by, interval run, const leaf& at) {
    touch(at.slot);
    auto& cell = store_of(entries_[at.slot].cell);
    cell.erase(by, run, at.inner);
    unindex(by, run);
    settle(at.slot);
  }
  void weaken(replica_id by, interval run, const leaf& mine, const leaf& theirs,
              causal_context* changes) requires requires {
    &store::weaken;
  }
  {
    if (!detail::same(mine.at->key, theirs.at->key)) throw_collision({by, run.lo});
    touch(mine.slot);
    store& cell = store_of(entries_[mine.slot].cell);
    const std::uint64_t before = cell.dots();
    cell.weaken(by, run, mine.inner, theirs.inner, changes);
    if (cell.dots() != before) ++weakened_;
    count(mine.slot);
  }

  static constexpr bool has_sums = contains_sums<store>;
  void collect(causal_context& removed, collection& how) requires collecting<store> {
    for (auto slot = entries_.next(0); slot != no_slot; slot = entries_.next(slot + 1)) {
      auto& cell = store_of(entries_[slot].cell);
      causal_context from_cell;
      cell.collect(from_cell, how);
      if (!from_cell.empty()) touch(slot);  // only tombstones have gone, so `live` has not changed
      from_cell.for_each_interval([&](replica_id by, interval run) { unindex(by, run); });
      removed.merge(from_cell);
      settle(slot);
    }
  }

  // A key can have several leaves. All but the first name it by its number, from 1.
  template <class T>
  using few = boost::container::small_vector<T, 1>;
  struct saved {
    template <class Archive>
    void finish(Archive& out) const requires requires(typename store::saved cell) {
      cell.finish(out);
    }
    {
      for (const auto& cell : cells) cell.finish(out);
    }

    key_numbers numbers{};
    few<typename store::saved> cells{};
  };
  struct loaded {
    template <class Archive>
    void finish(Archive& in, dot_map& into) requires requires(typename store::loaded cell, store& to) {
      cell.finish(in, to);
    }
    {
      for (slot_number slot = 0; auto& cell : cells) cell.finish(in, store_of(into.entries_[slot++].cell));
      into.dots_.reset();
      into.keep_index([](index&) {});
    }

    few<typename store::loaded> cells{};  // by slot, since the map is new
  };
  template <class Archive>
  static void save_leaf(Archive& out, saved& so_far, interval run, const leaf& at) {
    if constexpr (bare) {
      out(at.at->key);
    } else {
      const std::size_t number = so_far.numbers.of(at.slot);
      const bool first = number > so_far.cells.size();
      out(with_fields{[&](auto& fields) {
        fields(cereal::make_nvp("key_number", static_cast<std::uint64_t>(first ? 0 : number)));
        if (first) {
          fields(cereal::make_nvp("key", at.at->key));
          so_far.cells.emplace_back();
        }
        store::save_leaf(fields, so_far.cells[number - 1], run, at.inner);
      }});
    }
  }
  template <class Archive>
  std::uint64_t load_leaf(Archive& in, loaded& so_far, replica_id by, interval run) {
    if constexpr (bare) {
      Key key{};
      in(key);
      run.hi = run.lo;
      add(by, run, reach(std::move(key)), [&](store& cell) { cell.insert(dot{by, run.lo}, {}); });
    } else {
      in(with_fields{[&](auto& fields) {
        std::uint64_t number = 0;
        fields(cereal::make_nvp("key_number", number));
        if (number == 0) {
          Key key{};
          fields(CEREAL_NVP(key));
          if (!reach(std::move(key)).second) throw decode_error("causal state: a key comes twice");
          so_far.cells.emplace_back();
          number = so_far.cells.size();
        }
        if (number > so_far.cells.size()) throw decode_error("causal state: no such key so far");
        const auto slot = static_cast<slot_number>(number - 1);
        add(by, run, {slot, false},
            [&](store& cell) { run.hi = cell.load_leaf(fields, so_far.cells[slot], by, run); });
      }});
    }
    return run.hi;
  }
  static std::uint64_t measure(size_counter& size, std::size_t max_bytes, interval run, const leaf& at) {
    size(at.at->key);
    return store::measure(size, max_bytes, run, at.inner);
  }
  /// @}

 private:
  // Adds a run of dots to the result of `reach`: `fill(store)` puts them into the cell, and may shorten the
  // run. Strong exception guarantee.
  template <class Fill>
  slot_number add(replica_id by, const interval& run, std::pair<slot_number, bool> reached, Fill&& fill) {
    const auto [slot, added] = reached;
    touch(slot, added);
    try {
      fill(store_of(entries_[slot].cell));
    } catch (...) {
      if (added) drop(slot);
      throw;
    }
    keep_index([&, at = slot](index& dots) { dots.insert(by, run, at); });
    changed(slot);
    return slot;
  }

  // The slot of a key, and whether it is new. Strong exception guarantee.
  template <class K>
  std::pair<slot_number, bool> reach(K&& key) {
    const auto reached = entries_.emplace(std::forward<K>(key));
    try {
      order_.reserve(reached.first);
    } catch (...) {
      if (reached.second) entries_.erase(reached.first);
      throw;
    }
    return reached;
  }
  // After the cell in a slot has changed.
  void settle(slot_number slot) noexcept {
    if (store_of(entries_[slot].cell).empty()) {
      drop(slot);
    } else {
      changed(slot);
    }
  }
  // Before the cell in a slot changes.
  void touch(slot_number slot, bool added = false) const noexcept {
    if (const auto* const collector = key_collector::of(this))
      collector->touch(entries_[slot].key, !added && entries_[slot].live());
  }
  void touch_all() const noexcept {
    if (const auto* const collector = key_collector::of(this))
      entries_.for_each([&](const entry& each) { collector->touch(each.key, each.live()); });
  }
  void changed(slot_number slot) noexcept {
    count(slot);
    order_.changed(slot, entries_);
    if constexpr (ending<store>) deadlines_.set(slot, store_of(entries_[slot].cell).next_deadline());
  }

  void count([[maybe_unused]] slot_number slot, [[maybe_unused]] bool goes = false) noexcept {
    if constexpr (hides) {
      entry& at = entries_[slot];
      const bool hidden = !goes && !at.live();
      const hiding before = std::exchange(at.counted, {hidden, hidden && !at.has_content()});
      hidden_.hidden += slot_number{hidden} - slot_number{before.hidden};
      hidden_.erased += slot_number{at.counted.erased} - slot_number{before.erased};
    }
  }

  // Removes an entry whose dots are not in the index.
  void drop(slot_number slot) noexcept {
    count(slot, true);
    order_.gone(slot, entries_);
    if constexpr (ending<store>) deadlines_.set(slot, {});
    entries_.erase(slot);
    if (entries_.empty()) dots_.reset();
  }

  // Does the work of the index: calls `f(interval, slot)` for intervals in which only this cell has dots.
  template <class F>
  bool for_each_of_few(replica_id by, interval within, const F& f) const {
    std::array<std::pair<std::uint64_t, slot_number>, few_slots> next;  // the next dot of each cell
    std::size_t left = 0;
    const auto look = [&](slot_number slot, std::uint64_t from) {
      store_of(entries_[slot].cell).for_each(by, {from, within.hi}, [&](interval run, const auto&) {
        std::size_t at = left++;  // the smallest dot comes last
        for (; at != 0 && next[at - 1].first < run.lo; --at) next[at] = next[at - 1];
        next[at] = {run.lo, slot};
        return false;
      });
    };
    for (auto slot = entries_.next(0); slot != no_slot; slot = entries_.next(slot + 1)) look(slot, within.lo);
    while (left != 0) {
      const auto [from, slot] = next[--left];
      const std::uint64_t last = left == 0 ? within.hi : next[left - 1].first - 1;
      if (!f(interval{from, last}, slot)) return false;
      if (left != 0) look(slot, last + 1);
    }
    return true;
  }
  [[gnu::noinline]] index indexed() const {
    index made;
    for (auto slot = entries_.next(0); slot != no_slot; slot = entries_.next(slot + 1)) {
      store_of(entries_[slot].cell).for_each_dot([&](replica_id by, interval run) {
        made.insert(by, run, slot);
      });
    }
    return made;
  }
  // Updates the index by `update(index&)`, or makes it if there should be one.
  template <class Update>
  void keep_index(Update&& update) noexcept {
    try {
      if (dots_) {
        update(*dots_);
      } else if (size() > few_slots) {
        dots_.make() = indexed();
      }
    } catch (const std::bad_alloc&) {
      dots_.reset();
    }
  }
  void unindex(replica_id by, interval within) noexcept {
    if (dots_) keep_index([&](index& dots) { dots.erase(by, within); });
  }

  keyed_slots<entry> entries_;
  boxed<index> dots_;           // of each dot, the slot
  std::uint64_t weakened_ = 0;  // changes that may have removed no dot
  struct counter {              // which is 0 after a move, as the size is
    counter() = default;
    counter(const counter&) = default;
    counter(counter&& other) noexcept
        : hidden(std::exchange(other.hidden, 0)), erased(std::exchange(other.erased, 0)) {}
    counter& operator=(const counter&) = default;
    counter& operator=(counter&& other) noexcept {
      return hidden = std::exchange(other.hidden, 0), erased = std::exchange(other.erased, 0), *this;
    }
    ~counter() = default;
    slot_number hidden = 0, erased = 0;
  };
  [[no_unique_address]] std::conditional_t<hides, counter, std::tuple<>> hidden_;  // entries
  [[no_unique_address]] Order order_;
  [[no_unique_address]] std::conditional_t<ending<store>, deadlines, nothing> deadlines_;
};

}  // namespace hearsay::detail
