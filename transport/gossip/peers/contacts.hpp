// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include <hearsay/gossip/detail/identity.hpp>
#include <hearsay/gossip/event.hpp>
#include <hearsay/gossip/options.hpp>

#include "transport/gossip/ledger/durability.hpp"
#include "transport/gossip/peers/outbox.hpp"

namespace hearsay::gossip {

/// Remembers which nodes this node has lost, and when it last heard from any.
///
/// Members forget a dead member after a day. So this class keeps sending hellos to the lost ones, or a longer
/// partition would end only through a seed. It also reports `storage_old` if a node was away for longer than
/// `options::keep_removals` has promised.
///
/// A new node takes the lost members over from its seeds, so that they outlast the nodes that have known
/// them.
///
/// > The storage and the outbox get each change of the lost peers.
class contacts {
 public:
  struct needs {
    const gossip::options& options;
    event_list& events;
    const gossip::identity& identity;
    gossip::durability& durability;
    outbox& out;
  };

  /// Beyond this number of lost peers, the oldest is forgotten.
  static constexpr std::size_t most_lost = 256;
  /// A hello to a new node names the latest lost members, up to this size.
  static constexpr std::size_t most_told_bytes = 8 << 10;

  /// Continues with what an earlier process has saved.
  contacts(const needs& with, saved_contacts saved, instant now);

  /// Notes that a peer has sent a frame. Returns true if this is the first one for so long that the other
  /// members have forgotten this node.
  bool heard();
  /// Notes that a member has died without a successor, or that a seed has fallen silent.
  void lost(const std::string& name, const std::string& endpoint);
  /// Adds the members that another node has lost, unless their names or endpoints are here already.
  void add(std::vector<lost_peer> members);
  /// Notes that a node with this name, or at this endpoint, is there. O(lost peers).
  void found(const std::string& name, const std::string& endpoint);

  /// Forgets the lost members for which `has_left` returns true.
  void forget(const std::function<bool(const lost_peer&)>& has_left) {
    if (std::erase_if(all_.lost, [&](const auto& each) { return !each.name.empty() && has_left(each); }) != 0)
      save();
  }

  /// The lost peers.
  const std::vector<lost_peer>& all_lost() const { return all_.lost; }
  /// Sends a hello to one of the lost members, if that is due.
  void tick(instant now);
  /// When `tick` must be called next.
  instant next() const;

 private:
  std::uint64_t promised() const;
  void check(const std::string& who, std::uint64_t since);
  void save();
  void tell();

  const needs with_;
  saved_contacts all_;
  std::uint64_t saved_last_;       // `all_.last` in the storage
  std::uint64_t reported_at_ = 0;  // the last `storage_old`
  std::size_t turn_ = 0;           // counts the hellos
  instant next_hello_;
};

}  // namespace hearsay::gossip
