// SPDX-License-Identifier: BSL-1.0
#include <cstdint>
#include <limits>
#include <list>
#include <stdexcept>
#include <thread>

#include <hearsay/crdt/or_set.hpp>
#include <hearsay/crdt/resettable_counter.hpp>

#include "tests/catch.hpp"
#include "tests/unit/node/node_test.hpp"

namespace node_test {

using namespace testing;

TEST_CASE("changes made before an update throws are sent, and the exception reaches the caller", "[node]") {
  hearsay::node here(quick_options());
  hearsay::node there(quick_options({here.endpoint()}));
  auto mine = here.open<hearsay::g_counter>("n");
  auto theirs = there.open<hearsay::g_counter>("n");
  CHECK_THROWS_AS(mine.update([](auto& counter, auto& me) {
    counter.increment(me, 5);
    throw std::runtime_error("after the change");
    return hearsay::g_counter{};
  }),
                  std::runtime_error);
  CHECK(mine.value() == 5);
  CHECK(there.wait_for(deadline, [&] { return theirs.value() == 5; }));
}

TEST_CASE("stop() sends pending updates, and the objects remain usable locally", "[node]") {
  hearsay::node there(quick_options());
  auto options = quick_options({there.endpoint()});
  options.stop_timeout = 10s;  // for slow machines; stop() returns when the peer has requested the update
  hearsay::node here(options);
  auto mine = here.open<hearsay::g_counter>("n");
  auto theirs = there.open<hearsay::g_counter>("n");
  REQUIRE(here.wait_for(deadline, [&] { return here.stats().peers == 1; }));
  mine.update(plus(5));
  here.stop();
  here.stop();
  CHECK(there.wait_for(deadline, [&] { return theirs.value() == 5; }));

  mine.update(plus(1));
  CHECK(mine.value() == 6);
  auto another = here.open<hearsay::g_counter>("another");
  another.update(plus(2));
  CHECK(here.open<hearsay::g_counter>("another").value() == 2);
  CHECK(here.stats().objects == 2);
  CHECK(here.wait_for(0s, [&] { return mine.value() == 6; }));
  CHECK_FALSE(here.wait_for(deadline, [&] { return mine.value() == 7; }));  // returns at once
  CHECK_FALSE(here.error());
}

TEST_CASE("a program that makes one update and ends at once delivers it to its seed", "[node]") {
  const bool leaves = GENERATE(false, true);
  auto options = quick_options();
  if (leaves) options.name = "seed";
  hearsay::node there(options);
  auto theirs = there.open<hearsay::g_counter>("n");
  options.seeds = {there.endpoint()};
  options.stop_timeout = 10s;  // for slow machines
  for (int i = 0; i < 10; ++i) {
    if (leaves) options.name = "short " + std::to_string(i);
    hearsay::node here(options);
    here.open<hearsay::g_counter>("n").update(plus(1));
    if (leaves) CHECK(here.leave());
  }
  CHECK(there.wait_for(deadline, [&] { return theirs.value() == 10; }));
}

TEST_CASE("stop() waits for a silent peer, but no longer than `stop_timeout`", "[node]") {
  auto there = std::make_unique<hearsay::node>(quick_options());
  auto options = quick_options({there->endpoint()});
  options.stop_timeout = 50ms;
  hearsay::node here(options);
  auto mine = here.open<hearsay::g_counter>("n");
  REQUIRE(here.wait_for(deadline, [&] { return here.stats().peers == 1; }));
  there.reset();
  mine.update(plus(5));
  const auto start = std::chrono::steady_clock::now();
  here.stop();
  const auto took = std::chrono::steady_clock::now() - start;
  CHECK(took >= 50ms);
  CHECK(took < deadline / 2);
}

TEST_CASE("stop() may be called while threads update, open, read statistics and wait", "[node]") {
  hearsay::node there(quick_options());
  auto here = std::make_unique<hearsay::node>(quick_options({there.endpoint()}));
  auto mine = here->open<hearsay::g_counter>("n");
  std::atomic<bool> end = false;
  std::atomic<int> running = 0;
  std::list<std::jthread> busy;
  const auto forever = [&](auto action) {
    busy.emplace_back([&, action] {
      ++running;
      while (!end) action();
    });
  };
  forever([&] { mine.update(plus(1)); });
  forever([&] { mine.update(plus(1)); });
  forever([&] { here->open<hearsay::g_counter>("m").update(plus(1)); });
  forever([&] { static_cast<void>(here->stats()); });
  forever([&] { here->wait_for(1ms, [] { return false; }); });
  forever([&] { here->stop(); });
  forever([&] { here->stop(); });
  while (running < 7) std::this_thread::yield();
  here->stop();
  const std::uint64_t then = mine.value();
  mine.update(plus(1));
  CHECK(mine.value() > then);
  end = true;
  busy.clear();
  here.reset();
  mine.update(plus(1));  // the handle outlives the node
  CHECK(mine.value() > then + 1);
}

TEST_CASE("an update may read and update its own object", "[node]") {
  hearsay::node here(quick_options());
  hearsay::node there(quick_options({here.endpoint()}));
  auto mine = here.open<hearsay::or_set<int>>("s");
  auto theirs = there.open<hearsay::or_set<int>>("s");
  mine.update([&](auto& set, auto& me) {
    mine.update([](auto& same, auto& self) { return same.add(self, 1); });
    return set.add(me, mine.value().contains(1) ? 2 : 3);
  });
  CHECK(there.wait_for(deadline, [&] { return theirs.value().size() == 2; }));
  CHECK(theirs.value().contains(2));
}

TEST_CASE("a nested update that uses up the replica's counters continues under a new id", "[node]") {
  hearsay::node here(quick_options());
  auto mine = here.open<hearsay::resettable_counter>("n");
  auto other = here.open<hearsay::resettable_counter>("other");
  mine.update([](auto& counter, auto& me) {  // leaves one dot to the replica
    constexpr auto most = std::numeric_limits<std::int64_t>::max();
    auto delta = counter.increment(me, most);
    delta.merge(counter.decrement(me, most));
    return delta;
  });
  const auto before = here.id();
  SECTION("within an update of the same object") {
    mine.update([&](auto& counter, auto& me) {
      mine.update(plus(5));
      return counter.increment(me, 2);
    });
    CHECK(mine.value() == 7);
  }
  SECTION("within an update of another object") {
    other.update([&](auto& counter, auto& me) {
      mine.update(plus(5));
      return counter.increment(me, 2);
    });
    CHECK(mine.value() == 5);
    CHECK(other.value() == 2);
  }
  SECTION("within a read") {
    other.read([&](const auto&) {
      mine.update(plus(5));
      return 0;
    });
    CHECK(mine.value() == 5);
  }
  CHECK(here.id() != before);
}

TEST_CASE("a new node can take over the endpoint of an old one", "[node]") {
  const bool greets = GENERATE(false, true);
  CAPTURE(greets);
  const std::string place = "ipc://" + socket_path();
  auto there = std::make_unique<hearsay::node>(quick_options({}, place));
  hearsay::node here(quick_options({place}));
  auto mine = here.open<hearsay::g_counter>("n");
  there->open<hearsay::g_counter>("n").update(plus(1));
  CHECK(here.wait_for(deadline, [&] { return mine.value() == 1; }));
  const auto before = there->id();
  there.reset();
  mine.update(plus(10));
  there = std::make_unique<hearsay::node>(
      quick_options(greets ? std::vector{here.endpoint()} : std::vector<std::string>{}, place));
  CHECK(there->id() != before);
  auto theirs = there->open<hearsay::g_counter>("n");
  theirs.update(plus(100));
  CHECK(here.wait_for(deadline, [&] { return mine.value() == 111; }));
  CHECK(there->wait_for(deadline, [&] { return theirs.value() == 111; }));
}

TEST_CASE("a restarted node is answered at once, although its peers wait before they dial it again",
          "[node]") {
  auto patient = quick_options();
  patient.backoff_min = patient.backoff_max = 1h;
  hearsay::node here(patient);
  auto mine = here.open<hearsay::g_counter>("n");
  mine.update(plus(1));
  const std::string place = "ipc://" + socket_path();
  for (int start = 0; start < 3; ++start) {
    hearsay::node there(quick_options({here.endpoint()}, place));
    auto theirs = there.open<hearsay::g_counter>("n");
    CHECK(there.wait_for(deadline, [&] { return theirs.value() == 1; }));
  }
}

TEST_CASE("calls in quick succession wake an idle node every time", "[node]") {
  hearsay::node alone({.log = [](std::string_view) {}});
  const auto begin = std::chrono::steady_clock::now();
  for (int i = 0; i < 300; ++i) alone.stats();
  // This takes some milliseconds. A call that does not wake the node would wait most of a second for the next
  // tick.
  CHECK(std::chrono::steady_clock::now() - begin < 10s);
}

TEST_CASE("a million updates do not queue up", "[node][long]") {
  hearsay::node here(quick_options());
  hearsay::node there(quick_options({here.endpoint()}));
  auto mine = here.open<hearsay::g_counter>("n");
  auto theirs = there.open<hearsay::g_counter>("n");
  for (int i = 0; i < 1'000'000; ++i) mine.update(plus(1));
  CHECK(there.wait_for(deadline, [&] { return theirs.value() == 1'000'000; }));
  CHECK(here.stats().gossip.flushed < 10'000);
  CHECK(here.stats().gossip.payload_out < 1'000'000);
}

}  // namespace node_test
