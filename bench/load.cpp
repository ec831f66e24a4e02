// SPDX-License-Identifier: BSL-1.0
// Measures real nodes on loopback while objects are used without a pause.
//
//     bench_load [RUN...]      makes only the runs with these numbers, from 1
#include <fmt/format.h>

#include <atomic>
#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include <hearsay/crdt.hpp>
#include <hearsay/node.hpp>

#include "bench/pulse.hpp"
#include "examples/rate_limiter/limiter.hpp"

namespace {

using namespace std::chrono_literals;
using numbers = hearsay::or_set<std::uint64_t>;
using stopwatch = std::chrono::steady_clock;

constexpr auto duration = 10s;

hearsay::node_options member(const std::vector<std::string>& seeds = {}) {
  hearsay::node_options options{.listen = "tcp://127.0.0.1:*", .seeds = seeds};
  options.log = [](std::string_view) {};
  options.gossip.members.emplace();
  return options;
}

double milliseconds_since(stopwatch::time_point start) {
  return std::chrono::duration<double, std::milli>(stopwatch::now() - start).count();
}

void row(std::string_view load, std::string_view what, double found, std::string_view unit) {
  fmt::print("{:<46} {:<44} {:>9.0f} {}\n", load, what, found, unit);
  std::fflush(stdout);
}

void print(std::string_view load, bench::times found) {
  row(load, "update of another object, p99", found.quantile(0.99), "ms");
  row("", "the slowest one", found.most(), "ms");
}

/// Adds different numbers until `over`. Returns how many.
std::uint64_t add_until(const std::atomic<bool>& over, hearsay::shared<numbers> to, std::uint64_t first) {
  std::uint64_t next = first;
  while (!over) to.update([&](auto& set, auto& me) { set.add(me, next++); });
  return next - first;
}

void slow_read() {
  hearsay::node a(member()), b(member({a.endpoint()}));
  auto set = b.open<numbers>("set"), same = a.open<numbers>("set");
  bench::pulse beats(a, b);
  set.read([&](const auto&) {
    for (const auto end = stopwatch::now() + duration; stopwatch::now() < end;
         std::this_thread::sleep_for(10ms))
      same.update([](auto& all, auto& me) { all.add(me, 1); });
    return 0;
  });
  print("an object is read for 10 s", beats.end());
}

void two_writers() {
  hearsay::node a(member()), b(member({a.endpoint()}));
  std::atomic<bool> over = false;
  std::thread one([&] { add_until(over, a.open<numbers>("set"), 0); });
  std::thread other([&] { add_until(over, b.open<numbers>("set"), std::uint64_t{1} << 32); });
  bench::pulse beats(a, b);
  std::this_thread::sleep_for(duration);
  over = true;
  one.join();
  other.join();
  print("two nodes add to one set without a pause", beats.end());
}

void five_writers() {
  constexpr std::string_view load = "five nodes add to one set as fast as they can";
  hearsay::node first(member());
  std::vector<std::unique_ptr<hearsay::node>> others;
  for (int i = 0; i < 4; ++i) others.push_back(std::make_unique<hearsay::node>(member({first.endpoint()})));
  std::vector<hearsay::shared<numbers>> sets{first.open<numbers>("set")};
  for (auto& each : others) sets.push_back(each->open<numbers>("set"));
  std::atomic<bool> over = false;
  std::atomic<std::uint64_t> added = 0;
  std::vector<std::thread> writers;
  for (std::uint64_t i = 0; i < sets.size(); ++i)
    writers.emplace_back([&, i] { added += add_until(over, sets[i], i << 40); });
  bench::times lags;
  for (const auto end = stopwatch::now() + duration; stopwatch::now() < end; ++added) {
    const auto begin = stopwatch::now();
    const std::uint64_t mark = ~lags.all.size();
    sets[mark % sets.size()].update([&](auto& set, auto& me) { set.add(me, mark); });
    for (const auto& each : sets) {
      while (!each.contains(mark)) std::this_thread::sleep_for(5ms);
    }
    lags.all.push_back(milliseconds_since(begin));
  }
  over = true;
  for (auto& each : writers) each.join();
  const auto start = stopwatch::now();
  for (const auto& each : sets) {
    while (each.size() < added && stopwatch::now() < start + 2min) std::this_thread::sleep_for(1ms);
  }
  row(load, "added by all, a second", static_cast<double>(added) / 10, "");
  row("", "time until one is everywhere, median", lags.quantile(0.5), "ms");
  row("", "the slowest one", lags.most(), "ms");
  row("", "time until the last one is everywhere", milliseconds_since(start), "ms");
}

void decisions() {
  constexpr int count = 2'000'000;
  hearsay::node a(member()), b(member({a.endpoint()}));
  limiter here(a, 2, count, 1s), there(b, 2, count, 1s);
  for (const int users : {50, 1000}) {
    const auto start = stopwatch::now();
    for (int i = 0; i < count; ++i) here.allow(std::to_string(i % users));
    row(fmt::format("a rate limiter allows requests of {} users", users), "a decision",
        milliseconds_since(start) * 1e6 / count, "ns");
  }
}

}  // namespace

int main(int count, char** words) {
  std::set<int> wanted;
  for (int i = 1; i < count; ++i) wanted.insert(std::atoi(words[i]));
  int number = 0;
  for (const auto run : {five_writers, slow_read, two_writers, decisions}) {
    if (++number; wanted.empty() || wanted.contains(number)) run();
  }
}
