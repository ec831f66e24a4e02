// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include <hearsay/gossip/detail/ledger/object_table.hpp>
#include <hearsay/gossip/message.hpp>

namespace hearsay::gossip {

/// What a node tells about its erasure of a name. It travels as the content of the key with type 0, which
/// nodes before version 0.5 ignore.
struct erasure {
  std::uint64_t made = 0;  ///< by the wall clock of that node; an era can begin later, but never earlier
  bool restores = false;   ///< new content belongs to the same update
  bool adopts = false;     ///< an import has taken over the era of its backup, and means to erase nothing
  bool caught_up = false;  ///< false if that node was new, and has meant more than it had seen
  bool spread = false;     ///< in a confirmation: several nodes have the content of the restore
                           /// The batches that the node had, unless there was no room to tell.
  std::optional<std::vector<version_vector::entry>> seen{};
  std::uint64_t follows = 0;  ///< 1 more than the latest era that the node knew, or 0 if that is unknown

  template <class Archive>
  void serialize(Archive& archive) {
    archive(made, restores, adopts, caught_up, spread, seen);
    appended(archive, follows);
  }

  /// True if its node knew nothing of this era.
  bool has_missed(std::uint64_t era) const { return follows != 0 && follows <= era; }

  /// Returns what the era itself says if the bytes are missing or malformed.
  static erasure decode(std::span<const std::byte> encoded, std::uint64_t era) try {
    if (encoded.empty()) return {.made = era_start(era)};
    auto found = wire::decode<erasure>(encoded, wire::limits(), wire::rest::ignored);
    if (found.seen) version_vector::check(*found.seen);
    return found;
  } catch (const decode_error&) {
    return {.made = era_start(era)};
  }

  /// Returns the bytes, without `seen` if they exceed `room`.
  static bytes within(std::size_t room, bytes encoded, std::uint64_t era) {
    if (encoded.size() <= room) return encoded;
    erasure brief = decode(encoded, era);
    brief.seen.reset();
    return wire::encode(brief);
  }
};

/// The keys of the objects with a name in a map.
std::vector<object_key> keys_named(const auto& map, const std::string& name) {
  std::vector<object_key> found;
  for (auto each = map.lower_bound({name, 1}); each != map.end() && each->first.name == name; ++each)
    found.push_back(each->first);
  return found;
}

/// The same object in the era that a node knows.
inline object_key in_current_era(const object_table& objects, const object_key& key) {
  return {key.name, key.type, objects.era(key.name)};
}

/// The encoded erasure that has begun the current era of a name. Empty if it is unknown.
inline bytes erasure_of(const object_table& objects, const std::string& name) {
  const object_table::entry* const erased = objects.find({name, 0, objects.era(name)});
  return erased != nullptr ? erased->erasure : bytes();
}

}  // namespace hearsay::gossip
