// SPDX-License-Identifier: BSL-1.0
//
// The mistakes of an operator who drops or restores an object: at a machine that is cut off, or whose clock
// is wrong.
#include <fmt/format.h>

#include "tests/storm/cluster.hpp"

namespace storm {

process& cluster::start_user(process& at) {
  start(at);
  require(run(15min, [&] { return at.opens; }), at.name + " cannot start");
  return at;
}

// The erasure arrives after minutes, in which the other machines have confirmed a write.
void cluster::erase_late() {
  if (lasting_ == 1 || !named_) return;
  process& writer = console();
  process& eraser = start_user(job(1));
  subject& which = subjects.at(draw.below(subjects.size()));
  settle();

  // The command `restore` must not trust the confirmations that the node has just got.
  network.cut(machine_of(eraser));
  const auto voters = eraser.node->count_all_voters(now());
  require(!run(5s, [&] { return voters->enough; }), "a restore begins at a node that is cut off");
  note(eraser.name, "refuses a restore");
  const bool restores = draw.one_in(2) && import(eraser, which, *export_, true) != 0;
  if (!restores) drop(eraser, which);
  sync(eraser, 1);
  run(2min + draw.up_to(2min));

  const view before = read(writer, which);
  write(writer, which);
  view added;
  std::ranges::set_difference(read(writer, which), before, std::inserter(added, added.end()));
  require(sync(writer, 1).has_value(), "a write does not reach its disk");
  process& keeper = processes.front();
  if (draw.one_in(2)) kill(writer);
  if (draw.one_in(2)) start(keeper);

  std::optional<backup> file;
  network.disk_of(keeper.number).on_rollback = [&](const gossip::object_key& key) {
    if (key.name == which.name) file = copy_disk(keeper);
  };
  settle();
  network.disk_of(keeper.number).on_rollback = nullptr;
  if (std::ranges::includes(read(console(), which), added)) return;
  require(file && std::ranges::includes(view_in(*file, which), added),
          "a late erasure has destroyed a write that is in no rollback file");
  note("the operator", "imports a rollback file");
  import(console(), which, *file, restores);
  settle();
}

// Two members leave for now, and start again behind a partition. They confirm writes as a majority.
void cluster::restore_beside_paused_members() {
  process &one = processes.front(), &other = processes.at(1), &eraser = processes.at(2);
  settle();
  for (process* each : {&one, &other}) {
    leave(*each);
    await_end(*each);
  }
  network.cut({one.number, other.number});
  start(one);
  start(other);
  write(one, subjects.front());
  if (sync(one, majority) && !has_left_for_good(one) && !has_left_for_good(other)) {
    const auto voters = eraser.node->count_all_voters(now());
    require(!run(5s, [&] { return voters->enough; }), "a restore begins beside another majority");
    note(eraser.name, "waits for paused members");
    export_from(eraser);
  }
  settle();
}

// A machine drops an object while it is cut off and fast. The others restore the object within that lead,
// from a backup that the machine has made before the drop, or after it.
void cluster::restore_after_fast_drop() {
  constexpr duration error = 4min;
  process &restorer = processes.front(), &old = processes.at(2);
  if (!restorer.opens || !old.opens) return;
  const subject orders{"", fmt::format("orders {}", now() / 1ms), make_workload("map")};
  const auto put = [&](process& at, const char* key) {
    open(at, orders).apply({{"do", "set"}, {"key", key}, {"value", ""}}, now());
    require(sync(at, 1).has_value(), "a write does not reach its disk");
  };
  const auto restart_old = [&](duration by) {
    kill(old);
    network.clock_of(old.number).offset += by / 1ms;
    start(old);
  };
  settle();
  put(old, "first");
  backup file = copy_disk(old);
  restart_old(error);
  run(draw.up_to(5s));
  isolate(old);
  old.node->erase(orders.name, now());
  require(sync(old, 1).has_value(), "a drop does not reach its disk");
  restart_old(-error);
  put(old, "second");
  const bool knows_drop = draw.one_in(2);
  if (knows_drop) file = copy_disk(old);

  note(restorer.name, "restores after a fast drop");
  import(restorer, orders, file, true);
  put(restorer, "confirmed");
  bool has_file = false;
  network.disk_of(restorer.number).on_rollback = [&](const gossip::object_key& key) {
    has_file |= key.name == orders.name;
  };
  heal();
  run(error + 1min);
  network.disk_of(restorer.number).on_rollback = nullptr;
  require(open(restorer, orders).value().contains("confirmed") || (has_file && !knows_drop),
          "a drop with a fast clock has destroyed a write after a restore");
  settle();
}

// Two machines confirm a drop, and one of them is replaced. It copies slowly from the third one, which has
// missed the drop.
void cluster::write_beside_new_member() {
  process &eraser = processes.front(), &witness = processes.at(1), &writer = processes.at(2);
  if (!eraser.opens || !writer.opens) return;
  const subject orders{"", fmt::format("orders {}", now() / 1ms), make_workload("map")};
  constexpr std::size_t bytes = 60'000;
  add_ballast(writer, bytes);
  open(writer, orders);
  settle();
  for (process& each : processes) {
    if (!each.lasting) kill(each);
  }
  isolate(writer);
  eraser.node->erase(orders.name, now());
  // Dead jobs with disks can keep the two from being a majority.
  if (sync(eraser, majority)) {
    note(writer.name, "writes beside a new member");
    replace(eraser);
    isolate(witness);
    network.set({.bytes_per_second = bytes / 10});
    start(eraser);
    run(draw.up_to(3s));
    open(writer, orders).apply({{"do", "set"}, {"key", "late"}, {"value", ""}}, now());
    const bool is_confirmed = sync(writer, majority, 3s).has_value();
    require(!is_confirmed || eraser.node->caught_up(),
            "a new member confirms a write that a drop will erase");
  }
  heal();
  add_ballast(writer, 0);  // a node without users may have no room for it beside the workloads
  settle();
}

// When that process has ended, new ones have to write as if nothing had happened.
void cluster::erase_with_wrong_clock(const std::function<void()>& meanwhile) {
  constexpr std::array<duration, 5> errors{-24h, -1h, 1h, 24h, 365 * 24h};
  subject& which = subjects.at(draw.below(subjects.size()));
  process& at = start_user(job(1));
  settle();
  const std::int64_t error = draw.any_of(errors) / 1ms;
  note(at.name, "erases with a wrong clock", fmt::format("by {} ms", error));
  network.clock_of(at.number).offset += error;
  drop(at, which);
  shut_down(at);
  await_end(at);
  network.clock_of(at.number).offset -= error;
  replace(at, false);
  run(1s + clock_spread);

  const gossip::wait_start begun = start_user(at).node->start_wait(now());
  write(at, which);
  run(5s);
  require(!has_discarded(at, begun), "a wrong clock discards the write of a later process");
  meanwhile();
}

}  // namespace storm
