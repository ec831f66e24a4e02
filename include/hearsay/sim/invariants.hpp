// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

#include <hearsay/sim/cluster.hpp>

namespace hearsay::sim {

/// Thrown when the protocol breaks an invariant. The text names the invariant, the node and the virtual time.
class violation : public std::logic_error {
 public:
  using std::logic_error::logic_error;
};

/// Checks these invariants after every step of every node of a cluster:
///
/// - A version vector never falls. If it has `n` for an origin, each delta in batches 1 to `n` of that
///   origin is merged into its object or set aside for it, or the object is incomplete. Entries with a
///   deadline may be missing.
/// - Two nodes with equal vectors, nothing pending, no delta that waits for its time and no transfer under
/// way
///   have equal states, byte for byte. The exception is a node whose state is ahead of its vector because it
///   received a chunk.
/// - No number is used for two batches, and no dot for two events.
/// - No buffer exceeds its limit.
///
///     hearsay::sim::cluster all(seed);
///     hearsay::sim::invariants watched(all);
///     all.add(hearsay::sim::ring(8));
///     all.run_for(std::chrono::minutes(1));  // throws violation
///
/// Works with objects of any type. The cost of a check is proportional to the batches that are new to a node
/// and to the states that they change. It suits tens of nodes, not thousands.
class invariants {
 public:
  /// Installs itself as `all.after_step`, and calls the previous function after its own checks. The cluster
  /// has to outlive this object. Do not replace `all.after_step` meanwhile.
  explicit invariants(cluster& all);
  invariants(const invariants&) = delete;
  invariants& operator=(const invariants&) = delete;
  /// Restores the previous `check` of the cluster.
  ~invariants() { all_.after_step = std::move(before_); }

  /// Checks node i now, and throws `violation` if an invariant is broken. The cluster calls it. Crashes and
  /// restarts are noticed without a call.
  void check(std::size_t i);

  /// How much was checked. A run that checked nothing proves nothing.
  struct counts {
    std::uint64_t batches = 0;       ///< batches recorded at their origin
    std::uint64_t found_deltas = 0;  ///< deltas of a batch that were found in the state of a node
    std::uint64_t equals = 0;        ///< equal vectors with equal states
    std::uint64_t ahead = 0;         ///< equal vectors with different states, since a chunk had put one ahead
  };
  /// The counts since the start.
  const counts& checked() const noexcept { return counts_; }

 private:
  struct seen {
    replica_id id{};                                 // the id of the process
    std::map<replica_id, std::uint64_t> versions{};  // the version vector at the last check
    std::uint64_t chunks = 0;                        // the number of chunks received
    bool ahead = false;  // whether a chunk was received, also by an earlier process with this disk
    const gossip::storage* disk = nullptr;
  };
  struct equal_state {
    std::uint64_t states;
    std::size_t node;
    bool ahead;
  };

  [[noreturn]] void fail(std::size_t i, const std::string& what) const;
  void record(std::size_t i, std::uint64_t known);
  void check_holds(std::size_t i, const gossip::object_delta& delta, dot batch);
  void check_equal(std::size_t i);
  void check_limits(std::size_t i) const;

  cluster& all_;
  std::function<void(std::size_t)> before_;
  std::map<replica_id, std::map<std::uint64_t, gossip::batch>> batches_;  // by origin and sequence
  std::vector<seen> nodes_;
  std::map<std::uint64_t, equal_state> states_;  // by the hash of the vector
  counts counts_;
};

}  // namespace hearsay::sim
