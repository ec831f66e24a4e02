// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include <hearsay/gossip/options.hpp>

#include "transport/zmq/greeting.hpp"

namespace hearsay::transport {

/// A connection on which a peer has greeted. It is a way to the endpoint in the greeting.
struct tie {
  greeting peer;
  /// Whether this node has seen the connection come from another address than that in the endpoint, as it
  /// does through a NAT.
  bool translated = false;
  unsigned dials = 0;            ///< of the endpoint, since a link to it was last up
  gossip::instant next_dial{0};  ///< the earliest one
};

/// The ties of the incoming connections, at most one for each.
class tie_table {
 public:
  struct entry : tie {
    std::string routing_id{};
    int socket = -1;
    std::string key{};          ///< of the peer; empty without keys
    bool refused = false;       ///< the peer has the endpoint of another node, so its frames are dropped
    std::uint64_t greeted = 0;  ///< which greeting of this node the peer has got; see `network::introduce`
  };

  /// Adds a tie, or replaces that of the same connection.
  entry& add(entry fresh);
  /// The tie of a connection, or null.
  entry* find(const std::string& routing_id);
  /// The newest tie to an endpoint that is not refused, or null.
  entry* to(const std::string& endpoint);
  void remove(const std::string& routing_id);
  /// The routing ids of the ties for which `holds(entry)` is true. O(ties).
  std::vector<std::string> select(const auto& holds) const {
    std::vector<std::string> found;
    for (const auto& [routing_id, each] : by_routing_id_) {
      if (holds(each)) found.push_back(routing_id);
    }
    return found;
  }

 private:
  std::map<std::string, entry> by_routing_id_;
  std::multimap<std::string, entry*> by_endpoint_;  // the newest one last
};

}  // namespace hearsay::transport
