// SPDX-License-Identifier: BSL-1.0
//
// Machines whose clocks are off by minutes, so that entries with a TTL end early, and writes have to wait.
#include <fmt/format.h>

#include "tests/storm/cluster.hpp"

namespace storm {

// The entry is in no subject, since the judge knows no time at which a write may go.
void cluster::run_with_fast_clock() {
  constexpr duration ttl = 15min, error = 16min;
  if (lasting_ == 1 || !named_ || store_objects_ < options_.max_objects) return;
  const subject sessions{"", "sessions", make_workload("expiring_map")};
  process& fast = processes.front();
  process& writer = start_user(job(1));
  for (process& each : processes) {
    if (each.node == nullptr && machine_of(fast).contains(each.number)) start_user(each);
  }
  settle();
  const auto log_in = [&](const char* user) {
    open(writer, sessions)
        .apply({{"do", "set"}, {"key", user}, {"value", ""}, {"lifetime", ttl / 1ms}}, now());
  };
  const auto set_clock = [&](duration by) {
    for (const std::size_t each : machine_of(fast)) network.clock_of(each).offset += by / 1ms;
  };
  open(fast, sessions);
  log_in("ann");
  note(fast.name, "has a fast clock");
  process& beside = job(0);
  const bool has_job = has_three_disks() && draw.one_in(2);
  if (has_job) {  // at first, the two reach nobody else
    note(fast.name, "has a job with its fast clock");
    run(5s);
    replace(beside, false);
    network.cut({fast.number, beside.number});
    start(beside);
    network.clock_of(beside.number).offset = network.clock_of(fast.number).offset + error / 1ms;
  }
  set_clock(error);
  if (has_job) run(3min), heal();
  run(2min);
  const std::string key = fmt::format("early {}", now() / 1ms);
  open(fast, ballast_).apply({{"do", "set"}, {"key", key}, {"value", ""}}, now());
  run(1min + 30s);

  require(!open(writer, ballast_).value().contains(key), "a process shows a write from the future");
  require(open(writer, sessions).value().contains("ann"), "a fast clock ends an entry on another machine");
  log_in("bob");
  const std::optional<promise> said = sync(writer, lasting_, 5s);
  require(!said || !said->of.contains(fast.keeper()), "sync counts a node that has dropped the entry");
  if (fast.disk != 0) require(!export_from(fast), "an export passes for whole without the entries");
  if (has_job) kill(beside), network.clock_of(beside.number).offset = 0;
  set_clock(-error);
  run(error + 2min);  // until its stamps are in the past
  settle();
}

// A new member copies a map in which one write is ahead of its clock, and one key was erased a day ago. Its
// source goes down, and a member returns that has missed both changes.
void cluster::copy_beside_early_write() {
  process &source = processes.front(), &copier = processes.at(1), &away = processes.at(2);
  if (options_.log_bytes > 40'000 || !source.opens || !copier.opens || !away.opens) return;
  const duration error = 8min + draw.up_to(4min);
  const bool is_slow = draw.one_in(2);
  const auto set = [&](process& at, const char* key, const json& value) {
    open(at, ballast_).apply({{"do", "set"}, {"key", key}, {"value", value}}, now());
  };
  const auto price = [&](process& at) { return open(at, ballast_).value().value("price", ""); };
  set(source, "sold", ""), set(source, "price", "old");
  settle();
  for (process& each : processes) {
    if (&each == &away || !each.lasting) kill(each);
  }
  set(source, "sold", nullptr);
  run(1min);
  network.sleep_for(30h);
  std::int64_t& clock = network.clock_of(copier.number).offset;
  const std::int64_t right = clock;
  if (!is_slow) clock += error / 1ms;
  run(3min);
  set(copier, "price", "new");
  require(sync(copier, 2, 1min).has_value(), "a write beside a wrong clock gets no copy");
  for (const std::size_t bytes : {options_.log_bytes, options_.log_bytes, std::size_t{0}})
    add_ballast(source, bytes), run(2s);

  note(copier.name, is_slow ? "copies with a slow clock" : "copies an early write");
  replace(copier);
  clock = is_slow ? right - error / 1ms : right;
  start(copier);
  if (draw.one_in(2)) open(copier, ballast_);
  const bool restarts = draw.one_in(2);
  run(3min, [&] { return !restarts && copier.node->stats().transfers != 0; });
  kill(source);
  if (restarts) start(copier);
  open(copier, ballast_);
  start(away);
  open(away, ballast_);
  run(2min);
  for (process* const each : {&copier, &away})
    require(!open(*each, ballast_).value().contains("sold"), each->name + " shows an erased key again");
  require(price(away) == (is_slow ? "new" : "old"), "a value goes before the write that has replaced it");
  clock = right;
  run(error);
  for (process* const each : {&copier, &away})
    require(price(*each) == "new", each->name + " lacks a confirmed write that had to wait");
  settle();
}

}  // namespace storm
