// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <concepts>
#include <cstddef>
#include <map>
#include <optional>
#include <stdexcept>
#include <utility>
#include <vector>

#include <hearsay/crdt/detail/keyed_slots.hpp>
#include <hearsay/gossip/detail/object/keyed.hpp>
#include <hearsay/gossip/detail/object/listeners.hpp>
#include <hearsay/gossip/news.hpp>

namespace hearsay::gossip {

/// Collects the keys for `replicated::watch`. It queues no events: the values are read from the state when
/// the listener is called. A queue would grow, and the values in deltas are not the totals of a counter.
template <hearsay::detail::has_keys T>
class watch_inbox final : public inbox_of<T> {
  using keyed = hearsay::detail::keyed<T>;
  using key = typename keyed::key;
  using value = typename keyed::value;
  static constexpr bool ordered = requires(const T& state, const key& id) { keyed::position(state, id); };

  struct touched {
    explicit touched(typename keyed::key&& which) : key(std::move(which)) {}
    bool live() const { return true; }
    const auto& shown() const { return key; }

    typename keyed::key key;
  };
  using key_set = hearsay::detail::keyed_slots<touched>;
  struct copy {
    typename keyed::key key;
    std::optional<typename keyed::value> value;
    std::size_t position = 0;
  };
  struct copies {
    bool again = false;
    std::vector<copy> all;
    key_set keys;  // to be freed without the lock
  };

 public:
  /// An inbox with more keys than this, and than the object has, drops them. The next call has all entries.
  static constexpr std::size_t most_keys = 1024;

  /// Creates an inbox whose first news has all entries.
  explicit watch_inbox(watch_options options) : inbox_of<T>(inbox::kind::entries, true) {
    if (options.old) told_.emplace();
  }

  bool needs_delta() const override { return !hearsay::detail::reports_keys<T>; }
  void note(const T& state, const T& changes, const touched_keys<T>& keys) override {
    if (std::exchange(again_, true)) return;  // stays true if memory runs out
    for (const auto& each : keys.all) touched_.emplace(each.first);
    if constexpr (!hearsay::detail::reports_keys<T>)
      keyed::for_each_changed(changes, [&](key each) { touched_.emplace(each); });
    again_ = keys.incomplete || touched_.size() > (std::max)(most_keys, keyed::size(state));
    if (again_) touched_ = {};
  }
  void restart(const T&, const T&) override { clear(); }
  bool complete() override { return again_ || !touched_.empty(); }
  void clear() override {
    again_ = true;
    touched_ = {};
  }

  /// Removes the news, and copies their entries. If this throws, the next news has all entries.
  copies take(const T& state) {
    copies made{std::exchange(again_, true), {}, std::exchange(touched_, {})};
    made.all.reserve(made.again ? keyed::size(state) : made.keys.size());
    const auto add = [&](const auto& make) {
      try {
        made.all.push_back(make());
      } catch (const std::overflow_error&) {  // a total beyond 64 bits must not silence the other keys
      }
    };
    const auto look_up = [&](const key& each) { add([&] { return copy{each, keyed::get(state, each)}; }); };
    if (!made.again) {
      made.keys.for_each([&](const touched& each) { look_up(each.key); });
    } else if constexpr (requires { keyed::entry_of(*state.begin()); }) {  // a lookup would miss the cache
      for (auto at = state.begin(); at != state.end(); ++at) {
        add([&] {
          const auto& shown = *at;
          const auto [first, second] = keyed::entry_of(shown);
          return copy{first, second};
        });
      }
    } else {
      keyed::for_each_key(state, look_up);
    }
    if constexpr (ordered) {
      for (copy& each : made.all) each.position = each.value ? keyed::position(state, each.key) : 0;
    }
    again_ = false;
    return made;
  }

  /// Sorts the copies, which needs no lock.
  std::optional<news<T>> finish(copies taken) {
    if (taken.again && told_) add_erased(taken.all);
    std::vector<std::pair<const key*, std::size_t>> order;
    order.reserve(taken.all.size());
    for (const copy& each : taken.all) order.emplace_back(&each.key, order.size());
    hearsay::detail::sort_by_key(order);
    if constexpr (ordered) {
      std::ranges::stable_sort(order, {}, [&](const auto& at) {
        return taken.all[at.second].value ? taken.all[at.second].position + 1 : 0;
      });
    }
    news<T> made{taken.again, {}};
    made.entries.reserve(order.size());
    for (const auto& at : order) {
      copy& each = taken.all[at.second];
      made.entries.push_back({std::move(each.key), std::move(each.value), {}, each.position});
    }
    if (told_) add_old(made);
    return made.again || !made.entries.empty() ? std::optional(std::move(made)) : std::nullopt;
  }

 private:
  // Adds the keys that the listener has been told of, and that are not among all entries.
  void add_erased(std::vector<copy>& all) const {
    if (told_->empty()) return;
    key_set present;
    for (const copy& each : all) present.emplace(each.key);
    for (const auto& each : *told_) {
      if (present.find(each.first) == hearsay::detail::no_slot) all.push_back({each.first, std::nullopt});
    }
  }

  // Adds the old values, and leaves out the entries that are known not to have changed.
  void add_old(news<T>& made) {
    for (auto& each : made.entries) {
      if (auto before = told_->extract(each.key)) each.old = std::move(before.mapped());
      if (each.value) told_->emplace(each.key, *each.value);
    }
    std::erase_if(made.entries, [&](const auto& each) {
      if (!each.value) return !each.old;
      if constexpr (hearsay::detail::erases_keys<T> && register_value<value>) {
        return !made.again && each.old && hearsay::detail::same(*each.old, *each.value);
      } else {
        return false;
      }
    });
  }

  bool again_ = true;
  key_set touched_;
  std::optional<std::map<key, value, hearsay::detail::ascending>> told_;
};

}  // namespace hearsay::gossip
