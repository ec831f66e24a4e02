// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <array>
#include <utility>

#include <hearsay/gossip/status.hpp>

namespace hearsay::gossip {

const explanation& explain(problem_kind kind) noexcept {
  static constexpr std::array<explanation, problem_kinds> all{{
      {"node_failed", "The node has failed", "Remove the cause that the log names, and restart the process."},
      {"cannot_save", "This node cannot save updates",
       "Free some space, repair the disk, or create or mount the data folder again. The node then saves "
       "everything by itself."},
      {"disk_nearly_full", "The disk is nearly full",
       "Free some space, enlarge the disk, or erase large objects and files."},
      {"no_room_for_files", "Some files do not fit on this node's disk",
       "Free some space, or erase these files (hearsay files list shows what has not arrived)."},
      {"files_unavailable", "No member has the bytes of some files",
       "Bring back the machine that has put them, import a backup that has them, restore an earlier one, or "
       "put or erase them (hearsay files list shows what has not arrived, and files get --local copies an "
       "earlier version)."},
      {"update_unsent", "An update can be neither saved nor sent",
       "Correct the save function of its type, and erase the object."},
      {"own_clock", "The clock of this node is wrong", "Set the clock, and run a time service."},
      {"member_clock", "The clock of a member differs from this node's",
       "Compare both clocks with a trusted one, set the wrong one, and run a time service."},
      {"member_dead", "A member is dead",
       "Start it again, or repair the network. If it runs, look at its own status: it may be frozen, or have "
       "another secret. If it is gone for good, remove it: hearsay forget NAME."},
      {"member_silent", "A member does not answer",
       "Check that its process runs and is not frozen, and that the network reaches it."},
      {"member_behind", "A member is behind",
       "Look at its own status: its disk may be full. Otherwise its link is too slow for the updates."},
      {"member_refused", "Two members have the same name or address",
       "Stop one of them, or change its name or address."},
      {"seed_silent", "A seed does not answer",
       "Check that a node runs there, and has the same secret or keys and the same cluster name. If it is "
       "gone for good, remove it from the seeds."},
      {"unreadable_peer", "A peer sends frames that cannot be read", "Give all nodes the same wire limits."},
      {"object_incomplete", "An object lacks updates",
       "Wait until peers have sent them. If the node is at a limit, open the object or in C++, raise the "
       "limit."},
      {"updates_set_aside", "Updates of an object cannot be merged yet",
       "Check the clocks of all nodes, and that all programs define the type in the same way. Updates from a "
       "clock that was ahead wait until their time has come, or until the object is restored or dropped."},
      {"table_nearly_full", "A table is near its limit",
       "In C++, raise the option that the description names."},
      {"tombstones", "The tombstones of an object outweigh its live data",
       "Set the option keep_removals, or copy the data to a new object."},
      {"server_silent", "No server answers",
       "Check the address, the network and the certificate. Updates wait on this node until then."},
      {"server_refuses", "The server refuses this client or its updates",
       "Give it a valid token with the access 'write'. If the space is full, erase something, or raise the "
       "claim 'bytes' of the token."},
      {"rolled_back", "A late erasure or restore has removed newer writes",
       "If you need these writes, import the rollback file: hearsay import FILE. Then delete the file. If "
       "this node could not write one, look at the status of the other members."},
  }};
  static_assert(!all.back().code.empty(), "each kind needs a row");
  return all[static_cast<std::size_t>(kind)];
}

void engine_status::add(diagnosis found) {
  if (++problem_counts.at(static_cast<std::size_t>(found.kind)) > most_listed) return;
  const auto place = std::ranges::upper_bound(problems, found.kind, {}, &diagnosis::kind);
  problems.insert(place, std::move(found));
}

}  // namespace hearsay::gossip
