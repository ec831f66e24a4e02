// SPDX-License-Identifier: BSL-1.0
//
// A storm of the protocol of a shared folder: a keeper with a disk, and mirrors that start, write and crash.
#include <array>
#include <random>
#include <set>

#include <hearsay/crdt/or_set.hpp>
#include <hearsay/sim.hpp>

#include "tests/catch.hpp"
#include "tests/effort.hpp"
#include "tests/seeds.hpp"

namespace mirrors {

using namespace std::chrono_literals;
namespace gossip = hearsay::gossip;
namespace sim = hearsay::sim;
using numbers = hearsay::or_set<std::uint64_t>;

class storm {
 public:
  explicit storm(std::uint64_t seed) : all_(seed), random_(seed) {
    links_.latency_max = 1ms + below(20) * 1ms;
    links_.loss = below(2) == 0 ? 0.1 : 0;
    links_.bytes_per_second = below(3) == 0 ? 128 * 1024 : 0;
    all_.set(links_);
    all_.use_disks(below(30) * 1ms);
    common_.flush_bytes = 300 + below(3'000);
    common_.chunk_bytes = 500 + below(8'000);
    common_.log_bytes = 10'000 + below(50'000);
    common_.hello_max = 1s;
    for (std::size_t i = 0; i < processes_.size(); ++i) all_.add(gossip::options()), all_.crash(i);
    all_.restart(0, named("keeper"));
  }

  /// Returns the number of confirmed writes.
  std::size_t run() {
    for (int left = 150; left > 0; --left) {
      const std::size_t i = 1 + below(processes_.size() - 1), what = below(30);
      if (what == 0) all_.crash(0), all_.restart_with_data(0, named("keeper"));
      if (what > 0 && what < 4) processes_.at(i) = {}, all_.crash(i);
      if (what >= 4) all_.alive(i) ? write(i) : start(i);
      all_.run_until(all_.now() + below(150) * 1ms, [&] { return proceed(); });
    }
    links_.loss = 0;
    all_.set(links_);
    if (!all_.run_until(all_.now() + 30s, [&] { return proceed(); }))
      throw sim::violation("a wait does not end");
    return confirmed_.size();
  }

 private:
  struct process {
    std::shared_ptr<gossip::replicated<numbers>> set{};  // null until it has caught up
    std::shared_ptr<gossip::roll_call> call{};
    std::uint64_t written = 0;
    bool saved = false;
  };

  std::size_t below(std::size_t n) { return static_cast<std::size_t>(random_() % n); }
  gossip::options named(const std::string& name) const {
    gossip::options own = common_;
    own.members->name = name;
    return own;
  }
  void start(std::size_t i) {
    gossip::options own = named(std::to_string(++last_));
    own.mirror = true;
    own.seeds = {sim::cluster::name(0)};
    all_.set_behind_nat(i);
    all_.restart_without_disk(i, own);
  }
  void write(std::size_t i) {
    process& its = processes_.at(i);
    if (!its.set || its.call) return;
    its = {its.set, std::make_shared<gossip::roll_call>(gossip::roll_call{{"keeper"}}), ++last_};
    const std::size_t more = below(4) == 0 ? 300 : 0;
    all_[i].update(
        its.set,
        [&](numbers& set, auto& me) {
          for (std::size_t n = 0; n < more; ++n) set.add(me, random_());
          set.add(me, its.written);
        },
        all_.now());
    all_[i].call_roll(its.call, all_.now());
  }

  // Does what `shared_folder` does, and checks all mirrors. Returns true if none waits.
  bool proceed() {
    bool idle = true;
    for (std::size_t i = 1; i < processes_.size(); ++i) {
      if (!all_.alive(i)) continue;
      process& its = processes_.at(i);
      if (!its.set && all_[i].caught_up()) its.set = all_[i].open<numbers>("set", all_.now());
      if (its.call) follow_call(i);
      idle &= its.set && !its.call;
    }
    for (const process& each : processes_) {
      if (!each.set) continue;
      each.set->read([&](const numbers& set) {
        for (const std::uint64_t number : confirmed_) {
          if (!set.contains(number))
            throw sim::violation(fmt::format("a mirror lacks the confirmed write {}", number));
        }
      });
    }
    return idle;
  }
  void follow_call(std::size_t i) {
    process& its = processes_.at(i);
    if (its.call->complete && its.saved) return confirmed_.insert(its.written), its.call.reset();
    std::set<std::string> running;
    for (std::size_t other = 1; other < processes_.size(); ++other) {
      if (other != i && all_.alive(other)) running.insert(all_[other].options().members->name);
    }
    if (its.saved ? running == its.call->names : !its.call->complete) return;
    its.saved = true;
    its.call->names = running;
    all_[i].call_roll(its.call, all_.now());
  }

  sim::cluster all_;
  std::mt19937_64 random_;
  sim::link links_;
  gossip::options common_;
  std::array<process, 5> processes_;  // the first place is that of the keeper
  std::set<std::uint64_t> confirmed_;
  std::uint64_t last_ = 0;
};

TEST_CASE("after a roll call, every mirror shows the write, also one that starts later") {
  std::size_t confirmed = 0;
  for (const std::uint64_t seed : testing::seeds(testing::scaled(80U), 2000)) {
    CAPTURE(seed);
    CHECK_NOTHROW(confirmed += storm(seed).run());
  }
  CHECK(confirmed > 0);
}

TEST_CASE("a late version vector does not replace what a new mirror has confirmed") {
  CHECK(storm(678'385'042).run() > 0);
}

}  // namespace mirrors
