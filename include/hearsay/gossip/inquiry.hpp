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

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(number, asker, holder, batches, written);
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
  std::uint64_t standing = 0;        ///< of the holder, as in its hellos; 0 before version 0.5

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(number, asker, holder, kept, erased, voters, leaving);
    appended(archive, erasures, standing);
  }
};

}  // namespace hearsay::gossip
