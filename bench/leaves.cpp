// SPDX-License-Identifier: BSL-1.0
// Measures in the simulator how one public node serves members that only dial out.
//
//     bench_leaves [LEAVES [MINUTES]]      default: 1000 leaves for 60 minutes
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <random>
#include <set>
#include <string>
#include <vector>

#include <hearsay/crdt/g_counter.hpp>
#include <hearsay/sim.hpp>

namespace {

using namespace std::chrono_literals;
using hearsay::g_counter;
using hearsay::gossip::duration;
using hearsay::gossip::event_kind;

class fleet : public hearsay::sim::cluster {
 public:
  /// The leaves start within ten seconds.
  explicit fleet(std::size_t leaves, bool nats = true)
      : cluster(1, {.latency_min = 5ms, .latency_max = 15ms}) {
    hearsay::gossip::options options = hearsay::gossip::options::lan();
    options.seeds = {name(0)};
    after_step = [this](std::size_t i) {
      for (const auto& each : (*this)[i].take_events()) {
        if (each.kind == event_kind::member_died) dead.insert(each.peer);
        if (each.kind == event_kind::member_suspected) suspected.insert(each.peer);
      }
      if (waiting_.contains(i) &&
          counter(i)->read([](const g_counter& each) { return each.value(); }) == total_)
        waiting_.erase(i);
    };
    for (std::size_t i = 0; i <= leaves; ++i) {
      add(options);
      set_behind_nat(i, nats && i != 0);
      counter(i);
      run_for(duration(10s) / leaves);
    }
  }

  /// Makes an update at a node, and returns the time until all nodes have it.
  duration spread(std::size_t from) {
    const auto begin = now();
    (*this)[from].update(
        counter(from), [](auto& each, auto& me) { each.increment(me); }, now());
    ++total_;
    for (std::size_t i = 0; i < size(); ++i) waiting_.insert(i);
    run_until(begin + 1min, [this] { return waiting_.empty(); });
    return now() - begin;
  }

  std::set<hearsay::replica_id> suspected, dead;  ///< by any node

 private:
  std::shared_ptr<hearsay::gossip::replicated<g_counter>> counter(std::size_t i) {
    return (*this)[i].open<g_counter>("visits", now());
  }

  std::set<std::size_t> waiting_;
  std::uint64_t total_ = 0;
};

/// The median time in which an update of node 1 reaches all others, in milliseconds.
double usual_time(fleet&& all) {
  std::vector<duration> times;
  while (times.size() < 201) {
    all.run_for(10s);
    times.push_back(all.spread(1));
  }
  std::ranges::sort(times);
  return static_cast<double>(times[times.size() / 2] / 1us) / 1000;
}

}  // namespace

int main(int argc, char** argv) {
  const std::size_t leaves = argc > 1 ? std::stoul(argv[1]) : 1000;
  const std::chrono::minutes span(argc > 2 ? std::stoi(argv[2]) : 60);
  const double direct = usual_time(fleet(1, false)), relayed = usual_time(fleet(2));
  fmt::print("an update takes {:.1f} ms directly, and {:.1f} ms from NAT to NAT: {:.2f} times\n", direct,
             relayed, relayed / direct);
  fleet all(leaves);
  all.run_for(20s);
  fmt::print("1 public node and {} that only dial out; the last one sees {} members\n", leaves,
             all[leaves].members().size());
  fmt::print("while they join: {} members suspected, {} declared dead\n", all.suspected.size(),
             all.dead.size());

  std::mt19937_64 random(1);  // NOLINT(cert-msc51-cpp): the same run each time
  std::vector<duration> times;
  const auto begin = all.now();
  const std::uint64_t sent = all.frames().sent_bytes;
  while (all.now() < begin + span) {
    times.push_back(all.spread(1 + random() % leaves));
    all.run_for(10s);
  }
  std::ranges::sort(times);
  fmt::print("an update of a leaf is everywhere after {} ms (median of {}), at most {} ms\n",
             times[times.size() / 2] / 1ms, times.size(), times.back() / 1ms);
  fmt::print(
      "after {} minutes: {} members suspected, {} declared dead; {} bytes per second and leaf\n",
      span.count(), all.suspected.size(), all.dead.size(),
      (all.frames().sent_bytes - sent) / leaves / static_cast<std::uint64_t>((all.now() - begin) / 1s));

  const hearsay::replica_id last = all[leaves].self().id();
  const auto crashed = all.now();
  all.crash(leaves);
  all.run_until(crashed + 1min, [&] { return all.dead.contains(last); });
  fmt::print("the crash of a leaf is noticed after {} ms\n", (all.now() - crashed) / 1ms);
}
