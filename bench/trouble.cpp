// SPDX-License-Identifier: BSL-1.0
// Measures how a problem with one object, peer or clock affects everything else, with real nodes on loopback.
// Most runs print the longest time that a small update of another object needed to reach another node
// meanwhile. The last one prints the longest call of the engine.
//
//     bench_trouble [RUN...]      makes only the runs with these numbers, from 1
#include <fmt/format.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <functional>
#include <memory>
#include <mutex>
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
using bench::pulse;
using hearsay::g_counter;
using hearsay::lww_map;
using hearsay::or_set;
using stopwatch = std::chrono::steady_clock;
using milliseconds = std::chrono::duration<double, std::milli>;
using map = lww_map<std::string, std::string>;

hearsay::node_options quiet(const std::vector<std::string>& seeds = {}) {
  hearsay::node_options options{.listen = "tcp://127.0.0.1:*", .seeds = seeds};
  options.log = [](std::string_view) {};
  options.gossip.members.emplace();
  return options;
}

void row(std::string_view trouble, std::string_view what, double found, std::string_view unit) {
  fmt::print("{:<58} {:<46} {:>9.0f} {}\n", trouble, what, found, unit);
  std::fflush(stdout);
}

constexpr std::string_view slowest = "slowest update of another object";

auto put(std::string key, std::string value) {
  return [key = std::move(key), value = std::move(value)](auto& all, auto& me) {
    return all.put(me, key, value);
  };
}

void calm() {
  hearsay::node a(quiet()), b(quiet({a.endpoint()}));
  pulse beats(a, b);
  std::this_thread::sleep_for(3s);
  row("no problem", slowest, beats.end().most(), "ms");
}

void unopened() {
  constexpr std::string_view trouble = "100 MB of updates to an object that no other node opens";
  hearsay::node a(quiet()), b(quiet({a.endpoint()}));
  auto cache = a.open<map>("cache");
  pulse beats(a, b);
  for (int round = 0; round < 100; ++round) {
    for (int key = 0; key < 1000; ++key)
      cache.update(put(std::to_string(key), std::string(1000, char('a' + round % 26))));
  }
  row(trouble, slowest, beats.end().most(), "ms");
  const auto start = stopwatch::now();
  auto copy = b.open<map>("cache");
  b.wait_for(60s, [&] { return copy.read([](const map& all) { return all.size(); }) == 1000; });
  row(trouble, "time until it is complete once opened", milliseconds(stopwatch::now() - start).count(), "ms");
}

void objects() {
  hearsay::node a(quiet()), b(quiet({a.endpoint()}));
  auto options = quiet({a.endpoint()});
  options.gossip.max_objects = 100'000;
  hearsay::node writer(options);
  pulse beats(a, b);
  for (int i = 0; i < 70'000; ++i)
    writer.open<g_counter>(std::to_string(i)).update([](auto& one, auto& me) { return one.increment(me); });
  row("70,000 objects, more than max_objects", slowest, beats.end().most(), "ms");
}

void intervals() {
  hearsay::node a(quiet()), b(quiet({a.endpoint()})), writer(quiet({a.endpoint()}));
  auto here = writer.open<or_set<std::uint64_t>>("set");
  b.open<or_set<std::uint64_t>>("set");
  pulse beats(a, b);
  for (std::uint64_t from = 0; from < 40; ++from) {
    here.update([from](auto& set, auto& me) {
      hearsay::causal_context gaps;
      for (std::uint64_t i = 0; i < 50'000; ++i)
        gaps.insert(hearsay::dot{me.id(), 2 * (from * 50'000 + i) + 10});
      hearsay::bytes state = hearsay::wire::encode(gaps);
      // Each interval has no live dot and one dead dot, so no elements follow.
      for (int i = 0; i < 50'000; ++i) state.insert(state.end(), {std::byte{0}, std::byte{1}});
      state.push_back(std::byte{0});
      const auto delta = hearsay::wire::decode<or_set<std::uint64_t>>(state);
      set.merge(delta);
      return delta;
    });
    std::this_thread::sleep_for(20ms);
  }
  std::this_thread::sleep_for(15s);  // long enough for an audit
  row("a causal context with 2 million intervals", slowest, beats.end().most(), "ms");
}

void clock_jump() {
  const auto ahead = std::make_shared<std::atomic<std::uint64_t>>(0);
  auto options = quiet();
  options.time = [ahead] { return hearsay::system_milliseconds() + *ahead; };
  hearsay::node a(options), b(quiet({a.endpoint()}));
  auto here = a.open<map>("settings");
  auto there = b.open<map>("settings");
  pulse beats(a, b);
  std::this_thread::sleep_for(1s);
  *ahead = 3'600'000;
  const auto start = stopwatch::now();
  here.update(put("k", "v"));
  b.wait_for(60s, [&] { return there.read([](const map& all) { return all.size(); }) == 1; });
  row("the wall clock is an hour ahead for a second", "time until an update of that second arrives",
      milliseconds(stopwatch::now() - start).count(), "ms");
  std::this_thread::sleep_until(start + 1s);
  *ahead = 0;
  std::this_thread::sleep_for(1s);
  row("", slowest, beats.end().most(), "ms");
}

void slow_listener() {
  hearsay::node a(quiet()), b(quiet({a.endpoint()}));
  auto here = a.open<g_counter>("other");
  auto there = b.open<g_counter>("other");
  const auto slow = there.on_change([](const auto&) { std::this_thread::sleep_for(5s); });
  pulse beats(a, b);
  here.update([](auto& one, auto& me) { return one.increment(me); });
  std::this_thread::sleep_for(6s);
  row("a listener that takes 5 s", slowest, beats.end().most(), "ms");
}

void leaving() {
  constexpr std::size_t writes = 1'000'000;
  hearsay::node a(quiet()), b(quiet({a.endpoint()})), c(quiet({a.endpoint()}));
  auto there = b.open<map>("m");
  {
    auto here = c.open<map>("m");
    for (std::size_t i = 0; i < writes; ++i) here.update(put(std::to_string(i), "v"));
  }
  const auto start = stopwatch::now();
  c.leave();
  row("leave() after a million writes", "duration", milliseconds(stopwatch::now() - start).count(), "ms");
  const std::size_t arrived = there.read([](const map& all) { return all.size(); });
  row("", "lost writes", static_cast<double>(writes - arrived), "");
}

/// Runs one of many nodes, in a process of its own. Writes lines to `out`: first its endpoint, if it has no
/// seed; then "knows", when it sees all members; and 20 s later the number of deaths that were reported to
/// it.
void join(const std::string& seed, std::size_t nodes, int out) {
  std::atomic<int> deaths = 0;
  auto options = seed.empty() ? quiet() : quiet({seed});
  options.on_event = [&](const hearsay::gossip::event& each) {
    if (each.kind == hearsay::gossip::event_kind::member_died) ++deaths;
  };
  hearsay::node node(std::move(options));
  const auto say = [out](std::string line) {
    line.resize(64);
    if (write(out, line.data(), line.size()) < 0) _exit(1);
  };
  if (seed.empty()) say(node.endpoint());
  node.wait_for(100s, [&] { return node.members().size() == nodes; });
  say("knows");
  std::this_thread::sleep_for(20s);
  say(std::to_string(deaths));
  _exit(0);
}

void join_storm() {
  constexpr std::size_t nodes = 100;
  int ends[2];
  if (pipe(ends) != 0) std::exit(1);
  const auto hear = [&] {
    std::string line(64, ' ');
    if (read(ends[0], line.data(), line.size()) != 64) std::exit(1);
    return std::string(line.c_str());
  };
  std::string seed;
  const auto start = stopwatch::now();
  for (std::size_t i = 0; i < nodes; ++i) {
    if (fork() == 0) join(seed, nodes, ends[1]);
    if (i == 0) seed = hear();
  }
  double all_know = 0;
  int deaths = 0;
  for (std::size_t i = 0; i < 2 * nodes; ++i) {
    if (const std::string line = hear(); line == "knows") {
      all_know = milliseconds(stopwatch::now() - start).count();
    } else {
      deaths += std::stoi(line);
    }
  }
  while (wait(nullptr) > 0) {
  }
  row("100 processes start at once", "time until all members know each other", all_know, "ms");
  row("", "false deaths", deaths, "");
}

/// The processor time of this thread, in milliseconds.
double thread_ms() {
  timespec now{};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
  return static_cast<double>(now.tv_sec) * 1e3 + static_cast<double>(now.tv_nsec) / 1e6;
}

/// Two directly connected engines. Measures the longest call of either.
class pair {
 public:
  explicit pair(const hearsay::gossip::options& options) {
    for (int i = 0; i < 2; ++i) {
      auto own = options;
      own.endpoint = std::to_string(i);
      own.seeds = {std::to_string(1 - i)};
      both.push_back(std::make_unique<hearsay::gossip::engine>(
          own, hearsay::replica(hearsay::replica_id{static_cast<std::uint64_t>(i + 1)}), i, now));
    }
  }
  void run_for(std::chrono::nanoseconds span) {
    for (const auto end = now + span; now < end; now += 1ms) {
      for (std::size_t i = 0; i < 2; ++i) {
        timed([&] { both[i]->tick(now); });
        while (auto next = both[i]->poll()) {
          if (connected) timed([&] { both[1 - i]->receive(next->frame, now); });
        }
        both[i]->take_events();
      }
    }
  }
  template <class Call>
  void timed(const Call& call) {
    const double start = thread_ms();
    call();
    most = std::max(most, thread_ms() - start);
  }

  std::vector<std::unique_ptr<hearsay::gossip::engine>> both;
  std::chrono::nanoseconds now = 1s;
  bool connected = true;
  double most = 0;
};

void long_calls() {
  const hearsay::gossip::options options;
  pair nodes(options);
  auto here = nodes.both[0]->open<map>("m", nodes.now);
  nodes.both[1]->open<map>("m", nodes.now);
  nodes.run_for(1s);
  nodes.connected = false;
  for (int i = 0; nodes.both[0]->log().size_bytes() < options.log_bytes * 9 / 10; ++i) {
    nodes.both[0]->update(here, put(std::to_string(i % 1000), std::string(20, 'v')), nodes.now);
    if (i % 10 == 0) nodes.both[0]->flush(nodes.now);
  }
  nodes.most = 0;
  nodes.connected = true;
  nodes.run_for(60s);
  row("a peer fetches a full log", "longest call of `tick` or `receive`", nodes.most, "ms");
  nodes.most = 0;
  for (int i = 0; i < 200'000; ++i) {
    nodes.both[0]->update(here, put(std::to_string(i % 1000), std::string(20, 'w')), nodes.now);
    if (i % 100 == 0) nodes.run_for(1ms);
  }
  row("updates while the log is full", "longest call of `tick` or `receive`", nodes.most, "ms");
}

}  // namespace

int main(int argc, char** argv) {
  const std::vector<std::function<void()>> rows{calm,          unopened, objects,    intervals, clock_jump,
                                                slow_listener, leaving,  join_storm, long_calls};
  std::set<int> wanted;
  for (int i = 1; i < argc; ++i) wanted.insert(std::atoi(argv[i]));
  for (int i = 0; const auto& each : rows) {
    if (++i; wanted.empty() || wanted.contains(i)) each();
  }
}
