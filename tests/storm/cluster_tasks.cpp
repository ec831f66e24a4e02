// SPDX-License-Identifier: BSL-1.0
//
// The tasks of the operator of a cluster, of which a storm draws some.
#include "tests/storm/cluster.hpp"
#include "transport/gossip/ledger/records.hpp"

namespace storm {

void cluster::export_at_new_node() {
  process& at = job(0);
  replace(at);
  start(at);
  const std::optional<backup> file = export_from(at);
  require(file.has_value(), "an export fails in a healthy cluster");
  for (const subject* each : subjects_of({}))
    judge.check_caught_up(each->label(), view_in(*file, *each), at.memory, lasting_copies({}));
  replace(at, false);
}

void cluster::export_after_absence() {
  process &away = processes.front(), &writer = any_lasting();
  if (!named_ || &writer == &away || !writer.opens || away.disk == 0 || writer.disk == 0) return;
  isolate(away);
  write(writer, subjects.front());
  sync(writer, 1, 1s);
  heal();
  const storm::judge at_the_call = judge;
  const std::optional<backup> file = export_from(away);
  require(file.has_value(), "an export fails in a healthy cluster");
  note(away.name, "exports after an absence");
  at_the_call.check_copy(subjects.front().label(), view_in(*file, subjects.front()), writer.disk);
  settle();
}

// Two of three seeds get new disks, and the third goes down while one of them copies from it.
void cluster::interrupt_first_copy() {
  process &source = processes.front(), &copier = processes.at(1);
  if (lasting_ != 3 || machine_of(source).size() != 1 || source.disk == 0) return;
  settle();
  note(source.name, "ends during a first copy");
  for (process& each : processes) {
    if (&each != &source) replace(each, each.lasting);
  }
  constexpr std::size_t bytes = 60'000;
  add_ballast(source, bytes);
  run(1s);  // until it is on the disk, a copy would leave it out
  network.set({.bytes_per_second = bytes / 10});
  start(copier);
  run(3s);
  kill(source);
  isolate(source);  // or the frames that are on their way could finish the copy
  network.set(links_);
  if (draw.one_in(2)) start(copier);
  start(processes.at(2));
  process& asking = job(0);
  start(asking);
  require(!run(2min, [&] { return asking.node->caught_up(); }), "a job catches up without the data");
  heal();
  add_ballast(source, 0);  // a node without users may have no room for it beside the workloads
  settle();
}

// A machine is replaced, and cannot reach the others yet. It is the only seed of a job, which has a worker.
void cluster::ask_replaced_seed() {
  process &seed = processes.at(2), &parent = job(0), &worker = job(1);
  settle();
  note(seed.name, "is replaced behind a firewall");
  replace(seed), replace(parent, false), replace(worker, false);
  network.set_behind_nat(parent.number, false);
  network.cut({seed.number, parent.number, worker.number});
  start(seed);
  std::vector<std::string> seeds = std::exchange(options_.seeds, {seed.name});
  start(parent);
  options_.seeds = {parent.name};
  start(worker);
  options_.seeds = std::move(seeds);
  require(!run(2min, [&] { return parent.node->caught_up() || worker.node->caught_up(); }),
          "a job catches up with an empty seed");
  heal();
  require(run(15min, [&] { return parent.node->caught_up() && worker.node->caught_up(); }),
          "a job does not catch up with its only seed");
  kill(parent), kill(worker);
  settle();
}

// A member misses the erasure of a key for a day, and is killed while it catches up, or when it has
// confirmed.
void cluster::return_after_a_day() {
  process &writer = processes.front(), &third = processes.at(1), &away = processes.at(2);
  // A log would still have the tombstone. A peer finds dead entries only in the objects that it has opened.
  if (options_.log_bytes > 40'000 || !third.opens || !away.opens) return;
  open(writer, ballast_).apply({{"do", "set"}, {"key", "old"}, {"value", ""}}, now());
  open(third, ballast_);
  settle();
  kill(away);
  open(writer, ballast_).apply({{"do", "set"}, {"key", "old"}, {"value", nullptr}}, now());
  for (const std::size_t bytes : {options_.log_bytes, options_.log_bytes, std::size_t{0}})
    add_ballast(writer, bytes), run(2s);
  run(1min);
  network.sleep_for(30h);
  run(3min);
  note(away.name, "returns after a day");
  const bool confirms = draw.one_in(2);
  for (process& each : processes) {
    if (confirms && &each != &writer) kill(each);
  }
  // A job stands for any process on the machine of the writer.
  process& asker = confirms && job(0).disk == 0 ? start_user(job(0)) : writer;
  if (&asker != &writer) run(10s), write(asker, subjects.front());
  start(away);
  if (draw.one_in(2)) open(away, ballast_);
  run(10s, [&] { return away.node->stats().transfers != 0; });
  if (confirms) {
    require(sync(asker, &asker == &writer ? 2 : 3, 2min).has_value(),
            "a member that returns confirms nothing");
    isolate(away);
  } else {
    run(draw.up_to(3 * (disk_time_ + links_.latency_max)));
  }
  start(away);
  require(confirms || run(2min, [&] { return away.node->caught_up(); }),
          "a member that returns does not catch up");
  require(!open(away, ballast_).value().contains("old"), "a member keeps a key that was erased a day ago");
  settle();
}

// An old machine has a key whose tombstone had gone before the backup from which its cluster is recovered.
void cluster::recover_after_a_day() {
  process &writer = processes.front(), &away = processes.at(2);
  // The import of a map in several updates does not know of the key.
  if (&console() != &writer || !writer.opens || !away.opens || options_.update_bytes < 20'000) return;
  add_ballast(writer, 0);
  open(writer, ballast_).apply({{"do", "set"}, {"key", "old"}, {"value", ""}}, now());
  settle();
  const backup old_machine = copy_disk(away);
  open(writer, ballast_).apply({{"do", "set"}, {"key", "old"}, {"value", nullptr}}, now());
  run(1min);
  network.sleep_for(30h);
  run(3min);
  add_ballast(writer, 0), writer.node->compact_storage();
  settle();
  export_ = whole_export_from(writer);
  old_disk_.reset();
  recover(*export_);
  note(writer.name, "imports without a tombstone");
  import_unjudged(writer, ballast_, *export_);
  put_back(away, old_machine);
  settle();
  open(away, ballast_);
  require(run(20min, [&] { return !open(away, ballast_).value().contains("old"); }) &&
              !open(writer, ballast_).value().contains("old"),
          "an old machine brings a key back that was erased before the backup");
}

// True for a cluster of three named members, each of which is one process with a disk.
bool cluster::has_three_disks() {
  const auto is_plain = [this](const process& each) {
    return !each.lasting || (each.disk != 0 && machine_of(each).size() == 1);
  };
  return named_ && lasting_ == 3 && std::ranges::all_of(processes, is_plain);
}

// Replaces the two other members, one after the other, by machines whose only seed is the other one.
void cluster::replace_without_seed(const process& away) {
  const std::vector<std::string> seeds = options_.seeds;
  for (process& each : processes) {
    if (!each.lasting) kill(each);
  }
  for (const std::size_t which : {1U, 2U}) {
    process& each = processes.at(which);
    note(each.name, "is replaced without the seed", away.name);
    replace(each);
    options_.seeds = {processes.at(3 - which).name};
    start(each);
    require(run(15min, [&] { return each.node->caught_up(); }), "a new member does not catch up");
    run(1min);
  }
  options_.seeds = seeds;
}

// The exporting node does not list the member with the last write: it has forgotten it, or never met it.
void cluster::export_without_old_member() {
  process &away = processes.front(), &exporter = processes.at(1);
  settle();
  isolate(away);
  write(away, subjects.front());
  sync(away, 1);
  if (destroys && draw.one_in(2)) {
    for (process& each : processes) {
      if (&each != &away) replace(each, each.lasting);
    }
    start(exporter);
    start(processes.at(2));
  } else {
    run(1min);
    network.sleep_for(30h);
    if (destroys && draw.one_in(2)) run(2h), replace_without_seed(away);
  }
  run(3min);
  note(exporter.name, "exports without an old member");
  export_from(exporter);
  settle();
}

// A member is retired when the only other member with its last write has lost its folder.
void cluster::leave_beside_removed_folder() {
  process &leaver = processes.front(), &heir = processes.at(2);
  settle();
  network.cut({leaver.number, heir.number});
  write(leaver, subjects.front());
  sync(leaver, 2);
  note(heir.name, "loses its folder");
  judge.lose(std::exchange(heir.disk, judge.new_copy()));
  disks_.insert(heir.disk);
  has_empty_node = true;
  fill_disk(heir, true);  // like a database, the disk fails at once, and reports its loss when it works again
  run(2s);
  leave(leaver);
  await_end(leaver);
  replace(leaver);
  if (draw.one_in(2)) kill(heir);
  network.disk_of(heir.number).lose();
  settle();
}

// A job with a worker process waits for a second copy while all other machines are down. The two processes
// end together, so the worker is no copy.
void cluster::run_pool_in_outage() {
  process &parent = job(0), &worker = job(1);
  settle();
  replace(parent, false), replace(worker, false);
  network.set_behind_nat(parent.number, false), network.set_behind_nat(worker.number, true);
  const auto start_pool = [&] {
    start(parent);
    std::vector<std::string> seeds = std::exchange(options_.seeds, {parent.name});
    start(worker);
    options_.seeds = std::move(seeds);
    run(3s);
  };
  const bool starts_before = draw.one_in(2);
  if (starts_before) start_pool();
  for (process& each : processes) {
    if (&each != &parent && &each != &worker) kill(each);
  }
  if (!starts_before) start_pool();
  note(parent.name, "has a worker in an outage");
  write(parent, subjects.front());
  require(!sync(parent, 2, 10s).has_value(), "a job takes its own worker for a copy");
  if (draw.one_in(2)) {
    heal();
    sync(parent, 2, 2min);  // this one may report an erasure that the job has missed
    require(sync(parent, 2).has_value(), "a job gets no copy after an outage");
  }
  kill(parent), kill(worker);
  settle();
}

// The other machines have everything, so the judge gets no excuse. They are down at first.
void cluster::damage_disk() {
  using record = gossip::records::kind;
  settle();
  process& at = any_lasting();
  for (process& each : processes) kill(each);
  hearsay::sim::disk& disk = network.disk_of(at.number);
  const auto has_mark = [&] { return disk.records().contains(gossip::records::key(record::damage)); };
  note(at.name, "has a damaged record");
  const auto place = static_cast<std::ptrdiff_t>(draw.below(disk.records().size()));
  const std::string key = std::next(disk.records().begin(), place)->first;
  const record lost{key.front()};
  disk.damage(key);
  const gossip::records::damage found = gossip::records::read(disk).damage.value();
  start(at);
  run(10s + draw.up_to(2min));
  require(has_mark() || (lost != record::object && lost != record::part && lost != record::batch),
          "a node forgets its damage without a peer");
  if (draw.one_in(2)) kill(at);
  settle();
  // Nothing proves the repair if the node has lost track of its batches, or their origins are folded by now.
  const auto is_listed = [&](const auto& each) { return at.node->versions().at(each.origin) != 0; };
  if (found.may_have_had_more || !std::ranges::all_of(found.had, is_listed)) return;
  require(within(1min, [&] { return !has_mark(); }), "a node reports damage that its peers have mended");
}

void cluster::operate(const std::function<void()>& meanwhile) {
  if (store_objects_ < options_.max_objects) flood(processes.front());
  if (destroys && (!export_ || draw.one_in(2))) export_ = whole_export_from(processes.front());
  if (draw.one_in(8)) export_at_new_node();
  if (draw.one_in(8)) export_after_absence();
  if (draw.one_in(8)) run_with_fast_clock();
  if (destroys && draw.one_in(8)) interrupt_first_copy();
  if (destroys && has_three_disks() && draw.one_in(3)) leave_beside_removed_folder();
  if (destroys && has_three_disks() && draw.one_in(4)) ask_replaced_seed();
  if (has_three_disks() && draw.one_in(4)) export_without_old_member();
  if (has_three_disks() && draw.one_in(2)) return_after_a_day();
  if (destroys && has_three_disks() && draw.one_in(4)) recover_after_a_day();
  if (destroys && has_three_disks() && draw.one_in(3)) copy_beside_early_write();
  if (has_three_disks() && draw.one_in(4)) restore_beside_paused_members();
  if (destroys && has_three_disks() && draw.one_in(4)) restore_after_fast_drop();
  if (destroys && has_three_disks() && draw.one_in(4)) write_beside_new_member();
  if (has_three_disks() && draw.one_in(4)) run_pool_in_outage();
  if (has_three_disks() && draw.one_in(2)) damage_disk();
  process& one = any_lasting();
  switch (draw.below(destroys ? 8 : 3)) {
    case 0:
      note("the operator", "restarts one node after the other");
      for (std::size_t i = 0; i < lasting_; ++i) {
        shut_down(processes[i]);
        meanwhile();
        await_end(processes[i]);
        start(processes[i]);
        meanwhile();
      }
      return;
    case 1:
      note("the operator", "stops and starts everything");
      meanwhile();
      for (std::size_t i = 0; i < lasting_; ++i) shut_down(processes[i]);
      for (std::size_t i = 0; i < lasting_; ++i) await_end(processes[i]);
      for (std::size_t i = 0; i < lasting_; ++i) {
        meanwhile();
        start(processes[i]);
      }
      return;
    case 2:
      note("all machines", "sleep");
      return network.sleep_for(draw.one_in(2) ? 2h : 30h);
    case 3:
      note("the operator", "replaces a node");
      meanwhile();
      retire(one);
      start(one);
      return meanwhile();
    case 4:
      if (old_disk_) put_back(one, *old_disk_);
      return start(one);
    case 5:
      return erase_late();
    case 6:
      return erase_with_wrong_clock(meanwhile);
    default: {
      const backup old_machine = copy_disk(processes.front());
      old_disk_.reset();
      recover(*export_);
      meanwhile();
      if (lasting_ == 1) return;
      note("an old machine", "returns");
      put_back(processes.at(lasting_ - 1), old_machine);
      settle();
    }
  }
}

}  // namespace storm
