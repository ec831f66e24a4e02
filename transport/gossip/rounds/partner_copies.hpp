// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <map>
#include <span>

#include "transport/gossip/ledger/durability.hpp"
#include "transport/gossip/ledger/retention.hpp"
#include "transport/gossip/peers/standings.hpp"
#include "transport/gossip/rounds/goals.hpp"
#include "transport/gossip/rounds/rounds.hpp"

namespace hearsay::gossip {

/// The part of `catching_up` for a server. It serves what its disk has, and waits for no peer unless that is
/// damaged. This class knows how much it has copied from each of the other servers.
///
/// > Damage ends only with all batches that the disk had, with the copy of an intact server, or if the
/// > operator accepts it.
class partner_copies {
 public:
  struct needs {
    gossip::durability& durability;
    const gossip::retention& retention;
    peer_table& peers;
    gossip::standings& standings;
    const gossip::goals& goals;
    gossip::rounds& rounds;
  };

  explicit partner_copies(const needs& with) : with_(with) {}

  /// Call it before a new peer gets any other frame.
  void on_attached(const peer& remote, instant now);
  void on_detached(const std::string& endpoint);
  /// `changed` is the result of `standings::on_hello`.
  void on_hello(const peer& from, bool changed, instant now);
  void on_vector(const peer& from, std::span<const version_vector::entry> theirs);
  /// Looks which goals are reached.
  void check();

  /// @name See `engine`
  /// @{
  bool has_caught_up_with(const std::string& endpoint) const;
  bool lags() const;
  bool is_damaged() const { return with_.durability.lack() != nullptr; }
  /// @}

 private:
  struct copy {
    goal wanted = goal();
    bool reached = false;
    bool reached_once = false;
  };

  // No version vector shows these faults. See `dead_entries`.
  bool awaits_partner() const {
    return !servers_.empty() &&
           (with_.durability.may_have_dead_entries() || with_.retention.misses_entries());
  }
  bool can_repair(const peer& remote) const;

  const needs with_;
  std::map<replica_id, copy> copies_;  // at most one for each server
  // Two servers that follow each other have two endpoints, of which the table of peers keeps one.
  std::map<std::string, replica_id> servers_;
};

}  // namespace hearsay::gossip
