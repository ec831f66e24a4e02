// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <limits>
#include <map>
#include <vector>

#include <hearsay/gossip/detail/peers/peers.hpp>
#include <hearsay/gossip/detail/version_vector.hpp>
#include <hearsay/gossip/options.hpp>

#include "transport/gossip/ledger/origins.hpp"
#include "transport/gossip/peers/fragments.hpp"

namespace hearsay::gossip {

/// Knows which batches this node has requested, and from which peer.
///
/// > An origin has at most one open request, so two peers rarely send the same batches.
class batch_requests {
 public:
  struct needs {
    const gossip::options& options;
    const gossip::origins& origins;
    const version_vector& versions;
    peer_table& peers;
    const gossip::fragments& fragments;
  };

  explicit batch_requests(const needs& with) : with_(with) {}

  /// The sequence in a request whose peer has more batches than an answer holds.
  static constexpr std::uint64_t backlog = std::numeric_limits<std::uint64_t>::max();

  /// Adds to an exchange the request for those of the `lacking` batches that are not on their way. `ranked`
  /// is true if the peer knows the same origins.
  void add(exchange& body, std::vector<version_vector::entry>& lacking, bool ranked, const peer& from,
           instant now);
  /// True if another peer is sending a backlog, and the digest lists no other news.
  bool only_backlog(const digest& body, const peer& from, instant now) const;
  /// Ends the request for an origin, if it goes no further than `received`.
  void end(replica_id origin, std::uint64_t received = backlog);
  /// Ends the requests that a peer has answered. Returns what they had asked for.
  std::vector<version_vector::entry> end_answered(replica_id by, std::uint32_t time);
  /// Ends the requests whose answer is overdue. Returns true if there were any.
  bool end_overdue(instant now);

  /// True if no request is open.
  bool empty() const { return open_.empty(); }
  /// When all requests will be overdue.
  instant all_due() const;

 private:
  struct request {  // batches of an origin that were requested
    std::uint64_t sequence;
    instant until;
    replica_id peer;
    std::uint32_t time;  // in the demand
  };

  bool requested(replica_id origin, std::uint64_t sequence, const peer& from, instant now) const;

  const needs with_;
  std::map<replica_id, request> open_;
};

}  // namespace hearsay::gossip
