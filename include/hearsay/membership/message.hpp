// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cereal/types/string.hpp>

#include <cstdint>
#include <string>

#include <hearsay/crdt/bytes.hpp>
#include <hearsay/crdt/clock.hpp>
#include <hearsay/crdt/replica_id.hpp>

/// The bodies of the frames of the failure detector. docs/internals/wire.md describes them.
namespace hearsay::membership {

/// The kinds of these frames.
enum class kind : std::uint8_t {
  ping,   ///< requests an ack
  ack,    ///< answers a ping
  relay,  ///< asks the reader to ping another member
  nack,   ///< reports that the other member has not answered so far
};
/// The number of kinds.
inline constexpr std::size_t kinds = 4;

/// Requests an ack.
struct ping {
  std::uint32_t number = 0;  ///< copied into the answer
  timestamp doubted{};       ///< the incarnation in which the reader is believed suspect or dead; else 0
  std::string endpoint{};    ///< where to answer, if the reader may not know; usually empty

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(number, doubted, endpoint);
  }
};

/// Answers a ping.
struct ack {
  std::uint32_t number = 0;       ///< copied from the ping or relay
  timestamp doubted{};            ///< as in a ping
  std::uint64_t known = 0;        ///< how many batches of the reader the sender has; 0 for a relay
  std::uint32_t vector_hash = 0;  ///< a short hash of the sender's version vector; 0 for a relay

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(number, doubted, known, vector_hash);
  }
};

/// Asks the reader to ping the member `who`.
struct relay {
  std::uint32_t number = 0;  ///< copied into the answer
  replica_id who{};          ///< the member to ping
  std::string endpoint{};    ///< its address
  timestamp doubted{};       ///< the incarnation in which it is believed suspect or dead; else 0

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(number, who, endpoint, doubted);
  }
};

/// Reports that the member in a relay has not answered so far.
struct nack {
  std::uint32_t number = 0;  ///< copied from the relay

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(number);
  }
};

}  // namespace hearsay::membership
