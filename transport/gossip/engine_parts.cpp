// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/engine_parts.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <memory>
#include <span>
#include <stdexcept>
#include <utility>

namespace hearsay::gossip {

engine_parts::engine_parts(gossip::options& settings, gossip::identity& node, std::uint64_t seed, instant now,
                           start how)
    : options(settings),
      random(seed),
      identity(node),
      ledger(options, identity, stats, events),
      from_storage(load_storage(how, now)),
      contacts({options, events, identity, ledger.durability, out}, from_storage.contacts, now),
      audit({options, random, stats, ledger.versions, ledger.objects, ledger.retention, peers, comparison},
            now),
      rounds({options,        random,          stats,          events,   identity, ledger.trains,
              ledger.origins, ledger.versions, ledger.batches, peers,    out,      fragments,
              comparison,     joining,         audit,          old_maps, search,   digests,
              sender,         requests,        folds,          newcomers},
             std::bind_front(&engine_parts::on_shown, this), std::bind_front(&engine_parts::forgotten, this),
             now),
      catching_up({options, identity, ledger.postponed, ledger.durability, peers, standings, seeds, goals,
                   joining, rounds, partners, dead, rejoining},
                  now),
      ids({options, random, events, identity, ledger.objects, ledger.gaps, ledger.flushes, ledger.written,
           ledger.own, ledger.stamps, ledger.retention, peers, comparison, rounds, succession},
          from_storage.deltas, std::bind_front(&engine_parts::introduce, this)) {}

loaded engine_parts::load_storage(start how, instant now) {
  if (how == start::same_writer && !options.storage)
    throw option_error("storage",
                       "an engine continues an earlier writer only from its storage: set options::storage");
  loaded found = how == start::same_writer ? load(ledger, now, [this] { return new_id(options, random); })
                                           : load(ledger, now);
  ledger.opener.open_known_types(now);
  return found;
}

// A known peer without an entry among the members is a node that runs without membership. It is still there.
bool engine_parts::forgotten(replica_id who) {
  return group && !group->known().find(who) && !peers.find(who);
}

void engine_parts::on_shown(const peer& by, std::span<const version_vector::entry> entries,
                            const full_vector* whole) {
  if (by.attached != role::sibling) catching_up.on_vector(by, entries, whole);
  if (by.answers_inquiries == false) ledger.survivors.on_old_peer();
  if (entries.empty() && !by.attached) ledger.copied.announce_leftovers(identity.id(), by.last_heard);
  holders.on_vector(by, entries, joining.done());
  survey.on_vector(by, entries);
  if (whole != nullptr || entries.empty()) exports.on_vector(by.id, entries);
}

void engine_parts::join(instant now) {
  group.reset();
  if (!options.members) return;
  const gossip::group::needs with{
      options,           random, events, identity, ledger.objects, ledger.flushes, ledger.own,
      ledger.durability, peers,  out,    contacts, standings,      rounds,         holders};
  group = std::make_unique<gossip::group>(
      with, ledger.open<membership::members, no_mutex>(engine::members_name, now), *options.members, now);
}

void engine_parts::introduce(instant now) {
  out.set_sender(identity.id());
  holders.forget_acks();
  peers.schedule_hellos(now);
  join(now);
}

}  // namespace hearsay::gossip
