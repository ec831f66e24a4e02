// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <hearsay/sim/cluster.hpp>

#include "tests/storm/deployment.hpp"

namespace storm {

/// Lasting nodes, of which the first three are the seeds, and places for jobs.
class cluster : public deployment {
 public:
  static constexpr std::size_t job_places = 3;

  /// Nothing runs until `heal` or `start`. All nodes have default options, and the lasting ones have disks.
  explicit cluster(std::uint64_t seed = 1, std::size_t lasting = 3);
  /// Draws other limits, links and roles.
  virtual void vary();

  process& job(std::size_t i) { return processes.at(lasting_ + i); }
  void start(process& at) override;
  void kill(process& at) override;
  /// Destroys the machine. The next process gets a new disk, if it is `with_disk`.
  virtual void replace(process& at, bool with_disk = true);
  /// Replaces the disk by a copy of an earlier one.
  void put_back(process& at, const backup& copied);
  backup copy_disk(process& at) { return {records_of(at), at.disk, judge.now()}; }
  /// Begins to end a process as SIGTERM ends an agent.
  void leave(process& at);
  /// Begins to end a process as the destructor of its node does.
  void stop(process& at);
  void await_end(process& at);
  /// Destroys all machines, and imports an export into new ones.
  void recover(const backup& file);

  instant now() const override { return network.now(); }
  void come_or_go() override;
  void disturb() override;
  void strike(const promise& said) override;
  void retire(process& which) override;
  void operate(const std::function<void()>& meanwhile) override;
  void heal() override;
  void isolate(process& which) override;
  std::size_t most_copies(const process&) const override { return named_ ? lasting_ : 0; }

  hearsay::sim::cluster network;

 protected:
  virtual gossip::options options_for(const process& at);
  /// Begins to end a process in good order.
  virtual void shut_down(process& at);
  /// Returns a running process at which the operator can give commands.
  virtual process& console() { return processes.front(); }
  /// The numbers of all processes on the same machine, of which the lowest is the one with the disk.
  virtual std::set<std::size_t> machine_of(const process& at) { return {at.number}; }
  /// Makes an update of which the judge knows nothing.
  void add_ballast(process& at, std::size_t bytes);
  void lose_frames(double part);
  void vary_limits();
  void draw_clock(const process& at);

  bool advance(duration most, const std::function<bool()>& done) override;
  confirmation wait_for_copies(process& at, std::size_t wanted) override;
  const records& records_of(const process& at) override { return network.disk_of(at.number).records(); }
  copies lasting_copies(const std::string& space) override;
  copies sources_of_export(const process& at) override;
  std::string trouble() override;
  void mend() override;
  void await_silence() override;
  void check_disks() override;

  const std::size_t lasting_;
  gossip::options options_;
  std::set<std::size_t> merging_;  // the nodes that know all kinds, as the agent does

 private:
  process& any_lasting() { return processes.at(draw.below(lasting_)); }
  bool has_only_disks() { return std::ranges::includes(disks_, lasting_copies({})); }
  bool has_joined(const process& seed) const;
  bool has_left_for_good(const process& at) const;
  bool has_three_disks();
  void check_majority(const process& at, const copies& holders);
  copies heirs_since(moment then, const process& of, bool also_memories) const;
  void export_amid_faults(process& at);
  void export_at_new_node();
  void replace_without_seed(const process& away);
  void export_without_old_member();
  void export_after_absence();
  void interrupt_first_copy();
  void ask_replaced_seed();
  void return_after_a_day();
  void recover_after_a_day();
  void damage_disk();
  void leave_beside_removed_folder();
  void run_pool_in_outage();
  void switch_off(process& at);
  void overwrite(process& at);
  void flood(process& at);
  void forget_dead_jobs(process& at);
  void fill_disk(process& at, bool full);
  void erase_late();
  void restore_beside_paused_members();
  void restore_after_fast_drop();
  void write_beside_new_member();
  void erase_with_wrong_clock(const std::function<void()>& meanwhile);
  void run_with_fast_clock();
  void copy_beside_early_write();
  process& start_user(process& at);

  const subject ballast_{"", "ballast", make_workload("map")};
  hearsay::sim::link links_;
  duration disk_time_ = 1ms;
  bool named_ = true;
  std::size_t store_objects_ = options_.max_objects;  // the limit of the nodes that open nothing
  std::map<hearsay::replica_id, copy> keepers_;       // of all processes so far
  copies disks_;                                      // likewise
  std::map<std::size_t, moment> departures_;          // the last `leave` of each lasting node
  std::optional<backup> old_disk_, export_;
};

}  // namespace storm
