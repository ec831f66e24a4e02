// SPDX-License-Identifier: BSL-1.0
#include "tests/catch.hpp"
#include "tests/effort.hpp"
#include "tests/unit/membership/group.hpp"

namespace backlog_test {

using namespace test;

namespace {

constexpr std::size_t writer = 0, other = 1, slow = 2;

void write(group& all, std::size_t node, const std::string& name, const std::string& word) {
  all[node].update(
      all[node].open<hearsay::g_set<std::string>>(name),
      [&](auto& words, auto& me) { return words.add(me, word); }, all.now());
}

std::size_t size(group& all, std::size_t node, const std::string& name) {
  return all[node].open<hearsay::g_set<std::string>>(name)->read(
      [](const auto& words) { return words.size(); });
}

// The writer adds 3 MB in 3 s. That is eight times what a link to the slow node carries.
void write_backlog(group& all) {
  for (std::size_t i = 0; i < all.size(); ++i) all.set(i, slow, {.bytes_per_second = 128 << 10});
  for (int i = 0; i < 300; ++i) {
    write(all, writer, "large", std::to_string(i) + std::string(10'000, 'x'));
    all.run_for(10ms);
  }
}

bool catch_up(group& all) {
  return all.run_until(all.now() + 60s,
                       [&] { return size(all, slow, "large") == size(all, writer, "large"); });
}

// TCP delivers nothing while it waits to send a lost packet again.
TEST_CASE("a node that is heard stays alive while frames to it are stuck", "[membership]") {
  for (std::uint64_t seed = 1; seed <= testing::scaled(20u); ++seed) {
    CAPTURE(seed);
    group all(seed, 3);
    REQUIRE(all.settle_and_rest());
    all.clog(writer, slow);
    all.clog(other, slow);
    for (int i = 0; i < 15; ++i) {
      write(all, slow, "small", std::to_string(i));
      all.run_for(100ms);
    }
    all.heal();
    CHECK(all.settle(5s));
    CHECK(all.count[event_kind::member_died] == 0);
  }
}

TEST_CASE("a writer stays alive while its refutation waits behind its backlog", "[membership]") {
  for (std::uint64_t seed = 1; seed <= testing::scaled(20u); ++seed) {
    CAPTURE(seed);
    group all(seed, seed % 2 == 0 ? 3 : 12);
    REQUIRE(all.settle_and_rest());
    write_backlog(all);
    all.pause(writer);
    REQUIRE(all.run_until(all.now() + 10s,
                          [&] { return all.status_of(other, all[writer].self().id()) == status::suspect; }));
    all.resume(writer);
    CHECK(catch_up(all));
    CHECK(all.settle(5s));
    CHECK(all.count[event_kind::member_died] == 0);
  }
}

TEST_CASE("updates pass the backlog of another writer in both directions", "[membership]") {
  for (std::uint64_t seed = 1; seed <= testing::scaled(20u); ++seed) {
    CAPTURE(seed);
    group all(seed, 3);
    REQUIRE(all.settle_and_rest());
    write_backlog(all);
    all.run_for(2s);
    write(all, other, "down", "word");
    CHECK(all.run_until(all.now() + 2s, [&] { return size(all, slow, "down") == 1; }));
    all.run_for(2s);
    write(all, slow, "up", "word");
    CHECK(all.run_until(all.now() + 2s, [&] { return size(all, other, "up") == 1; }));
    CHECK(catch_up(all));
    CHECK(all[slow].stats().payload_in < 3'750'000);
  }
}

TEST_CASE("a node that returns gets a small update before the backlog of another writer", "[membership]") {
  for (std::uint64_t seed = 1; seed <= testing::scaled(20u); ++seed) {
    CAPTURE(seed);
    group all(seed, 3);
    REQUIRE(all.settle_and_rest());
    all.cut(other, slow);  // so one peer sends both
    write_backlog(all);
    all.cut(writer, slow);
    write(all, other, "small", std::string(10'000, 'x'));  // too long for a gap in a full answer
    all.run_for(1s);
    all.heal();
    all.cut(other, slow);
    CHECK(all.run_until(all.now() + 5s, [&] { return size(all, slow, "small") == 1; }));
  }
}

TEST_CASE("a faster peer takes over a backlog", "[membership]") {
  for (std::uint64_t seed = 1; seed <= testing::scaled(20u); ++seed) {
    CAPTURE(seed);
    group all(seed, 3);
    REQUIRE(all.settle_and_rest());
    all.cut(other, slow);
    write_backlog(all);
    all.heal();
    all.set(other, slow, {.latency_min = 30ms, .latency_max = 30ms});
    const instant healed = all.now();
    CHECK(catch_up(all));
    CHECK((all.now() - healed) / 1ms < 5000);
  }
}

TEST_CASE("a node that writes but receives nothing is declared dead", "[membership]") {
  for (std::uint64_t seed = 1; seed <= testing::scaled(10u); ++seed) {
    CAPTURE(seed);
    group all(seed, seed % 2 == 0 ? 3 : 12);
    REQUIRE(all.settle_and_rest());
    for (std::size_t i = 0; i < all.size(); ++i) all.cut(i, writer);
    const instant cut = all.now();
    while (all.status_of(other, all[writer].self().id()) != status::dead && all.now() < cut + 600s) {
      write(all, writer, "small", std::to_string(all.now().count()));
      all.run_for(100ms);
    }
    CHECK((all.now() - cut) / 1ms < 10'000);
  }
}

}  // namespace
}  // namespace backlog_test
