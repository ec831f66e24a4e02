// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <zmq.h>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include <hearsay/gossip/options.hpp>
#include <hearsay/node/options.hpp>

#include "transport/system/reporter.hpp"
#include "transport/system/system.hpp"

namespace hearsay::transport {

/// Closes tcp connections that take too much of this node. The inbox has one guard, and the links another.
///
/// libzmq limits neither the number of connections nor the size of a message that has many parts or is not
/// complete yet. The guard counts what the system has received on each connection since its last complete
/// message. All connections of one owner share the limits, so that honest nodes keep theirs. An owner is the
/// key of a node. Connections without a complete message have no owner yet, and share the limits, too.
///
/// Limits only the number of connections if the system does not count their bytes; see `traffic_of`.
class connection_guard {
 public:
  using instant = gossip::instant;

  /// Allows `most_connections` at a time.
  connection_guard(const node_options& options, std::size_t most_connections);

  /// Takes over a new connection. `socket` is the descriptor that belongs to libzmq. If libzmq has closed it
  /// already, the program may use the number for a connection of its own, which the guard does not touch.
  /// Returns a number for `closed`.
  std::uint64_t opened(int socket, server_port port);
  /// Forgets a connection. With a `number`, only if no later connection has got its descriptor.
  void closed(int socket, std::uint64_t number = 0);
  /// Reports a complete message, or the end of the handshake of a connection that this node has dialled.
  void delivered(int socket, const std::string& owner, instant now);

  /// Adds what `zmq_poll` has to watch. Returns when it has to end at the latest.
  instant add_to(std::vector<zmq_pollitem_t>& items, instant now);
  /// Takes the result of `zmq_poll`.
  void on_poll(const std::vector<zmq_pollitem_t>& items);
  /// Closes connections if there are too many, if those of one owner have too many bytes, or if a handshake
  /// does. Returns how many were closed. Has to be called after each `zmq_poll`, also after a timeout.
  std::size_t check(instant now);
  /// Logs a warning if the system has refused to count the bytes of a connection. Does so only once.
  void warn_if_uncounted(reporter& log, instant now);
  /// Closes the connection with this descriptor, if there is one.
  void close(int socket);
  /// Closes the connections without an owner, and those whose owner does not match.
  void keep(const std::function<bool(const std::string& owner)>& matches);

 private:
  struct connection {
    server_port port;
    std::string ends{}, owner{};
    std::uint64_t number = 0;  // grows from connection to connection
    std::uint64_t bytes = 0;   // received when last measured
    std::uint64_t before = 0;  // of them, those up to the last complete message
    bool ready = false;        // whether the handshake is complete
    bool delivered = false;    // a message since it was last measured
  };

  void measure(int socket, connection& each);
  void close_if(const std::function<bool(const connection&)>& holds);

  using cost_function = std::function<std::uint64_t(const connection&)>;

  /// The owner whose connections cost most, and this cost.
  std::pair<std::string, std::uint64_t> worst(const cost_function& cost) const;
  /// Closes connections of an owner until they cost less by `excess`. Begins with the oldest.
  void close_oldest(const std::string& owner, const cost_function& cost, std::uint64_t excess);

  const bool encrypted_;
  const std::uint64_t most_connections_;
  const std::uint64_t most_bytes_;
  socket_activity activity_;
  std::unordered_map<int, connection> connections_;
  std::uint64_t opened_ = 0;
  bool uncounted_ = false, warned_ = false;
  instant next_{0}, measure_all_{0}, trusts_until_{0}, delivered_at_{0};
  std::optional<std::size_t> item_;  ///< of `activity_` in the last `add_to`
  bool suspicious_ = false;  ///< an owner had many bytes without a complete message at the last check
  bool put_off_ = false;     ///< bytes have arrived before `next_`, and no message since
};

}  // namespace hearsay::transport
