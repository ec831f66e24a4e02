// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <zmq.hpp>

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <hearsay/node/options.hpp>
#include <hearsay/node/stats.hpp>

#include "transport/gossip/peers/outbox.hpp"
#include "transport/system/reporter.hpp"
#include "transport/zmq/greeting.hpp"
#include "transport/zmq/inbox.hpp"
#include "transport/zmq/link_pool.hpp"
#include "transport/zmq/security.hpp"
#include "transport/zmq/ties.hpp"

namespace hearsay::transport {

/// The sockets of a node. They exist while it is online. Used by the node's thread only.
///
/// Each tcp connection carries frames in both directions once both ends have sent a `greeting`. A frame takes
/// the first of these ways to its endpoint: the link to that endpoint, a link to another address of the same
/// node, a connection that the node has made. So two nodes can talk if one of them can dial the other.
class network {
 public:
  using instant = gossip::instant;
  using receiver = std::function<void(const inbox::message&)>;

  /// Binds `options.listen`. Keeps references to all arguments. Throws `std::runtime_error` if that fails.
  network(const node_options& options, const security* keys, transport_counters& counters, reporter& log);

  /// The bound endpoint, with its port.
  const std::string& endpoint() const { return in_.endpoint(); }

  /// See `inbox` and `link_pool`.
  bool listen_beside(const std::string& path) { return in_.listen_beside(path); }
  void set_shortcut(const std::string& endpoint, const std::string& path) {
    links_.set_shortcut(endpoint, path);
  }

  /// Sets who this node is. If that has changed, closes the links, whose peers expect the earlier node.
  void introduce(replica_id id, const std::string& endpoint, bool can_move);
  /// Passes the next message to `take`, unless it is refused. Returns false if there is none.
  bool receive(instant now, const receiver& take);
  /// Sends a frame, or keeps or drops it; see link_pool.
  void send(gossip::outgoing next, instant now);

  /// Adds what `zmq_poll` has to watch. Returns when it has to end at the latest.
  instant add_to(std::vector<zmq_pollitem_t>& items, instant now);
  /// Processes the events of connections. `items` is the list from `add_to` after `zmq_poll`. Returns false
  /// if there were none.
  bool on_poll(const std::vector<zmq_pollitem_t>& items, instant now);
  /// Dials what is due.
  void tick(instant now) { links_.tick(now); }
  instant next_tick() const { return links_.next_tick(); }

  /// The events of connections that the node passes on to its engine.
  struct news {
    std::vector<std::string> lost{};                ///< endpoints to which an established way has broken
    std::map<std::string, std::string> outcomes{};  ///< see link_pool::take_outcomes
    std::map<std::string, replica_id> reached{};  ///< dialled endpoints whose node has announced another one
    std::string refusing{};                       ///< see link_pool::take_refusing
    bool endpoint_taken = false;                  ///< a peer cannot use the endpoint of this node
  };
  /// The news since the last call.
  news take_news();

  /// Closes the connections of nodes that are not trusted any more.
  void close_untrusted();
  /// Closes the links, and the accepted connections to addresses that the machine has lost.
  void close_after_move();
  /// Closes all connections to others. The destructor then waits at most `linger` for frames that are on
  /// their way, and until the port is free.
  void close(gossip::duration linger);

 private:
  void on_accepted(inbox::message received, instant now, const receiver& take);
  void on_dialled(const parsed_endpoint& where, std::optional<tie>& far, std::span<const std::byte> frame,
                  instant now, const receiver& take);
  tie_table::entry* tie_connection(const inbox::message& received, greeting peer, instant now);
  bool is_translated(const std::string& endpoint, const std::string& from) const;
  bool has_link(const std::string& endpoint);
  bool is_one_way(tie& way);
  void dial_too(tie& way, instant now);
  bool greet(tie_table::entry& back);
  bool send_back(const std::string& routing_id, const bytes& frame);
  void on_events(instant now);
  void untie(const std::string& routing_id);

  const node_options& options_;
  const security* const keys_;
  transport_counters& counters_;
  reporter& log_;
  const std::uint32_t cluster_;
  inbox::fork_notes notes_;  // destroyed after the context
  std::shared_ptr<zmq::context_t> context_;
  inbox in_;
  link_pool links_;
  tie_table ties_;
  greeting own_;
  std::uint64_t introductions_ = 0;  // counts the changes of `own_`
  news news_;
  bool links_first_ = false;        // the inbox and the links take turns
  std::size_t first_of_links_ = 0;  // in the list of `add_to`; the items in front of it stand for messages
};

}  // namespace hearsay::transport
