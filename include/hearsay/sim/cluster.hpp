// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <random>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include <hearsay/gossip.hpp>
#include <hearsay/sim/disk.hpp>
#include <hearsay/sim/link.hpp>
#include <hearsay/sim/topology.hpp>

namespace hearsay::sim {

/// A simulated cluster of engines in one thread, with virtual time. The network between the nodes delays,
/// loses, repeats and reorders frames, and can be cut. A run is a pure function of the seed, the options and
/// the calls.
///
///     hearsay::sim::cluster all(seed, {.loss = 0.1});
///     all.add(hearsay::sim::ring(20));
///     auto visits = all[0].open<hearsay::g_counter>("visits");
///     all[0].update(visits, [](auto& counter, auto& me) { counter.increment(me); }, all.now());
///     all.run_until(all.now() + std::chrono::seconds(60), [&] { return all.quiet(); });
///
/// Nodes are numbered from 0 in the order in which they were added. Node i has the endpoint `name(i)`.
class cluster {
 public:
  /// An empty cluster. `links` describes all links that are not set individually.
  explicit cluster(std::uint64_t seed, const link& links = {}) : links_(links), random_(seed) {}
  cluster(const cluster&) = delete;
  cluster& operator=(const cluster&) = delete;

  /// @name Nodes
  /// @{

  /// The endpoint of node i.
  static std::string name(std::size_t i) { return std::string("n").append(std::to_string(i)); }
  /// Adds a node. Sets the endpoint in `options`, and leaves the seeds as they are.
  gossip::engine& add(gossip::options options);
  /// Adds one node for each node of the topology. Its neighbours are added to the seeds in `options`.
  void add(const topology& nodes, const gossip::options& options = {});
  /// Ends the process of node i. Frames that it has not sent are lost.
  void crash(std::size_t i);
  /// Starts a new process at the endpoint of node i, with a new replica id and no data.
  gossip::engine& restart(std::size_t i, gossip::options options);
  /// From now on, each process that starts has a disk, which confirms a write after `latency`. `restart`
  /// clears it, and `restart_with_data` does not.
  void use_disks(duration latency) { disk_latency_ = latency; }
  /// Like `restart`, but the node has no disk, whatever `use_disks` says.
  gossip::engine& restart_without_disk(std::size_t i, gossip::options options);
  /// The disk of node i.
  disk& disk_of(std::size_t i) { return *nodes_[i].data; }
  /// Starts a new process at the endpoint of node i, with a new replica id and the data on its disk. Needs
  /// `use_disks`.
  gossip::engine& restart_with_data(std::size_t i, gossip::options options);
  /// The same under the id of the last process, as `node_options::keep_writer` does after a clean stop. That
  /// process must not have retired, and the disk must not have been restored.
  gossip::engine& restart_as_same_writer(std::size_t i, gossip::options options);
  /// Suspends node i like a stopped process. Up to 1024 frames wait for it. They arrive a millisecond after
  /// `resume`, when its timers have run.
  void pause(std::size_t i) { nodes_[i].paused = true; }
  /// Lets a paused node continue.
  void resume(std::size_t i);

  /// Gives node i a bug: from now on, `part` of its frames (0 to 1) are well-formed nonsense; see
  /// nonsense.hpp.
  void corrupt(std::size_t i, double part) { nodes_[i].nonsense = part; }

  /// The number of nodes, including those that have crashed.
  std::size_t size() const noexcept { return nodes_.size(); }
  /// Whether node i is running. False between `crash` and `restart`.
  bool alive(std::size_t i) const { return nodes_[i].engine != nullptr; }
  /// Whether node i is paused.
  bool paused(std::size_t i) const { return nodes_[i].paused; }
  /// The engine of node i, which has to be alive.
  gossip::engine& operator[](std::size_t i) { return *nodes_[i].engine; }
  const gossip::engine& operator[](std::size_t i) const { return *nodes_[i].engine; }
  /// @}

  /// @name Links
  /// @{

  /// Sets all links that are not set individually.
  void set(const link& links) { links_ = links; }
  /// Sets the link from one node to another, in this direction only.
  void set(std::size_t from, std::size_t to, const link& between) { own_links_[{from, to}] = between; }
  /// Loses all frames between the group and the other nodes until `heal`. A second group replaces the first.
  void cut(std::set<std::size_t> group) { group_ = std::move(group); }
  /// Loses all frames in this direction until `release` or `heal`.
  void cut(std::size_t from, std::size_t to) { blocked_[{from, to}] = false; }
  /// Until `heal`, each node reaches only the `reach` nodes before it and after it on a ring. If `reach` is a
  /// bit more than a quarter of the nodes, each node sees a majority, and no two nodes see the same one.
  void cut_to_majorities(std::size_t reach);
  /// Holds back frames in this direction until `release` or `heal`. Up to 1024 frames wait.
  void clog(std::size_t from, std::size_t to) { blocked_[{from, to}] = true; }
  /// Ends a cut or clog in this direction. Frames that were held back arrive now.
  void release(std::size_t from, std::size_t to);
  /// Ends all cuts and clogs.
  void heal();
  /// Puts node i behind a NAT, or with false, in front of it. Behind a NAT, a node receives frames only from
  /// the processes to which its own process has sent one.
  void set_behind_nat(std::size_t i, bool behind = true);
  /// Gives the running process of node i a new endpoint. It loses its connections, and the frames that are
  /// sent to its earlier endpoint. Its next process has the endpoint `name(i)` again.
  void move(std::size_t i);
  /// @}

  /// @name Time
  /// @{

  /// The virtual time. It starts at 0.
  instant now() const noexcept { return now_; }
  /// How wrong the wall clock of a node is. It may be changed at any time. A running node ignores a sudden
  /// change at first; see `wall_clock`. A node that starts believes its clock.
  struct clock_error {
    std::int64_t offset = 0;  ///< milliseconds ahead
    std::int64_t drift = 0;   ///< microseconds gained per second
  };
  /// The clock error of node i, to read or to change.
  clock_error& clock_of(std::size_t i) { return *nodes_[i].clock; }

  /// Schedules `action()` for the virtual time `when`, or for now if that has passed. It is called while the
  /// cluster runs.
  void at(instant when, std::function<void()> action);
  /// Runs the cluster for `span` of virtual time.
  void run_for(duration span) {
    run_until(now_ + span, [] { return false; });
  }
  /// Lets `span` pass while all nodes are suspended. That takes no real time, even for months.
  void sleep_for(duration span);
  /// Runs the cluster until `done()` returns true, or until the virtual time `limit`. Calls `done()` after
  /// every step, and returns its last result.
  bool run_until(instant limit, const std::function<bool()>& done);
  /// @}

  /// If set, called after every step of node i.
  std::function<void(std::size_t i)> after_step;
  /// If set, called for every frame that reaches an engine.
  std::function<void(std::size_t from, std::size_t to, const bytes& frame)> on_frame;

  /// Whether all live nodes have the same batches, no updates to flush and no transfer under way. With
  /// `group`, only its nodes count. O(n).
  bool quiet(const std::set<std::size_t>* group = nullptr) const;
  /// Whether the cluster is quiet, all objects are open on every node, and their states are equal byte for
  /// byte. O(n), plus the size of the states that changed.
  bool equal(const std::set<std::size_t>* group = nullptr) const;

  /// Counts the frames on the simulated network.
  struct traffic {
    std::uint64_t sent = 0;        ///< frames that nodes sent
    std::uint64_t sent_bytes = 0;  ///< bytes of these frames
    std::uint64_t delivered = 0;   ///< frames that reached an engine
    std::uint64_t lost = 0;        ///< frames that a link lost, or for which a queue had no room
    std::uint64_t cut = 0;         ///< frames lost to a cut, or sent to a node that was not alive
    std::uint64_t duplicated = 0;  ///< frames sent twice by a link
    std::uint64_t clogged = 0;     ///< frames held back by a clog or for a paused node
  };
  /// The traffic since the start.
  const traffic& frames() const noexcept { return frames_; }
  /// The sum of the counters of all engines, including those that have ended. O(n).
  gossip::counters totals() const;

 private:
  struct node {
    std::unique_ptr<gossip::engine> engine;
    std::shared_ptr<clock_error> clock = std::make_shared<clock_error>();
    replica_id last_id{};  // of the process that has ended last
    instant tick{-1};      // when the next tick is scheduled
    bool paused = false;
    double nonsense = 0;
    std::shared_ptr<disk> data{};
    bool behind_nat = false;
    std::set<std::size_t> connections{};                   // behind a NAT: the nodes that can answer
    std::vector<std::pair<std::size_t, bytes>> waiting{};  // frames received while paused, with their senders
  };
  enum class what : std::uint8_t { frame, tick, action };
  struct step {
    instant at;
    std::uint64_t number;
    what kind;
    std::size_t from;
    std::size_t to;
    bytes frame{};
    bool operator<(const step& other) const {
      return std::tie(at, number) > std::tie(other.at, other.number);
    }
  };

  clock new_clock(std::size_t i) const;
  std::shared_ptr<disk> new_disk(std::size_t i);
  gossip::engine& start(std::size_t i, gossip::options options,
                        gossip::start how = gossip::start::new_writer);
  bool apart(std::size_t a, std::size_t b) const {
    return !group_.empty() && group_.contains(a) != group_.contains(b);
  }
  bool chance(double p) { return p > 0 && static_cast<double>(random_() % 1'000'000) < p * 1e6; }
  bool connect(std::size_t from, std::size_t to);
  void send(std::size_t from, std::size_t to, bytes frame);
  void deliver(std::size_t from, std::size_t to, const bytes& frame);
  void drain(std::size_t i);
  void push(instant when, what kind, std::size_t from, std::size_t to, bytes frame = {});

  using direction = std::pair<std::size_t, std::size_t>;

  link links_;
  std::map<direction, link> own_links_;
  std::map<direction, instant> busy_;                // when a link of limited capacity is free again
  std::set<std::size_t> group_;                      // the nodes that are cut off from all others
  std::map<direction, bool> blocked_;                // true: frames wait (clog); false: they are lost (cut)
  std::map<direction, std::vector<bytes>> clogged_;  // the frames that wait
  std::mt19937_64 random_;
  instant now_{0};
  std::uint64_t number_ = 0;
  std::vector<step> steps_;                                 // a heap with the next step at the front
  std::map<std::uint64_t, std::function<void()>> actions_;  // by the number of their step
  std::vector<node> nodes_;
  std::optional<duration> disk_latency_;
  traffic frames_;
  gossip::counters ended_{};  // the sum of the counters of destroyed engines
};

}  // namespace hearsay::sim
