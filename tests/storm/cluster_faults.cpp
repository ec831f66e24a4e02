// SPDX-License-Identifier: BSL-1.0
//
// What a storm draws for a cluster: its limits, its jobs and its faults.
#include <fmt/format.h>

#include "tests/storm/cluster.hpp"

namespace storm {

void cluster::vary_limits() {
  links_.latency_max = 1ms + draw.up_to(draw.one_in(2) ? 3ms : 40ms);
  links_.bytes_per_second = draw.one_in(5) ? 128 * 1024 : 0;
  links_.duplicate = draw.one_in(3) ? 0.1 : 0;
  links_.straggle = draw.one_in(4) ? 0.02 : 0;
  disk_time_ = draw.up_to(30ms);
  network.use_disks(disk_time_);
  if (draw.one_in(3)) clock_spread = draw.one_in(2) ? 8s : 50s;  // within `max_clock_lead`
  judge.clocks_differ = clock_spread != 0s;
  fills_disks = draw.one_in(2);
  options_.hello_max = 2s;
  if (draw.one_in(2)) options_.flush_bytes = 64 + draw.below(3'000);
  if (draw.one_in(2)) options_.chunk_bytes = 200 + draw.below(8'000);
  if (!draw.one_in(4)) options_.checkpoint_bytes = 500 + draw.below(10'000);
  if (draw.one_in(2)) options_.log_bytes = draw.below(draw.one_in(2) ? 5'000 : 40'000);
  if (!draw.one_in(4)) options_.max_origins = 32 + draw.below(32);  // so that nodes fold soon
  note("the nodes", "have limits",
       fmt::format("flush_bytes {}, chunk_bytes {}, log_bytes {}, max_origins {}", options_.flush_bytes,
                   options_.chunk_bytes, options_.log_bytes, options_.max_origins));
  for (const process& each : processes) draw_clock(each);
}

void cluster::vary() {
  vary_limits();
  named_ = !draw.one_in(4);
  if (draw.one_in(2)) options_.set_aside_bytes = 150'000 + draw.below(50'000);
  if (destroys && draw.one_in(6)) store_objects_ = 8;
  for (process& each : processes) {
    if (!destroys || draw.one_in(2)) merging_.insert(each.number);
    if (!each.lasting || each.number == 0) continue;
    each.opens = !draw.one_in(3);
    if (destroys && draw.one_in(6)) replace(each, false);
    network.set_behind_nat(each.number, each.number == 3 && draw.one_in(2));
  }
}

void cluster::draw_clock(const process& at) {
  const bool wrong = clock_spread != 0s && draw.one_in(2);
  const std::int64_t offset = wrong ? (draw.up_to(clock_spread) - clock_spread / 2) / 1ms : 0;
  network.clock_of(at.number).offset = offset;
  if (wrong) note(at.name, "has a wrong clock", fmt::format("by {} ms", offset));
}

void cluster::come_or_go() {
  process& at = job(draw.below(job_places));
  if (at.node != nullptr) return draw.one_in(5) ? kill(at) : shut_down(at);
  if (at.disk == 0 || (destroys && draw.one_in(3))) replace(at, draw.one_in(4));
  if (destroys && old_disk_ && draw.one_in(12)) put_back(at, *old_disk_);
  network.set_behind_nat(at.number, draw.one_in(4));
  draw_clock(at);
  if (draw.one_in(8)) isolate(at);
  start(at);
  if (draw.one_in(2)) catch_up(at);
  if (!draw.one_in(3)) run(1s, [&] { return at.node->caught_up(); });
}

void cluster::disturb() {
  process& at = any_lasting();
  if (at.node == nullptr) return start(at);
  switch (draw.below(14)) {
    case 0:
      return kill(at);
    case 1:
      return start(at);
    case 2:
      return shut_down(at);
    case 3:
    case 4: {
      const std::size_t other = draw.below(processes.size());
      note(at.name, "is cut off", "with " + processes[other].name);
      return network.cut({at.number, other});
    }
    case 5:
      note("the network", "loses frames");
      return lose_frames(0.1);
    case 6:
      if (at.disk != 0) old_disk_ = copy_disk(at);
      return;
    case 7:
      note("the nodes", "get the time to forget folded origins");
      run(40s);
      return;
    case 8:
      if (at.opens && !at.ending) overwrite(at);
      return;
    case 9:
      return fill_disk(at, fills_disks);
    case 10:
      return export_amid_faults(at);
    default:
      fill_disk(at, false);
      note("the network", "heals");
      return network.heal();
  }
}

void cluster::add_ballast(process& at, std::size_t bytes) {
  open(at, ballast_).apply({{"do", "set"}, {"key", ""}, {"value", std::string(bytes, '.')}}, now());
}

// Makes more updates than a node can set aside that does not know their type.
void cluster::overwrite(process& at) {
  note(at.name, "overwrites");
  const duration pause = 4ms + draw.up_to(40ms);
  for (int left = 50; left > 0; --left) {
    add_ballast(at, 4'000);
    run(pause);
  }
}

// Makes more objects than some nodes have room for, and erases them. These nodes forget some of the erasures.
void cluster::flood(process& at) {
  note(at.name, "makes too many objects");
  std::vector<std::string> rooms;
  while (rooms.size() < store_objects_) {
    rooms.push_back(fmt::format("room {}", judge.now()));
    handle(*at.node, kind::counter, rooms.back(), now()).apply({{"do", "add"}, {"by", 1}}, now());
  }
  write(at, subjects.front());
  run(2s);
  start(processes.at(1 + draw.below(lasting_ - 1)));
  for (int times = 0; times < 2; ++times) {
    for (const std::string& each : rooms) at.node->erase(each, now());
    run(3s);
  }
  settle();
}

void cluster::strike(const promise& said) {
  const copy spared = draw.any_of(said.of);
  const bool all_others = destroys && draw.one_in(2);
  note("a blow", all_others ? "destroys all copies but one" : "ends processes", std::to_string(spared));
  for (process& each : processes) {
    if (each.disk == spared) {
      check_disk(records_of(each), {}, spared);
      fill_disk(each, false);
      if (each.node != nullptr && !each.ending && draw.one_in(4)) export_from(each);
    }
    if (all_others && each.keeper() != spared) replace(each, each.lasting && each.disk != 0);
    if (each.memory != spared && draw.one_in(2)) kill(each);
  }
  const auto last = std::ranges::find(processes, spared, &process::keeper);
  if (!all_others || last == processes.end() || draw.one_in(2)) return;
  heal();
  retire(*last);
}

void cluster::retire(process& which) {
  const bool running = which.node != nullptr && !which.ending;
  running&& draw.one_in(4) ? switch_off(which) : shut_down(which);
  await_end(which);
  destroys ? replace(which, which.lasting && which.disk != 0) : kill(which);
}

void cluster::export_amid_faults(process& at) {
  if (at.disk == 0 || at.ending || network.disk_of(at.number).filled) return;
  if (const std::size_t most = most_copies(at); most != 0) {
    process& writer = any_lasting();
    if (writer.node != nullptr && writer.opens && !writer.ending) {
      write(writer, subjects.front());
      sync(writer, 1 + draw.below(most), 1s);
    }
  }
  export_from(at);
}

// Waits until the status says that nothing exists only at this node.
void cluster::switch_off(process& at) {
  const moment call = judge.now();
  if (at.disk != 0 && draw.one_in(2)) {
    start(at);  // a new process cannot tell the age of what it has loaded
  } else {
    run(1s);  // the status leaves out the updates of the last second
  }
  const bool safe = within(20s, [&] {
    at.node->begin_survey(now());
    run(250ms);
    return at.node->status(now()).objects_only_here == 0;
  });
  if (!safe) return;
  require(machine_of(at).size() < processes.size() || at.node->status(now()).objects == 0,
          "the status allows to switch the only machine off");
  note(at.name, "may be switched off");
  copies heirs = heirs_since(call, at, true);
  heirs.erase(at.disk);
  judge.confirm(at.memory, at.disk, call, {promise::held_by::some, heirs, false});
}

}  // namespace storm
