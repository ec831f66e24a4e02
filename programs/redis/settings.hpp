// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "transport/settings/node_settings.hpp"

namespace redis {

/// The limit of a shared key, member or value, in bytes.
inline constexpr std::size_t longest_word = std::size_t{4} << 20;
/// A key, a member and a value have to fit into half a frame.
inline constexpr hearsay::wire::limits wire_limits{
    .frame_bytes = 8 * longest_word, .string_bytes = longest_word, .elements = 8 * longest_word};
/// Smaller steps of a clock do not count as jumps, in milliseconds.
inline constexpr std::int64_t clock_tolerance = hearsay::wall_clock::tolerance;
/// The tag of a member that `deliveries` maintains.
inline constexpr const char* delivered_tag = "delivered";

inline bool begins_with_any(std::string_view key, const std::vector<std::string>& prefixes) {
  return std::ranges::any_of(prefixes, [&](const std::string& each) { return key.starts_with(each); });
}

/// The arguments of the module; see docs/operating/redis.md.
struct settings : hearsay::settings::node_settings {
  /// Reads pairs of a name and a value, and the keys of a closed cluster, which it joins if it has to. Throws
  /// an exception that says what is wrong.
  explicit settings(const std::vector<std::string>& words);

  bool shares(std::string_view key) const { return begins_with_any(key, prefixes); }

  std::vector<std::string> prefixes;
  std::chrono::milliseconds delay{2};
  bool may_flush = false;
  enum { refuse, adopt, discard } existing = refuse;
};

}  // namespace redis
