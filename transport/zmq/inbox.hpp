// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <hearsay/gossip/engine.hpp>
#include <hearsay/node/stats.hpp>

#include "transport/system/reporter.hpp"
#include "transport/system/system.hpp"
#include "transport/zmq/connection_guard.hpp"
#include "transport/zmq/endpoint.hpp"
#include "transport/zmq/security.hpp"
#include "transport/zmq/sockets.hpp"

namespace hearsay::transport {

/// The bound ROUTER socket, which has the connections that other nodes have made.
class inbox {
 public:
  /// Keeps the sockets of an inbox from child processes. Has to outlive the context, since libzmq closes them
  /// only some time after the inbox has ended.
  struct fork_notes {
    std::shared_ptr<void> endpoint;
    std::map<int, std::shared_ptr<void>> descriptors;
  };

  /// Binds the socket. With `keys`, only trusted nodes can connect. Throws `std::runtime_error` if it fails.
  inbox(zmq::context_t& context, const parsed_endpoint& where, const node_options& options,
        const security* keys, fork_notes& notes);

  inbox(const inbox&) = delete;
  inbox& operator=(const inbox&) = delete;
  ~inbox();

  /// The bound endpoint, with its port.
  const std::string& endpoint() const { return endpoint_; }

  /// Also listens at the Unix socket with this path, in place of an earlier one. Returns false if that fails.
  bool listen_beside(const std::string& path);

  struct message {
    std::span<const std::byte> frame;
    std::string from;                             ///< the address of the peer
    std::optional<gossip::verified_peer> sender;  ///< empty without keys
    std::optional<public_key> invited;            ///< instead of the sender, if the peer is not a node yet
    std::string routing_id{};                     ///< identifies the connection
    int socket = -1;                              ///< its descriptor
    gossip::arrival how = gossip::arrival::accepted;  ///< set by `network`
  };
  /// Receives the next message. Calls `take` if it has one part and comes from a trusted or invited node.
  /// Returns false if there is no message.
  bool receive(transport_counters& counters, reporter& log, gossip::instant now,
               const std::function<void(const message&)>& take);
  enum class outcome { sent, full, closed };
  /// Sends a frame on a connection. Never waits. Its peer must read it: a DEALER that does not misses the end
  /// of the connection.
  outcome send(const std::string& routing_id, const bytes& frame);
  /// Whether a connection with this descriptor was open at the last `on_events`.
  bool is_open(int socket) const { return socket >= 0 && noted_.contains(socket); }
  /// The descriptors of the connections that have ended since the last call.
  std::vector<int> take_closed() { return std::exchange(closed_, {}); }
  /// Lets frames that wait be sent for this time after the destruction, while the context exists.
  void set_linger(int milliseconds) { socket_.set(zmq::sockopt::linger, milliseconds); }
  /// Decides on nodes that want to connect, counts the events of the incoming connections, and logs failures.
  void on_events(transport_counters& counters, reporter& log, gossip::instant now);
  /// Closes the connections whose keys may not connect any more.
  void close_untrusted();
  /// Closes the connection with this descriptor.
  void close(int socket) { guard_.close(socket); }

  /// Adds what `zmq_poll` has to watch. Returns when it has to end at the latest.
  gossip::instant add_to(std::vector<zmq_pollitem_t>& items, gossip::instant now);
  /// Takes the list from `add_to` after `zmq_poll`. Returns true if `on_events` has work.
  bool on_poll(const std::vector<zmq_pollitem_t>& items);
  /// Lets the guard close connections. Call it after each `zmq_poll`.
  void check(transport_counters& counters, reporter& log, gossip::instant now);

 private:
  const security* const keys_;
  const bool one_key_;  // all nodes have the same key
  std::optional<doorman> doorman_;
  ipc_file file_;  // destroyed after the socket has stopped listening
  zmq::socket_t socket_;
  std::optional<socket_monitor> monitor_;
  connection_guard guard_;
  std::string endpoint_, beside_;
  std::uint16_t port_ = 0;  // 0 unless it is a tcp endpoint
  std::vector<int> closed_;
  // The file of a ZeroMQ socket reports only what happens after an attempt to read has found nothing.
  // `zmq_poll` would make four system calls for each socket, and makes none for a file.
  const int file_number_ = socket_.get(zmq::sockopt::fd);
  bool may_have_messages_ = true, may_have_events_ = true;
  std::size_t first_item_ = 0;                   // of the last `add_to`
  std::map<int, std::shared_ptr<void>>& noted_;  // see `fork_notes`
};

}  // namespace hearsay::transport
