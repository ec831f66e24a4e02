// SPDX-License-Identifier: BSL-1.0
// Measures how nodes become equal when no log has what one of them lacks: the bytes and the time in the
// simulator, where a link has a given capacity, and how long a program waits meanwhile, on real nodes.
//
//     bench_anti_entropy [RUN...]      makes only the runs with these numbers, from 1
#include <fmt/format.h>
#include <sys/resource.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include <hearsay/crdt.hpp>
#include <hearsay/node.hpp>
#include <hearsay/sim.hpp>

#include "bench/pulse.hpp"

namespace {

using namespace std::chrono_literals;
namespace gossip = hearsay::gossip;
using hearsay::sim::cluster;
using numbers = hearsay::or_set<std::uint64_t>;
using prices = hearsay::lww_map<std::uint64_t, std::uint64_t>;
using stopwatch = std::chrono::steady_clock;

void row(std::string_view what, std::string_view figure, double found, std::string_view unit) {
  fmt::print("{:<58} {:<34} {:>9.2f} {}\n", what, figure, found, unit);
  std::fflush(stdout);
}

double seconds(auto time) { return std::chrono::duration<double>(time).count(); }

/// Two nodes whose logs are, by default, so short that they serve nobody.
struct pair : cluster {
  static gossip::options options(std::size_t log = 0) {
    return {.seeds = {name(0), name(1)}, .log_bytes = log};
  }
  explicit pair(const hearsay::sim::link& links, std::size_t log = 0) : cluster(1, links) {
    for (int i = 0; i < 2; ++i) add(options(log));
  }
  std::uint64_t copied() const {
    std::uint64_t sum = 0;
    for (const auto kind : {gossip::kind::offer, gossip::kind::fetch, gossip::kind::chunk})
      sum += totals().bytes_out[static_cast<std::size_t>(kind)];
    return sum;
  }
  std::uint64_t questions() const {
    return totals().frames_out[static_cast<std::size_t>(gossip::kind::fetch)];
  }
};

/// Cuts two equal nodes apart, changes one, and compares the bytes until they are equal with those of the
/// difference.
template <class T>
void differences(std::string_view what, const std::function<void(T&, hearsay::replica&)>& fill,
                 const std::function<void(T&, hearsay::replica&, std::uint64_t count)>& change) {
  for (const std::uint64_t count : {1U, 1'000U, 100'000U}) {
    pair nodes({.latency_min = 10ms, .latency_max = 10ms});
    auto here = nodes[0].open<T>("x"), there = nodes[1].open<T>("x");
    nodes[0].update(here, fill, nodes.now());
    if (!nodes.run_until(nodes.now() + 10min, [&] { return nodes.quiet(); })) fmt::print("not equal\n");
    nodes.run_for(30s);
    nodes.cut({0});
    std::size_t size = 0;
    nodes[0].update(
        here,
        [&](T& state, hearsay::replica& me) {
          T before = state;
          change(state, me, count);
          size = hearsay::wire::encode(before.absorb(state)).size();
        },
        nodes.now());
    nodes.run_for(1s);
    const auto bytes = nodes.copied(), asked = nodes.questions();
    nodes.heal();
    const auto begin = nodes.now();
    if (!nodes.run_until(begin + 10min, [&] { return nodes.equal(); })) fmt::print("not equal\n");
    const std::string name = fmt::format("{} {}", count, what);
    row(name, "bytes, times the difference",
        static_cast<double>(nodes.copied() - bytes) / static_cast<double>(size), "");
    row("", "bytes", static_cast<double>(nodes.copied() - bytes), "");
    row("", "questions", static_cast<double>(nodes.questions() - asked), "");
  }
}

constexpr std::uint64_t million = 1'000'000;

void set_differences() {
  const auto fill = [](numbers& all, hearsay::replica& me) {
    for (std::uint64_t i = 0; i < million; ++i) all.add(me, i);
  };
  differences<numbers>("new elements in a set of a million", fill,
                       [](auto& all, auto& me, std::uint64_t count) {
                         for (std::uint64_t i = 0; i < count; ++i) all.add(me, million + i);
                       });
  differences<numbers>("scattered elements removed from it", fill,
                       [](auto& all, auto& me, std::uint64_t count) {
                         for (std::uint64_t i = 0; i < count; ++i) all.remove(me, i * (million / count));
                       });
}

void map_differences() {
  differences<prices>(
      "scattered keys written in a map of a million",
      [](prices& all, hearsay::replica& me) {
        for (std::uint64_t i = 0; i < million; ++i) all.put(me, i, i);
      },
      [](auto& all, auto& me, std::uint64_t count) {
        for (std::uint64_t i = 0; i < count; ++i) all.put(me, i * (million / count), 1);
      });
}

void hash_differences() {
  const auto add = [](std::uint64_t first) {
    return [first](auto& all, auto& me, std::uint64_t count = million) {
      for (std::uint64_t i = 0; i < count; ++i) all.add(me, fmt::format("{:032}", first + i));
    };
  };
  differences<hearsay::g_set<std::string>>("new strings in a g_set of a million", add(0), add(million));
}

void many_objects() {
  pair nodes({.latency_min = 25ms, .latency_max = 25ms});
  for (int i = 0; i < 10'000; ++i) {
    nodes[0].update(
        nodes[0].open<numbers>("object " + std::to_string(i)), [](auto& all, auto& me) { all.add(me, 1); },
        nodes.now());
  }
  const auto begin = nodes.now();
  nodes.restart(1, pair::options());
  nodes.run_until(begin + 30min, [&] { return nodes.quiet(); });
  row("a new node copies 10,000 objects, 50 ms away", "time", seconds(nodes.now() - begin), "s");
}

/// A node that has `common` elements copies `fresh` others, while its peer writes.
void copy(std::string_view what, std::uint64_t common, std::uint64_t fresh) {
  constexpr std::uint64_t rate = 12'500'000;  // bytes a second
  pair nodes({.latency_min = 5ms, .latency_max = 5ms, .bytes_per_second = rate, .queue_bytes = 64 << 20},
             1 << 20);
  auto here = nodes[0].open<numbers>("x"), there = nodes[1].open<numbers>("x");
  const auto add = [&](std::uint64_t first, std::uint64_t count) {
    nodes[0].update(
        here,
        [&](numbers& all, hearsay::replica& me) {
          for (std::uint64_t i = first; i < first + count; ++i) all.add(me, i * 0x9e3779b97f4a7c15);
        },
        nodes.now());
    nodes.run_for(5s);
    return here->read([](const numbers& all) { return hearsay::wire::encode(all).size(); });
  };
  const std::size_t before = add(0, common);
  nodes.cut({1});
  const std::size_t size = add(common, fresh) - before;
  nodes.heal();
  const auto begin = nodes.now();
  std::uint64_t next = 1;
  const auto equal = [&] {
    while (nodes.now() - begin > next * 1ms)
      nodes[0].update(
          here, [&](auto& all, auto& me) { all.add(me, next++); }, nodes.now());
    return there->read([](const auto& all) { return all.size(); }) + 1000 >
           here->read([](const auto& all) { return all.size(); });
  };
  nodes.run_until(begin + 10min, equal);
  const double least = static_cast<double>(size) / static_cast<double>(rate);
  row(what, "time, times that of the bytes", seconds(nodes.now() - begin) / least, "");
}

void copies() {
  copy("a new node copies 5M elements, 1000 writes a second", 0, 5 * million);
  copy("a node returns to 3M new of 3.5M, 1000 writes a second", million / 2, 3 * million);
}

hearsay::node_options member(const std::vector<std::string>& seeds = {}) {
  hearsay::node_options options{.listen = "tcp://127.0.0.1:*", .seeds = seeds};
  options.log = [](std::string_view) {};
  options.gossip.members.emplace();
  options.gossip.log_bytes = 1 << 20;
  return options;
}

/// Updates and reads an object until `over`. Returns the longest time that one took.
double longest_use(const std::atomic<bool>& over, hearsay::shared<numbers> object) {
  double longest = 0;
  for (std::uint64_t i = 0; !over; ++i) {
    const auto begin = stopwatch::now();
    object.update([&](auto& all, auto& me) { all.add(me, i); });
    longest = std::max(longest, seconds(stopwatch::now() - begin) * 1000);
    std::this_thread::sleep_for(1ms);
  }
  return longest;
}

/// The most bytes that the process has had.
double peak_memory() {
  rusage used{};
  getrusage(RUSAGE_SELF, &used);
  return static_cast<double>(used.ru_maxrss) * 1024;
}

void real_new_node() {
  constexpr std::string_view what = "a new node copies 5M elements, on loopback";
  hearsay::node a(member());
  auto set = a.open<numbers>("set");
  for (std::uint64_t i = 0; i < 5 * million;) {
    set.update([&](auto& all, auto& me) {
      for (int n = 0; n < 1000; ++n, ++i) all.add(me, i << 20);
    });
  }
  std::atomic<bool> over = false;
  const double state = peak_memory();
  double longest = 0;
  std::thread user([&] { longest = longest_use(over, set); });
  const auto begin = stopwatch::now();
  hearsay::node b(member({a.endpoint()}));
  auto copy = b.open<numbers>("set");
  bench::pulse beats(a, b);
  while (copy.size() < 5 * million && stopwatch::now() < begin + 5min) std::this_thread::sleep_for(10ms);
  row(what, "time", seconds(stopwatch::now() - begin), "s");
  over = true;
  user.join();
  row("", "longest update at the old node", longest, "ms");
  auto found = beats.end();
  row("", "update of another object, p99", found.quantile(0.99), "ms");
  row("", "the slowest one", found.most(), "ms");
  row("", "memory beside both states", (peak_memory() - 2 * state) / (1 << 20), "MiB");
  bench::pulse idle(b, a, "idle pulse");
  std::this_thread::sleep_for(3s);
  row("", "an update without a copy, p99", idle.end().quantile(0.99), "ms");
}

/// Both nodes walk through all entries for each question, since the order of a map is not that of its stamps.
void real_large_map() {
  auto options = member();
  options.gossip.log_bytes = 20'000;
  hearsay::node a(options);
  auto here = a.open<prices>("map");
  const auto put = [&](std::uint64_t first, std::uint64_t end) {
    for (std::uint64_t i = first; i < end;) {
      here.update([&](auto& all, auto& me) {
        for (int n = 0; n < 1000; ++n, ++i) all.put(me, i, i);
      });
    }
  };
  put(0, 5 * million);
  hearsay::node b(member({a.endpoint()}));
  auto there = b.open<prices>("map");
  auto await_comparison = [&, done = std::uint64_t{0}]() mutable {
    while (b.stats().gossip.transfers == done || there.size() != here.size())
      std::this_thread::sleep_for(10ms);
    done = b.stats().gossip.transfers;
  };
  await_comparison();
  b.set_online(false);
  put(5 * million, 5 * million + 10'000);
  std::this_thread::sleep_for(100ms);
  const auto begin = stopwatch::now();
  const auto offers = [&] {
    return b.stats().gossip.frames_in[static_cast<std::size_t>(gossip::kind::offer)];
  };
  const auto before = offers();
  b.set_online(true);
  while (offers() == before) std::this_thread::sleep_for(1ms);  // until both are connected
  bench::pulse beats(b, a);
  await_comparison();
  row("a node returns to 10,000 new keys in a map of 5M", "time", seconds(stopwatch::now() - begin), "s");
  row("", "slowest update of another object", beats.end().most(), "ms");
}

void two_writers() {
  hearsay::node a(member()), b(member({a.endpoint()}));
  auto here = a.open<hearsay::or_set<std::string>>("set"),
       there = b.open<hearsay::or_set<std::string>>("set");
  b.set_online(false);
  for (std::uint64_t i = 0; i < 3 * million; ++i)
    (i % 2 == 0 ? here : there).update([&](auto& all, auto& me) { all.add(me, std::to_string(i)); });
  b.set_online(true);
  const auto begin = stopwatch::now();
  const auto equal = [&] {
    return a.stats().versions_hash == b.stats().versions_hash && here.size() == there.size();
  };
  while (!equal() && stopwatch::now() < begin + 5min) std::this_thread::sleep_for(10ms);
  row("two writers of a set are 3M strings apart", "time until they are equal",
      seconds(stopwatch::now() - begin), "s");
}

}  // namespace

int main(int count, char** words) {
  std::set<int> wanted;
  for (int i = 1; i < count; ++i) wanted.insert(std::atoi(words[i]));
  int number = 0;
  for (const auto run : {real_new_node, set_differences, map_differences, many_objects, copies, two_writers,
                         hash_differences, real_large_map}) {
    if (++number; wanted.empty() || wanted.contains(number)) run();
  }
}
