// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <random>
#include <string>
#include <vector>

#include <hearsay/node/options.hpp>

#include "transport/discovery/beacon.hpp"
#include "transport/system/multicast.hpp"
#include "transport/zmq/endpoint.hpp"
#include "transport/zmq/security.hpp"

namespace hearsay::transport {

/// Finds the nodes of the same cluster on the local networks, by the beacons that all of them send.
/// mDNS would need a responder or a daemon.
class lan {
 public:
  using instant = gossip::instant;

  static constexpr const char* group = "239.255.74.0";
  static constexpr std::uint16_t port = 7400;
  static constexpr std::size_t most_found = 64;
  static constexpr std::size_t most_per_address = 8;

  /// `listen` is the bound endpoint of the node. Throws `std::runtime_error` if the port is not free.
  lan(parsed_endpoint listen, const std::string& cluster, const security* keys);

  /// Sends the beacon if that is due, and forgets the nodes that have stopped sending theirs.
  void tick(instant now, bool alone);
  /// Makes the beacon due now.
  void hurry() { sent_.reset(); }
  /// Reads some of the datagrams that wait. Returns true if it has found a node.
  bool receive(instant now);
  /// Readable when there is something to receive.
  int handle() const { return socket_.handle(); }

  /// The endpoints of the nodes that were heard within the last minute. This node may be among them.
  std::vector<std::string> found() const;
  /// Where this node has searched, and what to check if it finds nobody.
  std::string advice() const;

 private:
  struct sighting {
    std::string address;
    instant until;
  };

  const parsed_endpoint listen_;
  const security* const keys_;
  const beacon own_;
  multicast_socket socket_{group, port};
  std::minstd_rand random_{static_cast<std::minstd_rand::result_type>(replica_id::random().value)};
  std::map<std::string, sighting> found_;  // by endpoint
  std::optional<instant> sent_;
  std::vector<std::string> sent_from_;
};

}  // namespace hearsay::transport
