// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include <hearsay/crdt/clock.hpp>
#include <hearsay/gossip/detail/version_vector.hpp>
#include <hearsay/gossip/frame_kind.hpp>
#include <hearsay/gossip/object_key.hpp>

/// The messages with which nodes get rid of the processes that have ended. Only peers with
/// `hello::handles_churn` understand them. docs/internals/churn.md describes the protocols.
namespace hearsay::gossip {

/// The last frame of a process that ends in good order.
struct farewell {
  static constexpr gossip::kind id = kind::farewell;  ///< the kind of frame

  /// For cereal.
  template <class Archive>
  void serialize(Archive&) {}
};

/// Says that a node with all the entries `by` in its version vector has the batches in `entries`. If `by` is
/// only the `fold_name` of these entries, the opposite is true as well.
struct fold {
  static constexpr gossip::kind id = kind::fold;  ///< the kind of frame

  std::uint32_t check = 0;                       ///< see `checksum`
  std::vector<version_vector::entry> by{};       ///< folds, in ascending order
  std::vector<version_vector::entry> entries{};  ///< in ascending order

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(check, by, entries);
  }
};

/// The entry that stands for these entries. Its origin is their hash.
version_vector::entry fold_name(std::span<const version_vector::entry> entries);

/// Answers a `fold` while a node takes part that cannot drop entries.
struct unfold {
  static constexpr gossip::kind id = kind::unfold;  ///< the kind of frame

  std::uint32_t for_ms = 0;  ///< for how many milliseconds the reader should keep all entries

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(for_ms);
  }
};

/// The right to write under an id. At most one process has it.
struct ticket {
  replica_id writer{};                 ///< the id
  timestamp last{};                    ///< no earlier holder has used a later stamp
  std::vector<writer_trace> traces{};  ///< where these holders have stopped in some objects

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(writer, last, traces);
  }
};

/// Tells a peer that the sender ends, and has tickets. The peer answers with a claim.
struct bequest {
  static constexpr gossip::kind id = kind::bequest;  ///< the kind of frame

  /// For cereal.
  template <class Archive>
  void serialize(Archive&) {}
};

/// Asks for tickets.
struct claim {
  static constexpr gossip::kind id = kind::claim;  ///< the kind of frame

  std::uint64_t number = 0;  ///< random; the sender takes one grant with this number
  std::uint32_t most = 0;    ///< how many tickets it wants; 0 refuses a bequest

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(number, most);
  }
};

/// Passes tickets on. The sender never uses or grants them again.
struct grant {
  static constexpr gossip::kind id = kind::grant;  ///< the kind of frame

  std::uint32_t check = 0;                       ///< see `checksum`
  std::uint64_t number = 0;                      ///< copied from the claim
  std::vector<version_vector::entry> batches{};  ///< the reader needs these before it uses a ticket
  std::vector<ticket> tickets{};                 ///< empty if the sender has none

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(check, number, batches, tickets);
  }
};

}  // namespace hearsay::gossip
