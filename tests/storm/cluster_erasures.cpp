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
