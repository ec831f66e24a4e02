// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "transport/spaces/backend_clock.hpp"
#include "transport/spaces/registry_lists.hpp"
#include "transport/spaces/space_table.hpp"

namespace hearsay::spaces {

/// The deleted spaces and the revoked users. They are objects of a reserved space. Partners without a prefix
/// share that space, and the others talk to a `registry_filter`.
///
/// > The store erases a space before it saves its name here. So no crash leaves the records of a deleted
/// space.
class registry {
 public:
  static constexpr const char* space_name = "hearsay.server";

  /// Loads the space.
  registry(space_table& table, const server_options& options, instant now);
  registry(const registry&) = delete;
  registry& operator=(const registry&) = delete;

  /// See the functions of `server` with the same names.
  void check(const grant& allowed) const;
  std::uint64_t erase(const std::string& space, instant now);
  bool is_erased(const std::string& space) const { return lists_.is_deleted(space); }
  /// True until the store has confirmed the deletion of this space.
  bool is_saving(const std::string& space) const { return unsaved_.contains(space); }
  /// Notes how many writes the store has confirmed.
  void stored(std::uint64_t confirmed);
  std::uint64_t revoke(const std::string& user, instant now);

  /// See `registry_lists`. `add` returns the same as `erase`.
  registry_entries all() const { return lists_.all(); }
  std::uint64_t add(const registry_entries& some, std::string_view prefix, instant now);

  /// What was added here or elsewhere. The caller has to check the channels of these users, and to inform the
  /// filters.
  std::vector<registry_entries> added;

 private:
  void after_step(instant now);
  bool is_revoked(const grant& allowed) const;

  space_table& table_;
  const server_options& options_;
  mutable backend_clock backend_;
  // For revoked users whose time is in the future: when this server has first noticed that.
  mutable std::map<std::string, std::uint64_t> noticed_;
  std::map<std::string, std::uint64_t>
      unsaved_;  // deletions, with their writes; 0 until `stored` looks them up
  registry_lists lists_;
};

inline refusal was_deleted() { return refusal("the space was deleted", reason::deleted); }

/// A time in milliseconds since 1970. Earlier ones count as 0.
inline std::uint64_t milliseconds_of(std::chrono::system_clock::time_point time) {
  const auto since = std::chrono::floor<std::chrono::milliseconds>(time.time_since_epoch()).count();
  return static_cast<std::uint64_t>(std::max<decltype(+since)>(since, 0));
}

}  // namespace hearsay::spaces
