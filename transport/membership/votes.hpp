// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <charconv>
#include <cstdint>

#include <hearsay/membership/member.hpp>

/// The tags with which a member says how it counts in a majority. Programs do not see them.
namespace hearsay::membership {

/// The member has no disk, and one of its seeds has one. Each member decides that itself, or members with
/// different seeds would count different voters.
inline constexpr const char* abstains_tag = "hearsay.abstains";
/// The member has left at this time in milliseconds, and may start again with its disk.
inline constexpr const char* paused_tag = "hearsay.paused";

inline bool abstains(const member& one) { return one.profile.tags.contains(abstains_tag); }

/// Whether a member with these tags counts in a majority until it leaves.
inline bool has_vote(const tag_map& tags) { return !tags.contains(hubs_tag) && !tags.contains(abstains_tag); }
inline bool has_vote(const member& one) { return has_vote(one.profile.tags); }

/// When a member has left for now. 0 if it has not left, or has left for good.
inline timestamp paused_at(const member& one) {
  std::uint64_t time = 0;
  if (const auto tag = one.profile.tags.find(paused_tag);
      one.status == status::left && tag != one.profile.tags.end())
    std::from_chars(tag->second.data(), tag->second.data() + tag->second.size(), time);
  return timestamp::from_milliseconds(time);
}

inline tag_map without_vote_tags(tag_map tags) {
  tags.erase(abstains_tag);
  tags.erase(paused_tag);
  return tags;
}

}  // namespace hearsay::membership
