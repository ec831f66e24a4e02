// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include <hearsay/crdt/lww_map.hpp>
#include <hearsay/crdt/or_set.hpp>
#include <hearsay/gossip/engine.hpp>

namespace hearsay::spaces {

/// Some deletions and revocations.
struct registry_entries {
  std::set<std::string> deleted{};                 ///< the names of spaces
  std::map<std::string, std::uint64_t> revoked{};  ///< users, and since when, in milliseconds

  bool empty() const { return deleted.empty() && revoked.empty(); }
};

/// The two objects of a `registry` in one engine.
class registry_lists {
 public:
  /// For the options of that engine.
  static std::shared_ptr<gossip::object> make_object(const std::string& name, std::uint32_t type,
                                                     const wire::limits& most);

  registry_lists(gossip::engine& engine, gossip::instant now);
  registry_lists(const registry_lists&) = delete;
  registry_lists& operator=(const registry_lists&) = delete;

  bool is_deleted(const std::string& space) const;
  std::optional<std::uint64_t> revoked_since(const std::string& user) const;
  registry_entries all() const;

  /// Adds the revocations, and the deletions of the spaces whose names begin with `prefix`. A known entry
  /// makes no update, so entries that go round a ring of servers come to rest.
  void add(const registry_entries& some, std::string_view prefix, gossip::instant now);
  /// Returns the entries that `add` or a peer has added since the last call.
  registry_entries take_added();

 private:
  using names = or_set<std::string>;
  using times = lww_map<std::string, std::uint64_t>;

  void read_early();

  gossip::engine& engine_;
  const std::shared_ptr<gossip::replicated<names>> deleted_;
  const std::shared_ptr<gossip::replicated<times>> revoked_;
  registry_entries added_;
  std::map<std::string, std::uint64_t> early_;  // the revocations that the engine has set aside
};

}  // namespace hearsay::spaces
