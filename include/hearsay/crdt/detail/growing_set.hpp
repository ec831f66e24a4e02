// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cereal/cereal.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include <hearsay/crdt/causal_context.hpp>
#include <hearsay/crdt/detail/continuing.hpp>
#include <hearsay/crdt/detail/encoded_size.hpp>
#include <hearsay/crdt/detail/key_collector.hpp>
#include <hearsay/crdt/detail/keyed_slots.hpp>
#include <hearsay/crdt/detail/print.hpp>
#include <hearsay/crdt/detail/sequence.hpp>
#include <hearsay/crdt/errors.hpp>
#include <hearsay/crdt/metrics.hpp>
#include <hearsay/crdt/range.hpp>
#include <hearsay/crdt/replica.hpp>
#include <hearsay/crdt/report.hpp>
#include <hearsay/crdt/strips.hpp>

namespace hearsay::detail {

/// The base of g_set and two_phase_set: a set that forgets no element. An element is unknown, present or
/// removed, and merge takes the later of two states. Below, n is the number of elements, removed ones
/// included.
template <class Self, class T>
class growing_set : public assignable<Self> {
  static_assert(std::is_nothrow_move_constructible_v<T>, "elements must have a noexcept move constructor");

  struct entry {
    entry(T&& element, bool gone) : key(std::move(element)), removed(gone) {}

    bool live() const noexcept { return !removed; }
    const T& shown() const noexcept { return key; }
    bool alike(const entry& other) const noexcept { return removed == other.removed; }

    T key;
    bool removed;
  };

 public:
  /// The element type.
  using value_type = T;
  /// Iterates over the present elements, each once, in unspecified order. Valid until the set changes.
  using const_iterator = typename keyed_slots<entry>::const_iterator;
  /// The same as const_iterator, because elements cannot be changed in place.
  using iterator = const_iterator;

  /// A default-constructed set is bottom.
  growing_set() = default;
  growing_set(const growing_set&) = default;
  growing_set(growing_set&& other) noexcept
      : assignable<Self>(std::move(other)),
        entries_(std::move(other.entries_)),
        removed_(std::exchange(other.removed_, 0)) {}
  growing_set& operator=(const growing_set&) = default;
  growing_set& operator=(growing_set&& other) noexcept {
    assignable<Self>::operator=(std::move(other));
    entries_ = std::move(other.entries_);  // NOLINT(bugprone-use-after-move): only the base was moved
    removed_ = std::exchange(other.removed_, 0);
    return *this;
  }

  /// Adds an element. Returns the delta, which is bottom if the element is present or was removed. O(1).
  /// Strong exception guarantee.
  Self add(replica&, T element) { return knows(element) ? Self() : write(std::move(element), false); }

  /// Whether the element is present. O(1).
  bool contains(const T& element) const { return find(element) != end(); }
  /// The same for text, without making a std::string.
  template <text_for<T> Text>
  bool contains(const Text& element) const {
    return find(element) != end();
  }
  /// The number of present elements. O(1).
  std::size_t size() const noexcept { return entries_.size() - removed_; }
  /// Whether no element is present. O(1).
  bool empty() const noexcept { return size() == 0; }
  /// Whether no element was ever added. O(1).
  bool is_bottom() const noexcept { return entries_.size() == 0; }

  /// An iterator to an element, or `end()` if it is not there. O(1).
  const_iterator find(const T& key) const& { return entries_.at(key); }
  /// The same for text, without making a std::string.
  template <text_for<T> Text>
  const_iterator find(const Text& key) const& {
    return entries_.at(std::string_view(key));
  }
  /// The iterator would outlive a temporary.
  template <class Any>
  void find(const Any&) const&& = delete;

  /// An iterator to the first present element.
  const_iterator begin() const { return entries_.begin(); }
  /// The end of the range.
  const_iterator end() const { return entries_.end(); }

  /// The size of the state. Each element counts as one dot, removed ones included.
  hearsay::metrics metrics() const { return {size(), known(), 0, 0, sizeof(Self) + entries_.heap()}; }

  /// Whether both sets have the same present and the same removed elements. O(n).
  friend bool operator==(const growing_set& a, const growing_set& b) { return a.entries_ == b.entries_; }

  /// Merges `other` into this set. O(m) for m elements of `other`. If memory runs out, a part of `other` may
  /// have been merged. The state is then still valid.
  void merge(const Self& other) {
    journal::require_mergeable(self(), other);
    other.entries_.for_each([&](const entry& theirs) { put(theirs.key, theirs.removed); });
    report_merge(self(), other);
  }
  /// Merges `delta` and returns the part of it that changed this set: elements that were unknown here, and
  /// new removals.
  Self absorb(const Self& delta) {
    journal::require_mergeable(self(), delta);
    Self changes;
    delta.entries_.for_each([&](const entry& theirs) {
      if (put(theirs.key, theirs.removed)) changes.put(theirs.key, theirs.removed);
    });
    report_merge(self(), changes);
    return changes;
  }

  /// Returns the next part, in the order in which the elements arrived here; see hearsay::part. `at.first` is
  /// the number of elements passed so far.
  Self part(cursor& at, std::size_t max_bytes, const causal_context& seen = {}) const {
    Self out;
    size_counter size;
    if ((seen.max)(anybody) != 0) at.first = no_slot;
    entries_.walk(at, [&](const entry& next) {
      if (size.bytes() >= std::max<std::size_t>(1, max_bytes)) return false;
      out.put(next.key, next.removed);
      size(next.key);
      return true;
    });
    return out;
  }

  /// See hearsay::comparable. An event is the hash of an element. A set with many elements counts as having
  /// seen all events, so sums find what it lacks. For a small one, a copy takes fewer bytes.
  void add_events(cursor& at, causal_context& to) const {
    if (known() >= 256) to.insert(anybody, {1, event_of(~hearsay::summary{0})});
    at.end = true;
  }
  /// See hearsay::comparable.
  void add_sums(cursor& at, const strips& all, std::vector<strips::tally>& to, timestamp,
                const summary_key& key) const {
    some_hashes(at, key, [&](const entry& each, hearsay::summary hash) {
      if (const auto piece = all.find(anybody, event_of(hash)))
        to[*piece].count(static_cast<std::uint64_t>(share(each, hash)));
    });
  }
  /// See hearsay::comparable.
  Self difference(cursor& at, const strips& all, std::vector<strips::tally>& unequal, timestamp,
                  const summary_key& key) const {
    Self out;
    some_hashes(at, key, [&](const entry& each, hearsay::summary hash) {
      const auto piece = all.find(anybody, event_of(hash));
      if (piece && unequal[*piece].wants(static_cast<std::uint64_t>(share(each, hash))))
        out.put(each.key, each.removed);
    });
    return out;
  }

  /// See hearsay::summary_of. The place of an element is its hash. O(n).
  hearsay::summary summary(const range& within, const summary_key& key) const {
    return detail::summary_of_all_steps(*this, within, key);
  }
  /// The share of the next elements.
  hearsay::summary summary(cursor& at, const range& within, const summary_key& key) const {
    hearsay::summary sum = 0;
    some_hashes(at, key, [&](const entry& each, hearsay::summary hash) {
      if (within.contains(place_of(hash))) sum += share(each, hash);
    });
    return sum;
  }
  /// See hearsay::part. O(n).
  Self part(const range& within, const summary_key& key) const {
    Self out;
    entries_.for_each([&](const entry& each) {
      if (within.contains(place_of(key.of_value(each.key)))) out.put(each.key, each.removed);
    });
    return out;
  }

  /// Whether the content can be printed.
  static constexpr bool prints = can_print<T>;
  /// See hearsay::detail::continuable. A delta contains no earlier write of its writer.
  void for_each_total(replica_id, detail::total_visitor) const noexcept {}

  /// Prints the present elements in braces, in ascending order.
  fmt::appender print(fmt::appender out) const requires prints { return print_sorted(out, self()); }

 protected:
  /// The number of present and removed elements.
  std::size_t known() const noexcept { return entries_.size(); }
  /// Whether the element is present or was removed.
  bool knows(const T& element) const { return entries_.find(element) != no_slot; }

  friend void check_values(const growing_set& state, const component_limits& most) {
    state.entries_.for_each([&](const entry& each) { most.check(2, each.key); });
  }

  /// Moves an element to a later state, and returns the delta.
  Self write(T element, bool removed) {
    if (!removed) journal::require_sendable<2>(&self(), element);
    Self delta;
    delta.put(element, removed);
    put(std::move(element), removed);
    return report(self(), std::move(delta));
  }

  /// Saves the present or the removed elements as one sequence, in ascending order. O(n log n).
  template <class Archive>
  void save_elements(Archive& archive, const char* name, bool removed) const {
    std::vector<const T*> all;
    entries_.for_each([&](const entry& each) {
      if (each.removed == removed) all.push_back(&each.key);
    });
    std::ranges::sort(all, ascending(), [](const T* key) -> const T& { return *key; });
    const auto save_all = [&](auto& out) {
      for (const auto* key : all) out(*key);
    };
    archive(cereal::make_nvp(name, saved_sequence{all.size(), save_all}));
  }
  /// Adds the elements of such a sequence, which must ascend and be new.
  template <class Archive>
  void load_elements(Archive& archive, const char* name, bool removed) {
    const auto load_all = [&](auto& in, std::uint64_t size) {
      for (std::uint64_t i = 0; i < size; ++i) {
        T key{};
        in(key);
        const bool ascends = i == 0 || ascending()(entries_[static_cast<slot_number>(known() - 1)].key, key);
        if (!ascends || knows(key)) throw decode_error("set: not canonical");
        put(std::move(key), removed);
      }
    };
    archive(cereal::make_nvp(name, loaded_sequence{load_all}));
  }

 private:
  static constexpr replica_id anybody{1};  // the writer of all events: the set stores none

  static std::uint64_t event_of(hearsay::summary hash) noexcept {
    return static_cast<std::uint64_t>(hash >> 88) + 1;
  }
  static place place_of(hearsay::summary hash) noexcept {
    return {0, static_cast<std::uint64_t>(hash >> 64), static_cast<std::uint64_t>(hash)};
  }
  static hearsay::summary share(const entry& of, hearsay::summary hash) noexcept {
    return hash * (of.removed ? 3 : 1);
  }

  const Self& self() const noexcept { return static_cast<const Self&>(*this); }

  // Calls `f(entry, hash of its element)` for some entries from the cursor on.
  template <class F>
  void some_hashes(cursor& at, const summary_key& key, const F& f) const {
    std::size_t left = 4096;
    entries_.walk(at,
                  [&](const entry& next) { return left-- != 0 && (f(next, key.of_value(next.key)), true); });
  }

  // Returns whether the element has reached a later state. Strong exception guarantee. O(1).
  bool put(T key, bool removed) {
    const auto [slot, added] = entries_.emplace(std::move(key), removed);
    const bool removes = removed && (added || !std::exchange(entries_[slot].removed, true));
    removed_ += removes ? 1 : 0;
    if (const auto* const collector = key_collector::of(&self()); collector != nullptr && (added || removes))
      collector->touch(entries_[slot].key, !added);
    return added || removes;
  }

  keyed_slots<entry> entries_;
  std::size_t removed_ = 0;
};

}  // namespace hearsay::detail
