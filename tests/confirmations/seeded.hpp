// SPDX-License-Identifier: BSL-1.0
#pragma once

#include "tests/confirmations/members.hpp"
#include "transport/gossip/peers/seed_names.hpp"

namespace confirmation_scenes::sources {

/// Three places for seeds, and one for a job. No node runs yet.
struct seeded : members {
  static constexpr std::size_t job = 3;

  seeded() : members(0) {
    options.seeds.push_back(name(2));
    for (std::size_t i = 0; i <= job; ++i) {
      add(gossip::options());
      crash(i);
    }
  }
  void start_all() {
    for (std::size_t i = 0; i < job; ++i) restart(i, options);
    for (std::size_t i = 0; i < job; ++i) REQUIRE(catches_up(i, 1s));
    write(0, confirmation_scenes::set, 0);
    REQUIRE(sync(0, 3));
    run_for(1s);
  }
  void start_job(std::vector<std::string> seeds) {
    gossip::options own = options;
    own.seeds = std::move(seeds);
    restart_without_disk(job, own);
  }
  /// Starts a process of the folder of a node without seeds, which then catches up with that process.
  void start_worker(std::size_t i, std::size_t keeper) {
    gossip::options own = options;
    own.seeds = {name(keeper)};
    own.mirror = true;
    restart_without_disk(i, own);
    REQUIRE((catches_up(keeper, 1s) && catches_up(i, 1s)));
  }
  /// Does what a transport does if nobody listens at a seed.
  void refuse_connections() {
    for (std::size_t from = 0; from < size(); ++from) {
      for (std::size_t to = 0; alive(from) && to < job; ++to) {
        if (!alive(to)) (*this)[from].unreachable(name(to), std::string(gossip::no_listener));
      }
    }
  }
  bool catches_up(std::size_t i, gossip::duration most) {
    return run_until(now() + most, [&] { return (*this)[i].caught_up(); });
  }
};

}  // namespace confirmation_scenes::sources
