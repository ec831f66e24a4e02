// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <sys/resource.h>

#include <chrono>
#include <cstddef>
#include <string>
#include <thread>
#include <vector>

#include "bench/production/traffic.hpp"

/// What two nodes in this process do for small updates, and while they have none.
namespace bench {

/// Two nodes with a secret, disks and members.
struct local_nodes {
  hearsay::node_options options(const std::string& name, std::vector<std::string> seeds) const {
    hearsay::node_options all;
    all.seeds = std::move(seeds);
    all.secret = secret;
    all.data_dir = folder.path() + '/' + name;
    all.name = name;
    all.gossip.max_objects = 200'000;
    return all;
  }

  const testing::folder folder;
  const std::string secret = hearsay::key_pair().secret();
  hearsay::node writer{options("writer", {})}, peer{options("peer", {writer.endpoint()})};
};

/// For each update, of both nodes together.
struct events {
  double frames = 0, bytes = 0;
  double sleeps = 0;  ///< how often a thread blocks, also the writer between two updates
};

/// Changes ten bytes fifty times a second.
inline events small_updates(bool confirmed) {
  constexpr std::size_t count = 400;
  local_nodes both;
  auto here = both.writer.open<strings>("map"), there = both.peer.open<strings>("map");
  await([&] { return both.writer.members().size() == 2; });
  const auto write = [&](std::size_t i, bool waits) {
    here.update([&](strings& all, auto& me) { all.put(me, "key", value_of(i)); });
    if (waits && !both.writer.sync(2, std::chrono::seconds(5)).enough)
      throw std::runtime_error("sync(2) has failed");
  };
  const auto totals = [&] {
    const auto first = both.writer.stats().transport, second = both.peer.stats().transport;
    rusage used{};
    ::getrusage(RUSAGE_SELF, &used);
    return events{static_cast<double>(first.frames_sent + second.frames_sent),
                  static_cast<double>(first.bytes_sent + second.bytes_sent),
                  static_cast<double>(used.ru_nvcsw)};
  };
  // Until the log of SQLite has its full size, each commit also waits for the journal of the file system.
  for (std::size_t i = 0; i < 1000; ++i) write(i, true);
  const events before = totals();
  for (std::size_t i = 0; i < count; ++i, std::this_thread::sleep_for(std::chrono::milliseconds(20)))
    write(i, confirmed);
  const events after = totals();
  return {(after.frames - before.frames) / count, (after.bytes - before.bytes) / count,
          (after.sleeps - before.sleeps) / count};
}

/// The share of a core that both nodes take while nobody uses their 100,000 objects.
inline double idle_objects() {
  constexpr auto time = std::chrono::minutes(5);  // the pause between their audits
  local_nodes both;
  std::vector<hearsay::shared<hearsay::g_counter>> all;
  for (int i = 0; i < 100'000; ++i) {
    all.push_back(both.peer.open<hearsay::g_counter>(std::to_string(i)));
    all.push_back(both.writer.open<hearsay::g_counter>(std::to_string(i)));
    all.back().update([](auto& counter, auto& me) { counter.increment(me); });
  }
  await([&] { return all[all.size() - 2].value() == 1; });
  std::this_thread::sleep_for(std::chrono::seconds(30));  // for the checkpoints, and the first audits
  const double before = processor_time({::getpid()});
  std::this_thread::sleep_for(time);
  return (processor_time({::getpid()}) - before) / std::chrono::duration<double, std::micro>(time).count();
}

}  // namespace bench
