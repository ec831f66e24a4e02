// SPDX-License-Identifier: BSL-1.0
#include "oracle_history.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <utility>

#include <hearsay/sim/invariants.hpp>

namespace hearsay::sim::detail {
namespace {

// A carried update that was erased can have the same dots as a later update.
bool is_news(any_state& state, const any_state& delta) {
  try {
    return state.absorb(delta) != nullptr;
  } catch (const collision_error&) {
    return true;
  }
}

state_ptr tombstones_before(const any_state& state, timestamp time) {
  return state.select([time](const hearsay::detail::rival_writes& pair) {
    return !pair.theirs.live && pair.theirs.written.time < time ? std::optional(pair.theirs) : std::nullopt;
  });
}

}  // namespace

std::set<stamp> live_stamps(const any_state& state) {
  std::set<stamp> all;
  state.select(
      [&](const hearsay::detail::rival_writes& pair) -> std::optional<hearsay::detail::stamped_write> {
        if (pair.theirs.live) all.insert(pair.theirs.written);
        return std::nullopt;
      });
  return all;
}

std::size_t history::add(past_update made, std::optional<deadline> asked) {
  made.newest = made.delta->newest();
  made.tombstones = tombstones_before(*made.delta, {std::numeric_limits<std::uint64_t>::max()});
  if (made.delta->next_deadline() != deadline()) {
    const state_ptr rest = made.delta->copy();
    for (deadline next; (next = rest->next_deadline()) != deadline() && !made.endings.contains(next);)
      made.endings[next] = rest->expire(next.milliseconds());
  }
  if (asked) asked_.insert(*asked);
  state_ptr& known = endings_[made.era];
  if (!known) known = object.bottom->copy();
  for (const auto& [until, ending] : made.endings) {
    if (!known->absorb(*ending) || !asked || (until <= *asked && asked_.contains(until))) continue;
    throw violation(fmt::format("check 4 (deadlines): an update asks for the deadline {}, but gets {}",
                                asked->milliseconds(), until.milliseconds()));
  }
  updates.push_back(std::move(made));
  if (const auto tidied = tidied_.find(updates.back().era); tidied != tidied_.end()) {
    const state_ptr all = all_updates(tidied->first);
    const auto with = joined(all, tidied->second);
    if (with->print() != all->print())
      throw violation(fmt::format(
          "check 6 (forgetting): what a node has removed changes the effect of {}{}\n  object '{}'",
          describe(updates.size() - 1), difference(*with, *all), object.name));
  }
  return updates.size() - 1;
}

// The state of a node that has received everything, and never forgets.
state_ptr history::all_updates(std::uint64_t era) const {
  state_ptr all = object.bottom->copy();
  for (const past_update& each : updates) {
    if (each.era == era && !each.erased) is_news(*all, *each.delta);
  }
  return all;
}

bool history::accept_tidying(const any_state& state, std::uint64_t era, std::uint64_t ended) {
  if (!object.tidied) return false;
  const state_ptr all = all_updates(era);
  all->expire(ended);
  const auto tidied = tidied_.find(era);
  if (tidied != tidied_.end()) all->merge(*tidied->second);
  const state_ptr with = all->copy(), beyond = with->absorb(state);
  if (!beyond || with->print() != all->print()) return false;  // the other checks find what is wrong
  tidied == tidied_.end() ? void(tidied_.emplace(era, beyond)) : tidied->second->merge(*beyond);
  return true;
}

state_ptr history::removable_sums(const any_state& removal, std::uint64_t era) const {
  const state_ptr others = object.bottom->copy();
  for (const past_update& each : updates) {
    const state_ptr news = each.era == era ? each.delta->copy()->absorb(removal) : nullptr;
    if (news && news->equals(removal)) others->merge(*each.delta);
  }
  return others->removal_of_sums();
}

void history::carry_tidying(std::uint64_t from, std::uint64_t to, const std::vector<replica_id>& authors) {
  if (!tidied_.contains(from)) return;
  for (const replica_id each : authors)
    add({.era = to, .delta = tidied_.at(from)->written_by(each), .carried = true}, {});
}

std::size_t history::carry(std::size_t index, std::uint64_t era, const std::vector<replica_id>& authors) {
  past_update copy = updates[index];
  copy.era = era;
  copy.carried = true;
  if (!authors.empty()) copy.delta = object.bottom->copy();  // what it removed of others is erased anyway
  for (const replica_id each : authors) copy.delta->merge(*updates[index].delta->written_by(each));
  copy.endings.clear();
  return add(std::move(copy), {});
}

state_ptr history::delta_of(const leeway& allowed, std::uint64_t era) const {
  state_ptr all;
  const auto take = [&](const any_state& delta) { all ? all->merge(delta) : void(all = delta.copy()); };
  if (const auto tidied = tidied_.find(era); tidied != tidied_.end()) take(*tidied->second);
  for (const past_update& each : updates) {
    if (each.era != era || each.erased) continue;
    if (const state_ptr old = each.tombstones ? tombstones_before(*each.tombstones, expired) : nullptr)
      take(*old);
    if (each.early && allowed.early_after && each.newest.milliseconds() > *allowed.early_after)
      take(*each.delta);
    for (const auto& [until, ending] : each.endings) {
      if (until.passed(allowed.ended) || (each.forfeited && until.passed(allowed.forfeited))) take(*ending);
    }
  }
  return all;
}

// The test of an update that the state lacks spoils a copy of the state. A spoilt copy is still good enough
// to rule out other updates.
update_set history::contained(const any_state& state, std::uint64_t era, const update_set& known) const {
  update_set found;
  state_ptr clean, spoilt;
  for (std::size_t index = 0; index < updates.size(); ++index) {
    const past_update& each = updates[index];
    if (each.era != era || each.erased || known.contains(index)) continue;
    if (spoilt && is_news(*spoilt, *each.delta)) continue;
    if (!clean) clean = state.copy();
    if (is_news(*clean, *each.delta)) {
      spoilt = std::exchange(clean, nullptr);
    } else {
      found.insert(index);
    }
  }
  return found;
}

std::string history::describe(std::size_t index) const {
  const past_update& it = updates[index];
  std::string out = fmt::format("update {} ({} changes by {} at {}", index, it.changes,
                                cluster::name(it.node), seconds_of(it.at));
  if (!it.endings.empty()) out += ", with deadlines";
  if (it.early) out += ", stamped ahead of a clock";
  if (it.carried) out += ", from before an erasure";
  return out + ")";
}

std::shared_ptr<const any_state> joined(std::shared_ptr<const any_state> state, const state_ptr& delta) {
  if (!delta) return state;
  const state_ptr both = state->copy();
  both->merge(*delta);
  return both;
}

std::string difference(const any_state& found, const any_state& expected) {
  constexpr std::size_t before = 30, length = 130;
  const std::string a = found.print(), b = expected.print();
  if (a.empty() && b.empty()) return "\n  (Give the type a fmt::formatter to see both states.)";
  const auto same = static_cast<std::size_t>(std::ranges::mismatch(a, b).in1 - a.begin());
  const std::size_t from = same - std::min(same, before);
  const auto line = [&](const any_state& state, const std::string& text) {
    const metrics size = state.size();
    return fmt::format("{} items, {} dots: {}{}{}", size.items, size.dots, from == 0 ? "" : "...",
                       text.substr(from, length), text.size() > from + length ? "..." : "");
  };
  return fmt::format("\n  found    {}\n  expected {}{}", line(found, a), line(expected, b),
                     a == b ? "\n  Both look the same. They differ in removals or hidden writes." : "");
}

std::string seconds_of(instant time) {
  return fmt::format("{:.3f} s", std::chrono::duration<double>(time).count());
}

}  // namespace hearsay::sim::detail
