// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <cassert>
#include <cstdint>
#include <limits>
#include <new>
#include <optional>
#include <stdexcept>
#include <utility>
#include <vector>

#include <hearsay/crdt/detail/stores/dot_sums.hpp>

namespace hearsay::detail {
namespace {

constexpr std::uint64_t odd = 0x9e37'79b9'7f4a'7c15;  // spreads small numbers over all bits

std::int64_t checked(dot_sums::total value) {
  if (value < std::numeric_limits<std::int64_t>::min() || value > std::numeric_limits<std::int64_t>::max())
    throw std::overflow_error("hearsay: the value of a counter does not fit into 64 bits");
  return static_cast<std::int64_t>(value);
}

dot_sums::total net_of(const tally& each) {
  return static_cast<dot_sums::total>(each.up - each.erased_up) -
         static_cast<dot_sums::total>(each.down - each.erased_down);
}

// `odd` sees to it that no rise looks like a lost dot.
std::uint64_t dot_number_of(const tally& each) {
  return 1 - odd * (each.up + 3 * each.down + 5 * each.erased_up + 7 * each.erased_down);
}

bool raise(std::uint64_t& mine, std::uint64_t theirs) noexcept {
  return std::exchange(mine, std::max(mine, theirs)) < theirs;
}

}  // namespace

bool tally::join(const tally& other) noexcept {
  const bool up_rose = raise(up, other.up), down_rose = raise(down, other.down);
  const bool more_up = raise(erased_up, other.erased_up), more_down = raise(erased_down, other.erased_down);
  const bool changed = up_rose || down_rose || more_up || more_down;
  if (changed) age = 0;
  return changed;
}

void tally_totals::add(const tally& each) noexcept {
  value += net_of(each);
  dots += dot_number_of(each);
  ++sums;
  live += each.erased() ? 0 : 1;
}

void tally_totals::remove(const tally& each) noexcept {
  value -= net_of(each);
  dots -= dot_number_of(each);
  --sums;
  live -= each.erased() ? 0 : 1;
}

void dot_sums::make_index() noexcept {
  constexpr std::size_t few_sums = 8;
  if (size() <= few_sums) return;
  try {
    tally_index made;
    for_each([&](dot, const tally& each) { made.all.add(each), made.by_deadline[each.until].add(each); });
    extra()->make() = std::move(made);
  } catch (const std::bad_alloc&) {  // the next sum tries again
  }
}

dot_sums::leaf dot_sums::insert(dot fresh, const tally& sums) {
  const tally* const added = dot_values::insert(fresh, sums);
  if (totals_index() == nullptr) return make_index(), added;
  try {
    (*extra())->by_deadline[sums.until].add(sums);
    (*extra())->all.add(sums);
  } catch (const std::bad_alloc&) {
    extra()->reset();
  }
  return added;
}

void dot_sums::erase(replica_id by, interval run, leaf) noexcept {
  if (const tally* const gone = totals_index() != nullptr ? find({by, run.lo}) : nullptr) {
    auto& [all, by_deadline] = **extra();
    const auto group = by_deadline.find(gone->until);
    all.remove(*gone);
    group->second.remove(*gone);
    if (group->second.sums == 0) by_deadline.erase(group);
  }
  dot_values::erase(by, run, nullptr);
}

void dot_sums::replace(tally& mine, const tally& next) noexcept {
  assert(mine.until == next.until && "a sum keeps its deadline");
  if (totals_index() != nullptr) {
    auto& [all, by_deadline] = **extra();
    for (tally_totals* const each : {&all, &by_deadline.find(mine.until)->second})
      each->remove(mine), each->add(next);
  }
  mine = next;
}

void dot_sums::expire(std::uint64_t now, causal_context& removed) {
  if (!next_deadline().passed(now)) return;
  if (extra() != nullptr) extra()->reset();
  dot_values::expire(now, removed);
  make_index();
}

std::size_t dot_sums::heap() const noexcept {
  constexpr std::size_t group_bytes = sizeof(tally_totals) + 6 * sizeof(void*);
  const tally_index* const known = totals_index();
  return dot_values::heap() +
         (known != nullptr ? sizeof *known + known->by_deadline.size() * group_bytes : 0);
}

std::pair<dot, tally> dot_sums::counted(const causal_context& context, replica& by, std::uint64_t amount,
                                        bool down, deadline until) const {
  const std::uint64_t now = by.time().wall();
  total all = down ? -static_cast<total>(amount) : static_cast<total>(amount);
  std::optional<deadline> running;  // the last deadline of the sums that neither were erased nor have ended
  const auto look_at = [&](deadline end, total value, bool live) {
    if (end.passed(now)) return;
    all += value;
    // A deadline that is later than the one asked for may come from a wrong clock. A key without a deadline
    // keeps none.
    if (live && (end <= until || end == deadline())) running = std::max(running.value_or(end), end);
  };
  if (const tally_index* const known = totals_index()) {
    for (const auto& [end, group] : known->by_deadline) look_at(end, group.value, group.live != 0);
  } else {
    for_each([&](dot, const tally& each) { look_at(each.until, net_of(each), !each.erased()); });
  }
  checked(all);
  until = running.value_or(until);
  dot at;
  tally sums;
  for_each(by.author(), {1, UINT64_MAX}, [&](interval run, leaf each) {
    if (!each->until.passed(now) && each->age == 0) at = {by.author(), run.lo}, sums = *each;
    return true;
  });
  if (at.counter == 0 || (sums.erased() && sums.until != until)) {
    at = {by.author(), context.next(by.author())};
    sums = {.until = until};
  }
  std::uint64_t& sum = down ? sums.down : sums.up;
  if (sum > std::numeric_limits<std::uint64_t>::max() - amount)
    throw std::overflow_error("hearsay: a replica cannot count more than 2^64 - 1 under one key");
  sum += amount;
  return {at, sums};
}

void dot_sums::count(causal_context& context, replica& by, std::uint64_t amount, bool down, deadline until,
                     causal_context& seen, dot_sums& delta) {
  const auto [at, sums] = counted(context, by, amount, down, until);
  seen.insert(at);
  delta.insert(at, sums);
  if (tally* const mine = find(at)) return replace(*mine, sums);
  insert(at, sums);
  try {
    context.insert(at);
  } catch (...) {
    erase(at.by, {at.counter, at.counter}, nullptr);
    throw;
  }
}

void dot_sums::cancel(causal_context& seen, dot_sums& delta) {
  std::vector<dot> all;
  for_each([&](dot which, tally each) {
    if (each.erased()) return;
    all.push_back(which);
    each.erased_up = each.up;
    each.erased_down = each.down;
    seen.insert(which);
    delta.insert(which, each);
  });
  for (const dot which : all)
    weaken(which.by, {which.counter, which.counter}, nullptr, delta.find(which), nullptr);
}

dot_sums::total dot_sums::sum() const noexcept {
  if (const tally_index* const known = totals_index()) return known->all.value;
  total all = 0;
  for_each([&](dot, const tally& each) { all += net_of(each); });
  return all;
}

std::int64_t dot_sums::value() const { return checked(sum()); }

bool dot_sums::live() const noexcept {
  if (const tally_index* const known = totals_index()) return known->all.live != 0;
  bool any = false;
  for_each([&](dot, const tally& each) { any = any || !each.erased(); });
  return any;
}

std::uint64_t dot_sums::dots() const noexcept {
  if (const tally_index* const known = totals_index()) return known->all.dots;
  std::uint64_t all = 0;
  for_each([&](dot, const tally& each) { all += dot_number_of(each); });
  return all;
}

hearsay::summary dot_sums::summary(replica_id by, interval within, const summary_key& key) const {
  hearsay::summary sum = 0;
  for_each(by, within, [&](interval at, leaf each) {
    sum += key(by.value, at.lo, each->up, each->down, each->erased_up, each->erased_down);
    return true;
  });
  return sum;
}

void dot_sums::weaken(replica_id by, interval run, leaf, leaf theirs, causal_context* changes) {
  tally& mine = *find({by, run.lo});
  if (mine.until != theirs->until) throw_collision({by, run.lo});
  if (totals_index() == nullptr) {
    if (!mine.join(*theirs)) return;
  } else {
    tally next = mine;
    if (!next.join(*theirs)) return;
    replace(mine, next);
  }
  if (changes != nullptr) changes->insert(by, run);
}

void dot_sums::for_each_total(replica_id writer, total_visitor visit) {
  for_each(writer, {1, std::numeric_limits<std::uint64_t>::max()}, [&](interval at, leaf) {
    tally& mine = *find({writer, at.lo});
    tally rest = mine;
    visit(2 * at.lo, rest.up);
    visit(2 * at.lo + 1, rest.down);
    rest.erased_up -= std::min(rest.erased_up, mine.up - rest.up);
    rest.erased_down -= std::min(rest.erased_down, mine.down - rest.down);
    // No sum may be empty, so this one becomes a tombstone.
    if ((rest.up | rest.down) == 0) rest = {mine.up, mine.down, mine.up, mine.down, mine.until};
    if (rest != mine) replace(mine, rest);
    return true;
  });
}

void dot_sums::collect(causal_context& removed, collection& how) {
  if (how.totals) return for_each_total(how.totals->first, how.totals->second);
  constexpr std::size_t tombstone_bytes = 126;  // with its key and its entries in the indexes
  std::vector<dot> old;
  for_each([&](dot which, const tally& each) {
    if (!each.erased()) return;
    if (how.finished && how.finished(which.by)) return old.push_back(which);
    // A saved age must not count for a sum that has risen since, and was erased again.
    const std::uint64_t name = ((which.counter * odd + each.up) * odd + each.down) * 2 + 1;
    tally& mine = *find(which);
    mine.age = how.age(which.by, {name, name}, mine.age);
    if (how.by_age && mine.age == calls_to_stay) return old.push_back(which);
    how.kept_bytes += tombstone_bytes;
  });
  for (const dot which : old) {
    removed.insert(which);
    erase(which.by, {which.counter, which.counter}, nullptr);
  }
}

}  // namespace hearsay::detail
