// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <optional>

#include <hearsay/spaces/client.hpp>

#include "transport/spaces/client_room.hpp"
#include "transport/spaces/heartbeat.hpp"
#include "transport/spaces/message.hpp"
#include "transport/spaces/repeat_filter.hpp"

namespace hearsay::spaces {

/// The open channel of a client: it moves frames between the engine and the server.
///
/// > While the space sleeps and the client has nothing new, no frame leaves. The channel answers the engine.
class client_channel {
 public:
  using instant = gossip::instant;

  /// The only channel of a connection. A `connection_pool` translates it.
  static constexpr std::uint32_t number = 1;
  /// Further frames are dropped while so many bytes wait. The engine repeats them.
  static constexpr std::size_t most_unsent = std::size_t{2} << 20;

  /// `server` becomes the endpoint of the engine's peer.
  client_channel(gossip::engine& engine, client::host& around, std::string server)
      : engine_(engine), host_(around), server_(std::move(server)) {}

  void on_joined(const joined& body, instant now);
  void on_frame(std::span<const std::byte> frame, instant now);
  void on_server_time(std::uint64_t time);
  void on_resting(const fingerprint& with, instant now);
  void on_no_room(std::uint64_t allowed, instant now);
  /// Makes the server a peer before its first frame.
  void attach_server(instant now);
  /// See `client::hand_over`.
  void hand_over(instant now);
  /// Drops the peer.
  void end(instant now) { engine_.detach(server_, now); }

  /// Sends a frame of the engine, or answers it in the place of the server.
  void send(bytes frame, instant now);
  /// Asks for room again if that may succeed, and probes the server.
  void tick(instant now);
  /// When `tick` must be called next.
  instant next() const {
    return std::min({beat.next(), greet_at_, refused_ ? refused_->next() : instant::max()});
  }

  /// The size that the space may have, if the server has refused updates and only erasing can help.
  std::optional<std::uint64_t> lacks_room() const;
  /// True if this client is a reader, and the server lacks updates that it has made before.
  bool has_refused_writes() const { return refused_writes_; }
  /// True in either case. Version 0.4 does not say when a new token ends a lack of room.
  bool refuses_writes() const { return refused_writes_ || (lacks_room() && admitted_.release >= 5'000); }
  /// Asks for room again if the objects fit by now.
  void look_for_room(instant now);
  /// How many confirmations the engine has got.
  std::uint64_t confirmations() const;
  /// True if this client is a reader, and had other data than the space when that last went to sleep.
  bool has_other_data() const { return other_data_; }
  /// Since when the server says that it has lost a part of the space, or `instant::max()`.
  instant damaged_since() const { return damaged_since_; }

  heartbeat beat;

 private:
  static constexpr gossip::duration greeting_pause = std::chrono::seconds(3);

  void expect_frame(instant now) { greet_at_ = std::min(greet_at_, now + greeting_pause); }
  void greet(instant now);
  bool stands_in(const wire::frame& opened, instant now);
  template <class Body>
  bytes frame_of(replica_id sender, const Body& body) const;
  template <class Body>
  void answer(const Body& body, instant now);

  gossip::engine& engine_;
  client::host& host_;
  const std::string server_;
  instant damaged_since_ = instant::max();
  instant greet_at_ = instant::max();  // unless the space has answered by then
  replica_id server_id_{};             // 0 until the server has said whether the space sleeps
  joined admitted_{};
  repeat_filter repeats_;
  std::int64_t server_ahead_ = 0;  // in milliseconds
  std::optional<fingerprint> rests_with_;
  // The hashes of the server's vector and of this client's when the space last went to sleep.
  std::optional<std::pair<std::uint64_t, std::uint64_t>> last_rest_;
  bool differs_for_good_ = false, other_data_ = false;
  bool has_heard_engine_ = false;  // since the clock of the server was last set back
  bool was_comparing_ = false;     // after the last frame of this waking time
  std::optional<client_room> refused_;
  std::shared_ptr<const gossip::copy_count> earlier_writes_;  // of a reader, until the server has answered
  std::uint64_t confirmations_ = 0;                           // before that wait
  bool refused_writes_ = false;
  std::uint64_t sealed_ = 0;  // the batches of this client at the last `tick`
};

}  // namespace hearsay::spaces
