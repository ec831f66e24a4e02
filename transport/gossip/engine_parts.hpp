// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <memory>
#include <span>

#include <hearsay/gossip/engine.hpp>

#include "transport/gossip/dispatcher.hpp"
#include "transport/gossip/housekeeping.hpp"
#include "transport/gossip/ledger/ledger.hpp"
#include "transport/gossip/ledger/loader.hpp"
#include "transport/gossip/rounds/pushes.hpp"
#include "transport/gossip/status/export_survey.hpp"
#include "transport/gossip/status/usage_meter.hpp"

namespace hearsay::gossip {

/// Owns the parts of an `engine`, and connects them. Each part lists what it uses in its struct `needs`, and
/// these stand before it here. Only callbacks lead to later parts.
struct engine_parts {
  /// Loads the storage. The arguments are those of the engine.
  engine_parts(gossip::options& settings, gossip::identity& node, std::uint64_t seed, instant now, start how);

  /// Makes this node a member under its current id, if the options ask for members.
  void join(instant now);

  gossip::options& options;
  peer_table::generator random;
  counters stats;
  event_list events;
  gossip::identity& identity;

  // ledger/
  gossip::ledger ledger;
  const loaded from_storage;

  // peers/
  peer_table peers{options};
  outbox out{options, identity.id(), stats};
  gossip::fragments fragments{{options, stats, ledger.log, ledger.trains, ledger.origins, peers, out}};
  gossip::standings standings{{options, peers, out}};
  seed_list seeds{{options, random, events, identity, peers, out, standings}};
  presence_table presences{{options, random, identity, peers, out}};
  gossip::contacts contacts;

  // comparison/
  gossip::answers answers{{options, stats, events, identity, ledger.origins, ledger.versions, ledger.objects,
                           ledger.unbatched, ledger.own, ledger.postponed, ledger.retention, peers, out,
                           fragments}};
  gossip::copies copies{{options, events, identity, ledger.origins, ledger.objects, ledger.gaps,
                         ledger.logged, ledger.postponed, ledger.direct, ledger.copied, ledger.durability}};
  gossip::compaction compaction{
      {options, random, ledger.versions, ledger.objects, ledger.gaps, ledger.postponed, peers, out}};
  gossip::questions questions{{options, ledger.objects, ledger.retention, copies}};
  gap_review review{{options, identity, ledger.origins, ledger.objects, ledger.gaps, ledger.opener,
                     ledger.copied, copies, questions}};
  gossip::comparison comparison{{options,        random,         stats,
                                 identity,       ledger.origins, ledger.versions,
                                 ledger.objects, ledger.gaps,    ledger.postponed,
                                 ledger.opener,  ledger.own,     ledger.direct,
                                 ledger.copied,  peers,          out,
                                 fragments,      copies,         compaction,
                                 questions,      review}};

  // rounds/
  gossip::goals goals{{options, ledger.origins, ledger.objects, ledger.postponed}};
  gossip::joining joining{{options, ledger.gaps, ledger.written, ledger.late, peers, seeds, goals}};
  auditor audit;
  gossip::old_maps old_maps{{options, ledger.versions, ledger.opener, peers, comparison, joining, audit}};
  peer_search search{{options, random, ledger.versions, peers, out}};
  gossip::digests digests{{ledger.origins, ledger.versions}};
  fold_gossip folds{
      {options, ledger.origins, ledger.versions, ledger.gaps, ledger.folds, peers, out, comparison}};
  gossip::newcomers newcomers{{options, identity, ledger.log, ledger.versions, ledger.objects, ledger.own}};
  batch_sender sender{
      {options, stats, identity, ledger.log, ledger.origins, ledger.versions, peers, out, fragments, folds}};
  batch_requests requests{{options, ledger.origins, ledger.versions, peers, fragments}};
  gossip::rounds rounds;
  gossip::pushes pushes{{options, ledger.versions, peers, rounds, sender}};
  dead_entries dead{
      {options, identity, ledger.copied, ledger.durability, peers, out, standings, copies, goals}};
  partner_copies partners{{ledger.durability, ledger.retention, peers, standings, goals, rounds}};
  gossip::rejoining rejoining{{options, identity, peers, out, seeds, goals, rounds}};
  gossip::catching_up catching_up;

  // delivery/
  gossip::holders holders{{options, identity, ledger.origins, ledger.versions, ledger.objects, ledger.written,
                           ledger.own, ledger.direct, ledger.durability, ledger.ttls, peers, out}};
  ticket_exchange tickets{
      {options, random, identity, ledger.versions, ledger.tickets, ledger.own, peers, out}};
  gossip::succession succession{{options, stats, identity, peers, ledger.objects, ledger.flushes,
                                 ledger.tickets, ledger.written, ledger.own, ledger.retention, joining,
                                 tickets}};
  std::unique_ptr<gossip::group> group;  ///< null without members
  gossip::inquiries inquiries{{options, identity, ledger.origins, ledger.durability, peers, out, joining,
                               rounds, pushes, dead, holders, group},
                              [this](confirmation& answer) { delivery.describe(answer); }};
  member_view members{{ledger.postponed, peers, seeds, standings, joining, holders, group}};
  mark_waits waits{{identity, ledger.versions, ledger.flushes, ledger.written, ledger.own, ledger.durability,
                    peers, standings, rounds, holders, group, succession}};
  gossip::ending ending{{options,
                         identity,
                         ledger.origins,
                         ledger.versions,
                         ledger.gaps,
                         ledger.flushes,
                         ledger.written,
                         ledger.discards,
                         ledger.own,
                         ledger.durability,
                         ledger.copied,
                         peers,
                         out,
                         seeds,
                         standings,
                         comparison,
                         joining,
                         holders,
                         inquiries,
                         group,
                         succession,
                         members,
                         waits}};
  gossip::delivery delivery{{options, identity, ledger.gaps, ledger.written, ledger.discards, ledger.own,
                             ledger.survivors, peers, standings, joining, rounds, holders, inquiries, group,
                             members, waits, ending}};

  // status/
  gossip::survey survey{{options, identity, ledger.log, ledger.origins, ledger.versions, ledger.objects,
                         ledger.own, ledger.gaps, ledger.durability, peers, out, seeds, catching_up, dead,
                         rounds, holders, group, ledger.copied, comparison}};
  export_survey exports{{options, identity, ledger.origins, ledger.versions, ledger.objects, peers, fragments,
                         seeds, rounds, dead, catching_up, group, survey}};
  usage_meter usage{ledger.objects};
  clock_watch clocks{{events, identity, ledger.stamps, peers, out}};
  accepted_stamps accepted{
      {options, identity, ledger.stamps, ledger.postponed, ledger.batches, ledger.recorder, peers, out}};
  limit_watch limits{{options, events, ledger.versions, ledger.objects, ledger.postponed, peers}};

  id_changes ids;
  fold_policy policy{{options, identity, ledger.versions, ledger.objects, ledger.folds, ledger.written, peers,
                      folds, group}};
  gossip::housekeeping housekeeping{{options, stats, identity, ledger.versions, ledger.objects, ledger.own,
                                     ledger.retention, ledger.durability, peers, out, seeds, contacts,
                                     comparison, folds, joining, holders, group, delivery, policy},
                                    [this](replica_id who) { return forgotten(who); }};
  gossip::dispatcher dispatcher{
      {options,  stats,     events,   identity,  ledger.origins, peers,      out,       fragments,
       seeds,    presences, contacts, standings, answers,        comparison, joining,   catching_up,
       dead,     folds,     rounds,   tickets,   succession,     group,      inquiries, ending,
       delivery, clocks,    accepted, ids,       policy,         limits,     survey}};

 private:
  loaded load_storage(start how, instant now);
  bool forgotten(replica_id who);
  void on_shown(const peer& by, std::span<const version_vector::entry> entries, const full_vector* whole);
  void introduce(instant now);
};

}  // namespace hearsay::gossip
