// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>

#include <hearsay/crdt.hpp>
#include <hearsay/sim.hpp>

#include "tests/catch.hpp"

namespace churn {

using namespace std::chrono_literals;
namespace gossip = hearsay::gossip;
namespace sim = hearsay::sim;
using counters = hearsay::counter_map<std::string>;

/// Three servers with disks, and one place for jobs. All of them count in the object "hits".
class site : public sim::cluster {
 public:
  static constexpr std::size_t servers = 3, job = servers;

  explicit site(bool with_names, gossip::options limits = {}, std::uint64_t seed = 1)
      : cluster(seed), named(with_names), options(std::move(limits)) {
    use_disks(1ms);
    options.seeds = {name(0), name(1), name(2)};
    for (std::size_t i = 0; i < servers; ++i) add(options_for(name(i))), hits(i);
    add(gossip::options());
    crash(job);
    run_for(1s);
  }

  /// Until a server has caught up, it may take the ticket of a job for itself.
  void await_servers() {
    for (std::size_t i = 0; i < servers; ++i)
      REQUIRE(run_until(now() + 10s, [&] { return (*this)[i].caught_up(); }));
  }

  gossip::options options_for(const std::string& member) const {
    gossip::options own = options;
    if (named) own.members->name = member;
    return own;
  }

  std::shared_ptr<gossip::replicated<counters>> hits(std::size_t i) {
    return (*this)[i].open<counters>("hits", now());
  }

  template <class T, class Change>
  void update(std::size_t i, const std::string& object, Change change) {
    (*this)[i].update((*this)[i].open<T>(object, now()), change, now());
  }

  void count(std::size_t i, const std::string& key = "a") {
    update<counters>(i, "hits", [&](auto& all, auto& me) { all.increment(me, key); });
  }

  std::int64_t value(std::size_t i, const std::string& key = "a") {
    return hits(i)->read([&](const counters& all) { return all.value(key); });
  }

  std::size_t writers(std::size_t i) {
    return hits(i)->read([](const counters& all) { return all.context().replicas(); });
  }

  gossip::engine& start_job(bool catches_up = true) {
    gossip::engine& node = restart_without_disk(job, options_for(fmt::format("job {}", ++jobs_)));
    if (catches_up) REQUIRE(run_until(now() + 10s, [&] { return node.caught_up(); }));
    return node;
  }

  /// Ends a process in good order, as the destructor of a node does.
  void end(std::size_t i, gossip::duration limit = 10s) {
    (*this)[i].retire(now());
    (*this)[i].stop(std::nullopt, now(), i >= job);
    REQUIRE(run_until(now() + limit, [&] { return (*this)[i].stopped(); }));
    crash(i);
  }

  void run_jobs(int number, bool catch_up = true) {
    for (; number > 0; --number, run_for(100ms)) {
      start_job(catch_up);
      count(job);
      end(job);
    }
  }

  /// Whether the nodes become equal, and then send no more data.
  bool settles() {
    if (!run_until(now() + 1min, [this] { return equal(); })) return false;
    run_for(10s);
    const std::uint64_t sent = totals().payload_out;
    run_for(30s);
    return equal() && totals().payload_out == sent;
  }

  /// Counts and removes the events of a node.
  auto events(std::size_t i, gossip::event_kind kind) {
    return std::ranges::count((*this)[i].take_events(), kind, &gossip::event::kind);
  }

  bool named;
  gossip::options options;

 private:
  int jobs_ = 0;
};

}  // namespace churn
