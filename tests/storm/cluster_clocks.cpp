// SPDX-License-Identifier: BSL-1.0
//
// A machine whose clock is so far ahead that it ends entries with a TTL which the others still have.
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

}  // namespace storm
