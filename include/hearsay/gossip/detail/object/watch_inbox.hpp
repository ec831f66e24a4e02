// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <concepts>
#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <stdexcept>
#include <utility>
#include <vector>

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

 public:
  /// An inbox with more keys than this, and than the object has, drops them. The next call has all entries.
  static constexpr std::size_t most_keys = 1024;

  /// Creates an inbox whose first news has all entries.
  explicit watch_inbox(watch_options options) : inbox_of<T>(inbox::kind::entries, true) {
    if (options.old) told_.emplace();
  }

  void note(const T& state, const T& changes, const touched_keys<T>& keys) override {
    if (std::exchange(again_, true)) return;  // stays true if memory runs out
    for (const auto& each : keys.all) touched_.insert(each.first);
    if constexpr (!hearsay::detail::reports_keys<T>)
      keyed::for_each_changed(changes, [&](key each) { touched_.insert(each); });
    again_ = keys.incomplete || touched_.size() > std::max(most_keys, keyed::size(state));
    if (again_) touched_.clear();
  }
  void restart(const T&, const T&) override { clear(); }
  bool complete() override { return again_ || !touched_.empty(); }
  void clear() override {
    again_ = true;
    touched_.clear();
  }

  /// Removes and returns the news. If this throws, the next news has all entries.
  std::optional<news<T>> take(const T& state) {
    news<T> made{std::exchange(again_, true), {}};
    std::set<key, hearsay::detail::ascending> keys = std::exchange(touched_, {});
    if (made.again) keyed::for_each_key(state, [&](const key& each) { keys.insert(each); });
    if (made.again && told_) {
      for (const auto& each : *told_) keys.insert(each.first);
    }
    for (const key& each : keys) {
      try {
        made.entries.push_back({each, keyed::get(state, each)});
      } catch (const std::overflow_error&) {  // a total beyond 64 bits must not silence the other keys
      }
    }
    if (told_) add_old(made);
    if constexpr (ordered) {
      for (auto& each : made.entries) each.position = each.value ? keyed::position(state, each.key) : 0;
      std::ranges::stable_sort(made.entries, {},
                               [](const auto& each) { return each.value ? each.position + 1 : 0; });
    }
    again_ = false;
    return made.again || !made.entries.empty() ? std::optional(std::move(made)) : std::nullopt;
  }

 private:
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
  std::set<key, hearsay::detail::ascending> touched_;
  std::optional<std::map<key, value, hearsay::detail::ascending>> told_;
};

}  // namespace hearsay::gossip
