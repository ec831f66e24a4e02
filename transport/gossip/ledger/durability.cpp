// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/durability.hpp"

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "transport/gossip/roles/rules.hpp"

namespace hearsay::gossip {

void durability::publish(instant now) {
  with_.own.confirm(now);
  // Peers get the confirmed batches first, because no storage may have them any more.
  if (with_.recorder && with_.recorder->lost()) save_again();
}

void durability::checkpoint(bool expects_peers, instant now) {
  if (!with_.recorder) return;
  if (with_.written.knows_all_eras()) with_.written.eras_known(true);  // an object may have been busy then
  if (now >= next_delivered_) {
    next_delivered_ = now + std::chrono::seconds(10);  // a write for each confirmation would slow `sync` down
    with_.written.save_delivered(with_.identity.wall());
  }
  if (!with_.recorder->running()) {
    if (!with_.recorder->due()) return;
    std::vector<records::saved_version> vector;
    for (const auto& [origin, sequence] : with_.versions.entries()) vector.push_back({origin, sequence});
    for (const auto& [origin, each] : with_.origins.all_folded())
      vector.push_back({origin, each.sequence, 1});
    const bool announces = !role_rules(with_.options).has_only_attached_peers;
    with_.recorder->begin(std::move(vector),
                          announces ? with_.copied.leftovers() : std::vector<version_vector::entry>());
  }
  if (!with_.recorder->proceed([&](const auto& state) { return with_.own.sealed_turn(state, now); })) return;

  with_.recorder->finish(with_.identity.time().last(), with_.stamps.accepted(), expects_peers,
                         std::bind_front(&own_writes::runs_of, &with_.written));
  save_notes();
}

void durability::note_caught_up() {
  caught_up_ = true;
  note_copied();
}

void durability::note_copied() {
  copied_ = true;
  if (!std::exchange(sources_, {}).empty()) outdated_.insert(records::kind::sources);
  if (with_.recorder) save_notes();
}

bool durability::has_lost_records() const { return !copied_ && lack() != nullptr && !lack()->had.empty(); }

bool durability::had_caught_up() const {
  return caught_up_ || (with_.recorder && with_.recorder->completeness() && lack() == nullptr);
}

const records::completeness* durability::lack() const {
  if (caught_up_ || !with_.recorder) return nullptr;
  const std::optional<records::completeness>& noted = with_.recorder->completeness();
  return noted && !noted->caught_up ? &*noted : nullptr;
}

void durability::note_sources(const seed_addresses& more) {
  if (copied_ || had_caught_up()) return;
  const std::size_t before = sources_.size();
  for (const auto& each : more) {
    if (sources_.size() < most_sources) sources_.insert(each);
  }
  if (sources_.size() != before && with_.recorder) save_sources();
}

void durability::forget_source(const seed_addresses::value_type& where) {
  if (sources_.erase(where) == 0 || !sources_.empty() || !with_.recorder) return;
  outdated_.insert(records::kind::sources);
  save_notes();
}

void durability::save_sources() {
  outdated_.erase(records::kind::sources);
  with_.recorder->note(records::kind::sources, wire::encode(sources_, wire::limits::none()));
  with_.recorder->write_notes();
}

// With the receipts on its disk, the next process would find none that it lacks.
void durability::note_dead_entries() {
  if (std::exchange(dead_entries_, true)) return;
  outdated_.erase(records::kind::dead_entries);
  if (with_.recorder) with_.recorder->note(records::kind::dead_entries, wire::encode(true));
}

void durability::forget_dead_entries() {
  dead_entries_ = false;
  if (!with_.recorder) return;
  outdated_.insert(records::kind::dead_entries);
  with_.recorder->write_notes();  // a write cannot remove its own records
  save_notes();
}

void durability::restore(const records::content& saved) {
  if (!had_caught_up()) sources_ = saved.sources;
  dead_entries_ = saved.dead_entries;
}

void durability::restore_damage(std::optional<records::damage> found) {
  if (role_rules(with_.options).starts_caught_up) return;  // see `partner_copies`
  damage_ = std::move(found);
  // The node cannot name any batch that it has lost, so a peer that has none of them would seem to repair it.
  can_prove_repair_ = damage_ && !(damage_->may_have_had_more && is_repaired());
}

bool durability::is_repaired() const {
  return std::ranges::all_of(
      damage_->had, [this](const auto& each) { return with_.origins.reached(each.origin) >= each.sequence; });
}

void durability::check_repair() {
  if (!damage_ || !can_prove_repair_ || !is_repaired()) return;
  damage_.reset();
  outdated_.insert(records::kind::damage);
  save_notes();
}

void durability::note_lack() {
  if (!with_.recorder || with_.recorder->completeness() || !with_.versions.entries().empty()) return;
  with_.recorder->note(records::completeness());
  with_.recorder->write_notes();
}

void durability::save_notes() {
  gossip::recorder& disk = *with_.recorder;
  const bool is_saved = disk.completeness() && disk.completeness()->caught_up;
  const bool notes = caught_up_ && !is_saved;
  if ((!notes && outdated_.empty()) || !disk.has_written(disk.copies())) return;
  if (notes) disk.note({.caught_up = true});
  for (const records::kind each : std::exchange(outdated_, {})) disk.forget(each);
  disk.write_notes();
  last_forgetting_ = disk.writes();
}

std::uint64_t durability::saved(replica_id origin) {
  // After a day, the gap of an unopened object becomes a doubt; see `retention::end_gaps`. It concerns the
  // origins that have made no batch since.
  const auto kept = [&](replica_id each) {
    const version_vector::entry last{each, with_.origins.reached(each)};
    const auto doubts = [&](const auto& of) {
      const gap& lacks = of.second;
      return lacks.doubt && lacks.cause != gap_cause::expired_early &&
             (last.is_fold() || lacks.doubt->max(each) >= last.sequence);
    };
    return std::ranges::any_of(with_.gaps.all(), doubts) ? 0 : with_.gaps.complete_up_to(each, stored(each));
  };
  if (!with_.origins.all_folded().contains(origin)) return kept(origin);
  const auto whole = [&](const version_vector::entry& fold) { return kept(fold.origin) == fold.sequence; };
  return std::ranges::all_of(with_.versions.folds(), whole) ? kept(origin) : 0;
}

bool durability::is_behind(std::span<const version_vector::entry> batches, instant now) {
  return storage_failure_.empty() && std::ranges::any_of(batches, [&](const version_vector::entry& each) {
           const std::uint64_t next = stored(each.origin) + 1;
           if (next > std::min(each.sequence, with_.origins.reached(each.origin))) return false;
           const std::optional<instant> arrived = with_.log.time_of(each.origin, next);
           return !arrived || *arrived + std::chrono::seconds(1) < now;
         });
}

void durability::report_failure() {
  const bool was_slow = with_.options.storage && with_.options.storage->only_slow();
  std::string failure = with_.options.storage ? with_.options.storage->failure() : std::string();
  if (failure.empty() == storage_failure_.empty()) return;
  if (failure.empty()) {
    with_.events.add(event_kind::storage_recovered, {}, {}, "updates are saved again");
  } else {
    // Another thread may have ended a write since the text was read.
    const auto cause = was_slow && with_.options.storage->only_slow() ? event_cause::slow_storage
                                                                      : event_cause::write_failed;
    with_.events.add({event_kind::storage_failed, {}, {}, "updates cannot be saved: " + failure, cause});
  }
  storage_failure_ = std::move(failure);
}

// Begins anew after the storage has lost its records.
void durability::save_again() {
  with_.events.add(
      event_kind::storage_damaged, {}, {},
      "the data in this node's storage were removed or damaged. The node saves everything again");
  caught_up_ = had_caught_up();
  const saved_contacts contacts = with_.recorder->contacts();
  with_.recorder.emplace(with_.options, *with_.options.storage, with_.objects, with_.recorder->writes());
  with_.recorder->note(records::completeness());
  if (with_.identity.ban() == write_ban::deleted) with_.recorder->drop();
  if (!with_.written.origins.empty())
    with_.recorder->note(records::kind::own_origins, wire::encode(with_.written.origins));
  if (damage_) with_.recorder->note(records::kind::damage, wire::encode(*damage_, wire::limits::none()));
  if (std::exchange(dead_entries_, false)) note_dead_entries();
  if (!sources_.empty()) save_sources();
  if (contacts != saved_contacts()) with_.recorder->save(contacts);
  for (const auto& [key, entry] : with_.objects.all()) {
    with_.objects.changed(key);
    with_.recorder->note_times(key);
  }
  for (const auto& [origin, sequence] : with_.versions.entries()) with_.recorder->skipped(origin, 0);
  with_.recorder->copied();
  with_.own.save_again();
}

}  // namespace hearsay::gossip
