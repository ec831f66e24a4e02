// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <boost/container/small_vector.hpp>
#include <cereal/cereal.hpp>

#include <algorithm>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <limits>
#include <span>
#include <utility>

#include <hearsay/crdt/detail/continuing.hpp>
#include <hearsay/crdt/detail/int128.hpp>
#include <hearsay/crdt/detail/sequence.hpp>
#include <hearsay/crdt/errors.hpp>
#include <hearsay/crdt/metrics.hpp>
#include <hearsay/crdt/range.hpp>
#include <hearsay/crdt/replica_id.hpp>

namespace hearsay::detail {

/// The sum of any number of 64-bit numbers that fit into memory.
using wide_sum = uint128;
inline constexpr wide_sum max_sum =
    (std::numeric_limits<std::uint64_t>::max)();  ///< that a counter can return

/// The place of a replica's number in a counter.
inline place place_of(replica_id by) { return {0, by.value, 0}; }

/// A number for each key, which only grows. Merge takes the larger one. The entries are in a sorted array.
/// Below, n is the number of keys.
template <class Key>
class maxima {
 public:
  struct entry {
    Key key;
    std::uint64_t number = 0;

    friend bool operator==(const entry&, const entry&) = default;

    template <class Archive>
    void serialize(Archive& archive) {
      if constexpr (std::same_as<Key, replica_id>) {
        archive(cereal::make_nvp("by", key));
      } else {
        key.serialize(archive);
      }
      archive(cereal::make_nvp("sum", number));
    }
  };

  maxima() = default;
  maxima(const maxima&) = default;
  maxima(maxima&& other) noexcept { *this = std::move(other); }
  maxima& operator=(const maxima&) = default;
  maxima& operator=(maxima&& other) noexcept {
    if (this == &other) return *this;
    entries_ = std::move(other.entries_);
    other.entries_.clear();
    total_ = std::exchange(other.total_, 0);
    return *this;
  }

  auto begin() const noexcept { return entries_.begin(); }
  auto end() const noexcept { return entries_.end(); }
  std::size_t size() const noexcept { return entries_.size(); }
  bool empty() const noexcept { return entries_.empty(); }
  std::size_t heap() const noexcept {
    return entries_.capacity() > 1 ? entries_.capacity() * sizeof(entry) : 0;
  }

  /// The number of a key, or 0. O(log n).
  std::uint64_t operator[](const Key& key) const noexcept {
    const auto at = std::ranges::lower_bound(entries_, key, {}, &entry::key);
    return at != end() && at->key == key ? at->number : 0;
  }
  /// The sum of all numbers. O(1).
  wide_sum total() const noexcept { return total_; }

  /// Adds to the number of a key, which must have room for it. Returns the number. O(1) for the key of the
  /// last call, otherwise O(log n), and O(n) for a new key. Strong exception guarantee.
  std::uint64_t add(const Key& key, std::uint64_t amount) {
    if (own_ >= entries_.size() || entries_[own_].key != key) {
      const auto at = std::ranges::lower_bound(entries_, key, {}, &entry::key);
      own_ = static_cast<std::size_t>(at - entries_.begin());
      if (at == entries_.end() || at->key != key) entries_.insert(at, entry{key});
    }
    total_ += amount;
    return entries_[own_].number += amount;
  }
  /// Shows the number of a key under this name, if there is one. `visit` may lower it. O(log n).
  void show(const Key& key, std::uint64_t name, total_visitor visit) {
    const auto at = std::ranges::lower_bound(entries_, key, {}, &entry::key);
    if (at == entries_.end() || at->key != key) return;
    std::uint64_t rest = at->number;
    visit(name, rest);
    total_ -= std::exchange(at->number, rest) - rest;
    if (rest == 0) entries_.erase(at);
  }
  /// Adds a key that is above all others.
  void append(const Key& key, std::uint64_t number) {
    entry& last = entries_.emplace_back();
    last.key = key;
    last.number = number;
    total_ += number;
  }

  /// Merges `other`, and appends to `news`, unless it is null, the numbers that were larger than here. O(m
  /// log n) for m keys of `other`, O(n + m) if some of them are new. If memory runs out, a part of `other`
  /// has been merged.
  void join(const maxima& other, maxima* news) {
    auto* mine = entries_.data();
    auto* const last = mine + entries_.size();
    std::size_t missing = 0;
    wide_sum more = 0;
    for (const entry& theirs : other.entries_) {
      if (mine != last && mine->key < theirs.key) ++mine;  // both sides often have the same keys
      if (mine != last && mine->key < theirs.key)
        mine = std::ranges::lower_bound(mine, last, theirs.key, {}, &entry::key);
      const bool known = mine != last && mine->key == theirs.key;
      if (known && mine->number >= theirs.number) continue;
      if (news != nullptr) news->append(theirs.key, theirs.number);
      if (known) {
        total_ += theirs.number - std::exchange(mine->number, theirs.number);
      } else {
        ++missing;
        more += theirs.number;
      }
    }
    if (missing == 0) return;
    entry_list all;
    all.reserve(entries_.size() + missing);
    std::ranges::set_union(entries_, other.entries_, std::back_inserter(all), {}, &entry::key, &entry::key);
    entries_ = std::move(all);
    total_ += more;
  }

  /// Appends to `out` the entries from the cursor on, and lowers `room` by their number. Returns false if
  /// there was not enough room; the cursor is then at the next entry. Otherwise it is at the beginning.
  bool part(cursor& at, std::size_t& room, maxima& out) const {
    for (const entry& next : within({{0, at.first, at.second}})) {
      const place here = place_of(next.key);
      at.first = here.first;
      at.second = here.second;
      if (room == 0) return false;
      --room;
      out.append(next.key, next.number);
    }
    at.first = at.second = 0;
    return true;
  }

  /// See hearsay::summary_of.
  hearsay::summary summary(const range& part, const summary_key& key) const {
    hearsay::summary sum = 0;
    for (const entry& each : within(part)) {
      const place at = place_of(each.key);
      sum += key(at.first, at.second, each.number);
    }
    return sum;
  }
  /// See hearsay::part.
  maxima part(const range& part) const {
    maxima out;
    for (const entry& each : within(part)) out.append(each.key, each.number);
    return out;
  }

  friend bool operator==(const maxima& a, const maxima& b) { return a.entries_ == b.entries_; }

  /// Saves the entries by ascending key.
  template <class Archive>
  void save(Archive& archive) const {
    const auto save_entries = [&](auto& out) {
      for (const entry& each : entries_) out(each);
    };
    saved_sequence{entries_.size(), save_entries}.save(archive);
  }
  template <class Archive>
  void load(Archive& archive) {
    maxima fresh;
    const auto load_entries = [&](auto& in, std::uint64_t size) {
      for (; size != 0; --size) {
        entry next;
        in(next);
        const bool ascends = fresh.empty() || fresh.entries_.back().key < next.key;
        if (!ascends || next.number == 0) throw decode_error("a counter is not canonical");
        fresh.append(next.key, next.number);
      }
    };
    loaded_sequence{load_entries}.load(archive);
    *this = std::move(fresh);
  }

 private:
  using entry_list = boost::container::small_vector<entry, 1>;

  std::span<const entry> within(const range& part) const {
    const auto at = [&](const place& border) {
      return std::ranges::lower_bound(entries_, border, {}, [](const entry& e) { return place_of(e.key); });
    };
    const auto first = at(part.from);
    return {first, (std::max)(first, at(part.to))};
  }

  entry_list entries_;
  wide_sum total_ = 0;
  std::size_t own_ = 0;  // the place of the last `add`
};

}  // namespace hearsay::detail
