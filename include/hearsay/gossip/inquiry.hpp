// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <vector>

#include <hearsay/gossip/detail/version_vector.hpp>
#include <hearsay/gossip/message.hpp>
#include <hearsay/gossip/object_key.hpp>

/// The messages with which a node finds out who keeps its updates. Only peers with `hello::answers_inquiries`
/// understand them.
namespace hearsay::gossip {

/// Asks a node which batches it keeps. A reader that is not the `holder` passes the inquiry on.
struct inquiry {
  static constexpr gossip::kind id = kind::inquiry;  ///< the kind of frame

  std::uint32_t number = 0;                      ///< copied into the answer
  replica_id asker{};                            ///< the node that wants to know
  replica_id holder{};                           ///< the node that should answer
  std::vector<version_vector::entry> batches{};  ///< the asker has these
  std::vector<object_key> written{};             ///< the asker has written to these objects, in these eras

  /// Compares all fields.
  bool operator==(const inquiry&) const = default;

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(number, asker, holder, batches, written);
  }
};

/// The short form of an `exchange` that nobody has requested, and of an `inquiry` that follows it. Only peers
/// with `hello::takes_updates` understand it.
struct update {
  static constexpr gossip::kind id = kind::update;  ///< the kind of frame

  std::uint64_t first = 0;            ///< the sequence of the first batch; the others follow without gaps
  std::vector<bytes> batches{};       ///< of the sender
  std::uint32_t number = 0;           ///< of the inquiry, or 0 without one
  std::vector<object_key> written{};  ///< see `inquiry`

  /// The inquiry, which asks the reader about these batches.
  inquiry asked(replica_id sender, replica_id reader) const {
    return {number, sender, reader, {{sender, first + batches.size() - 1}}, written};
  }

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(first, batches);
    appended(archive, number, written);
  }
};

/// Answers an inquiry. A reader that is not the `asker` passes the answer on.
struct confirmation {
  static constexpr gossip::kind id = kind::confirmation;  ///< the kind of frame

  std::uint32_t number = 0;  ///< copied from the inquiry
  replica_id asker{};        ///< likewise
  replica_id holder{};       ///< likewise
  /// For each origin in the inquiry: how many batches the holder keeps, on its disk if it has one.
  std::vector<std::uint64_t> kept{};
  std::vector<object_key> erased{};  ///< the later eras of the objects in the inquiry
  std::uint32_t voters = 0;          ///< how many members count in a majority, as far as the holder knows
  bool leaving = false;              ///< true if the holder is about to give up its data
  std::vector<bytes> erasures{};     ///< what the holder knows of each of `erased`; empty before version 0.5
  std::uint64_t standing = 0;        ///< bits of the holder's `hello::abilities`; 0 before version 0.5
  /// The holder has removed entries with deadlines up to this time, which most clocks have not reached. Or 0.
  std::uint64_t expired_until = 0;

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(number, asker, holder, kept, erased, voters, leaving);
    appended(archive, erasures, standing, expired_until);
  }
};

}  // namespace hearsay::gossip
