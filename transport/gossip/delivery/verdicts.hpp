// SPDX-License-Identifier: BSL-1.0
//
// Whether `sync`, `leave` and `stop` have succeeded. These functions have no side effects: `delivery` and
// `ending` gather the facts, and act on the verdicts. docs/internals/confirmations.md gives an overview.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include <hearsay/gossip/copy_count.hpp>

namespace hearsay::gossip {

struct sync_facts {
  /// Another member, or the server of a client.
  struct other {
    replica_id id;
    std::string_view name{};
    bool holds = false;     ///< it has confirmed the updates
    bool abstains = false;  ///< it counts in no majority
    bool leaving = false;
    std::size_t voters = 0;  ///< its own count of the voters
    bool is_worker = false;  ///< it may be a child process of this job, and end with it
    bool is_new = false;     ///< see `standing::is_new`
  };
  std::size_t copies = copy_count::majority;  ///< what the caller has asked for
  std::size_t voters = 0;
  bool saved = false;  ///< the updates are in batches, and on this node's disk if it has one
  bool stays = true;   ///< see `ending::stays`
  bool abstains = false;
  std::vector<other> others{};
  bool is_new = false;
};
struct sync_verdict {
  copy_count count;
  std::vector<replica_id> lacking{};  ///< the nodes that would count if they had the updates
  std::vector<replica_id>
      disagreeing{};  ///< the nodes that have them, but are new or expect a larger majority
};
sync_verdict judge_sync(const sync_facts& is);

/// The *heirs* are the members that stay, or all members if none has to stay.
struct leave_facts {
  std::size_t wanted = 0;     ///< see `handover_members`
  std::size_t answering = 0;  ///< the heirs that hold the updates, or are not silent
  std::size_t holding = 0;    ///< the heirs that hold the updates
  bool relayed_kept = false;  ///< these also keep the batches that this node has received
  bool last = false;          ///< the whole cluster ends
  bool needs_heir = false;    ///< even then, since this node has writes, and others have the disks
  bool deserted = false;      ///< no other member is alive, and none is likely to return in time
  bool bequeathing = false;   ///< see `succession::is_ending`
  bool announced = false;     ///< the updates are handed over, and the wait is now for the announcement
  bool asked = false;         ///< another member has just sent an inquiry
  bool saving = false;        ///< an heir that answers is writing the data to its disk
};
enum class leave_step : std::uint8_t { ask, give_up, linger, announce, end };
struct leave_verdict {
  leave_step step;
  std::size_t needed;  ///< the number of heirs that must hold the updates
};
leave_verdict judge_leave(const leave_facts& is);

struct stop_facts {
  bool marked = true;          ///< the updates are in batches; no other fact counts until then
  bool empty = false;          ///< this node has no batch at all
  std::size_t peers = 0;       ///< the peers that may still answer
  std::size_t staying = 0;     ///< those that hold the updates, and stay
  std::size_t ending = 0;      ///< those that hold the updates, but end as well
  bool relayed_kept = false;   ///< the staying ones also keep the batches that this node has received
  bool confirmed = false;      ///< a peer has confirmed the updates earlier
  bool probably_safe = false;  ///< the updates are on the disk, or in the version vector of a peer
  bool heard = false;          ///< a peer has sent a frame lately
  bool seed_soon = false;      ///< a seed may answer one of its first hellos
  bool seed_later = false;     ///< a seed may answer at all
  bool left = false;           ///< `leave` has ended, and has waited for the same updates
  bool handed_over = false;    ///< `leave` has succeeded
  bool published = true;       ///< see `own_batches::published`
  bool bequeathing = false;    ///< see `succession::is_ending`
};
struct stop_verdict {
  bool confirmed = false;  ///< the program's updates are no longer at stake
  bool settled = false;    ///< waiting would bring the batches to no further peer that matters
  bool done = false;       ///< the process may end
  bool patient = false;    ///< the wait deserves `stop_patience`, and not only `stop_courtesy`

  bool operator==(const stop_verdict&) const = default;
};
stop_verdict judge_stop(const stop_facts& is);

}  // namespace hearsay::gossip
