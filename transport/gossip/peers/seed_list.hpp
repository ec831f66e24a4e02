// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <hearsay/gossip/detail/identity.hpp>
#include <hearsay/gossip/detail/peers/peers.hpp>
#include <hearsay/gossip/event.hpp>
#include <hearsay/gossip/options.hpp>

#include "transport/gossip/roles/rules.hpp"

namespace hearsay::gossip {

/// The seed that stands for the nodes on the local networks.
inline constexpr std::string_view lan_seed = "lan";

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

  /// See `engine::resolving_seeds`.
  void set_resolving(bool resolving) { resolving_ = resolving; }
  /// True if the program has named no seed, or only this node itself.
  bool empty() const;
  /// True if the program has named no seed at all.
  bool none() const { return seeds_.empty() && !resolving_ && !role_rules(with_.options).relies_on_server; }
  /// True once any peer has said hello.
  bool greeted() const { return greeted_; }
  /// True if a seed stands for another node, and no node has ever said hello.
  bool unanswered() const;
  /// True if a seed that has not answered is likely to: within a second, or if `patient`, at all.
  bool may_answer(bool patient = false) const;
  /// The silent seeds, each with what was tried and what to check.
  std::vector<std::pair<std::string, std::string>> silent() const;

 private:
  struct entry {
    std::vector<std::string> endpoints;
    std::string failure;     // why there are no endpoints
    instant next_report{0};  // for a seed with several endpoints
  };

  const peer* other_at(const std::string& endpoint) const;
  void choose(const entry& seed, std::vector<std::string>& endpoints) const;
  std::string trouble(const std::string& seed, const entry& known) const;
  void report(const std::string& seed, replica_id who, const std::string& why) const;

  const needs with_;
  bool resolving_ = false;
  bool greeted_ = false;  // by any node
  std::map<std::string, entry> seeds_;
  std::multimap<std::string, std::string> seeds_at_;  // by their endpoints
  std::map<std::string, replica_id> aliases_;         // endpoints whose node announces another one
};

}  // namespace hearsay::gossip
