// SPDX-License-Identifier: BSL-1.0
//
// A process of a shared folder catches up with its keeper once more.
#include "tests/confirmations/clock_site.hpp"

namespace confirmation_scenes::rejoining {

namespace wire = hearsay::wire;

TEST_CASE("a process rejoins although its keeper has dropped an origin of its first vector") {
  clocks::site all(1);
  const std::size_t worker = all.add_process(0);
  const std::uint32_t cluster = wire::cluster_tag(all.options.cluster);
  all.run_for(1min);
  bool is_answered = false;
  all.on_frame = [&](std::size_t, std::size_t to, const hearsay::bytes& frame) {
    is_answered |= to == worker &&
                   wire::open(frame, cluster).first.kind == static_cast<std::uint8_t>(gossip::kind::hello);
  };
  all[worker].reconnect(all.now());
  REQUIRE(all.run_until(all.now() + 1s, [&] { return is_answered; }));
  all.on_frame = nullptr;

  // A keeper lists the origins of a fold until it has learned that the fold covers them.
  gossip::version_vector listed = all[0].versions();
  listed.raise({7}, 3);
  const gossip::full_vector first{static_cast<std::uint8_t>(gossip::wish::request),
                                  {listed.entries().begin(), listed.entries().end()}};
  all[worker].receive(wire::seal(static_cast<std::uint8_t>(gossip::kind::vector), cluster, all[0].self().id(),
                                 wire::encode(first)),
                      all.now());
  REQUIRE_FALSE(all[worker].has_joined());
  CHECK(all.run_until(all.now() + 10s, [&] { return all[worker].has_joined(); }));
}

}  // namespace confirmation_scenes::rejoining
