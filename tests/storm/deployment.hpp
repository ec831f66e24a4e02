// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <chrono>
#include <deque>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tests/storm/workload.hpp"

namespace storm {

using namespace std::chrono_literals;
using gossip::duration;
using gossip::instant;
using records = std::map<std::string, hearsay::bytes>;
using tally = std::map<std::string, std::size_t>;

/// Throws `sim::violation` unless something holds.
void require(bool holds, const std::string& otherwise);

/// An object that users share, in a cluster or in one space.
struct subject {
  std::string space;
  std::string name;
  std::unique_ptr<workload> load = make_workload(name);

  std::string label() const { return space.empty() ? name : space + " " + name; }
};

/// A place at which one process after the other runs.
struct process {
  std::string name;
  std::size_t number = 0;
  std::string space{};
  bool lasting = false;  ///< false for a job, a worker or a client
  bool opens = true;     ///< false if it only keeps the data of others
  bool reader = false;   ///< true if none of its writes may arrive anywhere
  bool demoted = false;  ///< true if it has had no right to write at some time since the faults last ended
  copy disk = 0;

  gossip::engine* node = nullptr;  ///< null between two processes
  copy memory = 0;                 ///< also the moment of its start
  bool ending = false;
  std::map<std::string, handle> handles{};

  copy keeper() const { return disk != 0 ? disk : memory; }
  /// Whether the other process runs, and is a peer of this one.
  bool knows(const process& other) const {
    return other.node != nullptr && std::ranges::any_of(node->peers().all(), [&](const auto& each) {
             return each.second.id == other.node->self().id();
           });
  }
  bool is_banned() const { return demoted && node->ban() != gossip::write_ban::none; }
};

/// A copy of a disk, or an export.
struct backup {
  records content;
  copy of = 0;
  moment taken = 0;
  std::string space{};
  std::string warning{};  ///< of an export
};

/// Processes that share objects in some way. This class has the calls that users make in any deployment, and
/// tells the judge of each call and each success. The derived ones have the machines, their faults, and the
/// tasks of an operator. A scene calls these functions one by one; `weather` draws them.
class deployment {
 public:
  /// Says what a wait has confirmed, or nothing while it goes on.
  using confirmation = std::function<std::optional<promise>()>;
  static constexpr std::size_t majority = gossip::copy_count::majority;

  explicit deployment(std::uint64_t seed) : draw(seed) {}
  deployment(const deployment&) = delete;
  deployment& operator=(const deployment&) = delete;
  virtual ~deployment() = default;

  virtual instant now() const = 0;
  /// Lets time pass until `done()`. Returns false if that is not so after the time `most`.
  bool run(duration most, const std::function<bool()>& done = {});
  /// The same for a condition that takes long to check.
  bool within(duration most, const std::function<bool()>& done);

  /// @name What users do
  /// @{
  const handle& open(process& at, const subject& which);
  view read(process& at, const subject& which) { return which.load->read(open(at, which).value()); }
  void write(process& at, subject& which) { call(at, which, "writes", &workload::write); }
  void edit(process& at, subject& which) { call(at, which, "edits", &workload::edit); }
  moment drop(process& at, const subject& which);
  /// Merges an object of a backup, or with `restores`, puts it back. Returns 0 if the backup lacks it.
  moment import(process& at, const subject& which, const backup& from, bool restores);
  /// The same for an object that the judge does not know.
  void import_unjudged(process& at, const subject& which, const backup& from);
  /// Begins to wait for copies. The result gets the promise when the wait succeeds.
  std::shared_ptr<std::optional<promise>> begin_sync(process& at, std::size_t wanted);
  std::optional<promise> sync(process& at, std::size_t wanted, duration timeout = 20s);
  /// Begins to wait until the process has caught up, and then reads all objects.
  void catch_up(process& at);
  view view_in(const backup& file, const subject& which, bool with_defaults = false) const;
  /// Returns nothing if the node says that the export is incomplete.
  std::optional<backup> export_from(process& at);
  /// The same in a healthy deployment, where there is no flaw, and no warning unless a status has a dead
  /// member.
  backup whole_export_from(process& at);
  /// @}

  /// Starts a process on the disk of its place, if that has one. Kills the one before.
  virtual void start(process& at) = 0;
  /// Like SIGKILL and a power failure.
  virtual void kill(process& at) = 0;
  /// Ends all faults, demands that the deployment works, and lets the judge see all objects.
  void settle();

  /// @name For `weather`
  /// @{
  /// Starts or ends a job, a worker or a client.
  virtual void come_or_go() = 0;
  /// Begins or ends a fault.
  virtual void disturb() = 0;
  /// Destroys as much as a promise has to survive.
  virtual void strike(const promise& said) = 0;
  /// Ends a process in good order, and then takes its machine away.
  virtual void retire(process& which) = 0;
  /// Carries out a task of the operator in a settled deployment. Users work `meanwhile`.
  virtual void operate(const std::function<void()>& meanwhile) = 0;
  /// Ends the faults of the network and the disks, and starts all that has a disk.
  virtual void heal() = 0;
  /// Cuts a process off until `heal`.
  virtual void isolate(process& which) = 0;
  /// The most copies for which a process can wait in a healthy deployment. 0 if it cannot wait.
  virtual std::size_t most_copies(const process& at) const = 0;
  /// The running processes that have users.
  std::vector<process*> active();
  std::vector<subject*> subjects_of(const std::string& space);
  /// @}

  /// Adds a line to the story, and counts `what`.
  void note(const std::string& who, const std::string& what, const std::string& detail = {});

  dice draw;
  storm::judge judge;
  std::deque<subject> subjects;
  std::deque<process> processes;
  bool is_storm = false;     ///< false in a scene
  bool destroys = true;      ///< false if no disk is ever lost, and no object is erased
  bool fills_disks = false;  ///< true if a disk of a cluster may be full for a while
  /// An old copy of a disk has returned since the last `settle`. A node cannot tell it from its own disk, so
  /// others may catch up with it while they miss a seed.
  bool has_old_disk = false;
  bool has_empty_node = false;  ///< a node has begun empty or with an old disk since the last `settle`
  bool has_settled = false;
  duration clock_spread{};  ///< the most by which two clocks differ
  std::vector<std::string> story;
  tally counts;

 protected:
  bool has_discarded(process& at, const gossip::wait_start& since);
  /// Call these after the start of a process, and before its end.
  void on_start(process& at, gossip::engine& node);
  void on_end(process& at);
  /// Calls `look` after each step, until it returns true or the process ends.
  void await(process& at, std::string what, std::function<bool()> look);
  /// Demands what a copy has confirmed of an engine, or of the records of a disk.
  void check_copy(gossip::engine& node, const std::string& space, copy which);
  void check_disk(const records& content, const std::string& space, copy which);

  void await_health();

  virtual bool advance(duration most, const std::function<bool()>& done) = 0;
  virtual confirmation wait_for_copies(process& at, std::size_t wanted) = 0;
  /// Checks what else a `sync` promises, at the moment of its success.
  virtual void on_synced(process&) {}
  virtual const records& records_of(const process& at) = 0;
  /// The copies that are meant to last.
  virtual copies lasting_copies(const std::string& space) = 0;
  /// The other copies whose confirmed writes an export without a warning has.
  virtual copies sources_of_export(const process&) { return {}; }
  /// What an operator would see as unhealthy or unfinished. Empty if there is nothing.
  virtual std::string trouble() = 0;
  /// Does what an operator would do about trouble that cannot end by itself.
  virtual void mend() {}
  /// Throws unless a healthy deployment sends no more data.
  virtual void await_silence() = 0;
  /// Demands the views of the last `settle` from the lasting disks.
  virtual void check_disks() = 0;
  /// Whether a process has to show the same as all others.
  virtual bool must_agree(process&) { return true; }

 private:
  std::set<json> values_of(const subject& which);
  bool misses_erasure(const subject& which);
  struct wait {
    process* of;
    copy memory;
    std::string what;
    std::function<bool()> look;
  };

  void call(process& at, subject& which, const char* what, change (workload::*function)(const turn&));
  void look_at_waits();
  void finish_waits();

  std::list<wait> waits_;
};

}  // namespace storm
