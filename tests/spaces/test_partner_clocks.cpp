// SPDX-License-Identifier: BSL-1.0
//
// What a server gets back from its partner after its fast clock is corrected.

#include "tests/spaces/one_server.hpp"

namespace spaces_test::partner_clocks_test {

constexpr std::int64_t minute = 60'000;

/// The first server has a count that ends in an hour. The second one has copied it with a clock that is
/// further ahead, and the space sleeps.
struct fast_follower {
  using counts = hearsay::common::counters;

  explicit fast_follower(std::uint64_t seed = 1) : all(seed) {
    all.make_object = [](const std::string& name, std::uint32_t, const hearsay::wire::limits& most) {
      return std::make_shared<gossip::replicated<counts>>(name, most);
    };
    first = &all.add_server(), second = &all.add_server();
    device& ann = all.add_device({}, {first->name});
    end_log(ann);
    write(ann, [](counts& views, auto& me) { views.increment(me, "a", 1, me.time().after(1h)); });
    ann.crash(), all.run(1min);
    second->clock_error = 70 * minute;
    second->follow(*first);
    all.run(2min);
    REQUIRE(second->core->stats().loaded == 1);  // its list of revocations
  }
  template <class Change>
  void write(device& at, Change change) {
    at.engine->update(at.engine->open<counts>("views", all.now), change, all.now);
    REQUIRE(at.sync());
  }
  /// The server then has only the state on its disk.
  void end_log(device& at) {
    for (const char each : {'x', 'y', 'z'})
      write(at, [&](counts& views, auto& me) { views.increment(me, std::string(20'000, each)); });
  }
  bool has_saved_count(server_machine& at) {
    const auto copy = at.core->copy_of("list", all.now)();
    return copy->open<counts>("views", all.now)->read([](const counts& views) {
      return views.contains("a");
    });
  }

  world all;
  server_machine *first = nullptr, *second = nullptr;
};

TEST_CASE_METHOD(fast_follower,
                 "a corrected server gets back the entries that have ended in a sleeping space") {
  second->clock_error = 0;
  if (GENERATE(false, true)) second->crash(), second->start();
  const auto is_clean = [&] {
    return second->core->stats().partners == 1 && second->core->stats().comparing == 0;
  };
  all.run(1min, [&] { return !is_clean(); });
  REQUIRE(all.run(1min, is_clean));
  first->crash(), second->crash(), second->start();
  CHECK(has_saved_count(*second));
}

TEST_CASE("two corrected servers that have both ended an entry let its space sleep") {
  fast_follower scene(GENERATE(range<std::uint64_t>(1, 7)));
  world& all = scene.all;
  server_machine &first = *scene.first, &second = *scene.second;
  first.clock_error = second.clock_error;
  all.run(5s);
  device& bob = all.add_device({.user = "bob", .valid = 96h}, {first.name});
  all.run(1s), scene.end_log(bob), bob.crash(), all.run(2min);
  first.clock_error = second.clock_error = 0;
  all.run(20min);
  REQUIRE_FALSE(scene.has_saved_count(first));
  const auto loads = [&] { return first.core->stats().loads + second.core->stats().loads; };
  const auto before = loads();
  all.run(15min);
  CHECK(loads() == before);
  CHECK(first.core->stats().comparing + second.core->stats().comparing == 0);
}

}  // namespace spaces_test::partner_clocks_test
