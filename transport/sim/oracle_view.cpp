// SPDX-License-Identifier: BSL-1.0
#include "oracle_view.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include <hearsay/sim/invariants.hpp>

namespace hearsay::sim::detail {

view::view(const history& past, std::uint64_t era, update_set owed, std::string owed_because)
    : past_(past),
      era_(era),
      owed_(std::move(owed)),
      owed_because_(std::move(owed_because)),
      join_(past.object.bottom->copy()) {}

update_set view::check(const reading& next, std::uint64_t lacks_until, std::uint64_t loses_until) {
  update_set added;
  // An update that a state may lack as a whole counts as contained, even if it turns out to be erased.
  if (std::ranges::any_of(whole_, [&](std::size_t each) { return past_.updates[each].erased; })) {
    whole_.clear();
    join_ = past_.object.bottom->copy();
  }
  if (!past_.excused) {
    const state_ptr may_lack = past_.delta_of({.ended = lacks_until, .early_after = 0}, era_);
    const state_ptr may_lose = may_lack ? past_.delta_of({.ended = loses_until}, era_) : nullptr;
    if (next.calls && state_) check_calls(next, may_lack);
    const auto state = joined(next.state, may_lack);
    check_whole(*state, may_lack, "check 1 (whole)");

    const bool alike = !may_lack || (may_lose && may_lose->equals(*may_lack));
    if (const std::string ended = alike ? "" : ended_early(*next.state, {.ended = loses_until});
        !ended.empty())
      throw violation("check 1 (deadlines): " + ended);
    const auto strict = alike ? state : joined(next.state, may_lose);
    const update_set found = alike ? whole_ : past_.contained(*strict, era_);
    require(owed_, found, *strict, may_lose);
    for (const std::size_t each : found) {
      if (owed_.insert(each).second) added.insert(each);
    }
  }
  if (next.calls && !next.calls->failure.empty())
    throw violation("check 3 (listeners): " + next.calls->failure);
  state_ = next.state;
  owed_because_ = "the node has had it";
  return added;
}

std::string view::ended_early(const any_state& state, leeway allowed) const {
  if (past_.excused) return {};
  allowed.early_after = 0;
  const auto most = joined(join_, past_.delta_of(allowed, era_));
  const state_ptr removed = most->copy()->absorb(state);
  if (!removed) return {};
  std::string of = "an update";
  for (const std::size_t index : whole_) {
    for (const auto& [until, ending] : past_.updates[index].endings) {
      const state_ptr rest = ending->copy()->absorb(*removed);
      if (!rest || !rest->equals(*removed)) of = past_.describe(index);
    }
  }
  return fmt::format("entries of {} have ended before their deadline{}", of, difference(state, *most));
}

// Keeps a copy from the calls of `on_change`. The copy has to be whole after each call, and has to end up
// equal to the state.
void view::check_calls(const reading& next, const state_ptr& allowed) {
  const state_ptr copy = state_->copy();
  if (allowed) copy->merge(*allowed);
  for (const state_ptr& changes : next.calls->changes) {
    copy->merge(*changes);
    if (&changes != &next.calls->changes.back()) check_whole(*copy, allowed, "check 3 (whole for on_change)");
  }
  const auto state = joined(next.state, allowed);
  if (copy->equals(*state)) return;
  check_whole(*state, allowed, "check 1 (whole)");  // the more likely cause
  throw violation("check 3 (listeners): a copy that is kept from on_change differs from the object" +
                  difference(*copy, *state));
}

// `state` already includes `allowed`.
void view::check_whole(const any_state& state, const state_ptr& allowed, const char* check) {
  for (const std::size_t each : past_.contained(state, era_, whole_)) {
    whole_.insert(each);
    join_->merge(*past_.updates[each].delta);
  }
  const auto whole = joined(join_, allowed);
  if (whole->equals(state)) return;
  // `history::accept_tidying` does not notice that a node has removed an erased sum if an update removes it,
  // too.
  const state_ptr with = whole->copy(), beyond = past_.object.tidied ? with->absorb(state) : nullptr;
  if (beyond && with->equals(state) &&
      !(whole->removal_of_sums()->absorb(*beyond) && past_.removable_sums(*beyond, era_)->absorb(*beyond)))
    return join_->merge(*beyond);
  require(whole_, past_.contained(state, era_), state, allowed);
  throw violation(fmt::format("{}: {}{}", check, explain(state, *whole), difference(state, *whole)));
}

void view::require(const update_set& wanted, const update_set& found, const any_state& state,
                   const state_ptr& allowed) const {
  for (const std::size_t each : wanted) {
    if (found.contains(each) || past_.updates[each].erased) continue;
    const auto expected = joined(joined(state.copy(), past_.updates[each].delta), allowed);
    throw violation(fmt::format("check 2 (nothing goes back): {} is missing, although {}{}",
                                past_.describe(each), owed_because_, difference(state, *expected)));
  }
}

// Finds the updates that account for what a state has beyond its whole updates.
std::string view::explain(const any_state& state, const any_state& whole) const {
  const auto excess = [&](const state_ptr& with) -> state_ptr {
    try {
      return joined(whole.copy(), with)->copy()->absorb(state);
    } catch (const collision_error&) {
      return whole.copy()->absorb(state);
    }
  };
  const state_ptr all = excess(nullptr);
  std::string partly, erased;
  for (std::size_t index = 0; all && index < past_.updates.size(); ++index) {
    const past_update& each = past_.updates[index];
    if (whole_.contains(index)) continue;
    if (const state_ptr rest = excess(each.delta); rest && rest->equals(*all)) continue;
    std::string& list = each.era == era_ && !each.erased ? partly : erased;
    if (list.size() < 200) list += (list.empty() ? "" : ", ") + past_.describe(index);
  }
  if (!partly.empty()) return "the state has only a part of " + partly;
  if (!erased.empty()) return "the state has content or removals of another era: " + erased;
  return "the state has a change that no update has made";
}

}  // namespace hearsay::sim::detail
