// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>

#include <hearsay/crdt/bytes.hpp>

#include "transport/websocket/url.hpp"

/// WebSockets over Boost.Beast. This folder knows nothing of what the messages mean.
namespace hearsay::websocket {

/// Names a connection. No number is used twice.
using connection = std::uint64_t;

/// A request of HTTP. It has no body.
struct request {
  std::string method, target;
  std::map<std::string, std::string> headers;  ///< with names in lower case
  bool from_this_machine = false;              ///< by the address of the socket

  /// Empty if there is no such header.
  std::string header(const std::string& name) const {
    const auto found = headers.find(name);
    return found == headers.end() ? std::string() : found->second;
  }
};

struct response {
  unsigned status = 200;
  std::string body{};
  std::string type = "application/json";
  std::string allow{};  ///< the methods, for the status 405
};

/// Any number of connections, on the thread that calls `run`.
class hub {
 public:
  /// Gets the news. Each connection ends with `on_close`, unless the owner has closed it.
  class owner {
   public:
    /// Whether a WebSocket may open for this request.
    virtual bool admits(const request&) { return true; }
    virtual void on_open(connection which) = 0;
    virtual void on_message(connection from, std::span<const std::byte> data) = 0;
    virtual void on_close(connection which, const std::string& why) = 0;
    /// A request that opens no WebSocket. The owner has to call `respond`, now or later.
    virtual void on_request(connection, const request&) {}

   protected:
    ~owner() = default;
  };

  struct options {
    std::string protocol;                   ///< the subprotocol that both ends have to name
    std::size_t message_bytes = 1 << 20;    ///< the largest message of a connection that is trusted
    std::size_t stranger_bytes = 16 << 10;  ///< the same for any other, and for the headers of a request
    std::size_t connections = 1024;         ///< beyond them, new ones are closed at once
    std::string ca_file{};                  ///< certificates to trust in place of those of the system
    /// The end that has accepted a connection sends a ping after this time of silence. nginx closes a silent
    /// connection after 60 s. Each end gives up after three times as long.
    std::chrono::milliseconds ping_after{25'000};
  };

  /// Throws `std::runtime_error` if `ca_file` cannot be read.
  hub(options given, owner& news);
  hub(const hub&) = delete;
  hub& operator=(const hub&) = delete;
  /// Closes all connections at once. It does not wait for the lookup of a name.
  ~hub();

  /// Accepts connections at a numeric address. Returns the port. Throws `std::runtime_error`.
  std::uint16_t listen(const std::string& address, std::uint16_t port);
  /// Begins to connect. With `wss`, the certificate has to be valid for the host.
  connection dial(const url& to);

  /// @name These do nothing for a connection that has ended.
  /// @{
  void send(connection to, bytes message);
  /// The bytes that the system has not taken yet.
  std::size_t unsent(connection to) const;
  /// Closes a connection after these bytes, or after two seconds.
  void close(connection which);
  /// Reads nothing from a connection before this time of the steady clock.
  void pause(connection which, std::chrono::nanoseconds until);
  /// Allows large messages. A connection that this end has dialled is trusted anyway.
  void trust(connection which);
  /// Answers a request, and closes its connection.
  void respond(connection to, response answer);
  /// @}

  /// False once a connection has ended, with its closing handshake.
  bool has(connection which) const;
  /// Ends all connections at once, without `on_close`, and listens no more.
  void shut_down();

  /// Waits until there is work, or until this time of the steady clock, and does some of it.
  void run(std::chrono::nanoseconds until);
  /// Lets `run` call a function. Any thread may use this.
  void post(std::function<void()> action);

 private:
  struct state;
  const std::unique_ptr<state> state_;
};

}  // namespace hearsay::websocket
