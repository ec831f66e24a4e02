// SPDX-License-Identifier: BSL-1.0
#pragma once

/// The rules for the result of `node::leave`.
namespace hearsay::transport {

/// What a member of a cluster knows when it has stopped.
struct member_leave {
  bool handed_over = false;    ///< see `gossip::engine::handed_over`
  bool files_held = false;     ///< see `hand_over_files`
  bool confirmed = false;      ///< see `gossip::engine::is_confirmed`
  bool knew_members = false;   ///< its list has or had another member
  bool expected_peer = false;  ///< it has seeds, and has met a peer
  bool unsaved = false;        ///< it has a storage, which lacks some of its updates
  bool only_received = false;  ///< it has objects, but has written nothing
};

constexpr bool has_succeeded(const member_leave& leave) {
  if (!leave.handed_over || !leave.files_held) return false;
  // The last member needs no confirmation only because its disk keeps the data.
  if (leave.unsaved && !leave.confirmed) return false;
  // Without other members, the engine asks for no confirmation unless a seed is silent. But a seed that
  // has answered may have no list of members.
  if (leave.expected_peer && !leave.knew_members) return leave.confirmed && !leave.only_received;
  return true;
}

/// What the client of a space knows.
struct client_leave {
  bool has_storage = false;
  bool confirmed = false;      ///< see `gossip::engine::is_confirmed`
  bool synced = false;         ///< a wait for the server's copy has succeeded
  bool space_deleted = false;  ///< so there is nothing left to hand over
  bool holds_files = false;    ///< it leaves for good with bytes of files, which no server takes
};

constexpr bool has_succeeded(const client_leave& leave) {
  if (leave.space_deleted) return true;
  if (leave.holds_files) return false;
  if (leave.synced) return true;
  // `confirmed` covers only this process, and a storage may have the writes of an earlier one.
  return leave.confirmed && !leave.has_storage;
}

}  // namespace hearsay::transport
