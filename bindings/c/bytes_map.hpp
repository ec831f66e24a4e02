// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include <hearsay/common.hpp>

#include "transport/dynamic/operation.hpp"

/// Keeps values beyond the limit of a string in an expiring map, which nodes of every version merge.
/// docs/internals/large-values.md has the format.
///
/// A short value is an ordinary entry. The entry of a long one names a random tag, and further entries have
/// its pieces, each behind that tag. Concurrent writes to a key use the same keys for their pieces. So a
/// reader finds those of the winner by their tag, and the next write replaces the pieces of all of them.
namespace hearsay::c::bytes_map {

using state = common::expiring_map;

/// A longer value would not arrive as one update.
inline constexpr std::size_t longest_value = std::size_t{8} << 20;
/// What `trim` counts for each entry beyond its key and value: about its memory.
inline constexpr std::size_t entry_bytes = 200;

/// True for the key of a piece.
inline bool is_piece(std::string_view key) { return key.starts_with('\xff'); }

/// The value of a key. A long one lies in `joined`. Nothing if one of its pieces is missing.
std::optional<std::string_view> get(const state& map, std::string_view key, std::string& joined);
/// The same for one of the concurrent writes to the entry of a key.
std::optional<std::string_view> join(const state& map, std::string_view key, std::string_view entry,
                                     std::string& joined);
/// The number of keys. O(n).
std::size_t size(const state& map);

/// Throws unless `write` can put this value.
void require_fit(const state& map, const dynamic::operation& wanted);
/// Puts or removes a value.
void write(state& map, replica& me, const dynamic::operation& wanted);

enum class order {
  oldest,  ///< see `hearsay_map_trim`
  fair,    ///< see `hearsay_map_evict`
};
/// Returns the number of keys that it has removed.
std::size_t trim(state& map, replica& me, std::size_t most_keys, std::size_t most_bytes, order by);

}  // namespace hearsay::c::bytes_map
