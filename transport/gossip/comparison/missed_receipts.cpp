// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/comparison/missed_receipts.hpp"

#include "transport/gossip/object/stamps.hpp"

namespace hearsay::gossip {

bool has_old_receipts(const object_table::entry& mine, std::uint64_t wall, const options& settings) {
  if (!mine.state) return false;
  const object::turn state = mine.state->try_turn();
  return !state || has_stamp_before(state->all_receipts(), tombstones_before(wall, settings.keep_removals));
}

missed_receipts::missed_receipts(const object_table::entry& mine, const causal_context& theirs,
                                 std::uint64_t wall, const options& settings) {
  if (theirs.empty()) return;
  const timestamp expired = tombstones_before(wall, settings.keep_removals);
  const auto judge = [&](const causal_context& missed, const causal_context& own) {
    any = !missed.empty();
    old = has_stamp_before(missed, expired);
    beside_old_writes = old && has_stamp_before(own, expired);
  };
  const auto compare = [&](const causal_context& own) {
    judge(theirs.minus(own).minus(mine.waiting.waiting_receipts()), own);
  };
  if (!mine.state) {
    if (!mine.waiting.all().empty()) compare(mine.waiting.receipts());
  } else if (const object::turn state = mine.state->try_turn()) {
    if (!state->empty()) compare(state->all_receipts());
  } else {
    judge(theirs, theirs);
  }
}

}  // namespace hearsay::gossip
