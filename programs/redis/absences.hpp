// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <hearsay/crdt/or_set.hpp>
#include <hearsay/node.hpp>

#include "keyspace.hpp"
#include "servers.hpp"

namespace redis {

/// A server has gone missing. It may run behind a partition, and extend the TTLs of the keys that it knows.
struct absence {
  static constexpr std::string_view crdt_name = "redis_absence";

  std::string name, endpoint;
  std::string life;            ///< see `servers::server`
  std::uint64_t started = 0;   ///< the timestamp of that process
  std::int64_t delivered = 0;  ///< its writes before this time had arrived
  event_numbers known{};       ///< it has no later events of the others
  /// The server itself sets this when it is back: how many events it has then.
  std::optional<event_numbers> brought{};
  std::set<std::string> witnesses{};  ///< the servers whose events `known` covers, by name
};

/// Remembers the missing servers for any time, which the list of members does for only a day. All servers
/// share these absences, since any of them can free a key for all.
///
/// > An absence ends here only when this server has all that the missing one has brought back, or when the
/// > operator has shut that one down or forgotten it.
///
/// An absence that has ended by a return stays in the shared set. Its removal could overtake the keys.
class absences {
 public:
  /// Returns `absence::delivered`.
  using delivery_time = std::function<std::int64_t(const hearsay::membership::member&)>;

  absences(std::string own_name, hearsay::node& node, servers& others, hearsay::shared<keyspace> state);

  /// Takes a result of `servers::all`. Only one thread may call this.
  void update(const servers::list& listed, const delivery_time& delivered_by);
  /// Those that have not ended.
  std::vector<absence> open() const;
  /// The endpoints of the missing servers that are no longer listed, by name.
  std::map<std::string, std::string> unlisted(const servers::list& listed) const;
  /// Like `servers::forget`, but also for these.
  void forget(const std::string& name);

 private:
  std::vector<absence> all() const;
  bool has_ended(const absence& which) const;
  servers::list vanished(const servers::list& listed) const;
  event_numbers present_events() const;
  void add(absence latest);
  void announce_return(const absence& own);
  void replace(const std::vector<absence>& earlier, const std::optional<absence>& by);

  const std::string own_name_;
  hearsay::node& node_;
  servers& servers_;
  hearsay::shared<keyspace> state_;
  hearsay::shared<hearsay::or_set<absence>> shared_;
  const event_numbers at_start_;
  servers::list running_;  // at the last `update`
};

}  // namespace redis
