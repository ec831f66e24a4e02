// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include <hearsay/crdt/lww_map.hpp>
#include <hearsay/crdt/or_set.hpp>

#include "transport/spaces/space_table.hpp"

namespace hearsay::spaces {

/// The deleted spaces and the revoked users. They are objects of a reserved space, which all servers share.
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
  bool is_erased(const std::string& space) const;
  std::uint64_t revoke(const std::string& user, instant now);

  /// The users that have been revoked here or elsewhere. The caller has to check their channels.
  std::vector<std::string> revoked;

 private:
  using names = or_set<std::string>;
  using times = lww_map<std::string, std::uint64_t>;  // in milliseconds

  static std::shared_ptr<gossip::object> make_object(const std::string& name, std::uint32_t type,
                                                     const wire::limits& most);
  std::optional<std::uint64_t> revoked_since(const std::string& user) const;
  std::uint64_t commit(instant now);

  space_table& table_;
  const server_options& options_;
  std::vector<std::string> to_erase_;
  // How far the clock of the backend is ahead, as its tokens have shown. A revocation has to use that clock.
  mutable std::uint64_t lead_ = 0, lead_until_ = 0;
  gossip::engine& engine_;
  const std::shared_ptr<gossip::replicated<names>> deleted_;
  const std::shared_ptr<gossip::replicated<times>> revoked_at_;
};

/// A time in milliseconds since 1970. Earlier ones count as 0.
inline std::uint64_t milliseconds_of(std::chrono::system_clock::time_point time) {
  const auto since = std::chrono::floor<std::chrono::milliseconds>(time.time_since_epoch()).count();
  return static_cast<std::uint64_t>(std::max<decltype(+since)>(since, 0));
}

}  // namespace hearsay::spaces
