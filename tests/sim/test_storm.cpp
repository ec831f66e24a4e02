// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <random>
#include <set>
#include <string>
#include <vector>

#include <hearsay/crdt.hpp>
#include <hearsay/sim.hpp>

#include "tests/catch.hpp"
#include "tests/effort.hpp"
#include "tests/seeds.hpp"

namespace storm_test {

using namespace hearsay;
using namespace std::chrono_literals;

namespace {

using names = or_set<std::uint64_t>;
using scores = lww_map<std::string, std::uint64_t>;
using tasks = list<std::uint64_t>;
using tags = or_map<std::string, or_set<std::uint64_t>>;

/// Random updates at any node. Checks that no dot and no timestamp is ever used twice.
class workload {
 public:
  workload(sim::cluster& all, std::uint64_t seed) : all_(all), random_(seed) {}

  void operator()(std::size_t i) {
    if (!opens(i)) return;
    const std::uint64_t element = below(20);
    const std::string key = std::to_string(element);
    switch (below(10)) {
      case 0:
        return update<g_counter>(i, "visits", [&](auto& c, auto& me) { return c.increment(me, below(5)); });
      case 1:
        return update<names>(i, "names", [&](auto& s, auto& me) { return s.add(me, element); });
      case 2:
        return update<names>(i, "names", [&](auto& s, auto& me) { return s.remove(me, element); });
      case 3:
        return update<scores>(i, "scores", [&](auto& m, auto& me) { return m.put(me, key, below(100)); });
      case 4:
        return update<scores>(i, "scores", [&](auto& m, auto& me) { return m.erase(me, key); });
      case 5:
        return update<tags>(i, "tags", [&](auto& m, auto& me) {
          return m.update(me, key, [&](auto& value) { return value.add(me, below(5)); });
        });
      case 6:
        return update<tags>(i, "tags", [&](auto& m, auto& me) { return m.erase(me, key); });
      case 7:
        return update<text>(i, "note", [&](auto& t, auto& me) {
          const auto position = below(t.size() + 1);
          return t.replace(me, position, below(std::min<std::size_t>(t.size() - position, 9) + 1), key);
        });
      case 8:
        return update<tasks>(i, "tasks", [&](auto& l, auto& me) {
          const auto position = below(l.size() + 1);
          if (position == l.size()) return l.push_back(me, element);
          return below(3) == 0 ? l.erase(me, position) : l.move(me, position, below(l.size()));
        });
      default:
        return update<resettable_counter>(i, "votes", [&](auto& c, auto& me) {
          return below(4) == 0 ? c.reset(me) : c.increment(me, 1 + below(9));
        });
    }
  }

  /// Every fourth node opens no objects and only relays updates, until `open_all`.
  static bool opens(std::size_t i) { return i % 4 != 3; }
  void open_all() {
    for (std::size_t i = 0; i < all_.size(); ++i) {
      if (!all_.alive(i)) continue;
      all_[i].open<g_counter>("visits");
      all_[i].open<names>("names");
      all_[i].open<scores>("scores");
      all_[i].open<tags>("tags");
      all_[i].open<text>("note");
      all_[i].open<tasks>("tasks");
      all_[i].open<resettable_counter>("votes");
    }
  }

 private:
  std::uint64_t below(std::uint64_t n) { return random_() % n; }

  template <class T, class Change>
  void update(std::size_t i, const char* name, const Change& change) {
    all_[i].update(
        all_[i].open<T>(name),
        [&](T& state, replica& me) {
          T before;
          if constexpr (requires { state.context(); }) before = state;
          T delta = change(state, me);
          if constexpr (requires { state.context(); }) {
            delta.context().minus(before.context()).for_each_interval([&](replica_id by, interval dots) {
              REQUIRE(by == me.id());
              for (auto counter = dots.lo; counter <= dots.hi; ++counter) {
                REQUIRE(dots_.insert({name, {by, counter}}).second);
              }
            });
          } else if (const timestamp stamp = newest(delta); stamp != timestamp{}) {
            REQUIRE(stamps_.insert({me.id(), stamp}).second);
          }
          return delta;
        },
        all_.now());
  }

  sim::cluster& all_;
  std::mt19937_64 random_;
  std::set<std::pair<std::string, dot>> dots_;
  std::set<std::pair<replica_id, timestamp>> stamps_;
};

/// Random valid options.
gossip::options any_options(std::mt19937_64& random, std::size_t nodes) {
  const auto below = [&](std::uint64_t n) { return random() % n; };
  gossip::options options;
  for (std::size_t i = 0; i < nodes; ++i) options.seeds.push_back(sim::cluster::name(i));
  if (below(4) == 0) options.mode = below(2) == 0 ? gossip::mode::push : gossip::mode::pull;
  options.fanout = static_cast<unsigned>(1 + below(3));
  options.hello_after = 2s;
  options.audit_interval = 1s;
  options.hello_max = 5s;
  options.checkpoint_bytes = 500 + below(20'000);
  if (below(2) == 0) {  // so small that batches are often dropped from logs, and objects transferred
    options.log_bytes = 4'000 + below(20'000);
    options.flush_bytes = 300 + below(500);
    options.chunk_bytes = 50 + below(2'000);
  }
  return options;
}

/// Totals over all runs.
struct tally {
  std::vector<gossip::counters> engines;
  std::uint64_t batches = 0, found_deltas = 0, equals = 0, ahead = 0;
  std::uint64_t clogged = 0, duplicated = 0, lost = 0, cut = 0;
  sim::storm::counts faults{};

  std::uint64_t sum(std::uint64_t gossip::counters::*which) const {
    std::uint64_t out = 0;
    for (const auto& each : engines) out += each.*which;
    return out;
  }
};

void run(std::uint64_t seed, tally& totals) {
  INFO("replay: " << sim::replay(seed));
  std::mt19937_64 random(seed);
  const std::size_t nodes = 5 + random() % 16;
  const auto options = any_options(random, nodes);
  sim::cluster all(random());
  sim::invariants watched(all);
  all.use_disks(random() % 20 * 1ms);
  for (std::size_t i = 0; i < nodes; ++i) all.add(options);
  workload work(all, random());
  // In some runs nodes accept clocks that are more than 60 s ahead. Others refuse their timestamps.
  const bool far = random() % 4 == 0;
  sim::storm storm(all, random(), options,
                   {.keep_data = 0.5,
                    .disk_losses = static_cast<double>(random() % 2 * 6),
                    .jumps = far ? 6.0 : 2.0,
                    .clock_error = far ? 80s : 25s});

  // Any fault may occur, and no invariant may break.
  const sim::duration span = random() % 40 * 1s + (far ? 60s : 0s);
  storm.run_faults(
      span, [&](std::size_t i) { work(i); }, far ? 5 : 20);

  // A core of nodes heals on its own, converges and falls silent.
  storm.heal_core();
  const auto& core = storm.core();
  CAPTURE(nodes, all.size(), core.size());
  work.open_all();
  REQUIRE(all.run_until(all.now() + 120s, [&] { return all.equal(&core); }));
  all.run_for(20s);
  std::uint64_t payload = 0, rounds = 0, meetings = 0;
  for (const std::size_t i : core) {
    all[i].take_events();
    payload -= all[i].stats().payload_out;
    rounds -= all[i].stats().rounds;
  }
  all.run_for(20s);
  for (const std::size_t i : core) {
    payload += all[i].stats().payload_out;
    rounds += all[i].stats().rounds;
    const auto events = all[i].take_events();
    meetings += static_cast<std::uint64_t>(
        std::ranges::count(events, gossip::event_kind::peer_joined, &gossip::event::kind));
  }
  CHECK(payload == 0);
  // Nodes that meet for the first time compare what they have.
  CHECK(rounds <= options.fanout * (24 * core.size() + 16 * meetings));

  // The other nodes come back.
  for (std::size_t i = 0; i < all.size(); ++i) {
    all.clock_of(i) = {};
    if (!all.alive(i)) all.restart(i, options);
    all.resume(i);
  }
  all.heal();
  work.open_all();
  REQUIRE(all.run_until(all.now() + 240s, [&] { return all.equal(); }));

  totals.engines.push_back(all.totals());
  totals.batches += watched.checked().batches;
  totals.found_deltas += watched.checked().found_deltas;
  totals.equals += watched.checked().equals;
  totals.ahead += watched.checked().ahead;
  totals.clogged += all.frames().clogged;
  totals.duplicated += all.frames().duplicated;
  totals.lost += all.frames().lost;
  totals.cut += all.frames().cut;
  const auto& faults = storm.faults();
  totals.faults.pauses += faults.pauses;
  totals.faults.restarts_with_data += faults.restarts_with_data;
  totals.faults.crashes += faults.crashes;
  totals.faults.disk_losses += faults.disk_losses;
  totals.faults.joins += faults.joins;
  totals.faults.leaves += faults.leaves;
  totals.faults.jumps += faults.jumps;
}

void run(const std::vector<std::uint64_t>& seeds) {
  tally totals;
  for (const std::uint64_t seed : seeds) run(seed, totals);
  if (totals.engines.size() < 40) return;  // a replay, or a low effort
  // Checks that the runs have reached the rare cases.
  using c = gossip::counters;
  CHECK(totals.sum(&c::full_vectors) > 0);
  CHECK(totals.sum(&c::offers) > 0);
  CHECK(totals.sum(&c::transfers) > 0);
  CHECK(totals.sum(&c::repeated) > 0);
  CHECK(totals.sum(&c::equal_digests) > 0);
  CHECK(totals.sum(&c::set_aside) > 0);
  CHECK(totals.sum(&c::unknown_sender) > 0);
  CHECK(totals.batches > 0);
  CHECK(totals.found_deltas > 0);
  CHECK(totals.equals > 0);
  CHECK(totals.clogged > 0);
  CHECK(totals.duplicated > 0);
  CHECK(totals.lost > 0);
  CHECK(totals.cut > 0);
  CHECK(totals.faults.pauses > 0);
  CHECK(totals.faults.restarts_with_data > 0);
  CHECK(totals.faults.crashes > totals.faults.restarts_with_data);
  CHECK(totals.faults.disk_losses > 0);
  CHECK(totals.faults.joins > 0);
  CHECK(totals.faults.leaves > 0);
  CHECK(totals.faults.jumps > 0);
  if (totals.engines.size() < 9'900) return;  // once in hundreds of runs, and tested elsewhere
  CHECK(totals.sum(&c::gaps) > 0);
  CHECK(totals.sum(&c::unequal_states) > 0);
  CHECK(totals.ahead > 0);
}

}  // namespace

TEST_CASE("no fault breaks an invariant, and a core that heals converges and falls silent") {
  run(testing::seeds(testing::scaled(200U), 10'000));
}

}  // namespace storm_test
