// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <hearsay/gossip/options.hpp>

namespace hearsay::gossip {

/// What an engine does differently in each role, and why. The parts ask for a rule, and never for the role.
class role_rules {
  // A node of a cluster is none of these. The rules are computed from them, so they come first.
  bool server_, client_, reader_, mirror_, stores_;
  bool in_space_ = server_ || client_;

 public:
  explicit role_rules(const options& of)
      : server_(of.role == role::server),
        client_(of.is_client()),
        reader_(of.role == role::reader),
        mirror_(of.mirror),
        stores_(of.storage != nullptr) {}

  /// Only the transport knows the rights of a peer. So no hello, seed or list of members may add one.
  bool has_only_attached_peers = in_space_;
  /// A hello would wake a sleeping space.
  bool searches_peers = !in_space_;
  /// The users of a space do not trust each other, so no node speaks for another one.
  bool relays_inquiries = !in_space_;
  /// A server spends no rights, and its id ends when it sleeps.
  bool bequeaths_rights = !in_space_;
  /// The connections of a space hardly ever lose a frame, and each frame costs its server a wakeup.
  bool postpones_rounds = in_space_;
  /// A server or a keeper sends the batches of all origins without a request, so an update costs one frame
  /// for each client or mirror.
  bool takes_pushes = in_space_ || mirror_;
  /// A client may end before its audit. If one node dropped a late put silently, because it still has an
  /// expired tombstone in memory or on its disk, such clients would keep that put.
  bool settles_late_puts = in_space_;
  /// Only the disk of this node may have a dead entry, or know of its erase, and each of its processes may
  /// end before the first regular audit.
  bool compares_old_maps = stores_ && !server_ && !mirror_;
  /// No operator looks after the folder of a client, and what a user deletes must not stay on a server.
  bool keeps_rollback_files = !in_space_;

  /// A server has the data of its space on its disk, and waits for no peer.
  bool starts_caught_up = server_;
  /// A server keeps the tickets of its clients, and needs none: its id ends when the space sleeps.
  bool writes_under_ticket = !server_;
  /// A server forgets its peers when it sleeps. Most origins that are no peers of it have ended.
  bool takes_strangers_for_ended = server_;
  /// A client can be gone for good between a write and the erasure before it. With that batch, the object
  /// would stay incomplete for all other clients.
  bool takes_erasures_first = server_;
  /// One client with a fast clock would stop the confirmations for all. An audit finds what it has ended
  /// early.
  bool inherits_doubts = !server_;
  /// A server has no time of catching up, so its clients would see its dead entries until the turn of a
  /// partner.
  bool erases_own_dead_entries = server_;
  /// The server passes the tombstone on to all clients, of which some may only read; see `settles_late_puts`.
  bool erases_late_puts = server_;
  /// A client may not have opened the map, and would find no dead entries in it.
  bool is_judged_by_partners = server_;
  /// A client or a partner would hide the writes from before the clock of this server was set back.
  bool tells_accepted_stamps = server_;
  /// The timers of a hidden tab are too slow to renew its presence in time.
  bool reminds_of_presence = server_;

  /// The transport of a client dials a server, which takes the place of the seeds and is the only other copy.
  bool relies_on_server = client_;
  /// A check would wake a sleeping space, and cost the server two comparisons for each visit.
  bool prefers_audits = client_;
  /// A server would not take the fold of a reader, and makes its own.
  bool makes_folds = !client_;
  /// A client has one server and a few siblings, and the timers of a hidden tab would hold its rounds up.
  bool sends_to_all_peers = client_;
  /// Each load of a page has an id of its own, so a client may forget some that its server has never seen.
  bool may_forget_unsent_origins = client_;
  /// A ticket makes the server load the space for the next writer, so it has to be worth that.
  bool hands_on_unused_id = !client_;
  /// A client keeps nothing of a space that was deleted.
  bool may_drop_copy = client_;
  /// The server would drop the batches of a reader, so their vectors would differ for ever.
  bool starts_banned = reader_;

  /// The only seed of a mirror has all that its folder has confirmed. Its other hubs may lack that.
  bool has_keeper = mirror_;
  /// A mirror only shows the data that another node keeps for it.
  bool counts_as_copy = !mirror_;
  /// Peers get older batches from its keeper, and each process of a machine would have the same log.
  bool has_short_log = mirror_;
  /// A process asks a mirror in order to learn what the mirror's program will read.
  bool confirms_what_it_shows = mirror_;
  /// The program of a mirror waits for the data before it opens an object.
  bool opens_after_catching_up = mirror_;
  /// The seeds of the program are those of its keeper. Only the copy for an export takes whatever that has.
  bool catches_up_after_keeper = mirror_ && !stores_;
};

}  // namespace hearsay::gossip
