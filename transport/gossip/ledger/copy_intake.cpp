// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/copy_intake.hpp"

#include <algorithm>
#include <cstddef>
#include <utility>

namespace hearsay::gossip {
namespace {

constexpr std::size_t most_recalled = 1024;  // batches that one call of `recall` decodes

}  // namespace

delta_intake::taken copy_intake::take_parts(const object_key& key, delta_parts& parts, instant now,
                                            const snapshot_source* snapshot, bool overrules) {
  using source = delta_intake::source;
  with_.written.on_peer_data();
  has_taken_ |= !key.name.starts_with(reserved_names);
  const bool claims_more = !with_.origins.ahead().empty() || with_.gaps.all().contains(key);
  const source from = claims_more ? source::copy : overrules ? source::server : source::check;
  const delta_intake::taken result = with_.deltas.take(key, parts, {}, from, now, snapshot);
  // A checkpoint writes the deltas of an unopened object at once. It need not begin again for each snapshot.
  const object_table::entry* const entry = with_.objects.find(key);
  const bool open = entry != nullptr && entry->state;
  if (with_.recorder && !result.busy && (open || (result.news && snapshot == nullptr)))
    with_.recorder->copied();
  // The copy may have the batches of any origin that is in doubt, and only a checkpoint saves it.
  if (const auto& doubt = with_.gaps.of(key).doubt; with_.recorder && result.news && doubt) {
    with_.recorder->skipped(folded_origins, 0);
    doubt->for_each_replica([this](replica_id origin) { with_.recorder->skipped(origin, 0); });
  }
  return result;
}

void copy_intake::repair_from_log(const object_key& key, instant now) {
  if (with_.objects.find(key) == nullptr || with_.gaps.of(key).awaited_era() != 0) return;
  const causal_context lacks = with_.gaps.of(key).batches;
  with_.gaps.close(key, with_.logged.recall(key, lacks, most_recalled, [&](delta_parts& parts, dot batch) {
    const auto result = with_.deltas.take(key, parts, batch, delta_intake::source::log, now);
    return !result.busy && !result.refused;
  }));
}

void copy_intake::join(instant now) {
  has_taken_ = false;
  for (const auto& [origin, sequence] : with_.origins.end_look_ahead()) {
    if (with_.origins.reached(origin) >= sequence || !with_.origins.has_room(origin)) continue;
    if (with_.recorder) with_.recorder->skipped(origin, with_.origins.reached(origin));
    with_.origins.skip_to(origin, sequence, now);
  }
}

void copy_intake::abandon() {
  const bool has_data = std::exchange(has_taken_, false) || !with_.origins.merged_ahead().empty();
  // The vector will not claim these batches, so no object lacks them. After a fold, no peer could say so.
  causal_context unclaimed;
  for (const auto& [origin, sequence] : with_.origins.merged_ahead()) {
    if (const std::uint64_t known = with_.origins.reached(origin); known < sequence)
      unclaimed.insert(origin, {known + 1, sequence});
  }
  for (auto each = with_.gaps.all().begin(); each != with_.gaps.all().end();)
    with_.gaps.close(object_key(each++->first), unclaimed);
  const auto ahead = with_.origins.end_look_ahead();
  if (ahead.empty()) return;
  with_.unbatched.add();  // the claims no longer name these batches
  if (!has_data) return;
  if (abandoned_.entries().size() > ahead.size() + with_.origins.versions().entries().size()) abandoned_ = {};
  for (const auto& [origin, sequence] : ahead) abandoned_.raise(origin, sequence);
  folds_ = with_.origins.versions().folds();
}

void copy_intake::restore_leftovers(const std::vector<version_vector::entry>& saved) {
  for (const auto& [origin, sequence] : saved) abandoned_.raise(origin, sequence);
  folds_ = with_.origins.versions().folds();
}

void copy_intake::announce_leftovers(replica_id self, instant now) {
  if (abandoned_.entries().empty() || !with_.origins.ahead().empty()) return;
  const version_vector goal = std::exchange(abandoned_, {});
  // A new fold can stand for origins that this node has never had.
  const auto is_new = [&](const version_vector::entry& fold) {
    return goal.at(fold.origin) == 0 && std::ranges::count(folds_, fold) == 0;
  };
  const bool folded = std::ranges::any_of(with_.origins.versions().folds(), is_new);
  const auto is_here = [&](const version_vector::entry& each) {
    return with_.origins.contains(each) || (folded && with_.origins.reached(each.origin) == 0);
  };
  const replica_id stand_in{(self.value ^ goal.hash()) | 1};
  if (std::ranges::all_of(goal.entries(), is_here) || with_.origins.reached(stand_in) != 0 ||
      !with_.origins.has_room(stand_in))
    return;
  if (with_.recorder) with_.recorder->skipped(stand_in, 0);
  with_.origins.skip_to(stand_in, 1, now);
  ++announcements_;
}

}  // namespace hearsay::gossip
