// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <variant>
#include <vector>

#include <hearsay/gossip/churn.hpp>
#include <hearsay/gossip/message.hpp>
#include <hearsay/spaces/access.hpp>
#include <hearsay/spaces/store.hpp>
#include <hearsay/wire.hpp>

/// The messages between clients and servers; see docs/internals/spaces.md.
namespace hearsay::spaces {

/// A client opens a channel, or renews its token.
struct join {
  std::uint32_t channel{};  ///< chosen by the client, from 1 on
  std::string space{};      ///< its name
  std::string token{};      ///< for the server to check

  template <class Archive>
  void serialize(Archive& archive) {
    archive(channel, space, token);
  }
};

/// The server has accepted a token.
struct joined {
  std::uint32_t channel{};   ///< see `join`
  std::string user{};        ///< see `grant`
  bool may_write{};          ///< likewise
  std::uint64_t valid_ms{};  ///< for how long; the clock of the client may be wrong
  std::uint64_t time{};      ///< the wall clock of the server, in milliseconds
  std::uint32_t release{};   ///< see `gossip::hello`
  std::uint64_t issued{};    ///< when the token was made, by the clock of the backend; 0 before version 0.5

  template <class Archive>
  void serialize(Archive& archive) {
    archive(channel, user, may_write, valid_ms, time, release);
    gossip::appended(archive, issued);
  }
};

/// Either end closes a channel. For the channel 0, it refuses or ends `follow`.
struct channel_end {
  std::uint32_t channel{};  ///< see `join`
  std::uint8_t cause{};     ///< a `reason`; a later one counts as `busy`
  std::string text{};       ///< for people

  template <class Archive>
  void serialize(Archive& archive) {
    archive(channel, cause, text);
  }
};

/// A frame between the engines of a client and a server.
struct carried {
  std::uint32_t channel{};  ///< see `join`
  bytes frame{};            ///< the whole frame

  template <class Archive>
  void serialize(Archive& archive) {
    archive(channel, frame);
  }
};

/// The space sleeps. Any frame of the server shows that it is awake again.
struct resting {
  std::uint32_t channel{};  ///< see `join`
  fingerprint with{};       ///< its content

  template <class Archive>
  void serialize(Archive& archive) {
    archive(channel, with);
  }
};

/// The server has refused updates of this client, and takes none until `retry`. A client sends it to withdraw
/// its `retry`, if its objects have grown again.
struct no_room {
  std::uint32_t channel{};  ///< see `join`
  std::uint64_t allowed{};  ///< the size that the space may have; 0 if the server takes updates again

  template <class Archive>
  void serialize(Archive& archive) {
    archive(channel, allowed);
  }
};

/// The objects of the client fit by now, and it asks the server to copy them.
struct retry {
  std::uint32_t channel{};  ///< see `join`

  template <class Archive>
  void serialize(Archive& archive) {
    archive(channel);
  }
};

/// A server asks another one to share spaces. The answer is a `follow` without a token.
struct follow {
  std::string prefix{};  ///< of their names
  std::string token{};   ///< with the access `admin`

  template <class Archive>
  void serialize(Archive& archive) {
    archive(prefix, token);
  }
};

/// A server asks for the next page of the spaces that the two share.
struct list {
  std::string after{};  ///< the last name of the page before

  template <class Archive>
  void serialize(Archive& archive) {
    archive(after);
  }
};

/// The answer.
struct listed {
  std::vector<stored_space> page{};  ///< empty after the last one

  template <class Archive>
  void serialize(Archive& archive) {
    archive(page);
  }
};

/// A frame between the engines of two servers.
struct relayed {
  std::string space{};  ///< its name
  bytes frame{};        ///< the whole frame

  template <class Archive>
  void serialize(Archive& archive) {
    archive(space, frame);
  }
};

/// A space has gone to sleep on the sender, which is a server. Or it has changed while it waits in a
/// `copy_queue`.
struct rested {
  std::string space{};  ///< its name
  fingerprint with{};   ///< its content

  template <class Archive>
  void serialize(Archive& archive) {
    archive(space, with);
  }
};

/// A client or a partner asks whether a server still works.
struct probe {
  template <class Archive>
  void serialize(Archive&) {}
};

/// The answer. A server that cannot save also sends it after `joined`.
struct pulse {
  bool saves{};          ///< false while its disk fails or hangs
  std::uint64_t time{};  ///< see `joined`; 0 if it is not known

  template <class Archive>
  void serialize(Archive& archive) {
    archive(saves);
    gossip::appended(archive, time);
  }
};

/// Precedes `follow`, so that a server notices if it has dialled itself.
struct caller_id {
  std::uint64_t process{};  ///< random

  template <class Archive>
  void serialize(Archive& archive) {
    archive(process);
  }
};

/// A client that ends passes its ticket on without a claim. A connection never repeats a message.
struct handover {
  std::uint32_t channel{};  ///< see `join`
  gossip::grant left{};     ///< with one ticket

  template <class Archive>
  void serialize(Archive& archive) {
    archive(channel, left.batches, left.tickets);
  }
};

/// The index of an alternative is the first byte of the message. New ones go to the end.
using message = std::variant<join, joined, channel_end, carried, resting, no_room, retry, follow, list,
                             listed, relayed, rested, probe, pulse, caller_id, handover>;

/// The largest message.
inline constexpr std::size_t max_message_bytes = wire::limits().frame_bytes + 1024;
/// The most spaces in `listed`.
inline constexpr std::size_t page_size = 1024;

bytes encode(const message& what);
/// Returns nothing for a kind of a later version. Ignores appended fields. Throws `decode_error`.
std::optional<message> decode(std::span<const std::byte> from);

inline channel_end end_of(std::uint32_t channel, reason cause, std::string text) {
  return {channel, static_cast<std::uint8_t>(cause), std::move(text)};
}

/// Begins the text of a `channel_end` for a full connection, and the limit follows. Clients read both.
inline constexpr std::string_view connection_is_full = "a connection may have ";

/// Opens the frame of an engine. All spaces have the default name of a cluster. Nothing if it has a fault.
std::optional<wire::frame> open_frame(std::span<const std::byte> frame);
/// The fingerprint in a digest. Nothing for any other frame.
std::optional<fingerprint> digest_in(const wire::frame& frame);

}  // namespace hearsay::spaces
