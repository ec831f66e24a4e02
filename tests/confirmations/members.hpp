// SPDX-License-Identifier: BSL-1.0
#pragma once

#include "tests/catch.hpp"
#include "tests/confirmations/tokens.hpp"

namespace confirmation_scenes {

using namespace std::chrono_literals;
namespace gossip = hearsay::gossip;
namespace sim = hearsay::sim;
using tokens::token_set;
inline constexpr std::size_t set = 0, map = 1;
inline constexpr std::int64_t day = 86'400'000;

/// Members with disks.
struct members : sim::cluster {
  explicit members(std::size_t count, gossip::options with = {}, std::uint64_t seed = 1)
      : cluster(seed), options(std::move(with)) {
    use_disks(1ms);
    options.members->forget_after = 20min;
    options.seeds = {name(0), name(1)};
    while (size() < count) add(options);
    run_for(5s);
  }
  void write(std::size_t i, std::size_t object, tokens::token which) {
    tokens::write((*this)[i], object, which, now());
  }
  token_set read(std::size_t i, std::size_t object) {
    return tokens::read((*this)[i], object, tokens::counter_bits, now());
  }
  bool sync(std::size_t i, std::size_t copies, gossip::duration most = 20s) {
    return run_until(now() + most, [count = (*this)[i].sync(copies, now())] { return count->enough; });
  }
  /// Returns the error of a `sync`, which has to end.
  std::string discarded(std::size_t i, std::size_t copies = gossip::copy_count::majority) {
    const auto count = (*this)[i].sync(copies, now());
    REQUIRE(run_until(now() + 1min, [&] { return count->enough || !count->discarded.empty(); }));
    CHECK(count->enough == count->discarded.empty());
    return count->discarded;
  }
  bool leave(std::size_t i) {
    (*this)[i].leave(now());
    run_until(now() + 11min, [&] { return (*this)[i].left(now()); });
    const bool done = (*this)[i].handed_over();
    crash(i);
    return done;
  }
  /// Lets a member leave for now, as SIGTERM does.
  void terminate(std::size_t i) {
    (*this)[i].leave_for_now(now());
    REQUIRE(leave(i));
    run_for(1s);
  }
  /// Leaves node `i` cut off, in a process that has started after node 0 has erased what both had.
  void miss_erasure(std::size_t i, std::size_t object) {
    write(0, object, 0);
    REQUIRE(sync(0, size()));
    cut({i});
    (*this)[0].erase(tokens::names.at(object), now());
    run_for(1s);
    restart_with_data(i, options);
  }
  /// Cuts nodes 0 and 1 off from three new members, of which only node 0 has heard.
  void miss_growth() {
    run_for(1min);
    cut({1});
    while (size() < 5) add(options);
    REQUIRE(run_until(now() + 5s, [&] { return (*this)[0].members().size() == 5; }));
    cut({0, 1});
    REQUIRE((*this)[1].members().size() == 2);
  }
  void churn(std::size_t i, int times) {
    for (; times > 0; --times, run_for(20ms)) tokens::overwrite((*this)[i], 1, 1'000, now());
  }

  gossip::options options;
};

}  // namespace confirmation_scenes
