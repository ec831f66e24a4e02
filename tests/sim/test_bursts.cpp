// SPDX-License-Identifier: BSL-1.0
//
// Nodes start together on a network without loss, and each writes a burst. Other storms ask whether the nodes
// agree in the end. This one asks when, so it finds each wait that only a timeout ends.
#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <deque>
#include <initializer_list>
#include <map>
#include <memory>
#include <random>
#include <string>

#include <hearsay/crdt.hpp>
#include <hearsay/sim.hpp>

#include "tests/catch.hpp"
#include "tests/effort.hpp"
#include "tests/seeds.hpp"

namespace bursts_test {

using namespace hearsay;
using namespace std::chrono_literals;
using std::chrono::milliseconds;

namespace {

using entries = lww_map<std::uint64_t, std::string>;

class burst {
 public:
  explicit burst(std::uint64_t seed) : random_(seed) {}

  void run() {
    INFO(description());
    for (std::size_t i = 0; i < size_; ++i) start(i);
    all_.run_for(one_of({0ms, 5ms, 100ms}));
    for (std::size_t i = 0; i < size_; ++i)
      all_.at(all_.now() + up_to(late_ ? 40ms : 0ms), [this, i] { take_turn(i); });
    REQUIRE(all_.run_until(1h, [&] { return writers_ == 0; }));

    const sim::instant written = all_.now();
    REQUIRE(all_.run_until(written + 1h, [&] { return all_.quiet(); }));
    const auto took = (all_.now() - written) / 1.0s;
    // A burst that overflows the logs arrives as copies of the map, from one peer after the other.
    const int multiple = has_small_logs() ? 8 : 4;
    CHECK(took <= multiple * needed() / 1.0s);
    check_contents();
  }

 private:
  struct node {
    std::shared_ptr<gossip::replicated<entries, sim::mutex>> map;
    std::shared_ptr<gossip::replicated<g_counter, sim::mutex>> count;
    std::uint64_t steps_left = 0;
    bool slow = false;
    sim::hold busy;
  };

  std::uint64_t below(std::uint64_t n) { return random_() % n; }
  template <class T>
  T one_of(std::initializer_list<T> all) {
    return all.begin()[below(all.size())];
  }
  sim::duration up_to(sim::duration most) { return most * static_cast<int>(1 + below(100)) / 100; }

  bool has_small_logs() const { return log_bytes_ < gossip::options().log_bytes; }

  std::string description() const {
    return fmt::format(
        "{} nodes, members {}, latency {}, {} bytes/s, disk {}, pause {}, {} keys, log_bytes {}", size_,
        members_, latency_, rate_, disk_, pause_, keys_, log_bytes_);
  }

  // The time that all batches need on one link, and that of the round trips which even one byte needs: to
  // meet, to compare, and to hear from each node.
  sim::duration needed() const {
    const sim::duration trip = 2 * latency_ + pause_ + disk_ + gossip::options().round_min;
    return milliseconds(all_.totals().flushed_bytes * 1000 / rate_) + static_cast<int>(10 + size_) * trip;
  }

  void start(std::size_t i) {
    gossip::options options = members_ ? gossip::options::lan() : gossip::options();
    options.log_bytes = log_bytes_;
    for (std::size_t seed = 0; seed < (star_ ? 1 : i); ++seed)
      options.seeds.push_back(sim::cluster::name(seed));
    if (disk_ != 0ms) all_.use_disks(disk_);
    all_.add(options);
    node& my = nodes_.emplace_back();
    if (!late_) open(i);
    my.steps_left = 1 + below(30);
    my.slow = pause_ != 0ms && below(2) == 0;
  }

  void open(std::size_t i) {
    nodes_[i].map = all_[i].open<entries, sim::mutex>("map", all_.now());
    nodes_[i].count = all_[i].open<g_counter, sim::mutex>("count", all_.now());
  }

  // The program writes until its burst is over. Again and again, a slow node gets no processor, or its
  // program keeps the map locked.
  void take_turn(std::size_t i) {
    node& my = nodes_[i];
    if (!my.map) open(i);
    if (my.steps_left != 0) write(i);
    if (settled_ || (!my.slow && my.steps_left == 0)) return;
    sim::instant end = all_.now();
    if (my.slow) {
      end += up_to(pause_);
      if (below(2) == 0) {
        all_.pause(i);
        all_.at(end, [this, i] { all_.resume(i); });
      } else {
        my.map->read([&](const auto&) { my.busy.mark(); });
        my.busy.begin();
        all_.at(end, [&my] { my.busy.end(); });
      }
    }
    all_.at(end + 2ms + up_to(my.slow ? pause_ : 4ms), [this, i] { take_turn(i); });
  }

  // Each node has keys of its own, so the last value of each key is known.
  void write(std::size_t i) {
    node& my = nodes_[i];
    for (std::uint64_t left = 1 + below(writes_in_a_step_); left > 0; --left) {
      const std::uint64_t key = below(keys_) * size_ + i;
      const std::string& value = expected_[key] = fmt::format("{:100}", ++writes_);
      all_[i].update(
          my.map, [&](auto& map, auto& me) { return map.put(me, key, value); }, all_.now());
      all_[i].update(
          my.count, [](auto& count, auto& me) { return count.increment(me); }, all_.now());
    }
    if (--my.steps_left == 0) --writers_;
  }

  // Lets each program release its map, so that its node can merge the last deltas. Then compares every
  // replica with what the programs have written.
  void check_contents() {
    settled_ = true;
    all_.run_for(2 * pause_ + 20ms);
    for (const node& each : nodes_) {
      std::map<std::uint64_t, std::string> found;
      each.map->read([&](const entries& map) {
        for (const auto& [key, value] : map) found.emplace(key, value);
      });
      CHECK((found == expected_));
      CHECK(each.count->read([](const g_counter& count) { return count.value(); }) == writes_);
    }
    // A node may show half an update only if the logs overflow, and its copies have failed for 20 s.
    if (has_small_logs() && all_.now() >= 20s) return;
    for (std::size_t i = 0; i < size_; ++i) {
      CHECK(std::ranges::count(all_[i].take_events(), gossip::event_kind::partial_copy,
                               &gossip::event::kind) == 0);
    }
  }

  std::mt19937_64 random_;
  const std::size_t size_ = one_of({2u, 3u, 5u, 8u});
  const bool members_ = below(2) == 0;
  const bool star_ = below(3) == 0;  // the first node is the only seed
  const bool late_ = below(3) == 0;  // each program opens the objects at a time of its own
  const milliseconds latency_ = one_of({1ms, 1ms, 20ms});
  const std::uint64_t rate_ = one_of({128u << 10, 1u << 20, 32u << 20, 32u << 20});
  const milliseconds disk_ = one_of({0ms, 0ms, 5ms});
  const milliseconds pause_ = one_of({0ms, 10ms, 50ms});
  const std::uint64_t keys_ = one_of({5u, 50u, 5000u});
  const std::uint64_t writes_in_a_step_ = one_of({3u, 30u, 200u});
  const std::size_t log_bytes_ = below(4) == 0 ? 50'000 : gossip::options().log_bytes;

  sim::cluster all_{random_(), {.latency_min = latency_, .latency_max = latency_, .bytes_per_second = rate_}};
  std::deque<node> nodes_;
  std::size_t writers_ = size_;
  bool settled_ = false;
  std::map<std::uint64_t, std::string> expected_;
  std::uint64_t writes_ = 0;
};

}  // namespace

TEST_CASE("nodes that start together agree on a burst about as fast as the network allows") {
  for (const std::uint64_t seed : testing::seeds(testing::scaled(1000u), 20'000)) {
    INFO(sim::replay(seed));
    burst(seed).run();
  }
}

}  // namespace bursts_test
