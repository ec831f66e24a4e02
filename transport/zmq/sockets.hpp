// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <zmq.hpp>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include <hearsay/node/options.hpp>

namespace hearsay::transport {

/// Throws `std::runtime_error` if the loaded libzmq is older than 4.3.3. Unauthenticated bytes can crash
/// older versions.
void check_library();

/// Creates a context for one node, or returns the `shared` one of this process. An inproc endpoint exists
/// within one context, so the nodes that use such endpoints share theirs. It lives as long as its last user.
std::shared_ptr<zmq::context_t> make_context(const node_options& options, bool shared);

enum class role {
  inbox,    ///< ROUTER: bound; sends only on connections whose peer reads them
  link,     ///< DEALER: connected to one peer
  monitor,  ///< PAIR within the process: receives the events of another socket
};

/// Creates a socket and sets every option of libzmq 4.3.4 that matters for its role.
zmq::socket_t make_socket(zmq::context_t& context, role role, const node_options& options, bool ipv6 = false);

/// Returns an inproc endpoint that is unique in this process.
std::string internal_endpoint();

/// Receives the connection events of a socket. Has to be destroyed before that socket.
class socket_monitor {
 public:
  /// `events` is a bit set of ZMQ_EVENT_* values.
  socket_monitor(zmq::context_t& context, zmq::socket_t& watched, int events, const node_options& options);
  socket_monitor(socket_monitor&& other) noexcept
      : watched_(std::exchange(other.watched_, nullptr)), socket_(std::move(other.socket_)) {}
  socket_monitor& operator=(socket_monitor&&) = delete;
  ~socket_monitor();

  struct event {
    std::uint16_t what = 0;  ///< one of ZMQ_EVENT_*
    std::int32_t value = 0;
  };
  /// The next event, if there is one; never waits.
  std::optional<event> next();
  void* handle() { return socket_.handle(); }
  /// A file that gets readable at the next event after `next` has returned nothing. `zmq_poll` needs two
  /// system calls for each socket, and for a file none.
  int file() const { return socket_.get(zmq::sockopt::fd); }

 private:
  void* watched_;
  zmq::socket_t socket_;
};

}  // namespace hearsay::transport
