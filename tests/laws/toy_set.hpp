// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cereal/cereal.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include <hearsay/laws.hpp>
#include <hearsay/laws/types/observed.hpp>

namespace toy {

/// The deliberate mistakes that the set below can make.
enum class mistake {
  none,
  merge_ignores_dots,    // merge: keeps an element that both sides have, without comparing dots
  compacts_over_gaps,    // merge: takes the highest counter to include all lower ones
  moves_before_reading,  // merge: empties itself before it reads the other set, which can be the same object
  delta_forgets_observed,   // add: the delta does not remove the element's older dots
  counter_from_size,        // add: uses the number of elements plus one as the next counter
  removes_one_dot,          // remove: removes only the element's oldest dot
  absorb_omits_removals,    // absorb: returns the added items, but not the removals
  absorb_returns_delta,     // absorb: returns the whole delta
  parts_omit_removals,      // part: leaves out the dots of removed items
  parts_without_end,        // part: never reports the end
  parts_overlap,            // part: begins with the last dot of the previous part
  parts_of_two,             // part: contains at least two dots
  range_without_border,     // part of a range: leaves out the first place
  summary_of_elements,      // summary: leaves out the dots of removed items
  saves_no_context,         // save: writes only the items
  load_accepts_truncation,  // load: accepts bytes that end after the context, as a set without items
};

/// A minimal observed-remove set, correct or with one mistake.
template <mistake Wrong = mistake::none>
class set {
 public:
  set add(hearsay::replica& me, const std::string& element) {
    const auto next = Wrong == mistake::counter_from_size ? items_.size() + 1 : seen_.next(me.id());
    set delta = observed(element);
    delta.items_.emplace(hearsay::dot{me.id(), next}, element);
    delta.seen_.insert({me.id(), next});
    merge(delta);
    if constexpr (Wrong == mistake::delta_forgets_observed) {
      set less;
      less.items_ = delta.items_;
      less.seen_.insert({me.id(), next});
      return less;
    }
    return delta;
  }

  set remove(const std::string& element) {
    const set delta = observed(element);
    merge(delta);
    return delta;
  }

  void merge(const set& other) {
    if constexpr (Wrong == mistake::moves_before_reading) {
      for (auto& [dot, element] : std::exchange(items_, {})) {
        if (!other.is_dead(dot)) items_.emplace(dot, element);
      }
    } else {
      std::erase_if(items_, [&](const auto& item) {
        const bool saved = Wrong == mistake::merge_ignores_dots && other.contains(item.second);
        return other.is_dead(item.first) && !saved;
      });
    }
    const auto mine = elements();
    for (const auto& [dot, element] : other.items_) {
      const bool saved = Wrong == mistake::merge_ignores_dots && mine.contains(element);
      if (!seen_.contains(dot) || saved) items_.emplace(dot, element);
    }
    seen_.merge(other.seen_);
    if constexpr (Wrong == mistake::compacts_over_gaps) {
      hearsay::causal_context whole;
      seen_.for_each_interval([&](hearsay::replica_id by, hearsay::interval) {
        whole.insert(by, {1, seen_.max(by)});
      });
      seen_ = whole;
    }
  }

  set absorb(const set& delta) {
    set changes;
    changes.seen_ = delta.seen_.minus(seen_);
    if constexpr (Wrong != mistake::absorb_omits_removals) {
      for (const auto& [dot, element] : items_) {
        if (delta.is_dead(dot)) changes.seen_.insert(dot);
      }
    }
    for (const auto& [dot, element] : delta.items_) {
      if (changes.seen_.contains(dot)) changes.items_.emplace(dot, element);
    }
    merge(delta);
    if constexpr (Wrong == mistake::absorb_returns_delta) return delta;
    return changes;
  }

  set part(hearsay::cursor& at, std::size_t max_bytes) const {
    set out;
    std::size_t room = std::max<std::size_t>(Wrong == mistake::parts_of_two ? 2 : 1, max_bytes / 16);
    hearsay::dot next{{at.first}, at.second};
    for (auto run = seen_.next_interval(next); run && room != 0; run = seen_.next_interval(next)) {
      if (run->by != next.by) next = {run->by, 0};
      next.counter = std::max(next.counter, run->counters.lo);
      const auto item = items_.find(next);
      if (item != items_.end()) out.items_.insert(*item);
      if (item != items_.end() || Wrong != mistake::parts_omit_removals) out.seen_.insert(next);
      ++next.counter;
      --room;
    }
    at.end = !seen_.next_interval(next) && Wrong != mistake::parts_without_end;
    if (Wrong == mistake::parts_overlap && !at.end && max_bytes >= 32) --next.counter;
    at.first = next.by.value;
    at.second = next.counter;
    return out;
  }

  set part(const hearsay::range& within, const hearsay::summary_key&) const {
    set out;
    for_each_dot(within, [&](hearsay::dot dot, bool alive) {
      if (Wrong == mistake::range_without_border && dot.counter == within.from.second) return;
      out.seen_.insert(dot);
      if (alive) out.items_.emplace(dot, items_.at(dot));
    });
    return out;
  }
  hearsay::summary summary(const hearsay::range& within, const hearsay::summary_key& key) const {
    hearsay::summary sum = 0;
    for_each_dot(within, [&](hearsay::dot dot, bool alive) {
      if (!alive && Wrong == mistake::summary_of_elements) return;
      sum += key(dot.by.value, dot.counter, std::uint64_t{alive});
    });
    return sum;
  }

  const hearsay::causal_context& context() const { return seen_; }
  bool contains(const std::string& element) const { return elements().contains(element); }
  std::set<std::string> elements() const {
    std::set<std::string> all;
    for (const auto& [dot, element] : items_) all.insert(element);
    return all;
  }

  friend bool operator==(const set&, const set&) = default;
  fmt::appender print(fmt::appender out) const {
    return fmt::format_to(out, "{{{}}}", fmt::join(elements(), ", "));
  }

  template <class Archive>
  void save(Archive& archive) const {
    if constexpr (Wrong == mistake::saves_no_context) {
      archive(items_);
    } else {
      archive(seen_, items_);
    }
  }

  template <class Archive>
  void load(Archive& archive) {
    if constexpr (Wrong == mistake::saves_no_context) {
      archive(items_);
      seen_ = {};
      for (const auto& [dot, element] : items_) seen_.insert(dot);
    } else {
      archive(seen_);
      if (Wrong == mistake::load_accepts_truncation && archive.remaining() == 0) return;
      archive(items_);
    }
  }

 private:
  void for_each_dot(const hearsay::range& within, auto&& f) const {
    seen_.for_each_interval([&](hearsay::replica_id by, hearsay::interval counters) {
      for (auto i = counters.lo; i <= counters.hi; ++i) {
        if (within.contains({0, by.value, i})) f(hearsay::dot{by, i}, items_.contains({by, i}));
      }
    });
  }

  bool is_dead(hearsay::dot dot) const { return seen_.contains(dot) && !items_.contains(dot); }

  /// A delta that removes all dots of the element.
  set observed(const std::string& element) const {
    set delta;
    for (const auto& item : items_) {
      if (item.second == element) delta.seen_.insert(item.first);
      if (Wrong == mistake::removes_one_dot && !delta.seen_.empty()) break;
    }
    return delta;
  }

  std::map<hearsay::dot, std::string> items_;
  hearsay::causal_context seen_;
};

}  // namespace toy

template <toy::mistake Wrong>
struct hearsay::laws::mutate<toy::set<Wrong>> {
  static toy::set<Wrong> apply(toy::set<Wrong>& x, replica& me, source& c) {
    const bool removes = c.flip();
    const auto element = c.item<std::string>();
    c.note("{}({})", removes ? "remove" : "add", element);
    return removes ? x.remove(element) : x.add(me, element);
  }
};

/// An element is present if the state has seen an add of it, and no operation on it that had observed that
/// add.
template <toy::mistake Wrong>
struct hearsay::laws::model<toy::set<Wrong>> {
  struct op {
    bool removes;
    std::string element;
  };

  static op draw(source& c) {
    const bool removes = c.flip();
    return {removes, c.item<std::string>()};
  }

  static std::set<std::string> expected(std::span<const issued<op>> all, const operation_set& seen) {
    const auto there = surviving(
        all, seen, [](const op& later, const op& earlier) { return later.element == earlier.element; });
    std::set<std::string> elements;
    for (std::size_t i = 0; i < all.size(); ++i) {
      if (there.test(i) && !all[i].what.removes) elements.insert(all[i].what.element);
    }
    return elements;
  }

  static std::set<std::string> value(const toy::set<Wrong>& x) { return x.elements(); }
};
