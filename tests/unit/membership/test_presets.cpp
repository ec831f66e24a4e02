// SPDX-License-Identifier: BSL-1.0
#include "tests/catch.hpp"
#include "tests/unit/membership/group.hpp"

namespace presets_test {

using namespace test;

constexpr hearsay::sim::link far{.latency_min = 50ms, .latency_max = 300ms, .loss = 0.02};

/// Runs members for ten minutes, in which one after the other is cut off. Returns how often one was believed
/// dead.
std::size_t false_deaths(gossip::options options, const hearsay::sim::link& links, duration outage,
                         duration notice) {
  options.seeds = {group::name(0)};
  group all(1, 12, links, options);
  REQUIRE(all.settle(1min));
  for (std::size_t i = 0; i < all.size(); ++i) {
    all.cut({i});
    all.run_for(outage);
    all.heal();
    all.run_for(50s);
  }
  const std::size_t deaths = all.count[event_kind::member_died];
  all.crash(5);
  CHECK(all.settle(notice));
  return deaths;
}

TEST_CASE("a preset declares no member dead in its network, and notices a crash") {
  CHECK(false_deaths(gossip::options::lan(), {.latency_max = 5ms}, 0s, 5s) == 0);
  CHECK(false_deaths(gossip::options::wan(), far, 3s, 30s) == 0);
}

TEST_CASE("only the preset for several sites takes an outage of three seconds for none") {
  CHECK(false_deaths(gossip::options::lan(), {.latency_max = 5ms}, 3s, 5s) > 0);
  CHECK(false_deaths(gossip::options::wan(), {.latency_max = 5ms}, 3s, 30s) == 0);
}

}  // namespace presets_test
