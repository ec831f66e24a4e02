// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <cstdint>
#include <limits>
#include <optional>
#include <stdexcept>
#include <tuple>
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

void dot_sums::count(causal_context& context, replica& by, std::uint64_t amount, bool down, deadline until,
                     causal_context& seen, dot_sums& delta) {
  const std::uint64_t now = by.time().wall();
  total all = down ? -static_cast<total>(amount) : static_cast<total>(amount);
  dot at;
  tally sums;
  std::optional<deadline> running;  // the last deadline of the sums that neither were erased nor have ended
  for_each([&](dot which, const tally& each) {
    if (each.until.passed(now)) return;
    all += static_cast<total>(each.up - each.erased_up) - static_cast<total>(each.down - each.erased_down);
    // A deadline that is later than the one asked for may come from a wrong clock. A key without a deadline
    // keeps none.
    if (!each.erased() && (each.until <= until || each.until == deadline()))
      running = std::max(running.value_or(each.until), each.until);
    if (which.by == by.author() && each.age == 0) std::tie(at, sums) = std::pair(which, each);
  });
  checked(all);
  until = running.value_or(until);
  const bool fresh = at.counter == 0 || (sums.erased() && sums.until != until);
  if (fresh) {
    at = {by.author(), context.next(by.author())};
    sums = {.until = until};
  }
  std::uint64_t& sum = down ? sums.down : sums.up;
  if (sum > std::numeric_limits<std::uint64_t>::max() - amount)
    throw std::overflow_error("hearsay: a replica cannot count more than 2^64 - 1 under one key");
  sum += amount;

  seen.insert(at);
  delta.insert(at, sums);
  if (!fresh) {
    *find(at) = sums;
    return;
  }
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
  for (const dot which : all) find(which)->join(*delta.find(which));
}

dot_sums::total dot_sums::sum() const noexcept {
  total all = 0;
  for_each([&](dot, const tally& each) {
    all += static_cast<total>(each.up - each.erased_up) - static_cast<total>(each.down - each.erased_down);
  });
  return all;
}

std::int64_t dot_sums::value() const { return checked(sum()); }

bool dot_sums::live() const noexcept {
  bool found = false;
  for_each([&](dot, const tally& each) { found = found || !each.erased(); });
  return found;
}

std::uint64_t dot_sums::dots() const noexcept {
  std::uint64_t all = size();  // `odd` sees to it that no rise looks like a lost dot
  for_each([&](dot, const tally& each) {
    all -= odd * (each.up + 3 * each.down + 5 * each.erased_up + 7 * each.erased_down);
  });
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
  if (mine.join(*theirs) && changes != nullptr) changes->insert(by, run);
}

void dot_sums::collect(causal_context& removed, collection& how) {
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
