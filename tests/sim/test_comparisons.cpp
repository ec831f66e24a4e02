// SPDX-License-Identifier: BSL-1.0
//
// Short random histories of nodes whose logs hold hardly anything, so that they compare their objects again
// and again, while all of them write, restart and are cut off.
#include <chrono>
#include <cstdint>
#include <random>
#include <set>
#include <vector>

#include <hearsay/crdt.hpp>
#include <hearsay/sim.hpp>

#include "tests/catch.hpp"
#include "tests/effort.hpp"
#include "tests/seeds.hpp"

namespace comparisons_test {

using namespace hearsay;
using namespace std::chrono_literals;

namespace {

using prices = lww_map<std::uint64_t, std::uint64_t>;
using titles = or_map<std::uint64_t, mv_register<std::uint64_t>>;

constexpr std::uint64_t lasting = 5;  // keys below this are never erased

class history {
 public:
  explicit history(std::uint64_t seed)
      : random_(seed),
        all_(random_(), {.latency_max = 1ms * (1 + below(30)), .loss = 0.05 * double(below(4))}) {
    all_.after_step = [this](std::size_t i) { check(i); };
  }

  void run() {
    const sim::invariants watched(all_);
    if (below(2) == 0) all_.use_disks(below(20) * 1ms);
    options_.log_bytes = below(3) * 400;
    options_.flush_bytes = 200 + below(300);
    options_.chunk_bytes = 30 + below(400);
    options_.audit_interval = 300ms;
    options_.hello_max = 1s;
    for (std::size_t i = 0, count = 2 + below(4); i < count; ++i)
      options_.seeds.push_back(sim::cluster::name(i));
    for (std::size_t i = 0; i < options_.seeds.size(); ++i) all_.add(options_), open(i);
    for (std::uint64_t left = 40 + below(100); left > 0; --left) step();
    all_.heal();
    for (std::size_t i = 0; i < all_.size(); ++i) {
      if (!all_.alive(i)) all_.restart(i, options_), open(i);
    }
    REQUIRE(all_.run_until(all_.now() + 120s, [&] { return all_.equal(); }));
  }

 private:
  std::uint64_t below(std::uint64_t n) { return random_() % n; }

  void open(std::size_t i) {
    had_.resize(all_.size());
    all_[i].open<prices>("prices", all_.now());
    all_[i].open<titles>("titles", all_.now());
  }

  void step() {
    const std::size_t i = below(all_.size());
    const std::uint64_t what = below(100);
    if (!all_.alive(i)) {
      if (what < 30) all_.restart(i, options_), open(i);
    } else if (what < 70) {
      write(i);
    } else if (what < 73) {
      all_.crash(i);
      had_[i] = {};
    } else if (what < 76) {
      all_.cut({i});
    } else if (what < 80) {
      all_.heal();
    }
    all_.run_for(1ms * below(what < 50 ? 10 : 200));
  }

  void write(std::size_t i) {
    const std::uint64_t key = below(2 * lasting);
    const bool erases = key >= lasting && below(2) == 0;
    const auto number = ++written_;
    if (below(2) == 0) {
      all_[i].update(
          all_[i].open<prices>("prices", all_.now()),
          [&](auto& map, auto& me) { return erases ? map.erase(me, key) : map.put(me, key, number); },
          all_.now());
    } else {
      all_[i].update(
          all_[i].open<titles>("titles", all_.now()),
          [&](auto& map, auto& me) {
            if (erases) return map.erase(me, key);
            return map.update(me, key, [&](auto& title) { return title.set(me, number); });
          },
          all_.now());
    }
  }

  /// A key that is only ever written never vanishes.
  void check(std::size_t i) {
    const auto look = [&](const auto& map, std::set<std::uint64_t>& had) {
      for (std::uint64_t key = 0; key < lasting; ++key) {
        if (map.contains(key)) {
          had.insert(key);
        } else if (had.contains(key)) {
          FAIL("key " << key << " has vanished from node " << i);
        }
      }
    };
    if (had_.size() <= i || !all_.alive(i)) return;
    all_[i].open<prices>("prices", all_.now())->read([&](const auto& map) { look(map, had_[i].first); });
    all_[i].open<titles>("titles", all_.now())->read([&](const auto& map) { look(map, had_[i].second); });
  }

  std::mt19937_64 random_;
  sim::cluster all_;
  gossip::options options_;
  std::uint64_t written_ = 0;
  std::vector<std::pair<std::set<std::uint64_t>, std::set<std::uint64_t>>>
      had_;  // keys of both maps, by node
};

}  // namespace

TEST_CASE("nothing is lost or forgotten while nodes compare their objects") {
  for (const std::uint64_t seed : testing::seeds(testing::scaled(200u), 100'000)) {
    INFO("replay: " << sim::replay(seed));
    history(seed).run();
  }
}

}  // namespace comparisons_test
