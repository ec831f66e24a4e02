// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <functional>
#include <stop_token>
#include <string>
#include <thread>

#include "bench/production/services.hpp"
#include "bench/production/traffic.hpp"
#include "bench/pulse.hpp"

/// Measurements of how long one use of a large object delays the others, in milliseconds.
namespace bench {

/// Repeats a call every millisecond, and finds the longest time that it takes.
class prober {
 public:
  explicit prober(std::function<void()> call)
      : thread_([this, call = std::move(call)](const std::stop_token& stop) {
          for (; !stop.stop_requested(); std::this_thread::sleep_for(std::chrono::milliseconds(1)))
            longest_ = std::max(longest_, milliseconds(time_of(call)));
        }) {}
  double end() {
    thread_ = {};
    return longest_;
  }

 private:
  double longest_ = 0;
  std::jthread thread_;
};

/// A call, and the longest time of the calls of other threads meanwhile.
struct delays {
  double call = 0, get = 0, update = 0;
};
inline delays beside(hearsay::shared<strings> map, const std::function<void()>& call) {
  prober getting([&] { static_cast<void>(map.get("key:1")); });
  prober updating([&] { map.update([](strings& all, auto& me) { all.put(me, "key:2", "value"); }); });
  const double took = milliseconds(time_of(call));
  return {took, getting.end(), updating.end()};
}

struct large_object {
  double open = 0, others = 0;  ///< the first `open`, and an update of another object from a peer meanwhile
  double open_again = 0;
  delays watch{}, keys{}, reads{};
};
/// A node restarts with two million saved keys.
inline large_object use_large_object() {
  constexpr std::size_t size = 2'000'000;
  const testing::folder folder;
  const std::string secret = hearsay::key_pair().secret();
  const auto options = [&](const std::string& name) {
    hearsay::node_options all;
    all.name = name;
    all.secret = secret;
    all.data_dir = folder.path() + '/' + name;
    all.log = [](std::string_view) {};
    return all;
  };
  {
    hearsay::node before(options("large"));
    auto map = before.open<strings>("map");
    for (std::size_t i = 0; i < size; ++i)
      map.update([&](strings& all, auto& me) { all.put(me, fmt::format("key:{}", i), "value"); });
  }
  // The peer has no disk, so that its own checkpoints do not count as waits.
  auto in_memory = options("peer");
  in_memory.data_dir.clear();
  hearsay::node node(options("large")), peer(in_memory);
  const auto copy = peer.open<strings>("map");
  peer.add_peer(node.endpoint());
  if (!peer.catch_up(std::chrono::minutes(1))) throw std::runtime_error("the peer has not caught up");
  await([] {  // the peer goes on merging batches that its copy already contains
    const double before = processor_time({::getpid()});
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
    return processor_time({::getpid()}) - before < 10'000;
  });

  large_object found;
  pulse other(peer, node);
  found.open = milliseconds(time_of([&] { node.open<strings>("map"); }));
  found.others = other.end().most();
  constexpr int again = 10'000;
  found.open_again = milliseconds(time_of([&] {
                       for (int i = 0; i < again; ++i) node.open<strings>("map");
                     })) /
                     again;

  auto map = node.open<strings>("map");
  if (map.size() != size) throw std::runtime_error("the map lacks keys");
  found.watch = beside(map, [&] {
    std::atomic<bool> called = false;
    const auto watching = map.watch([&](const auto&) { called = true; });
    await([&] { return called.load(); });
  });
  found.keys = beside(map, [&] { static_cast<void>(map.keys("key:12345")); });
  found.reads = beside(map, [&] {
    for (int i = 0; i < 5; ++i)
      map.read([](const strings&) { std::this_thread::sleep_for(std::chrono::milliseconds(200)); });
  });
  return found;
}

}  // namespace bench
