// SPDX-License-Identifier: BSL-1.0
#include "oracle_plan.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <initializer_list>

#include <hearsay/sim/cluster.hpp>

namespace hearsay::sim::detail {
namespace {

template <class T>
T one_of(std::mt19937_64& random, std::initializer_list<T> values) {
  return values.begin()[random() % values.size()];
}

}  // namespace

using namespace std::chrono_literals;

plan::plan(std::mt19937_64& random, const oracle_options& allowed, const std::vector<subject>& all) {
  using std::chrono::milliseconds;
  const auto below = [&](std::size_t n) { return static_cast<std::size_t>(random() % n); };
  const auto up_to = [&](milliseconds most) {
    return milliseconds(random() % (static_cast<std::uint64_t>(most.count()) + 1));
  };
  constexpr milliseconds year = 365 * 24h;

  for (const std::size_t count = std::min<std::size_t>(all.size(), 2 + below(2)); objects.size() < count;) {
    const subject* const next = &all[below(all.size())];
    if (std::ranges::find(objects, next) == objects.end()) objects.push_back(next);
  }
  nodes = one_of<std::size_t>(random, {3, 3, 3, 4, 4, 5});
  links = {.latency_max = 1ms + up_to(30ms),
           .loss = one_of(random, {0.0, 0.0, 0.02, 0.1}),
           .duplicate = one_of(random, {0.0, 0.05}),
           .straggle = one_of(random, {0.0, 0.0, 0.01}),
           .bytes_per_second = one_of<std::uint64_t>(random, {0, 0, 200'000})};
  disks = below(4) != 0;
  disk_latency = up_to(30ms);

  actions = 30 + below(40);
  most_changes =
      std::min(allowed.most_changes, one_of<std::size_t>(random, {3, 10, 30, 30, 30, 100, 100, 1000}));
  most_changes = std::max<std::size_t>(most_changes, 1);
  keys = std::max<std::uint64_t>(5, below(3) == 0 ? most_changes / 4 : most_changes);
  text_bytes = one_of<std::size_t>(random, {4, 20, most_changes > 100 ? 40U : 200U});
  lifetimes = {0ms, 1ms + up_to(5s), 1ms + up_to(2min), 30min, 30min, 4h, 48h};
  if (const milliseconds one = lifetimes[1 + below(6)]; below(2) == 0 || !allowed.mixed_deadlines)
    lifetimes = {one};
  read_every = one_of<std::uint64_t>(random, {1, 1, 5, 50});

  // Each draw comes first, so that an option changes no other setting.
  listeners = below(2) == 0 && allowed.listeners;
  crashes = below(4) != 0 && allowed.crashes;
  busy_objects = below(2) == 0 && allowed.busy_objects;
  erases = below(4) == 0 && allowed.erases;
  if (const auto error = one_of<milliseconds>(random, {10s, 100s, 2h, 2h, year});
      below(3) == 0 && allowed.wrong_clocks)
    clock_error = error;

  for (std::size_t i = 0; i < nodes; ++i) options.seeds.push_back(cluster::name(i));
  options.fanout = static_cast<unsigned>(1 + below(2));
  options.hello_max = 2s;
  options.repair_merges = false;  // the judge accepts only what updates have written
  options.round_max = one_of<duration>(random, {1s, 3s});
  options.audit_interval = one_of<duration>(random, {1s, 5s});
  options.checkpoint_bytes = one_of<std::size_t>(random, {500 + below(2'000), 500 + below(20'000), 4 << 20});
  gossip::options small = options;
  small.wire.frame_bytes = one_of<std::size_t>(random, {1'500, 1'500 + below(3'000), 64'000});
  const std::size_t room = small.wire.frame_bytes / 4;
  small.flush_bytes = 40 + below(below(2) == 0 ? 200 : room - 40);
  small.chunk_bytes = 60 + below(below(2) == 0 ? 300 : room);
  small.log_bytes =
      one_of<std::size_t>(random, {0, below(3'000), below(30'000), small.log_bytes, small.log_bytes});
  if (below(5) == 0) small.set_aside_bytes = 1'000 + below(30'000);
  if (below(3) == 0) small.update_bytes = 2'000 + below(below(4) == 0 ? 20'000 : 500'000);
  if (!std::ranges::all_of(objects, &subject::divisible)) small.update_bytes = options.update_bytes;
  if (below(8) != 0 && allowed.small_limits) options = small;
  if (below(3) == 0 && allowed.members) options.members.emplace().probe_interval = 3s;
  absences = actions % 3 != 0 && allowed.absences;
  if (actions % 4 == 0 && allowed.networks) behind_nat = nodes > 3 ? 2 : 1;
  moves = actions % 4 == 1 && allowed.networks;
  if (actions % 2 == 0 && allowed.small_limits) options.max_origins = 23;  // nodes fold two origins already
}

std::string plan::describe() const {
  const auto ms = [](duration span) {
    return std::chrono::duration_cast<std::chrono::milliseconds>(span).count();
  };
  std::string names;
  for (const subject* each : objects) names += " '" + each->name + "'";
  return fmt::format(
      "{} nodes, members {}, disks {} ({} ms), objects{}\n"
      "  most_changes {}, keys {}, text_bytes {}, read_every {}, listeners {}, absences {}, behind_nat {}, "
      "moves {}\n"
      "  frame_bytes {}, flush_bytes {}, chunk_bytes {}, log_bytes {}, checkpoint_bytes {}, set_aside_bytes "
      "{}, update_bytes {}\n"
      "  latency {} ms, loss {}, bytes_per_second {}, round_max {} ms, audit_interval {} ms",
      nodes, options.members.has_value(), disks, ms(disk_latency), names, most_changes, keys, text_bytes,
      read_every, listeners, absences, behind_nat, moves, options.wire.frame_bytes, options.flush_bytes,
      options.chunk_bytes, options.log_bytes, options.checkpoint_bytes, options.set_aside_bytes,
      options.update_bytes, ms(links.latency_max), links.loss, links.bytes_per_second, ms(options.round_max),
      ms(options.audit_interval));
}

}  // namespace hearsay::sim::detail
