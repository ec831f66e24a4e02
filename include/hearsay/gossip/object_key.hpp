// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include <hearsay/crdt/clock.hpp>
#include <hearsay/crdt/replica_id.hpp>
#include <hearsay/gossip/frame_kind.hpp>

/// The parts of frames that programs and their objects use, too. See message.hpp for the others.
namespace hearsay::gossip {

/// The identity of an object.
struct object_key {
  std::string name;        ///< the name of the object
  std::uint32_t type = 0;  ///< see `type_tag`; 0 is not an object but the fact that earlier eras were erased
  std::uint64_t era = 0;   ///< rises when the objects with this name are erased; see `next_era`

  /// Orders keys by name, type and era.
  auto operator<=>(const object_key&) const = default;

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(name, type, era);
  }
};

/// The prefix of the names of the library's own objects. Nobody can erase them.
inline constexpr std::string_view reserved_names = "hearsay.";
/// The one of them that an operator writes: the list of trusted keys.
inline constexpr const char* key_list_name = "hearsay.keys";

/// Returns the era that begins when the objects with this name are erased. `era` is their current era, and
/// `now` is the time in milliseconds. The lowest 16 bits are a checksum, so that a bug of a peer does not
/// erase objects by chance. With a plain count in place of the time, a restarted process would lose its first
/// updates.
std::uint64_t next_era(const std::string& name, std::uint64_t era, std::uint64_t now);
/// The time at which an era began, in milliseconds.
constexpr std::uint64_t era_start(std::uint64_t era) { return era >> 16; }
/// True if objects with this name can be in this era.
bool valid_era(const std::string& name, std::uint64_t era);

/// The hash of a type's stable name. Never 0.
std::uint32_t type_tag(std::string_view type_name);

/// Where a writer has stopped in one object. The next process with its id continues there.
struct writer_trace {
  std::uint64_t object = 0;  ///< the hash of the `object_key`
  replica_id author{};       ///< see `replica::author`
  std::uint64_t dots = 0;    ///< see `detail::last_dots`; 0 unless entries have had deadlines
  timestamp stamped{};       ///< the end of the author's last receipt for an `lww_map`, or 0

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(object, author, dots, stamped);
  }
};

/// A writer that a node of version 0.2 is going to forget. Later nodes forget no writer, so they write empty
/// lists of these, and ignore what they read.
struct departure {
  replica_id who;            ///< the writer
  std::uint64_t age_ms = 0;  ///< for how many milliseconds it has been departed

  /// Compares all fields.
  friend bool operator==(const departure&, const departure&) = default;
  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(who, age_ms);
  }
};

}  // namespace hearsay::gossip
