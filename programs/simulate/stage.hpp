// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/crdt.hpp>
#include <hearsay/sim.hpp>

#include "layout.hpp"
#include "progress.hpp"
#include "report.hpp"
#include "settings.hpp"
#include "thinned.hpp"

namespace simulate {

/// A simulated cluster that shares a set of updates, and a record of how they spread.
///
/// A round takes a second. Times are rounds since the start. The record has every change of what a node
/// knows, but at most `settings::frames` frames of either sort, 240 bars of bytes and 200 notes.
class stage {
 public:
  /// Maximum number of updates in one run.
  static constexpr std::size_t max_updates = 8;

  /// Builds the cluster and runs it until the nodes have connected. Time 0 is after that. Throws
  /// `std::invalid_argument` if the topology cannot be built.
  stage(const settings& config, progress& progress_line);
  stage(const stage&) = delete;
  stage& operator=(const stage&) = delete;

  std::size_t size() const { return cluster_.size(); }
  bool alive(std::size_t i) const { return cluster_.alive(i); }
  double now() const;

  /// @name Events, which happen at the current time
  /// @{
  void write(std::size_t node);
  void crash(std::size_t node);
  void restart(std::size_t node);
  /// Cuts the cluster in two, down the middle of the picture. Returns the nodes on the right.
  std::vector<std::size_t> cut_in_halves();
  void cut_to_majorities();
  void heal();
  /// @}

  void at(double when, std::function<void()> action);
  void run(double rounds);
  /// Runs until every live node knows every update that any live node knows, and two rounds longer. Returns
  /// whether all nodes are then equal byte for byte. Gives up at `settings::limit`. A failure is noted in the
  /// record.
  bool converge();

  /// The share of the live nodes that knew an update, as pairs of time and share, in order of time.
  const std::vector<std::pair<double, double>>& spread_of(std::size_t update) const {
    return spread_[update];
  }
  std::uint64_t frames() const { return frames_seen_; }

  /// The record, for the page.
  std::vector<chart> charts() const;
  std::string replay() const;
  std::vector<std::pair<std::string, std::string>> facts() const;

 private:
  using updates = hearsay::g_set<std::uint64_t>;
  struct state {  // what a node knows from a time on
    double at;
    int known;  // one bit per update, or -1 if the node has crashed
  };
  struct arrival {
    double at;
    std::size_t from, to;
    std::uint8_t kind;
  };
  struct partition {
    double from, to;
    std::size_t reach;  // neighbours that a node reaches on each side, or 0 if the cluster is cut in halves
  };

  void open(std::size_t node);
  void learn(std::size_t node, std::size_t update);
  void enter(std::size_t node, int known);
  void count();
  void note_when_all_know();
  void arrived(std::size_t from, std::size_t to, const hearsay::bytes& frame);
  void add_bytes(std::uint8_t kind, std::size_t size);
  void note(std::string text);
  bool all_know() const;
  double share() const;

  const settings& config_;
  progress& progress_;
  hearsay::sim::topology links_;
  layout layout_;
  hearsay::sim::cluster cluster_;
  hearsay::gossip::options options_;
  hearsay::sim::instant start_{0};
  std::size_t alive_ = 0;

  std::size_t written_ = 0;
  bool all_knew_ = true;  // whether all nodes knew all updates at the last check
  std::vector<std::pair<std::size_t, double>> writers_;  // of each update, with its time
  std::array<std::size_t, max_updates> knowing_{};       // live nodes, per update
  std::array<std::vector<std::pair<double, double>>, max_updates> spread_;
  std::vector<std::vector<state>> history_;
  std::vector<std::shared_ptr<hearsay::gossip::replicated<updates>>> sets_;

  std::optional<arrival> arriving_;
  bool frame_was_useful_ = false;
  std::uint64_t frames_seen_ = 0;
  thinned<arrival> useful_frames_, other_frames_;
  double bar_width_ = 0.25;  // in seconds
  std::vector<std::array<std::uint64_t, hearsay::gossip::kinds>> bars_;
  std::array<std::uint64_t, hearsay::gossip::kinds> totals_{};
  std::vector<partition> cuts_;
  std::vector<std::pair<double, std::string>> notes_;
};

}  // namespace simulate
