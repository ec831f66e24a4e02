// SPDX-License-Identifier: BSL-1.0
// Measures how soon members notice joins and deaths, and what that costs. Runs in the simulator, so the
// figures are the same on every machine.
//
// bench_membership [HOURS [PART [KILLS]]]
//   HOURS  length of the run without deaths (24)
//   PART   run only one part: 16, 128, 1000, join, starved, survivors or loss
//   KILLS  number of nodes killed in the cluster of 1000 (100)
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <functional>
#include <random>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <hearsay/crdt/g_counter.hpp>
#include <hearsay/sim.hpp>

namespace {

using namespace std::chrono_literals;
namespace gossip = hearsay::gossip;
using gossip::event_kind;
using hearsay::replica_id;
using hearsay::sim::cluster;
using hearsay::sim::duration;
using hearsay::sim::instant;

constexpr hearsay::sim::link lan{.latency_max = 5ms};

gossip::options one_member() {
  gossip::options options;
  options.seeds = {cluster::name(0)};
  options.members.emplace();
  return options;
}

double seconds(duration span) { return std::chrono::duration<double>(span).count(); }

double at(std::vector<double> all, double part) {
  if (all.empty()) return 0;
  std::ranges::sort(all);
  return all[std::min(all.size() - 1, static_cast<std::size_t>(part * static_cast<double>(all.size())))];
}

void row(std::string_view what, const std::string& found, const std::string& goal) {
  fmt::print("{:<76} {:>18} {:>14}\n", what, found, goal);
  std::fflush(stdout);
}

/// A cluster that passes the events of its nodes to `on_event`.
class group : public cluster {
 public:
  explicit group(std::uint64_t seed, const hearsay::sim::link& links = lan) : cluster(seed, links) {
    after_step = [this](std::size_t i) {
      for (const auto& each : (*this)[i].take_events()) {
        if (on_event) on_event(i, each);
      }
    };
  }
  std::function<void(std::size_t, const gossip::event&)> on_event;

  /// Adds nodes evenly within `span`, and then runs until all know each other, but at most a minute. Returns
  /// the time in seconds that the slowest pair needed, or 99 after that minute.
  double grow(std::size_t nodes, duration span, gossip::options options = one_member()) {
    std::vector<instant> came;
    double slowest = 0;
    const auto before = on_event;
    std::size_t pairs = 0;
    const std::size_t first = size();
    for (std::size_t i = 0; i < size(); ++i) came.push_back(instant{0});
    const auto note = [&](std::size_t i, const gossip::event& each) {
      if (each.kind != event_kind::member_joined) return;
      const std::size_t who = std::stoul(each.object.substr(1));
      slowest = std::max(slowest, seconds(now() - std::max(came[i], came[who])));
      ++pairs;
    };
    on_event = note;
    const instant start = now();
    const std::size_t all = first + nodes;
    for (std::size_t i = 0; i < nodes; ++i) {
      const instant when = start + span * static_cast<std::int64_t>(i) / static_cast<std::int64_t>(nodes);
      run_until(when, [] { return false; });
      came.push_back(now());
      add(options);
    }
    const std::size_t expected = all * (all - 1) - (first == 0 ? 0 : first * (first - 1));
    if (!run_until(now() + 60s, [&] { return pairs >= expected; })) slowest = 99;
    on_event = before;
    return slowest;
  }
  std::uint64_t sent() const {
    std::uint64_t bytes = 0;
    for (std::size_t i = 0; i < size(); ++i) {
      if (!alive(i)) continue;
      for (const auto each : (*this)[i].stats().bytes_out) bytes += each;
    }
    return bytes;
  }
  std::uint64_t dropped() const {
    std::uint64_t frames = 0;
    for (std::size_t i = 0; i < size(); ++i) frames += (*this)[i].stats().dropped_frames;
    return frames;
  }
};

/// Measures idle traffic, joins, deaths and restarts in a cluster of n nodes.
void lives(std::size_t n, std::size_t kills) {
  group all(n);
  all.grow(n, 1s);
  all.run_for(30s);
  const auto before = all.sent();
  all.run_for(60s);
  const double bytes = static_cast<double>(all.sent() - before) / 60 / static_cast<double>(n);
  row(fmt::format("N = {}: bytes sent per node and second, idle", n), fmt::format("{:.0f}", bytes),
      fmt::format("<= {}", n <= 16 ? 400 : 1000));
  std::vector<double> joins;
  for (int i = 0; i < 10; ++i) {
    joins.push_back(all.grow(1, 0s));
    all.run_for(3s);
  }
  row(fmt::format("N = {}: a new node and all others see each other, s, median / max of 10", n),
      fmt::format("{:.2f} / {:.2f}", at(joins, 0.5), at(joins, 1)), "<= 1");
  std::mt19937_64 random(n);
  std::vector<double> first, known, every, back;
  for (std::size_t k = 0; k < kills; ++k) {
    const std::size_t which = 1 + random() % (n - 1), others = all.size() - 1;
    const replica_id who = all[which].self().id();
    all.run_for(duration(static_cast<std::int64_t>(random() % 2'000'000'000)));
    all.crash(which);
    const instant start = all.now();
    std::size_t dead = 0;
    bool suspected = false;
    all.on_event = [&](std::size_t, const gossip::event& each) {
      if (each.peer != who) return;
      const double took = seconds(all.now() - start);
      if (each.kind == event_kind::member_suspected && !std::exchange(suspected, true)) first.push_back(took);
      if (each.kind == event_kind::member_died) {
        ++dead;
        known.push_back(took);
        if (dead == others) every.push_back(took);
      }
    };
    all.run_until(all.now() + 20s, [&] { return dead >= others; });
    std::size_t seen = 0;
    all.restart(which, one_member());
    const replica_id anew = all[which].self().id();
    const instant again = all.now();
    all.on_event = [&](std::size_t, const gossip::event& each) {
      if (each.peer == anew && each.kind == event_kind::member_joined && ++seen == others)
        back.push_back(seconds(all.now() - again));
    };
    all.run_until(all.now() + 10s, [&] { return seen >= others; });
    all.on_event = nullptr;
  }
  row(fmt::format("N = {}: first detection of a killed node, s, median / p99 of {}", n, kills),
      fmt::format("{:.2f} / {:.2f}", at(first, 0.5), at(first, 0.99)), "<= 1.5");
  row(fmt::format("N = {}: a killed node is dead in one view, s, median / p99", n),
      fmt::format("{:.2f} / {:.2f}", at(known, 0.5), at(known, 0.99)), "");
  row(fmt::format("N = {}: a killed node is dead in all views ({} of {}), s, median / p99", n, every.size(),
                  kills),
      fmt::format("{:.2f} / {:.2f}", at(every, 0.5), at(every, 0.99)), "<= 3");
  row(fmt::format("N = {}: restarted, alive in all views ({} of {}), s, median / max", n, back.size(), kills),
      fmt::format("{:.2f} / {:.2f}", at(back, 0.5), at(back, 1)), "<= 2");
}

void no_deaths(std::size_t n, double hours) {
  group all(4, {.latency_max = 5ms, .loss = 0.05});
  all.grow(n, 2s);
  std::size_t died = 0, suspected = 0;
  all.on_event = [&](std::size_t, const gossip::event& each) {
    died += each.kind == event_kind::member_died;
    suspected += each.kind == event_kind::member_suspected;
  };
  all.run_for(duration(static_cast<std::int64_t>(hours * 3600e9)));
  row(fmt::format("N = {}, 5 % loss, {} h: false deaths (suspicions), summed over all views", n, hours),
      fmt::format("{} ({})", died, suspected), "0");
}

/// Starves 8 nodes of processor time for 5 s of every 10. Returns how often healthy nodes were declared dead,
/// and how often starved ones were, summed over all views.
std::pair<std::size_t, std::size_t> starved(bool lifeguard, std::uint64_t seed) {
  constexpr std::size_t n = 128, slow = 8;
  group all(seed);
  auto options = one_member();
  options.members->lifeguard = lifeguard;
  all.grow(n, 2s, options);
  all.run_for(10s);
  std::set<replica_id> healthy;
  for (std::size_t i = slow; i < n; ++i) healthy.insert(all[i].self().id());
  std::size_t died = 0, rightly = 0;
  all.on_event = [&](std::size_t, const gossip::event& each) {
    if (each.kind != event_kind::member_died) return;
    ++(healthy.contains(each.peer) ? died : rightly);
  };
  std::mt19937_64 random(seed);
  for (int cycle = 0; cycle < 6; ++cycle) {
    const instant end = all.now() + 5s;
    // Each starved node runs for 2 ms now and then, and processes the frames that have arrived.
    for (std::size_t i = 0; i < slow; ++i) {
      for (instant when = all.now(); when < end;) {
        all.at(when, [&all, i] { all.pause(i); });
        when += duration(static_cast<std::int64_t>(300'000'000 + random() % 700'000'000));
        all.at(when, [&all, i] { all.resume(i); });
        when += 2ms;
      }
    }
    all.run_for(10s);
  }
  return {died, rightly};
}

double time_to_survivors(std::uint64_t seed) {
  constexpr std::size_t nodes = 200, survivors = 20;
  group all(seed);
  all.grow(nodes, 1s);
  all.run_for(20s);
  for (std::size_t i = survivors; i < nodes; ++i) all.crash(i);
  const instant begin = all.now();
  all[1].update(
      all[1].open<hearsay::g_counter>("count"), [](auto& count, auto& me) { count.increment(me); }, begin);
  std::size_t reached = 0;
  all.run_until(begin + 1min, [&] {
    const auto value = [](const auto& count) { return count.value(); };
    while (reached < survivors && all[reached].open<hearsay::g_counter>("count")->read(value) == 1) ++reached;
    return reached == survivors;
  });
  return seconds(all.now() - begin);
}

}  // namespace

int main(int argc, char** argv) {
  const std::string only = argc > 2 ? argv[2] : "";
  const double hours = argc > 1 ? std::atof(argv[1]) : 24;
  const auto part = [&](std::string_view name) { return only.empty() || only == name; };
  row("run", "found", "aim");
  if (part("16")) lives(16, 200);
  if (part("128")) lives(128, 200);
  if (part("1000")) lives(1000, argc > 3 ? static_cast<std::size_t>(std::atoi(argv[3])) : 100);
  if (part("join")) {
    group some(50);
    row("50 nodes join within 1 s: the slowest pair, s", fmt::format("{:.2f}", some.grow(50, 1s)), "<= 2");
    group many(500);
    const double took = many.grow(500, 0s);
    row("500 nodes join at once: the slowest pair, s (frames dropped)",
        fmt::format("{:.2f} ({})", took, many.dropped()), "<= 5 (0)");
  }
  if (part("starved")) {
    std::size_t with = 0, without = 0, with_slow = 0, without_slow = 0;
    for (std::uint64_t seed = 1; seed <= 2; ++seed) {
      const auto a = starved(true, seed), b = starved(false, seed);
      with += a.first, with_slow += a.second, without += b.first, without_slow += b.second;
    }
    row("8 of 128 starved, 2 x 1 min: false deaths of healthy nodes, all views", fmt::format("{}", with), "");
    row("  the same without Lifeguard's parts", fmt::format("{}", without), ">= 50 times");
    row("  deaths of starved nodes, with / without Lifeguard",
        fmt::format("{} / {}", with_slow, without_slow), "");
  }
  if (part("survivors")) {
    std::vector<double> times;
    for (std::uint64_t seed = 1; seed <= 20; ++seed) times.push_back(time_to_survivors(seed));
    row("180 of 200 die at once: an update is at all survivors, s (median, slowest)",
        fmt::format("{:.2f}, {:.2f}", at(times, 0.5), at(times, 1)), "<= 1");
  }
  if (part("loss")) no_deaths(128, hours);
}
