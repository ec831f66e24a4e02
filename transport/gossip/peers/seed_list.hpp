// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/gossip/detail/identity.hpp>
#include <hearsay/gossip/detail/peers/peers.hpp>
#include <hearsay/gossip/event.hpp>
#include <hearsay/gossip/options.hpp>

#include "transport/gossip/ledger/seed_addresses.hpp"
#include "transport/gossip/peers/seed_names.hpp"
#include "transport/gossip/peers/standings.hpp"
#include "transport/gossip/roles/rules.hpp"

namespace hearsay::gossip {

/// Which seeds answer at the moment. Siblings and this node itself do not count.
struct seed_census {
  std::size_t listed = 0;
  std::size_t answered = 0;      ///< at some endpoint
  bool pending = false;          ///< some endpoint is likely to answer soon
  bool silent = false;           ///< a node may run at some endpoint that does not answer
  std::set<replica_id> peers{};  ///< at their endpoints
};

/// The seeds as the program has named them, and the endpoints that each one stands for.
///
/// Most seeds are one endpoint. A host name stands for any number of endpoints, which change. Such a seed is
/// silent only if none of its endpoints answers.
///
/// > An endpoint is a seed in the table of peers for as long as some seed stands for it.
class seed_list {
 public:
  struct needs {
    const gossip::options& options;
    peer_table::generator& random;
    event_list& events;
    const gossip::identity& identity;
    peer_table& peers;
    outbox& out;
    const gossip::standings& standings;
  };

  static constexpr unsigned silent_after = 6;   ///< unanswered hellos: about three seconds
  static constexpr std::size_t most_tried = 8;  ///< endpoints of one seed that have not answered
  static constexpr std::size_t most_kept = 24;  ///< endpoints of one seed that have

  /// Creates an empty list.
  explicit seed_list(const needs& with) : with_(with) {}

  /// See `engine::set_seed`.
  void set(const std::string& seed, std::vector<std::string> endpoints, instant now);
  /// See `engine::reached`.
  void reached(const std::string& endpoint, replica_id who, instant now);
  /// See `engine::unreachable`. Has no effect unless `seed` is a seed without endpoints.
  void unreachable(const std::string& seed, const std::string& why);
  /// Notes a hello of a peer. It may answer one that went to another endpoint of this peer.
  void on_hello(replica_id who, const std::string& announced, instant now);
  /// Notes that the connection to an endpoint has closed.
  void lost(const std::string& endpoint, instant now);
  /// Reports the seeds that are silent, now that this peer has left `silent_after` hellos unanswered.
  void on_silent(const peer& remote, instant now);

  /// See `engine::resolving_seeds`. Returns true for a change.
  bool set_resolving(bool resolving) { return std::exchange(resolving_, resolving) != resolving; }
  /// True if the program has named no seed, or only this node itself.
  bool empty() const;
  /// True if `set` has been called for this seed.
  bool contains(const std::string& seed) const { return seeds_.contains(seed); }
  /// True if the program has named no seed at all.
  bool none() const { return seeds_.empty() && !resolving_ && !role_rules(with_.options).relies_on_server; }
  /// True once any peer has said hello.
  bool greeted() const { return greeted_; }
  /// True if a seed stands for another node, and no seed has ever said hello.
  bool unanswered() const { return !answered_ && has_others(); }
  /// True if a seed stands for another node.
  bool has_others() const;
  /// The peers at the endpoints of the seeds that the program has named.
  std::set<replica_id> nodes() const;
  /// True if a seed had a disk at its last hello.
  bool has_disk() const { return has_disk_; }
  /// Also true if a seed of that seed had one. Longer chains could be circles, which would outlast the disk.
  bool leads_to_disk() const { return leads_to_disk_; }
  /// O(endpoints).
  seed_census census(instant now) const;
  /// The seeds, with their addresses, at which there is a node for which `fits` is true.
  seed_addresses where(const std::function<bool(const peer&)>& fits) const;
  /// True if a seed stands for this address, and no process answers there. If none does, true if the program
  /// still names this seed, and it answers nowhere.
  bool is_down(const seed_addresses::value_type& where, instant now) const;
  /// The seeds that answer nowhere at the moment, except those that stand for one of the `known` endpoints,
  /// or at which one of the `listed` nodes has answered last.
  std::vector<std::string> down(const std::set<std::string>& known, const std::set<replica_id>& listed,
                                instant now) const;
  /// True if a seed that has not answered is likely to: within a second, or if `patient`, at all.
  bool may_answer(bool patient = false) const;
  /// The silent seeds, each with what was tried and what to check.
  std::vector<std::pair<std::string, std::string>> silent() const;

 private:
  struct entry {
    std::vector<std::string> endpoints;
    std::string failure;          // why there are no endpoints
    instant next_report{0};       // for a seed with several endpoints
    std::set<std::string> disks;  // up to two endpoints, which may be gone for now; see `has_disk`
    bool leads_to_disk = false;
  };

  const peer* other_at(const std::string& endpoint) const;
  const peer* node_at(const std::string& endpoint) const;
  void mark_keeper();
  void note_answer(const std::string& endpoint);
  void count(const entry& seed, seed_census& into, instant now) const;
  void choose(const entry& seed, std::vector<std::string>& endpoints) const;
  std::string trouble(const std::string& seed, const entry& known) const;
  void report(const std::string& seed, replica_id who, const std::string& why) const;

  const needs with_;
  bool resolving_ = false;
  bool greeted_ = false;   // by any node
  bool answered_ = false;  // by a seed
  bool has_disk_ = false, leads_to_disk_ = false;
  std::map<std::string, entry> seeds_;
  std::multimap<std::string, std::string> seeds_at_;  // by their endpoints
  std::map<std::string, replica_id> aliases_;         // endpoints whose node announces another one
};

}  // namespace hearsay::gossip
