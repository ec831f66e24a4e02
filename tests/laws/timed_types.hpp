// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <ostream>
#include <set>
#include <utility>

#include <hearsay/laws.hpp>

/// Types that depend on the time. Each is right unless `mistake` names one of its mistakes. That is a
/// variable, so that the checker is compiled only once for a type and its wrong twins.
namespace timed {

inline enum class flaw {
  none,
  tombstones_last_a_second,
  tombstones_last_a_week,
  tombstones_last_a_year,
  month_old_writes_are_ignored,
  difference_has_32_bits,
  first_of_a_tie_stays,
  own_write_may_tie,
  time_has_32_bits,
  new_day_keeps_the_peak,
  weekday_stands_for_the_day,
  expired_lease_is_reset,
  lease_ends_twice,
} mistake = flaw::none;

constexpr std::uint64_t second = 1000, day = 86'400 * second, epoch = 19'670 * day;

template <class T>
T merged_into(T& x, const T& delta) {
  const T before = x;
  x.merge(delta);
  return x == before ? T() : delta;
}

/// A set in which the last writer wins.
struct bans {
  std::map<int, std::pair<std::uint64_t, bool>> state;  // the time, and whether the ban is lifted

  bans change(std::uint64_t now, int user, bool lifted) {
    if (state.contains(user))
      now = std::max(now, state[user].first + (mistake == flaw::own_write_may_tie ? 0 : 1));
    return merged_into(*this, {{{user, {now, lifted}}}});
  }
  void merge(const bans& other) {
    const auto known = newest_time();
    for (const auto& [user, entry] : other.state) {
      if (mistake == flaw::month_old_writes_are_ignored && entry.first + 30 * day < known) continue;
      auto& mine = state.try_emplace(user, entry).first->second;
      auto ahead = static_cast<std::int64_t>(entry.first - mine.first);
      if (mistake == flaw::difference_has_32_bits) ahead = static_cast<std::int32_t>(ahead);
      if (ahead > 0 || (ahead == 0 && entry.second && mistake != flaw::first_of_a_tie_stays)) mine = entry;
    }
    if (mistake == flaw::tombstones_last_a_second) drop_tombstones(newest_time() - second);
    if (mistake == flaw::tombstones_last_a_week) drop_tombstones(newest_time() - 7 * day);
    if (mistake == flaw::tombstones_last_a_year) drop_tombstones(newest_time() - 365 * day);
  }
  void drop_tombstones(std::uint64_t before) {
    std::erase_if(state, [&](const auto& each) { return each.second.second && each.second.first < before; });
  }
  std::uint64_t newest_time() const {
    std::uint64_t time = 0;
    for (const auto& each : state) time = std::max(time, each.second.first);
    return time;
  }
  bool operator==(const bans&) const = default;
};

/// The highest load of the latest day.
struct daily_peak {
  std::pair<std::uint64_t, int> state;  // the day and the load

  daily_peak change(std::uint64_t now, int load, bool) {
    if (mistake == flaw::time_has_32_bits) now = epoch + static_cast<std::uint32_t>(now - epoch);
    return merged_into(*this,
                       {{mistake == flaw::weekday_stands_for_the_day ? now / day % 7 : now / day, load}});
  }
  void merge(const daily_peak& other) {
    const bool keeps = mistake == flaw::new_day_keeps_the_peak && other.state.first > state.first;
    state = keeps ? std::pair(other.state.first, std::max(state.second, other.state.second))
                  : std::max(state, other.state);
  }
  bool operator==(const daily_peak&) const = default;
};

/// A lease of a day, which anyone can take or clear after its end.
struct lease {
  std::pair<std::uint64_t, int> state;  // the end and the holder

  lease change(std::uint64_t now, int holder, bool clears) {
    // At the very end, clearing would not raise the time.
    if (now < state.first || (now == state.first && mistake != flaw::lease_ends_twice)) return {};
    if (clears && mistake == flaw::expired_lease_is_reset) return *this = {};
    if (clears && state.second == 0) return {};
    return *this = clears ? lease{{now, 0}} : lease{{now + day, holder + 1}};
  }
  void merge(const lease& other) { state = std::max(state, other.state); }
  bool operator==(const lease&) const = default;
};

template <class T>
concept example = std::same_as<T, bans> || std::same_as<T, daily_peak> || std::same_as<T, lease>;

std::ostream& operator<<(std::ostream& out, const example auto& x) {
  return out << fmt::format("{}", x.state);
}

}  // namespace timed

template <timed::example T>
struct hearsay::laws::mutate<T> {
  static T apply(T& x, replica& me, source& c) {
    const auto number = static_cast<int>(c.below(c.elements()));
    const bool flag = c.flip();
    c.note("change({}, {})", number, flag);
    return x.change(me.time().wall(), number, flag);
  }
};

template <>
struct hearsay::laws::plain<timed::bans> {
  using type = std::set<int>;
  static timed::bans apply(timed::bans& x, type& banned, replica& me, source& c) {
    const int user = c.item<int>();
    const bool lifted = c.flip();
    c.note("change({}, {})", user, lifted);
    lifted ? void(banned.erase(user)) : void(banned.insert(user));
    return x.change(me.time().wall(), user, lifted);
  }
  static type value(const timed::bans& x) {
    type banned;
    for (const auto& [user, entry] : x.state) {
      if (!entry.second) banned.insert(user);
    }
    return banned;
  }
};

template <>
struct hearsay::laws::plain<timed::daily_peak> {
  struct type {
    std::uint64_t today = 0;
    int peak = 0;
    bool operator==(const type& other) const { return peak == other.peak; }
  };
  static timed::daily_peak apply(timed::daily_peak& x, type& loads, replica& me, source& c) {
    const auto load = static_cast<int>(c.below(c.elements()));
    const auto today = me.time().wall() / timed::day;
    loads = {today, today == loads.today ? std::max(loads.peak, load) : load};
    return x.change(me.time().wall(), load, false);
  }
  static type value(const timed::daily_peak& x) { return {x.state.first, x.state.second}; }
};
