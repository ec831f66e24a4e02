// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/crdt/bytes.hpp>
#include <hearsay/gossip/event.hpp>
#include <hearsay/gossip/inquiry.hpp>
#include <hearsay/gossip/message.hpp>
#include <hearsay/gossip/options.hpp>
#include <hearsay/wire/codec.hpp>

#include "transport/gossip/peers/hello_bits.hpp"
#include "transport/gossip/peers/standing.hpp"

namespace hearsay::gossip {

/// The queue of frames that wait for the transport. When it holds `options::outbox_frames` frames, the oldest
/// is dropped for each new one.
class outbox {
 public:
  /// Creates an empty queue. `sender` is the id in the frames.
  outbox(const options& options, replica_id sender, counters& stats);

  /// Queues a message. The type of `body` determines the kind of the frame.
  template <class Body>
  void send(const std::string& endpoint, const Body& body) {
    send(endpoint, Body::id, wire::encode(body));
  }

  /// The same for a message whose checksum is still to be set.
  template <class Body>
  void send_checked(const std::string& endpoint, Body body) {
    body.check = checksum(wire::encode(body));
    send(endpoint, body);
  }
  /// Queues a hello, with the abilities and the standing of this engine. A reader that has never had the data
  /// of its cluster also gets the lost members.
  void send(const std::string& endpoint, hello body, bool reader_has_data = true);
  /// Queues a hello that asks for the status of a peer. The answer repeats `asked_at`.
  void ask_status(const std::string& endpoint, std::uint64_t asked_at) {
    send(endpoint,
         hello{.endpoint = options_.endpoint, .abilities = hello::asks_status, .asked_at = asked_at});
  }
  /// Queues a vector. One that names its reader gets the caveats of this engine.
  void send(const std::string& endpoint, full_vector body) {
    if (body.reader != 0) body.caveats = standing_.caveats();
    send(endpoint, full_vector::id, wire::encode(body));
  }
  /// Makes an inquiry part of the last frame for a peer, if that is an `update` with the batches in question.
  /// Returns whether it has.
  bool add_to_update(const std::string& endpoint, replica_id reader, const inquiry& asked);
  /// Queues the answer to a hello.
  void answer(const std::string& endpoint, const hello& body, bool reader_has_data = true) {
    send(endpoint, body, reader_has_data);
    frames_.back().answer = true;
  }
  /// Queues a frame of this kind with an encoded body.
  void send(const std::string& endpoint, kind kind, std::span<const std::byte> body);

  /// Changes the sender of all later frames.
  void set_sender(replica_id sender) { sender_ = sender; }
  /// Lets the hellos to these endpoints ask for batches; see `pushes`. The other hubs of a mirror would
  /// repeat them.
  void set_keeper(std::set<std::string> endpoints) { keeper_ = std::move(endpoints); }
  /// Sets the time of `hello_bits::has_latest_stamp` in milliseconds, or 0 for none.
  void set_latest_stamp(std::uint64_t time) { latest_stamp_ = time; }
  /// Changes the standing in all later frames.
  void set_standing(const standing& own) { standing_ = own; }
  /// Changes `hello::lost` in all later hellos.
  void set_lost(std::vector<lost_peer> members) { lost_ = std::move(members); }

  /// Removes and returns the oldest frame. Returns nothing if the queue is empty.
  std::optional<outgoing> poll();

 private:
  const options& options_;
  std::uint32_t cluster_;
  replica_id sender_;
  standing standing_;
  std::uint64_t latest_stamp_ = 0;
  std::set<std::string> keeper_;  // the one that is dialled, and the one that it announces
  std::vector<lost_peer> lost_;
  counters& stats_;
  std::deque<outgoing> frames_;
};

}  // namespace hearsay::gossip
