// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include <hearsay/gossip/engine.hpp>
#include <hearsay/spaces/access.hpp>

namespace hearsay::spaces {

/// Connects the engine of a client to one of its servers, as a state machine without I/O. It gets tokens,
/// dials again, and answers in the place of a server whose space sleeps.
///
/// Call `tick` after each call of this class or of the engine, and when the time `next_tick()` has come. It
/// takes the frames of the engine.
class client {
 public:
  /// A point in time, as for the engine.
  using instant = gossip::instant;

  /// What a client needs of its surroundings. No function may wait, or call the client.
  class host {
   public:
    /// Begins to get a token. Ends in `on_token` or `on_no_token`.
    virtual void fetch_token() = 0;
    /// Begins to connect to one of `options::servers`. Ends in `on_open` or `on_close`.
    virtual void dial(const std::string& server) = 0;
    /// Sends a message. Messages arrive in order, unless the connection ends.
    virtual void send(bytes message) = 0;
    /// The bytes that wait to be sent.
    virtual std::size_t unsent() const = 0;
    /// Ends the connection or the attempt. Nothing more of it may be reported.
    virtual void hang_up() = 0;
    /// Saves whose data the storage has, and whether that user may write. If it throws, nothing is exchanged.
    virtual void admit(const std::string& user, bool may_write) = 0;
    /// Takes the wall clock of a server that has admitted this client, in milliseconds.
    virtual void on_server_time(std::uint64_t) {}
    /// Takes the same from the answer to a probe. No token has been checked by that time.
    virtual void on_pulse_time(std::uint64_t) {}
    /// Takes a frame for any other peer than the current server, such as a `gossip::role::sibling`.
    virtual void pass_on(gossip::outgoing) {}
    /// If several clients share the connection: when it has last brought a message for any of them.
    virtual instant heard_at() const { return instant{0}; }
    /// Precedes `hang_up` if the server does not answer, so that no other client should use that connection.
    virtual void on_silence() {}

   protected:
    ~host() = default;
  };

  /// What a client connects to.
  struct options {
    std::vector<std::string> servers;  ///< tried in this order, again and again
    std::string space;                 ///< see `check_name`
    /// Whose data the storage has, if that is known. A token of another user would upload that user's writes.
    std::string user{};
  };

  /// Keeps references to `engine`, which needs the `gossip::role` of a client, and to `around`. Throws
  /// `std::invalid_argument` for wrong options.
  client(options given, gossip::engine& engine, host& around, std::uint64_t seed, instant now);
  client(const client&) = delete;
  client& operator=(const client&) = delete;
  /// Sends nothing more.
  ~client();

  /// Passes the token on that `host::fetch_token` has got.
  void on_token(std::string token, instant now);
  /// Reports that it has failed.
  void on_no_token(const std::string& why, instant now);
  /// Reports that `host::dial` has succeeded.
  void on_open(instant now);
  /// Processes a message of the server.
  void on_message(std::span<const std::byte> data, instant now);
  /// Reports that the connection has ended, or cannot be made.
  void on_close(const std::string& why, instant now);
  /// With false, hangs up and dials no more. With true, dials at once, or probes the connection.
  void set_online(bool online, instant now);
  /// The last argument of that, and true at first.
  bool online() const;
  /// Gets another token soon, since that may allow more.
  void renew_token(instant now);
  /// For a process that has no time for `engine::stop`, such as a page that is left. If the server has all
  /// its updates, it hands its writer id on with one message. It may go on afterwards, under a new id.
  void hand_over(instant now);

  /// Sends the frames of the engine, and does all work that is due.
  void tick(instant now);
  /// When `tick` must be called next.
  instant next_tick() const;

  /// True while a server has admitted this client.
  bool is_admitted() const;
  /// True if a wait for the server that has begun at `since`, and has not succeeded yet, should fail at once,
  /// because the space is full or the right to write is gone. The client makes sure of that with a new token,
  /// so call this after each `tick` while the engine waits.
  bool refuses(instant since, instant now);
  /// What keeps this client from exchanging updates at the moment.
  std::optional<gossip::diagnosis> problem() const;
  /// Removes and returns the events since the last call.
  std::vector<gossip::event> take_events();

 private:
  class parts;
  const std::unique_ptr<parts> parts_;
};

}  // namespace hearsay::spaces
