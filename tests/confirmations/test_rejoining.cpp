// SPDX-License-Identifier: BSL-1.0
//
// A process of a shared folder catches up with its keeper once more.
#include "tests/confirmations/clock_site.hpp"

namespace confirmation_scenes::rejoining {

namespace wire = hearsay::wire;

/// A keeper with one process.
struct kept_folder : clocks::site {
  kept_folder() : site(1) { run_for(1min); }
  /// Runs until the keeper has answered the hello of the process.
  void rejoin() {
    bool is_answered = false;
    on_frame = [&](std::size_t, std::size_t to, const hearsay::bytes& frame) {
      is_answered |= to == worker && wire::open(frame, tag).first.kind == std::uint8_t(gossip::kind::hello);
    };
    (*this)[worker].reconnect(now());
    REQUIRE(run_until(now() + 1s, [&] { return is_answered; }));
    on_frame = nullptr;
  }
  /// Gives the process this vector in the name of its keeper.
  void show(const gossip::version_vector& listed) {
    const gossip::full_vector body{static_cast<std::uint8_t>(gossip::wish::request),
                                   {listed.entries().begin(), listed.entries().end()}};
    (*this)[worker].receive(wire::seal(static_cast<std::uint8_t>(gossip::kind::vector), tag,
                                       (*this)[0].self().id(), wire::encode(body)),
                            now());
  }
  bool has_joined() { return (*this)[worker].has_joined(); }

  const std::size_t worker = add_process(0);
  const std::uint32_t tag = wire::cluster_tag(options.cluster);
};

TEST_CASE_METHOD(kept_folder,
                 "a process rejoins although its keeper has dropped an origin of its first vector") {
  rejoin();
  // A keeper lists the origins of a fold until it has learned that the fold covers them.
  gossip::version_vector listed = (*this)[0].versions();
  listed.raise({7}, 3);
  show(listed);
  REQUIRE_FALSE(has_joined());
  CHECK(run_until(now() + 10s, [&] { return has_joined(); }));
}

TEST_CASE_METHOD(kept_folder, "an old vector of the keeper that arrives late does not end the rejoining") {
  const gossip::version_vector old = (*this)[0].versions();
  rejoin();
  cut({worker});
  write(0, map, 1), run_for(10ms);
  show((*this)[0].versions());
  show(old);
  CHECK_FALSE(run_until(now() + 1s, [&] { return has_joined(); }));
  heal();
  REQUIRE(run_until(now() + 10s, [&] { return has_joined(); }));
  CHECK(read(worker, map) == token_set{1});
}

}  // namespace confirmation_scenes::rejoining
