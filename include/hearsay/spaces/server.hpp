// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include <hearsay/gossip/engine.hpp>
#include <hearsay/spaces/access.hpp>
#include <hearsay/spaces/store.hpp>

namespace hearsay::spaces {

/// The limits of a server; see docs/operating/server.md.
struct server_limits {
  /// The size of the objects in a space, unless `grant::bytes` allows another one.
  std::uint64_t space_bytes = std::uint64_t{8} << 20;
  /// About how much memory the loaded spaces may take. Beyond it, the server unloads those that were used
  /// least recently, and then answers `busy`.
  std::uint64_t memory_bytes = std::uint64_t{1} << 30;
  /// The bytes in a second that the server reads from the connection of a client.
  std::size_t rate = std::size_t{1} << 20;
  /// The bytes that may wait for a client. Beyond them, the server drops frames, which the engines repeat.
  std::size_t unsent_bytes = std::size_t{256} << 10;
  std::size_t connections = 16'384;        ///< of all clients and servers
  std::size_t connection_channels = 1000;  ///< the spaces that one connection has open
  std::size_t user_channels = 1000;        ///< the spaces that one user has open; admins have no limit
  std::size_t space_channels = 1000;       ///< the clients of one space
  std::size_t new_spaces = 1000;           ///< that such a user may create in an hour
  /// The clients of such a user in one space. With `space_channels`, a reader could lock all others out.
  std::size_t user_space_channels = 100;
  /// A space without updates or presence for this time is unloaded. Its connections stay.
  gossip::duration sleep_after = std::chrono::seconds(45);
};

/// The settings of a server.
struct server_options {
  /// Checks a token, and returns what it allows in a space. Throws `refusal` if that is nothing. For the
  /// requests of an admin, `space` may be a pattern; see `covers`. It runs on any thread, and may take time.
  std::function<grant(const std::string& token, const std::string& space)> authorize;
  /// See `gossip::options::make_object`. The server cannot compact the objects of other types. It runs on any
  /// thread.
  decltype(gossip::options::make_object) make_object{};
  server_limits limits{};  ///< the limits
  time_source time{};      ///< the wall clock; required
  /// The prefixes that the host will pass to `server::on_dialled`. If the store has no space with such a
  /// prefix, the server sends the clients of each of these spaces on until it has copied that space.
  std::vector<std::string> follows{};
  bool reuse_writers = true;  ///< see `gossip::options::reuse_writers`; false turns it off for all clients
};

/// What a server does at the moment, and has done since its start.
struct server_stats {
  std::size_t connections = 0;         ///< of clients and servers
  std::size_t channels = 0;            ///< that are open
  std::size_t partners = 0;            ///< the servers that share spaces with this one
  std::size_t comparing = 0;           ///< the spaces that may differ from those of a partner
  std::size_t loaded = 0;              ///< the spaces in memory
  std::uint64_t memory_bytes = 0;      ///< about what these take
  std::uint64_t loads = 0;             ///< of a space
  std::uint64_t refused_tokens = 0;    ///< that were wrong, expired or revoked
  std::uint64_t refused_updates = 0;   ///< times that a space was full
  std::uint64_t busy = 0;              ///< times that a client met another limit
  std::uint64_t dropped_frames = 0;    ///< for connections that were behind
  std::string unknown_type{};          ///< the last type that `make_object` did not know
  bool copying = false;                ///< true while it sends clients on; see `server_options::follows`
  bool ready = true;                   ///< false during that time, unless it has other spaces to serve
  std::vector<std::string> damaged{};  ///< up to 100 spaces that it has found to have lost records
  std::vector<std::string> outages{};  ///< sentences about refusals that go on, and missing partners
  /// The connections to other servers that are new or were silent, until it has copied what it has missed. A
  /// server that it follows also counts while it is not connected. Ordinary updates leave this at 0.
  std::size_t catching_up = 0;
};

/// A sync server as a state machine without I/O: a peer in any number of spaces, which it loads when they are
/// used. One thread at a time may use it. Call `tick` when the time `next_tick()` has come.
class server {
 public:
  /// A point in time, as for the engine.
  using instant = gossip::instant;
  /// Names a connection. No number may be used twice.
  using connection = std::uint64_t;

  /// What a server needs of its surroundings. No function may wait, or call the server.
  class host {
   public:
    /// The two kinds of slow work. Neither should hold up the other.
    enum class work_kind : std::uint8_t {
      token,  ///< checks a token
      disk    ///< reads from the store
    };

    /// Sends a message. Messages arrive in order, unless the connection ends.
    virtual void send(connection to, bytes message) = 0;
    /// The bytes that wait to be sent.
    virtual std::size_t unsent(connection to) const = 0;
    /// Ends a connection after these bytes. Nothing more of it may be reported.
    virtual void close(connection which) = 0;
    /// Passes on no message of a connection before this time.
    virtual void pause(connection which, instant until) = 0;
    /// Notes that a connection has shown a valid token, and may send large messages.
    virtual void trust(connection which) = 0;
    /// Calls `work` on another thread, and then `done` like any function of the server. Neither throws.
    virtual void defer(work_kind kind, std::function<void()> work, std::function<void(instant)> done) = 0;
    /// Tells the operator of a problem.
    virtual void log(const std::string& line) = 0;

   protected:
    ~host() = default;
  };

  /// Keeps references to `disk` and `around`. Reads the list of deletions and revocations, and throws what
  /// the store throws.
  server(server_options options, store& disk, host& around, std::uint64_t seed, instant now);
  server(const server&) = delete;
  server& operator=(const server&) = delete;
  /// All deferred work must have ended, or never run.
  ~server();

  /// Reports a connection that a client or a server has made.
  void on_open(connection from, instant now);
  /// Reports a connection that this server has made to another one. Both then share the spaces whose names
  /// begin with `prefix`, the deletions of these spaces, and all revocations.
  void on_dialled(connection to, const std::string& prefix, const std::string& token, instant now);
  /// Processes a message.
  void on_message(connection from, std::span<const std::byte> data, instant now);
  /// Reports that a connection has ended.
  void on_close(connection which, instant now);
  /// Whether a connection is one to a server that shares spaces with this one.
  bool is_partner(connection which) const;
  /// A random number by which this run of the server identifies itself to the servers that it follows.
  std::uint64_t process() const;
  /// These numbers of the connected followers that share a space, that this server does not follow, and
  /// whose clocks are within a minute of its own.
  std::vector<std::uint64_t> followers_of(const std::string& space) const;
  /// Reports that the store has confirmed writes.
  void stored(instant now);
  /// Does work that is due, for a short time.
  void tick(instant now);
  /// When `tick` must be called next.
  instant next_tick() const;

  /// Throws `refusal` if a token has expired, or its user was revoked since it was issued.
  void check(const grant& allowed) const;
  /// Deletes a space on its servers and clients, and refuses its name for ever. Returns the number of the
  /// write after which that survives a crash. Throws `std::invalid_argument` for a space that has moved.
  std::uint64_t erase(const std::string& space, instant now);
  /// Whether that has happened.
  bool is_erased(const std::string& space) const;
  /// The time for which `hold` works.
  static constexpr gossip::duration hold_time = std::chrono::seconds(30);
  /// Sends the clients of a space on, so that this server confirms no further updates of it for now.
  void hold(const std::string& space, instant now);
  /// Erases a space on this server only. The caller has held it, and has seen that another server has all
  /// its updates. Its clients are sent on until this server has copied it from a partner again. Returns the
  /// same as `erase`.
  std::uint64_t erase_moved(const std::string& space, instant now);
  /// Whether the clients of a space are sent on for that reason.
  bool is_moved(const std::string& space) const;
  /// True while a crash could still undo `erase` or `erase_moved`.
  bool is_saving_removal(const std::string& space) const;
  /// Ends the channels of a user on all servers, and refuses the tokens that were issued until now. Returns
  /// the same as `erase`.
  std::uint64_t revoke(const std::string& user, instant now);
  /// Throws `refusal` while this server has yet to copy a space, or some that a pattern such as `a/*` covers.
  void require_copied(const std::string& spaces) const;
  /// Loads a space, so that the server notices its damage, and asks its partners and clients for the data.
  void repair(const std::string& space, instant now);
  /// Lets a damaged space continue with what is left of it.
  void accept_damage(const std::string& space, instant now);
  /// Returns a function for any thread. It loads a copy of a space from the store, which nothing changes.
  std::function<std::unique_ptr<gossip::engine>()> copy_of(const std::string& space, instant now);

  /// Closes all connections, and begins to unload all spaces.
  void stop(instant now);
  /// True when the store has confirmed everything after `stop`.
  bool stopped() const;
  /// O(1).
  server_stats stats() const;

 private:
  struct parts;
  const std::unique_ptr<parts> parts_;
};

}  // namespace hearsay::spaces
