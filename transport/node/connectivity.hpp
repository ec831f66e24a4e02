// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <atomic>
#include <functional>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <hearsay/gossip/engine.hpp>
#include <hearsay/node/options.hpp>

#include "transport/discovery/own_address.hpp"
#include "transport/discovery/seed_sources.hpp"
#include "transport/node/mailbox.hpp"
#include "transport/node/publisher.hpp"
#include "transport/zmq/network.hpp"

namespace hearsay::transport {

/// The place of a node in the network. Owns its sockets, its seeds and the endpoint that it announces, and
/// reports their changes to the engine. All functions but `endpoint` need the engine's lock.
///
/// Sockets and searches for seeds exist only while the node is online. The node keeps its first port. The
/// client of a space is never online in this sense; see `uplink`.
class connectivity {
 public:
  using instant = gossip::instant;

  /// Binds `options.listen`, and fills in its port. Keeps references to the arguments. Other threads call
  /// `wake` when `follow_network` has work. Throws like `network` and `seed_sources`.
  connectivity(node_options& options, const security* keys, transport_counters& counters, publisher& out,
               const std::function<void()>& wake);

  /// See `node::endpoint`. The result stays valid as long as this object.
  const std::string& endpoint() const noexcept { return *endpoint_; }
  bool online() const { return network_.has_value(); }
  /// Requires `online`.
  network& sockets() { return *network_; }
  seed_sources& seeds() { return seeds_; }

  /// Stays offline if it throws.
  void go_online();
  /// Frames that are on their way get the time `linger`.
  void go_offline(gossip::duration linger);
  /// Sets the id with which connections greet their peers.
  void introduce(replica_id id);
  /// Closes the connections of nodes that are not trusted any more.
  void close_untrusted();

  /// Keeps the seeds and the endpoint of this node current. Returns whether the endpoint has changed.
  bool follow_network(gossip::engine& engine, instant now);
  /// Reports the connections that were made, lost or refused.
  void report_connections(gossip::engine& engine, instant now);
  /// When the sockets, the seeds or the address have work.
  instant next() const;
  /// Releases the engine's lock, and waits for a socket or the mailbox, at most until `until`. See
  /// `mailbox::sleep` for `collects_until`. Returns whether a connection had an event.
  bool sleep(mailbox& mail, instant until, instant collects_until, std::unique_lock<std::mutex>& engine);

 private:
  const node_options& with_port(node_options& options) const;

  const node_options& options_;
  const security* const keys_;
  transport_counters& counters_;
  publisher& out_;
  std::optional<network> network_;
  seed_sources seeds_;
  own_address address_;
  std::set<std::string> endpoints_{address_.endpoint()};  // all that the node has had
  std::atomic<const std::string*> endpoint_{&*endpoints_.begin()};
  instant next_refusal_{0};  // earliest next report of a peer that refuses this node's key
  std::vector<zmq_pollitem_t> items_;
};

}  // namespace hearsay::transport
