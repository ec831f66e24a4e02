// SPDX-License-Identifier: BSL-1.0
#pragma once

#include "tests/storm/cluster.hpp"

namespace storm {

/// Machines with a shared folder each. The lasting nodes are their keepers, and the jobs are their workers.
class folders final : public cluster {
 public:
  folders(std::uint64_t seed, std::size_t machines);

  void vary() override { vary_limits(); }
  void start(process& at) override;
  void replace(process& at, bool with_disk) override;
  void come_or_go() override;
  void strike(const promise& said) override;
  void operate(const std::function<void()>& meanwhile) override;
  void heal() override;

 private:
  process& keeper_of(const process& worker) { return processes.at(worker.number % lasting_); }
  std::vector<process*> workers_of(const process& keeper);
  void write_during_start(const process& worker);
  void lapse(process& worker);
  void add_seeds_late();
  std::function<bool()> call_roll(process& at, bool of_all);

  gossip::options options_for(const process& at) override;
  void shut_down(process& at) override;
  process& console() override;
  std::set<std::size_t> machine_of(const process& at) override;
  confirmation wait_for_copies(process& at, std::size_t wanted) override;
  void on_synced(process& at) override;

  std::vector<copy> shown_;            // for each folder: stands for what all its workers show
  const process* unlisted_ = nullptr;  // no writer waits for this worker
  std::set<const process*> behind_;    // these may lack what was confirmed in that time
};

}  // namespace storm
