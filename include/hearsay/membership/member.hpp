// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cereal/types/map.hpp>
#include <cereal/types/string.hpp>
#include <cereal/types/utility.hpp>
#include <cereal/types/vector.hpp>

#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include <hearsay/crdt/clock.hpp>
#include <hearsay/crdt/errors.hpp>
#include <hearsay/crdt/replica_id.hpp>

namespace hearsay::membership {

/// The believed status of a member. If two have the same incarnation, the one further down wins.
enum class status : std::uint8_t {
  alive,    ///< alive
  suspect,  ///< did not answer a probe; declared dead soon unless it refutes that
  dead,     ///< believed to be dead
  left,     ///< left the cluster on its own
};

/// The name of the enumerator.
std::string_view to_string(status) noexcept;

/// The longest name or endpoint of a member, in bytes.
inline constexpr std::size_t max_name_bytes = 256;
/// The size limit for all tags of a member, keys and values together.
inline constexpr std::size_t max_tags_bytes = 4096;
/// The most accusers that are remembered of one incarnation.
inline constexpr std::size_t max_accusers = 8;

/// The tag of a member that only dials out, a *leaf*. Its value has the ids of the members to which the leaf
/// is connected, its *hubs*, separated by commas.
inline constexpr const char* hubs_tag = "hearsay.via";
/// The tag with the last stamp of a dead member whose entry `members::prune` has renewed.
inline constexpr const char* last_seen_tag = "hearsay.seen";
/// The most hubs of one leaf.
inline constexpr std::size_t max_hubs = 3;

/// Metadata of a member, as keys and values.
using tag_map = std::map<std::string, std::string>;

/// How a member describes itself.
struct profile {
  std::string name;      ///< the name of the node, which stays the same after a restart
  std::string endpoint;  ///< the address at which the member is reached
  timestamp since;       ///< when the process first announced itself
  tag_map tags;          ///< metadata, up to `max_tags_bytes`

  /// Compares all fields.
  friend auto operator<=>(const profile&, const profile&) = default;

  /// Describes what is wrong with the profile. Empty if it is valid.
  std::string fault() const;

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(CEREAL_NVP(name), CEREAL_NVP(endpoint), CEREAL_NVP(since), CEREAL_NVP(tags));
  }
};

/// Everything that is known about one member: its status and its profile. One of them may still be missing.
struct member {
  /// When the member last said that it is alive, by its hybrid logical clock. 0 if the status is unknown.
  timestamp incarnation;
  membership::status status = status::alive;  ///< the status in this incarnation
  std::vector<replica_id> accusers;           ///< who suspects it, in ascending order; empty unless suspect
  timestamp profile_time;                     ///< when it sent its profile; 0 if the profile is unknown
  membership::profile profile;                ///< the profile

  /// A copy under the earlier name of `profile`, which is deprecated. Only `node::members` and
  /// `node::known_members` set it.
  membership::profile about{};
  /// The same for `profile_time`.
  timestamp told{};

  /// Compares all fields.
  bool operator==(const member&) const = default;

  /// True if the member is alive or suspected, and its profile is known.
  bool here() const { return incarnation.value != 0 && status < status::dead && profile_time.value != 0; }

  /// True if no member can dial this one, for example because it is behind a NAT. It counts in no majority.
  bool is_leaf() const { return profile.tags.contains(hubs_tag); }

  /// Appends a description to `out`.
  fmt::appender print(fmt::appender out) const { return hearsay::detail::print_text(out, printed()); }

  /// For cereal.
  template <class Archive>
  void save(Archive& archive) const {
    archive(CEREAL_NVP(incarnation), cereal::make_nvp("told", profile_time));
    if (incarnation.value != 0) archive(cereal::make_nvp("status", static_cast<std::uint8_t>(status)));
    if (status == status::suspect) archive(CEREAL_NVP(accusers));
    if (profile_time.value != 0) archive(cereal::make_nvp("about", profile));
  }
  /// For cereal. Throws `decode_error` for a member that cannot exist.
  template <class Archive>
  void load(Archive& archive) {
    member fresh;
    archive(cereal::make_nvp("incarnation", fresh.incarnation), cereal::make_nvp("told", fresh.profile_time));
    std::uint8_t number = 0;
    if (fresh.incarnation.value != 0) archive(cereal::make_nvp("status", number));
    if (number > static_cast<std::uint8_t>(status::left))
      throw decode_error("a member has an unknown status");
    fresh.status = static_cast<membership::status>(number);
    if (fresh.status == status::suspect) archive(cereal::make_nvp("accusers", fresh.accusers));
    if (fresh.profile_time.value != 0) archive(cereal::make_nvp("about", fresh.profile));
    fresh.check();
    *this = std::move(fresh);
  }

 private:
  std::string printed() const;

  void check() const;  // throws decode_error
};

}  // namespace hearsay::membership
