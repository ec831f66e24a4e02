// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <span>

#include "transport/gossip/ledger/durability.hpp"
#include "transport/gossip/rounds/dead_entries.hpp"
#include "transport/gossip/rounds/first_sources.hpp"
#include "transport/gossip/rounds/joining.hpp"
#include "transport/gossip/rounds/partner_copies.hpp"
#include "transport/gossip/rounds/rejoining.hpp"
#include "transport/gossip/rounds/rounds.hpp"
#include "transport/gossip/rounds/sources.hpp"

namespace hearsay::gossip {

/// Knows whether this node has the data of its cluster, in every role, and tells its peers. `judge_sources`
/// chooses the peers whose data it needs, and for a server, `partner_copies` does.
///
/// > A vector is a goal only if its peer has made it for this process, and as the source that it is now.
class catching_up {
 public:
  struct needs {
    const gossip::options& options;
    const gossip::identity& identity;
    const postponed_deltas& postponed;
    gossip::durability& durability;
    peer_table& peers;
    gossip::standings& standings;
    const seed_list& seeds;
    const gossip::goals& goals;
    gossip::joining& joining;
    gossip::rounds& rounds;
    partner_copies& partners;
    dead_entries& dead;
    gossip::rejoining& rejoining;
  };

  /// See `is_ready`.
  static constexpr duration ready_patience = std::chrono::seconds(10);
  /// See `source_facts::waited`.
  static constexpr duration seed_patience = std::chrono::minutes(1);
  /// A node keeps the goals of so many peers of which any one would be enough.
  static constexpr std::size_t most_sources = 8;

  catching_up(const needs& with, instant now) : with_(with), started_(now), pause_(with.options.hello_min) {}

  /// See `engine::attach`.
  void on_attached(const peer& remote, instant now);
  void on_hello(const peer& from, const hello& body, instant now);
  /// Notes the entries in which the version vector of a peer may differ from this node's.
  void on_vector(const peer& from, std::span<const version_vector::entry> theirs, const full_vector* whole);
  /// Looks whether the node has caught up, and asks its peers if that is due. Call it after each frame, too.
  void tick(instant now);
  instant next() const { return outdated_ ? next_look_ : std::min(next_, with_.dead.next()); }
  /// Makes a `tick` due, because the transport has learned something about a seed.
  void reconsider() { outdated_ = !done_; }
  /// Begins again if the node has caught up only provisionally.
  void on_new_seed();

  /// True if the node has caught up. Except for a server, that stays true until `on_new_seed`.
  bool done() const { return done_; }
  /// True if it is `done`, or has nobody to catch up with.
  bool knows_cluster() const { return done_ || (with_.seeds.empty() && with_.peers.known() == 0); }
  /// See `engine::cannot_catch_up`.
  bool is_blocked() const;
  /// A seed that answers, and blocks this node because it has not found its cluster. Otherwise null.
  const peer* doubting_seed() const;
  /// When the node had loaded its storage and joined, or `instant::max()` until then.
  instant joined_at() const { return joined_at_; }
  /// For the probe of a load balancer. Also true for a node without seeds, and for one that has found nobody
  /// to catch up with for `ready_patience`.
  bool is_ready(instant now);
  /// True if an export of these objects would probably lack data of the cluster.
  bool expects_data(const object_table& objects) const;

 private:
  struct source {
    std::optional<goal> wanted{};  // nothing until it shows a vector
    bool reached_once = false;     // this goal or an earlier one
    bool asked = false;            // for its vector
  };

  bool knows_source() const;
  source_facts gather(instant now) const;
  bool is_stuck() const;
  bool holds_back() const;
  void choose(const source_facts& is, instant now);
  void ask(const source_facts& is, instant now);

  const needs with_;
  const instant started_;
  instant joined_at_ = instant::max();
  source_verdict verdict_;
  std::map<replica_id, source> sources_;  // of the peers in the verdict
  first_sources first_sources_{{with_.durability, with_.standings, with_.seeds, with_.goals}};
  bool done_ = false;
  bool provisional_ = false;  // it has caught up with a child, or with a peer that is `standing::alone`
  bool ready_ = false;
  bool met_abstainer_ = false;
  bool tells_of_source_ = true;  // see `standing::awaits_copy`
  bool waits_for_time_ = false;  // it has the data of a source, but does not show all of it
  bool outdated_ = false;        // see `reconsider`
  duration pause_;               // between two questions
  instant next_ = instant::max();
  instant next_look_{0};
};

}  // namespace hearsay::gossip
