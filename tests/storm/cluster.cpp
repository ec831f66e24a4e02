// SPDX-License-Identifier: BSL-1.0
//
// The machines of a cluster, and what their calls promise. cluster_faults.cpp has what a storm draws.
#include "tests/storm/cluster.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace storm {

cluster::cluster(std::uint64_t seed, std::size_t lasting)
    : deployment(seed), network(seed), lasting_(lasting) {
  network.use_disks(disk_time_);
  for (std::size_t i = 0; i < lasting + job_places; ++i) {
    const std::string name = hearsay::sim::cluster::name(i);
    if (i < std::min<std::size_t>(lasting, 3)) options_.seeds.push_back(name);
    network.add(gossip::options());
    network.crash(i);
    processes.push_back({.name = name, .number = i, .lasting = i < lasting});
    cluster::replace(processes.back(), i < lasting);
  }
}

bool cluster::advance(duration most, const std::function<bool()>& done) {
  return network.run_until(now() + most, done);
}

gossip::options cluster::options_for(const process& at) {
  gossip::options own = options_;
  if (named_)
    own.members->name = at.lasting ? at.name : fmt::format("job {}", at.disk != 0 ? at.disk : judge.now());
  if (merging_.contains(at.number)) own.make_object = make_object;
  if (!at.opens) own.max_objects = store_objects_;
  return own;
}

void cluster::start(process& at) {
  kill(at);
  on_start(at, at.disk != 0 ? network.restart_with_data(at.number, options_for(at))
                            : network.restart_without_disk(at.number, options_for(at)));
  keepers_[at.node->self().id()] = at.keeper();
}

void cluster::kill(process& at) {
  if (at.node == nullptr) return;
  note(at.name, "ends");
  has_empty_node |= at.lasting && at.disk == 0;
  keepers_[at.node->self().id()] = at.keeper();
  on_end(at);
  network.crash(at.number);
}

void cluster::replace(process& at, bool with_disk) {
  kill(at);
  if (at.disk != 0) note(at.name, "loses its disk");
  has_empty_node |= at.lasting;
  judge.lose(std::exchange(at.disk, with_disk ? judge.new_copy() : 0));
  if (!with_disk) return;
  disks_.insert(at.disk);
  // Only a start gives a simulated node a new disk.
  network.restart(at.number, gossip::options());
  network.crash(at.number);
  network.disk_of(at.number).restore({});
}

void cluster::put_back(process& at, const backup& copied) {
  replace(at);
  note(at.name, "gets an old disk", fmt::format("{} of the moment {}", copied.of, copied.taken));
  network.disk_of(at.number).restore(copied.content);
  has_empty_node = has_old_disk = true;
  judge.bring_back(copied.of, copied.taken, {at.disk});
}

deployment::confirmation cluster::wait_for_copies(process& at, std::size_t wanted) {
  return [this, &at, wanted, count = at.node->count_copies(wanted, now())]() -> std::optional<promise> {
    if (!count->enough) return std::nullopt;
    for (const process& each : processes) {
      if (each.node != nullptr) keepers_[each.node->self().id()] = each.keeper();  // it may have a new id
    }
    copies holders;
    if (count->own != 0) holders.insert(at.keeper());
    for (const hearsay::replica_id each : count->others) holders.insert(keepers_.at(each));
    require(holders.size() >= wanted, "sync counts copies that do not exist");
    if (wanted == majority) check_majority(at, holders);
    return promise{promise::held_by::each, holders};
  };
}

// What a majority has confirmed has to survive the loss of all processes and one machine, unless the cluster
// has shrunk under the eyes of its process.
void cluster::check_majority(const process& at, const copies& holders) {
  const auto has_left_since = [&](const auto& each) { return each.second > at.memory; };
  const bool has_shrunk =
      at.lasting && at.disk != 0 ? std::ranges::any_of(departures_, has_left_since) : !departures_.empty();
  // Beside a seed without a disk, a seed with one can found the cluster alone, if it has never met the third.
  const auto is_met_by_holder = [&](const process& seed) {
    return has_settled || has_only_disks() || std::ranges::any_of(processes, [&](const process& each) {
             return holders.contains(each.keeper()) &&
                    (each.node == nullptr || each.node->known_members().by_name().contains(seed.name));
           });
  };
  const auto is_seed_with_disk = [&](const process& each) {
    return each.number < options_.seeds.size() && each.disk != 0 && is_met_by_holder(each);
  };
  const bool has_one_voter = lasting_ == 1 || std::ranges::count_if(processes, is_seed_with_disk) == 1;
  const std::size_t needed = has_shrunk || has_one_voter ? 1 : 2;
  const bool only_disks = has_only_disks();
  const auto counts_as_machine = [&](copy each) { return !only_disks || disks_.contains(each); };
  const auto found = static_cast<std::size_t>(std::ranges::count_if(holders, counts_as_machine));
  require(found >= needed,
          fmt::format("{} takes {} of {} machines for a majority", at.name, found, lasting_));
}

copies cluster::heirs_since(moment then, const process& of, bool also_memories) const {
  copies heirs = judge.copies_since(then);
  heirs.erase(of.memory);
  if (also_memories) return heirs;
  heirs.erase(of.disk);
  std::erase_if(heirs, [this](copy each) {
    return std::ranges::none_of(keepers_, [&](const auto& known) { return known.second == each; });
  });
  return heirs;
}

// A seed that has died before anybody has heard of it is like one that never starts.
bool cluster::has_joined(const process& seed) const {
  const auto lists_it = [&](const process& each) {
    return each.node != nullptr && each.node->known_members().by_name().contains(seed.name);
  };
  return has_settled || !named_ || std::ranges::any_of(processes, lists_it);
}

void cluster::leave(process& at) {
  note(at.name, "leaves");
  const moment call = judge.now();
  const bool for_good = !at.lasting || (is_storm && draw.one_in(4));
  // No restart brings back the vote of a member that has left for good.
  const auto depart = [this, &at](moment when) {
    if (at.lasting) departures_[at.number] = std::max(departures_[at.number], when);
  };
  depart(for_good ? std::numeric_limits<moment>::max() : call);
  at.ending = true;
  at.node->retire(now());
  for_good ? at.node->leave(now()) : at.node->leave_for_now(now());
  await(at, "leave", [this, &at, call, depart] {
    depart(judge.now());  // a process that has started since the call may see this one leave, too
    if (!at.node->left(now())) return false;
    note(at.name, at.node->handed_over() ? "has left" : "fails to leave");
    // The last member keeps the data on its own disk.
    const bool may_be_last = std::ranges::none_of(processes, [&](const process& each) {
      return each.lasting && has_joined(each) && !departures_.contains(each.number) &&
             (each.disk != 0 || at.disk == 0);
    });
    if (at.node->handed_over() && !(may_be_last && (at.disk != 0 || !has_only_disks()))) {
      const copies heirs = heirs_since(call, at, false);
      judge.confirm(at.memory, at.disk, call, {promise::held_by::some, heirs});
      judge.hand_over(at.keeper(), call, heirs);
    }
    stop(at);
    return true;
  });
}

void cluster::stop(process& at) {
  note(at.name, "stops");
  const moment call = judge.now();
  const auto timeout = draw.one_in(4) ? std::optional<duration>(10s) : std::nullopt;
  if (at.lasting && at.disk == 0) departures_[at.number] = call;
  at.ending = true;
  at.node->retire(now());
  at.node->stop(timeout, now(), at.disk == 0);
  await(at, "stop", [this, &at, call] {
    if (!at.node->stopped()) return false;
    const bool silent = at.node->close(now()).empty();
    note(at.name, silent ? "has stopped" : "logs a loss");
    // A peer may have shown the updates at any time, and before it had saved them.
    if (silent)
      judge.confirm(at.memory, 0, call, {promise::held_by::some, heirs_since(at.memory, at, true), false});
    kill(at);
    return true;
  });
}

void cluster::shut_down(process& at) {
  if (at.node == nullptr || at.ending) return;
  named_&& draw.one_in(2) ? leave(at) : stop(at);
}

void cluster::await_end(process& at) {
  require(run(20min, [&] { return !at.ending; }), at.name + " does not end");
}

void cluster::recover(const backup& file) {
  note("the operator", "recovers from the loss of all machines");
  for (process& each : processes) replace(each, each.lasting && each.disk != 0);
  heal();
  process& at = console();
  await_health();
  for (const subject& each : subjects) import(at, each, file, false);
  await_health();
  await_silence();
  judge.bring_back(file.of, file.taken, lasting_copies({}), true);
}

void cluster::isolate(process& which) {
  note(which.name, "is cut off");
  network.cut({which.number});
}

void cluster::lose_frames(double part) {
  links_.loss = part;
  network.set(links_);
}

void cluster::fill_disk(process& at, bool full) {
  if (at.disk == 0 || network.disk_of(at.number).filled == full) return;
  note(at.name, full ? "has a full disk" : "has room again");
  hearsay::sim::disk& disk = network.disk_of(at.number);
  disk.filled = disk.stuck = full;
  disk.hurry();
}

void cluster::heal() {
  network.heal();
  lose_frames(0);
  for (process& each : processes) fill_disk(each, false);
  for (process& each : processes) await_end(each);
  for (process& each : processes) {
    if (each.node == nullptr && (each.lasting || each.disk != 0)) start(each);
  }
  if (processes.front().opens) open(processes.front(), ballast_);  // so that some node can compact it
}

copies cluster::lasting_copies(const std::string&) {
  copies found;
  for (std::size_t i = 0; i < lasting_; ++i) found.insert(processes[i].keeper());
  return found;
}

bool cluster::has_left_for_good(const process& at) const {
  return departures_.contains(at.number) && departures_.at(at.number) == std::numeric_limits<moment>::max();
}

// A member without a disk has no vote, so nobody waits for it.
copies cluster::sources_of_export(const process&) {
  copies found;
  for (const process& each : processes) {
    // A node that is no seed belongs to the cluster once another one has heard of it.
    const auto knows_it = [&](const process& other) {
      return &other != &each && other.node != nullptr &&
             other.node->known_members().by_name().contains(each.name);
    };
    const bool belongs = has_settled || !named_ || each.number < options_.seeds.size() ||
                         std::ranges::any_of(processes, knows_it);
    if (each.lasting && each.disk != 0 && belongs && !has_left_for_good(each)) found.insert(each.disk);
  }
  return found;
}

// `health` names the dead jobs, and tells the operator to forget them.
void cluster::forget_dead_jobs(process& at) {
  std::set<std::string> dead;
  for (const auto& [id, member] : at.node->known_members().all()) {
    if (member.status == hearsay::membership::status::dead) dead.insert(member.profile.name);
  }
  for (const process& each : processes) {
    if (each.node != nullptr) dead.erase(each.node->options().members->name);
  }
  for (const auto& [id, member] : at.node->known_members().all()) {
    if (member.here() || at.node->detector()->may_refute(id)) dead.erase(member.profile.name);
  }
  dead.erase("");  // the profile of this member has not arrived
  for (const std::string& name : dead) {
    const bool had_disk = name.starts_with("job") && disks_.contains(std::stoull(name.substr(4)));
    if (had_disk || !has_only_disks()) at.node->forget(name, now());
  }
}

// If the last copy of an update is destroyed, a node that had no room for it stays incomplete. So does one
// that was still waiting for an erasure. The operator can only drop such an object.
void cluster::mend() {
  const bool erased = counts.contains("drops") || counts.contains("restores");
  if (network.totals().dropped == 0 && !(has_empty_node && erased)) return;
  process& at = console();
  std::set<std::string> names;
  for (const auto& [key, gap] : at.node->objects().incomplete()) names.insert(key.name);
  for (const subject& each : subjects) {
    judge.check_all(each.label(), read(at, each));
    if (names.erase(each.name) != 0) drop(at, each);
  }
  if (names.contains(ballast_.name)) at.node->erase(ballast_.name, now());
}

std::string cluster::trouble() {
  if (named_) forget_dead_jobs(processes.front());
  const auto running =
      std::ranges::count_if(processes, [](const process& each) { return each.node != nullptr; });
  for (process& each : processes) {
    if (each.node == nullptr) continue;
    if (running > 1 && !each.node->caught_up()) return each.name + " has not caught up";
    std::vector<std::string> members;
    for (const auto& [id, member] : each.node->members())
      members.push_back(fmt::format("{} as {}", member.profile.name, id));
    if (named_ && std::ssize(members) != running)
      return fmt::format("{} has the members {}", each.name, members);
    for (const gossip::problem& found : each.node->health(now())) {
      // The limits are small, so a table may stay nearly full.
      if (found.text.find(" of at most ") == std::string::npos)
        return fmt::format("{} reports {}: {}", each.name, found.name, found.text);
    }
  }
  return network.quiet() ? "" : "the nodes have different updates";
}

void cluster::await_silence() {
  const auto is_silent = [this] {
    const std::uint64_t sent = network.totals().payload_out;
    run(12s);  // with an audit
    return network.quiet() && network.totals().payload_out == sent;
  };
  require(within(15min, is_silent), "the nodes do not fall silent");
  const gossip::counters all = network.totals();
  require(all.collisions == 0, "two events have had the same dot or stamp");
  counts["folds"] = all.folds;
  counts["continued writer ids"] = all.tickets_used;
  counts["refused deltas"] = all.dropped;
  departures_.clear();
}

void cluster::check_disks() {
  if (const process& one = any_lasting(); one.disk != 0) check_disk(records_of(one), {}, one.disk);
}

}  // namespace storm
