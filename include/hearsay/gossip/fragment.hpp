// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <compare>
#include <cstdint>

#include <hearsay/crdt/bytes.hpp>
#include <hearsay/gossip/message.hpp>
#include <hearsay/wire/enum_range.hpp>

/// The two messages with which a node pulls something large from a peer, piece by piece. Only nodes with
/// `hello::takes_fragments` get them.
namespace hearsay::gossip {

/// What a fragment is a part of.
struct large_item {
  /// The things that can be large.
  enum class sort : std::uint8_t {
    batch,  ///< `id` is its origin and sequence, as an encoded `dot`
    chunk,  ///< `id` is the encoded `wire::hash` of the body of this message
    file,   ///< `id` is 64 bytes; see docs/internals/wire.md
  };

  sort is = sort::batch;  ///< what it is
  bytes id{};             ///< which one it is

  /// Compares all fields.
  auto operator<=>(const large_item&) const = default;
  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(is, id);
  }
};

/// What a node has of a file.
enum class file_state : std::uint8_t {
  missing,   ///< it lacks the bytes, but will fetch them
  intact,    ///< it has the bytes, and they match their hash
  checking,  ///< it is still hashing its bytes
  not_kept,  ///< it has not opened the object with this file, and fetches nothing
  fetching,  ///< it lacks the bytes, and is receiving files from some peer
};

/// Asks for a fragment.
struct next_fragment {
  static constexpr gossip::kind id = kind::next;  ///< the kind of frame

  large_item of{};           ///< the whole
  std::uint64_t offset = 0;  ///< of the first byte
  std::uint32_t size = 0;    ///< the most bytes; 0 only asks whether the reader has the whole
  std::uint32_t time = 0;    ///< copied into the answer, and never 0
  bytes more{};              ///< if `size` is 0: the ids of further files to answer for, one after another
  bool insists = false;      ///< the sender cannot reach the node that a `fragment::serving` has named

  /// The size of the id of a file.
  static constexpr std::size_t id_bytes = 64;
  /// The number of files that it asks about.
  std::size_t files() const { return 1 + more.size() / id_bytes; }

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(of, offset, size, time);
    appended(archive, more, insists);
  }
};

/// Answers a `next_fragment`, or announces a batch or a chunk that is too large for one frame.
struct fragment {
  static constexpr gossip::kind id = kind::fragment;  ///< the kind of frame

  large_item of{};                     ///< the whole
  std::uint64_t total = 0;             ///< its size, or 0 if the sender does not have it
  std::uint64_t offset = 0;            ///< of the first byte
  std::uint32_t answers = 0;           ///< the time in the request, or 0 in an announcement
  bytes data{};                        ///< empty in an announcement
  std::vector<std::uint8_t> states{};  ///< if no bytes were asked for: the `file_state` of each file
  bool leaving = false;                ///< with these: the sender is leaving its cluster
  replica_id serving{};  ///< the sender refuses the bytes for now, because it sends them to this node

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(of, total, offset, answers);
    encoded(archive, data);
    appended(archive, states, leaving, serving.value);
  }
};

}  // namespace hearsay::gossip

/// The valid values.
template <>
struct hearsay::wire::enum_range<hearsay::gossip::large_item::sort> {
  static constexpr auto first = gossip::large_item::sort::batch;  ///< the first one
  static constexpr auto last = gossip::large_item::sort::file;    ///< the last one
};
