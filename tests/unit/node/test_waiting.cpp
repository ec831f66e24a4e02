// SPDX-License-Identifier: BSL-1.0
// Nothing waits for an object that a program uses for long, or again and again.
#include <atomic>
#include <stdexcept>
#include <string>
#include <thread>

#include <hearsay/crdt.hpp>

#include "tests/catch.hpp"
#include "tests/unit/node/node_test.hpp"

namespace waiting_test {

using namespace testing;
using hearsay::g_counter;
using numbers = hearsay::or_set<int>;

namespace {

/// Adds a number.
auto number(int which) {
  return [which](auto& set, auto& me) { set.add(me, which); };
}

}  // namespace

TEST_CASE("while an object is read, everything else goes on", "[waiting]") {
  hearsay::node here(quick_options());
  hearsay::node there(quick_options({here.endpoint()}));
  auto read = here.open<numbers>("read"), written = there.open<numbers>("read");
  auto shown = here.open<g_counter>("n"), counted = there.open<g_counter>("n");
  read.update(number(1));
  REQUIRE(there.wait_for(deadline, [&] { return written.contains(1); }));
  const bool arrived = read.read([&](const numbers& set) {
    written.update(number(2));
    counted.update(plus(1));
    const bool others = here.wait_for(deadline, [&] { return shown.value() == 1; });
    counted.update(plus(1));
    const bool again = here.wait_for(deadline, [&] { return shown.value() == 2; });
    return others && again && set.size() == 1;
  });
  CHECK(arrived);
  CHECK(here.wait_for(deadline, [&] { return read.contains(2); }));
}

TEST_CASE("a program can use its node within an update", "[waiting]") {
  hearsay::node here(quick_options());
  hearsay::node there(quick_options({here.endpoint()}));
  auto set = here.open<numbers>("set"), same = there.open<numbers>("set");
  here.open<numbers>("other").update(number(1));
  set.update([&](numbers& state, hearsay::replica& me) {
    state.add(me, 1);
    here.open<g_counter>("n").update(plus(1));
    CHECK(here.stats().objects == 3);
    CHECK(here.health().empty());
    here.erase("other");
    here.presence<int>("p").set(1);
    CHECK_THROWS_AS(here.sync(1, 0s), std::logic_error);
    set.update(number(2));
    state.add(me, 3);
  });
  CHECK(there.wait_for(deadline, [&] { return same.size() == 3; }));
  set.update([&](numbers& state, hearsay::replica& me) {
    here.erase("set");  // ends what is there, once the update is over
    state.add(me, 4);
  });
  CHECK(here.wait_for(deadline, [&] { return set.size() == 0; }));
  set.update(number(5));
  CHECK(there.wait_for(deadline, [&] { return same.size() == 1 && same.contains(5); }));
}

TEST_CASE("no thread can use an object before the node knows of its first update", "[waiting]") {
  // A second writer would tell the node nothing, and its sync would confirm an update that is in no batch.
  hearsay::gossip::replicated<numbers, hearsay::detail::object_mutex> set("set");
  hearsay::replica me;
  bool entered = true;
  set.update(me, number(1),
             [&] { std::jthread([&] { entered = set.try_read([](const numbers&) {}); }).join(); });
  CHECK_FALSE(entered);
}

TEST_CASE("threads update two objects in either order, and nobody sees one change alone", "[waiting]") {
  hearsay::node here(quick_options());
  hearsay::node there(quick_options({here.endpoint()}));
  auto a = here.open<g_counter>("a"), b = here.open<g_counter>("b");
  std::atomic<bool> differ = false;
  const auto write = [&](auto& first, auto& second) {
    for (int i = 0; i < 500; ++i) {
      here.update(first, second, [&](g_counter& x, g_counter& y, auto& me) {
        if (x.value() != y.value()) differ = true;
        x.increment(me), y.increment(me);
      });
    }
  };
  std::jthread other([&] { write(b, a); });
  write(a, b);
  other.join();
  CHECK_FALSE(differ);
  auto copy = there.open<g_counter>("b");
  CHECK(there.wait_for(deadline, [&] { return copy.value() == 1000; }));
  CHECK_THROWS_AS(here.update(a, copy, [](auto&, auto&, auto&) {}), std::invalid_argument);
}

TEST_CASE("an update of two objects lets a reader pass that locks them in the other order", "[waiting]") {
  hearsay::node here(quick_options());
  auto a = here.open<g_counter>("a"), b = here.open<g_counter>("b");
  std::atomic<bool> over = false;
  std::jthread writer([&] {
    while (!over) here.update(b, a, [](auto& x, auto& y, auto& me) { x.increment(me), y.increment(me); });
  });
  for (int i = 0; i < 50; ++i) {
    const std::uint64_t before = a.value();
    CHECK(eventually([&] { return a.value() > before; }));
    CHECK(b.read(
        [&](const g_counter& locked) { return std::this_thread::yield(), locked.value() == a.value(); }));
  }
  over = true;
}

TEST_CASE("a subscription can end within an update while its listener waits for the object", "[waiting]") {
  hearsay::node here(quick_options());
  auto set = here.open<numbers>("set");
  std::atomic<int> calls = 0;
  set.update([&](numbers& all, auto& me) {
    const auto watching = set.watch([&](const auto&) { ++calls; });
    all.add(me, 1);
  });
  set.read([&](const numbers&) {
    const auto watching = set.watch([&](const auto&) { ++calls; });
    return here.wait_for(50ms, [&] { return calls != 0; });  // the listener's thread starts meanwhile
  });
  CHECK(calls == 0);
}

TEST_CASE("wait_for notices that an entry has ended", "[waiting]") {
  hearsay::node here(quick_options());
  auto token = here.open<hearsay::lww_field<int>>("token");
  token.update([](auto& field, auto& me) { field.set(me, 1, me.time().after(300ms)); });
  CHECK(here.wait_for(deadline, [&] { return token.empty(); }));
}

TEST_CASE("threads that write without a pause delay no other object", "[waiting]") {
  hearsay::node here(quick_options());
  hearsay::node there(quick_options({here.endpoint()}));
  auto log = here.open<numbers>("log"), same = there.open<numbers>("log");
  auto shown = here.open<g_counter>("n"), counted = there.open<g_counter>("n");
  std::atomic<bool> over = false;
  const auto write = [&](auto& to, int first) {
    for (int i = 0; !over; ++i) to.update(number(first + i % 1000));
  };
  std::thread one([&] { write(log, 0); }), other([&] { write(same, 1000); });
  bool all = true;
  for (std::uint64_t i = 1; i <= 20; ++i) {
    counted.update(plus(1));
    all = all && here.wait_for(deadline, [&] { return shown.value() == i; });
  }
  over = true;
  one.join();
  other.join();
  CHECK(all);
  CHECK(here.wait_for(deadline, [&] { return log.value() == same.value(); }));
}

}  // namespace waiting_test
