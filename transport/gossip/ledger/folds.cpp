// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/folds.hpp"

#include <algorithm>
#include <cassert>
#include <utility>

#include <hearsay/gossip/churn.hpp>

namespace hearsay::gossip {

void folds::add(list entries, bool replace, instant now) {
  if (with_.recorder) with_.recorder->add_fold(entries);
  ++with_.stats.folds;
  enter(std::move(entries), replace, now);
}

void folds::restore(list entries, instant now) {
  const auto here = [this](const auto& each) { return with_.origins.reached(each.origin) >= each.sequence; };
  if (std::ranges::all_of(entries, here)) enter(std::move(entries), true, now);
}

void folds::enter(list entries, bool replace, instant now) {
  assert(std::ranges::all_of(
      entries, [this](const auto& each) { return with_.origins.reached(each.origin) >= each.sequence; }));
  const version_vector::entry name = fold_name(entries);
  if (with_.origins.reached(name.origin) == 0) {
    causal_context replaced = version_vector::batches(entries);
    replaced.merge(all_folds());
    with_.gaps.inherit(replaced, version_vector::batches({&name, 1}), now);
    with_.origins.skip_to(name.origin, name.sequence, now);
  }
  if (replace) replace_entries(entries, now);
  lists_.insert_or_assign(name.origin, std::move(entries));
}

void folds::cover(std::span<const version_vector::entry> entries, instant now) {
  const std::uint64_t before = with_.versions.hash();
  replace_entries(entries, now);
  // No record says this. A space would wake up with the old vector, and so differ from its clients again.
  if (with_.recorder && with_.versions.hash() != before) with_.recorder->copied();
}

void folds::replace_entries(std::span<const version_vector::entry> entries, instant now) {
  list dropped;
  for (const version_vector::entry& each : entries) {
    if (with_.origins.fold(each, now)) dropped.push_back(each);
  }
  if (with_.gaps.all().empty() || dropped.empty()) return;
  const causal_context batches = version_vector::batches(dropped), heirs = all_folds();
  if (heirs.empty()) return;  // only the origin 0 is left, which no gap can name
  // An object that lacks no fold has got these batches with a copy. Its gap would spread to all nodes.
  for (auto next = with_.gaps.all().begin(); next != with_.gaps.all().end();) {
    const auto& [key, lacks] = *next++;
    if (lacks.batches.intersection(heirs).empty()) with_.gaps.close(object_key(key), batches);
  }
  with_.gaps.inherit(batches, heirs, now);
  with_.gaps.drop(batches);
}

void folds::on_unfolded(const version_vector::entry& last, instant now) {
  if (with_.recorder) with_.recorder->unfolded(last.origin);
  if (!with_.gaps.all().empty()) with_.gaps.inherit(all_folds(), version_vector::batches({&last, 1}), now);
}

const folds::list* folds::find(replica_id fold) const {
  const auto found = lists_.find(fold);
  return found == lists_.end() ? nullptr : &found->second;
}

void folds::forget_old(instant now) {
  for (const version_vector::entry& each : with_.origins.forget_folded(now)) {
    if (with_.recorder) with_.recorder->forgotten(each);
  }
  std::erase_if(lists_, [this](const auto& each) { return with_.origins.reached(each.first) == 0; });
}

}  // namespace hearsay::gossip
