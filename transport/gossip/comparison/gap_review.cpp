// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/comparison/gap_review.hpp"

#include <chrono>
#include <map>

#include "transport/gossip/roles/rules.hpp"

namespace hearsay::gossip {
namespace {

// After this time an object loses its `gap::doubt`, since the entries may be nowhere. Audits go on.
constexpr duration longest_doubt = std::chrono::minutes(5);

}  // namespace

void gap_review::conclude(const result& done, instant now) {
  const bool all = done.all;
  const causal_context told = version_vector::batches(done.first.vector);
  causal_context fresh;  // folded origins are in no version vector, but are not new either, even if forgotten
  told.for_each_interval([&](replica_id origin, interval batches) {
    if (all && with_.origins.reached(origin) < batches.hi && with_.origins.merged(origin) >= batches.hi)
      fresh.insert(origin, {with_.origins.reached(origin) + 1, batches.hi});
  });
  const causal_context meanwhile = done.last.since(done.first);
  with_.copied.join(now);
  if (all) {
    for (const auto& each : with_.gaps.all()) with_.questions.notes_on(each.first);
    with_.questions.notes_on(gaps::unlisted());
    // The peer says nothing of an object for which it has no room.
    for (const auto& each : with_.objects.all()) {
      if (!done.unlisted.empty() && each.first.type != 0) with_.questions.notes_on(each.first);
    }
  }
  // Objects without room share one gap, which stays if any of them lacks something.
  std::map<object_key, gap> reported;
  for (const auto& [object, found] : with_.questions.all_notes()) {
    if (with_.copies.is_restored(object)) {  // its content has not come, so the old object stays for now
      const object_key here = with_.opener.list(in_current_era(with_.objects, object), now);
      reported[here].batches.merge(told);
      reported[here].cause = gap_cause::early;
      with_.gaps.await(here, object.era, now);
    }
    gap theirs = gaps::decode(found.lacks);
    if (const object_key here = in_current_era(with_.objects, object); here != object) {
      if (object.era < here.era && here.era <= theirs.awaited_era())
        reported[with_.opener.list(here, now)].batches.merge(theirs.batches);
      continue;
    }
    if (all && found.received == 0) theirs.batches.merge(gaps::decode(done.unlisted).batches);
    // A later batch that the object lacks may have replaced something that this node was still to read.
    const bool overtaken = !meanwhile.intersection(with_.gaps.of(object).batches).empty();
    const auto refused = with_.copies.refused(object);
    if (refused || overtaken) theirs.batches.merge(told);
    const object_key key = theirs.batches.empty() && !theirs.doubt ? object : with_.opener.list(object, now);
    gap& sum = reported[key];
    sum.batches.merge(theirs.batches);
    if (theirs.doubt) sum.doubt.emplace();
    if (refused || overtaken) sum.cause = refused.value_or(with_.gaps.of(object).cause);
  }
  for (const auto& [key, theirs] : reported) {
    causal_context unknown = fresh;
    unknown.merge(with_.gaps.of(key).batches);
    const causal_context inherited = theirs.batches.intersection(unknown);
    // The batches that the peer lacks may belong to a later era, so the erasure must not clear this gap.
    if (theirs.awaited_era() > key.era && inherited.replicas() != 0)
      with_.gaps.await(key, theirs.awaited_era(), now);
    with_.gaps.add(key, inherited, theirs.cause, now);
    // A peer in a later era says nothing about this object, and only a comparison of all objects shows that.
    if (all || (key != gaps::unlisted() && with_.gaps.of(key).awaited_era() == 0))
      with_.gaps.close(key, theirs.batches.empty() ? with_folded(told, key) : told.minus(theirs.batches));
    if (all && with_.gaps.of(key).batches.replicas() == 1)
      with_.gaps.await(key, 0, now);  // nothing else is left
    if (theirs.cause == gap_cause::inherited) with_.gaps.compared(key);
    const bool had_doubt = with_.gaps.of(key).doubt.has_value();
    note_doubt(key, theirs, told, !fresh.empty(), now);
    // A server would doubt again at each load, and two that lack the same entries would wake each other.
    if (done.is_server && had_doubt && !with_.gaps.of(key).doubt) with_.copied.save_soon();
    with_.copied.repair_from_log(key, now);
  }
}

// A delta that has waited for an erasure can open its gap again after its origin was folded.
causal_context gap_review::with_folded(causal_context told, const object_key& key) const {
  const version_vector& mine = with_.origins.versions();
  if (mine.folds().empty() || !told.covers(version_vector::batches(mine.folds()))) return told;
  with_.gaps.of(key).batches.for_each_interval([&](replica_id origin, interval batches) {
    if (origin != replica_id{} && mine.at(origin) == 0) told.insert(origin, batches);
  });
  return told;
}

// Nobody knows which batches wrote the entries that are in doubt. So only a peer that had all batches, and no
// doubt of its own, has sent them.
void gap_review::note_doubt(const object_key& key, const gap& theirs, const causal_context& told,
                            bool inherits, instant now) {
  const gap& mine = with_.gaps.of(key);
  if (!mine.doubt) {
    if (inherits && theirs.doubt && role_rules(with_.options).inherits_doubts)
      with_.gaps.doubt(key, with_.origins.all_batches(), gap_cause::expired_early, now);
    return;
  }
  // A server never gets the batches that only a reader has.
  const bool has_all = told.covers(*mine.doubt) || with_.identity.reads_only();
  const bool repaired = theirs.batches.empty() && !theirs.doubt && has_all;
  const bool at_limit = theirs.cause == gap_cause::no_room || theirs.cause == gap_cause::too_many_objects;
  if (repaired || (now - mine.since >= longest_doubt && !at_limit)) with_.gaps.end_doubt(key);
}

}  // namespace hearsay::gossip
