// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <random>
#include <set>

#include <hearsay/sim/cluster.hpp>

namespace hearsay::sim {

/// The faults of a storm: how often each one begins per minute of virtual time, and how severe it is.
struct storm_options {
  /// Cuts per minute: halves, a minority, a single node, one direction of a link, or overlapping majorities.
  double cuts = 4;
  double clogs = 4;         ///< clogs per minute; the frames of one direction arrive late and all at once
  double heals = 6;         ///< times per minute at which all cuts and clogs end
  double pauses = 3;        ///< pauses per minute; a node is suspended for up to 5 s
  double crashes = 3;       ///< crashes per minute; the node restarts within 10 s
  double keep_data = 0;     ///< probability that a node restarts with its data; needs `cluster::use_disks`
  double disk_losses = 0;   ///< disks per minute that lose everything; needs `cluster::use_disks`
  double joins = 1;         ///< nodes added per minute
  double leaves = 0.5;      ///< nodes per minute that leave permanently
  double jumps = 2;         ///< clock errors per minute; half of them last for up to 5 s
  double link_changes = 3;  ///< changes per minute of latency, loss and duplicates on all links
  double loss = 0.4;        ///< highest probability that a frame is lost
  double duplicate = 0.2;   ///< highest probability that a frame arrives twice
  double nonsense = 0.1;    ///< part of one node's frames that are well-formed nonsense; see nonsense.hpp
  duration latency = std::chrono::milliseconds(200);  ///< longest latency
  duration clock_error = std::chrono::seconds(25);    ///< largest clock error, ahead or behind
  std::size_t most_nodes = 24;                        ///< no node is added beyond this number
};

/// Random faults in a cluster, in two phases, after the simulator of TigerBeetle. First anything may fail,
/// and only safety is required. Then a core of the nodes heals while all others stay cut off. The core has to
/// become equal.
///
///     hearsay::sim::storm weather(all, seed, options_of_a_node);
///     weather.run_faults(60s, [&](std::size_t i) { ... an update at node i ... });
///     weather.heal_core();
///     all.run_until(all.now() + 60s, [&] { return all.equal(&weather.core()); });
///
/// A pure function of the seed.
class storm {
 public:
  /// Nodes that join or restart get the options `nodes`. The cluster has to outlive the storm, and the storm
  /// has to outlive all runs of the cluster, because its faults end later.
  storm(cluster& all, std::uint64_t seed, gossip::options nodes, const storm_options& options = {});

  /// Runs the cluster for `span` with random faults. Calls `work(i)` about `rate` times per second of virtual
  /// time, each time for a random node that is alive and not paused. One node has a bug: some of its frames
  /// are nonsense, and `work` is not called for it. May be called repeatedly.
  void run_faults(duration span, const std::function<void(std::size_t i)>& work, double rate = 20);

  /// Picks a core: more than half of all nodes, without those that left permanently. Restarts its nodes that
  /// are down, and ends all faults within it: links are good, clocks are right, and no node has a bug. No
  /// frame passes between the core and the other nodes until `cluster::heal`.
  void heal_core();
  /// The nodes that `heal_core` picked.
  const std::set<std::size_t>& core() const noexcept { return core_; }

  /// How often each fault began.
  struct counts {
    std::uint64_t cuts = 0;                ///< directions that lost all frames
    std::uint64_t clogs = 0;               ///< directions that held frames back
    std::uint64_t heals = 0;               ///< times that all cuts and clogs ended
    std::uint64_t pauses = 0;              ///< suspended nodes
    std::uint64_t crashes = 0;             ///< crashed nodes
    std::uint64_t restarts_with_data = 0;  ///< restarts of crashed nodes that kept their data
    std::uint64_t disk_losses = 0;         ///< disks that lost everything
    std::uint64_t joins = 0;               ///< added nodes
    std::uint64_t leaves = 0;              ///< nodes that left permanently
    std::uint64_t jumps = 0;               ///< wall clocks that jumped
    std::uint64_t link_changes = 0;        ///< changes of latency and loss
  };
  /// The faults since the start.
  const counts& faults() const noexcept { return faults_; }

 private:
  std::size_t below(std::size_t n) { return static_cast<std::size_t>(random_() % n); }
  double part() { return static_cast<double>(random_() >> 11) * 0x1p-53; }
  duration within(duration most) {
    return duration(static_cast<std::int64_t>(part() * static_cast<double>(most.count())));
  }
  std::set<std::size_t> group(std::size_t size);
  /// A random node that is alive and not paused, or `all_.size()` if there is none.
  std::size_t pick();
  void cut();
  void crash(std::size_t i);
  void back(std::size_t i, bool keep_data);

  cluster& all_;
  std::mt19937_64 random_;
  gossip::options nodes_;
  storm_options options_;
  std::size_t buggy_;
  std::set<std::size_t> gone_;  // nodes that left permanently
  std::set<std::size_t> core_;
  counts faults_;
};

}  // namespace hearsay::sim
