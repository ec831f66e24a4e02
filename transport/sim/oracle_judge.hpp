// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "oracle_history.hpp"
#include "oracle_plan.hpp"
#include "oracle_view.hpp"

namespace hearsay::sim::detail {

/// Plays the program on all nodes, and keeps track of what each node has to show. Nodes are named `i`, and
/// objects `o`, by their index in the plan. All functions throw `violation` if a check fails.
class judge {
 public:
  struct saved_update {
    instant at;  // when the disk has confirmed it at the latest
    bool own;
  };
  /// The stamps of lww_map entries, with their eras.
  using stamps = std::set<std::pair<std::uint64_t, stamp>>;
  /// What the oracle knows about the disk of a node.
  struct disk_notes {
    std::set<std::size_t> users;                             // the nodes that have run on it
    std::vector<std::map<std::size_t, saved_update>> saved;  // for each object
    std::vector<stamps> beaten;     // for each object: entries that the node has seen erased or overwritten
    std::uint64_t latest_wall = 0;  // the latest time that the node has believed since its data began
  };

  judge(cluster& all, const plan& settings, oracle_counts& counts);

  /// Call this after a process has started.
  void started(std::size_t i, bool with_data);
  /// Call this after a process has crashed.
  void crashed(std::size_t i);
  /// The notes about the disk of node i, for a backup.
  disk_notes notes_of(std::size_t i) const;
  /// Call this after the disk of a node that has crashed was restored.
  void restored(std::size_t i, const disk_notes& backup);
  /// Returns a function to call later, when node i has had the time to save all that it has seen so far.
  std::function<void()> when_saved(std::size_t i);
  /// Call this before all nodes stand still. Meanwhile, they cannot end entries.
  void sleep_until(instant end);
  /// Call this after each step of a node. With `read_all`, it reads the objects that are open and not busy.
  void step(std::size_t i, bool read_all);

  /// Opens an object, unless it is open.
  void open(std::size_t i, std::size_t o);
  /// Reads and checks an object. With `stay`, the object is busy until `release`.
  void read(std::size_t i, std::size_t o, bool stay = false);
  /// Updates an object. With `stay`, the object is busy until `release`.
  void update(std::size_t i, std::size_t o, std::size_t changes, choice draw, bool stay = false,
              const std::function<void()>& within = {});
  /// Updates an object and the counter `twin` at once.
  void update_both(std::size_t i, std::size_t o, std::size_t twin, std::size_t changes, choice draw);
  /// Ends a long read or update.
  void release(std::size_t i, std::size_t o);
  /// Erases an object, which may be busy or not open.
  void erase(std::size_t i, std::size_t o);

  bool busy(std::size_t i, std::size_t o) const { return nodes_[i].objects[o].busy.active(); }
  /// Whether node i has shown the latest update of an object.
  bool has_latest(std::size_t i, std::size_t o) const;
  /// Whether all live nodes follow the right time.
  bool clocks_right() const;
  /// Whether stamps of a fast clock still wait on other nodes. The nodes keep comparing their objects then.
  bool stamps_wait() const;
  /// Check 4: says what a node still lacks, or returns an empty string. All objects have to be open and free.
  std::string lacking();

 private:
  struct opened {
    std::unique_ptr<handle> object;
    hold busy;
    std::optional<view> shown;
    std::uint64_t opened_at = 0;  // by the node's wall clock
    replica_id opened_by{};
    std::uint64_t era = 0;    // also while the object is not open
    std::size_t earlier = 0;  // the number of updates before this process
    update_set own;           // updates of this process in the current era
    update_set unsaved;       // updates that the node has, but may not have passed to its disk yet
    stamps live,
        beaten;  // entries in the last state, and those that have left a state of this process or disk
    std::optional<instant> overdue;  // since when this state has had an entry whose deadline has passed
  };
  struct node : disk_notes {
    bool running = false;
    bool has_compared = false;
    std::deque<opened> objects;
    std::uint64_t process = 0;  // counts the starts
    std::uint64_t started = 0;  // by its wall clock
    std::int64_t lead = 0;      // of the wall clock that the node follows, in milliseconds
    instant disturbed{0};       // when an object was last busy, the clock last jumped, or a sleep ends
    std::uint64_t trains = 0;   // that the process has made
  };
  struct pair {  // an update of two objects, by its indexes in their histories
    std::size_t object, update, twin, twin_update;
  };

  std::uint64_t true_wall() const;
  /// Every node may lack the entries that end up to this time.
  std::uint64_t common_end() const;
  bool was_fast(const node& which) const { return which.latest_wall > common_end(); }
  std::string place(std::size_t i, std::size_t o) const;

  void follow(std::size_t i);
  void follow_events(std::size_t i);
  void follow_clock(std::size_t i);
  void follow_era(std::size_t i, std::size_t o, bool erased_here = false);
  bool may_outlive(std::uint64_t since, const history& past, std::uint64_t era) const;
  bool must_outlive(std::size_t i, std::size_t o, std::uint64_t era) const;
  void follow_offline(std::size_t i, std::size_t o, bool erased_here);
  void follow_disk(std::size_t i);
  void mark_early();
  void mark_forfeited();
  void check(std::size_t i, std::size_t o, const reading& next);
  void check_beaten(std::size_t i, std::size_t o, const any_state& state);
  void check_endings(std::size_t i, std::size_t o);
  std::string lacking(std::size_t o);
  std::string disagreement(std::size_t o) const;

  cluster& all_;
  const plan& plan_;
  oracle_counts& counts_;
  std::deque<history> histories_;
  std::deque<node> nodes_;
  std::vector<pair> pairs_;
  bool had_slow_clock_ = false;
  std::uint64_t wall_start_ = 0;   // the right wall clock at virtual time 0
  std::uint64_t latest_wall_ = 0;  // the latest time that any node has believed
};

}  // namespace hearsay::sim::detail
