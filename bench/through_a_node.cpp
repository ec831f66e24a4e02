// SPDX-License-Identifier: BSL-1.0
//
// bench_through_a_node [ROW]: what a write costs a program that uses a node, until a peer has it.
//   ROW  run only the types whose names begin with this, or with `rest` only the figures below the table
#include <boost/unordered/unordered_flat_map.hpp>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdio>
#include <exception>
#include <fstream>
#include <stdexcept>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include <hearsay/crdt.hpp>
#include <hearsay/node.hpp>

#include "isolated.hpp"

namespace {

using namespace std::chrono_literals;
using bench::isolated;
using hearsay::replica;
using steady = std::chrono::steady_clock;

constexpr std::size_t count = 300'000, runs = 5;

struct user {
  hearsay::lww_field<std::string> name;
  hearsay::or_counter visits;
};
using sets_by_key = hearsay::or_map<std::string, hearsay::or_set<int>>;

// Notes the time of the last merge in this process.
struct timed_counter {
  [[maybe_unused]] static constexpr std::string_view crdt_name = "timed_counter";
  static inline std::atomic<steady::time_point> merged;

  hearsay::g_counter count;

  void merge(const timed_counter& other) {
    count.merge(other.count);
    merged = steady::now();
  }
  bool operator==(const timed_counter&) const = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(count);
  }
};

std::vector<std::string> make_keys() {
  std::vector<std::string> keys;
  while (keys.size() < count) keys.push_back(fmt::format("key:{}", keys.size()));
  return keys;
}
const std::vector<std::string>& keys() {
  static const std::vector<std::string> all = make_keys();
  return all;
}

double microseconds(steady::duration time) { return std::chrono::duration<double, std::micro>(time).count(); }

double median(std::vector<double> all) {
  std::ranges::sort(all);
  return all[all.size() / 2];
}

double time_per_key(const auto& write, const auto& finish) {
  const auto begin = steady::now();
  for (const std::string& key : keys()) write(key);
  finish();
  return microseconds(steady::now() - begin) / count;
}

struct two_nodes {
  two_nodes() {
    const auto joined = [&] { return writer.stats().peers == 1 && peer.stats().peers == 1; };
    if (!peer.wait_for(10s, joined) || !writer.wait_for(10s, joined))
      throw std::runtime_error("the nodes have not met");
  }
  hearsay::node writer, peer{{.seeds = {writer.endpoint()}}};
};

double baseline() {
  boost::unordered_flat_map<std::string, int> map;
  return time_per_key([&](const std::string& key) { map.emplace(key, 1); }, [] {});
}

template <class T>
double bare(const auto& write) {
  T state;
  replica me;
  return time_per_key([&](const std::string& key) { write(state, me, key); }, [] {});
}

template <class T>
double at_the_peer(const auto& write) {
  two_nodes both;
  auto here = both.writer.open<T>("object"), there = both.peer.open<T>("object");
  // The updates of one node arrive in order.
  const auto has_last = [&] { return there.read([](const T& all) { return all.contains(keys().back()); }); };
  const double time = time_per_key(
      [&](const std::string& key) { here.update([&](T& state, replica& me) { write(state, me, key); }); },
      [&] { both.peer.wait_for(2min, has_last); });
  if (there.read([](const T& all) { return all.size(); }) != count)
    throw std::runtime_error("the peer lacks keys");
  return time;
}

template <class T>
void row(std::string_view wanted, std::string_view name, const auto& write) {
  if (!name.starts_with(wanted)) return;
  std::vector<double> maps, alone, through;
  for (std::size_t run = 0; run < runs; ++run) {
    maps.push_back(isolated(baseline));
    alone.push_back(isolated([&] { return bare<T>(write); }));
    through.push_back(isolated([&] { return at_the_peer<T>(write); }));
  }
  fmt::print("| `{}` | {:.2f} µs | {:.2f} µs | {:.2f} µs | {:.1f} |\n", name, median(alone), median(through),
             median(maps), median(through) / median(maps));
  std::fflush(stdout);
}

// The median time of single updates, with pauses in which the nodes fall silent, until the peer has merged
// the update or has called a listener.
double quiet_latency(bool to_listener) {
  two_nodes both;
  auto here = both.writer.open<timed_counter>("count"), there = both.peer.open<timed_counter>("count");
  std::atomic<steady::time_point> called;
  const auto listening = there.on_change([&](const auto&) { called = steady::now(); });
  const std::atomic<steady::time_point>& arrived = to_listener ? called : timed_counter::merged;
  std::vector<double> times;
  while (times.size() < 101) {
    std::this_thread::sleep_for(100ms);
    const auto begin = steady::now();
    here.update([](timed_counter& all, replica& me) { return timed_counter{all.count.increment(me)}; });
    while (arrived.load() < begin) std::this_thread::sleep_for(5ms);
    times.push_back(microseconds(arrived.load() - begin));
  }
  return median(times);
}

void add_three(sets_by_key& all, replica& me, const std::string& key) {
  all.update(me, key, [&](auto& set) { set.add(me, 1), set.add(me, 2), set.add(me, 3); });
}

double resident_bytes() {
  std::size_t size = 0, resident = 0;
  std::ifstream("/proc/self/statm") >> size >> resident;
  return static_cast<double>(resident) * static_cast<double>(sysconf(_SC_PAGESIZE));
}

double bytes_per_set() {
  const double before = resident_bytes();
  sets_by_key all;
  replica me;
  for (const std::string& key : keys()) add_three(all, me, key);
  return (resident_bytes() - before) / count;
}

}  // namespace

int main(int argc, char** argv) try {
  const std::string_view wanted = argc > 1 ? argv[1] : "";
  fmt::print("{} new keys, one in each update. Medians of {} runs.\n\n", keys().size(), runs);
  fmt::print("| type | bare type | through a node, at the peer | `unordered_flat_map` | ratio |\n");
  fmt::print("|---|---|---|---|---|\n");
  std::fflush(stdout);
  using std::string;
  row<hearsay::or_set<string>>(wanted, "or_set<string>",
                               [](auto& all, replica& me, const string& key) { all.add(me, key); });
  row<hearsay::lww_map<string, string>>(
      wanted, "lww_map<string, string>",
      [](auto& all, replica& me, const string& key) { all.put(me, key, "value"); });
  row<hearsay::counter_map<string>>(
      wanted, "counter_map<string>",
      [](auto& all, replica& me, const string& key) { all.increment(me, key); });
  row<hearsay::or_map<string, hearsay::record<user>>>(
      wanted, "or_map<string, record>", [](auto& all, replica& me, const string& key) {
        all.update(me, key, [&](auto& one) {
          one.update(me, &user::name, [&](auto& name) { name.set(me, "value"); });
        });
      });
  row<sets_by_key>(wanted, "or_map<string, or_set<int>>", add_three);
  if (!wanted.empty() && wanted != "rest") return 0;
  fmt::print(
      "\nOne update on a quiet cluster is at the peer after {:.2f} ms, and at a listener after {:.2f} ms.\n",
      isolated([] { return quiet_latency(false); }) / 1000,
      isolated([] { return quiet_latency(true); }) / 1000);
  fmt::print("A set of three numbers in a map takes {:.0f} bytes, with its key.\n", isolated(bytes_per_set));
} catch (const std::exception& error) {
  fmt::print(stderr, "{}\n", error.what());
  return 1;
}
