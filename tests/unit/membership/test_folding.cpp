// SPDX-License-Identifier: BSL-1.0
#include <set>

#include "group.hpp"
#include "tests/catch.hpp"
#include "tests/effort.hpp"
#include "tests/seeds.hpp"

namespace folding_test {

namespace {

using namespace test;
using names = hearsay::or_set<std::string>;

gossip::options folding_options() {
  auto options = group::default_options();
  options.members->forget_after = 60s;
  options.members->fold_interval = 2s;
  options.members->keep_removals = 40s;
  return options;
}

void add(group& all, std::size_t i, const std::string& element) {
  all[i].update(
      all[i].open<names>("names"), [&](auto& set, auto& me) { return set.add(me, element); }, all.now());
}

void remove(group& all, std::size_t i, const std::string& element) {
  all[i].update(
      all[i].open<names>("names"), [&](auto& set, auto& me) { return set.remove(me, element); }, all.now());
}

std::size_t writers(group& all, std::size_t i) {
  return all[i].open<names>("names")->read([](const names& set) { return set.context().replicas(); });
}

std::set<std::string> elements(group& all, std::size_t i) {
  return all[i].open<names>("names")->read(
      [](const names& set) { return std::set<std::string>(set.begin(), set.end()); });
}

std::size_t size(group& all, std::size_t i) {
  return all[i].open<names>("names")->read([](const names& set) { return set.size(); });
}

TEST_CASE("data that grows with every restart of a node is folded away", "[membership][long]") {
  const auto restarts = static_cast<int>(hearsay::sim::seeds(400, 10'000).size());
  auto options = folding_options();
  group all(1, 4, {.latency_max = 5ms}, options);
  REQUIRE(all.settle_and_rest());
  for (std::size_t i = 0; i < 4; ++i) all[i].open<names>("names");
  std::size_t origins = 0, members = 0, log = 0;
  for (int restart = 0; restart < restarts; ++restart) {
    const auto which = static_cast<std::size_t>(restart) % 4;
    add(all, which, std::to_string(restart));
    all.run_for(2s);
    all.crash(which);
    all.restart(which, options).open<names>("names");
    all.run_for(2s);
    for (std::size_t i = 0; i < 4; ++i) {
      origins = std::max(origins, all[i].versions().entries().size());
      members = std::max(members, all[i].known_members().all().size());
      log = std::max(log, all[i].log().batches());
    }
  }
  // There is a new process every 4 s. It is remembered for 60 to 75 s. Its origin waits for a minute, or for
  // 31 others.
  CHECK(members < 4 + 75 / 4 + 5);
  CHECK(origins < 4 + 32 + 5);
  CHECK(log < 1'000);
  all.run_for(30s);
  for (std::size_t i = 0; i < 4; ++i) CHECK(size(all, i) == static_cast<std::size_t>(restarts));
  CHECK(all.equal());
  all.run_for(3min);
  CHECK(all[0].known_members().all().size() == 4);
  CHECK(all[0].versions().entries().size() <= 4 + 1);
  CHECK(all.quiet());
}

TEST_CASE("the tombstones of a text are removed by one update, while others type", "[membership]") {
  group all(1, 4, {.latency_max = 5ms}, folding_options());
  REQUIRE(all.settle_and_rest());
  const auto change = [&](std::size_t i, std::size_t position, std::size_t count, const std::string& words) {
    all[i].update(
        all[i].open<hearsay::text>("text"),
        [&](auto& text, auto& me) { return text.replace(me, position, count, words); }, all.now());
    all.run_for(100ms);
  };
  const auto read = [&](std::size_t i) {
    return all[i].open<hearsay::text>("text")->read([](auto& x) { return x; });
  };
  for (std::size_t i = 0; i < 4; ++i) all[i].open<hearsay::text>("text");
  change(0, 0, 0, "()");
  for (std::size_t i = 0; i < 100; ++i) {
    change(i % 4, 1, 0, "word");
    change((i + 1) % 4, 1, 4, "");
  }
  CHECK(read(0).metrics().dots > 50);
  all.run_for(30s);                        // text beside newer tombstones would keep them
  for (std::size_t i = 0; i < 200; ++i) {  // longer than 4 times keep_removals
    change(0, read(0).size() - 1, 0, std::to_string(i % 10));
    all.run_for(1s);
  }
  CHECK(read(0).metrics().dots < 10);
  CHECK(read(0).str() == "(" + [] {
    std::string digits;
    for (int i = 0; i < 200; ++i) digits += std::to_string(i % 10);
    return digits;
  }() + ")");
  REQUIRE(all.settle_and_rest());
  CHECK(all.equal());
}

TEST_CASE("objects keep every writer, and audits find no difference while members are forgotten",
          "[membership]") {
  const auto restarts = static_cast<int>(hearsay::sim::seeds(300, 10'000).size());
  auto options = folding_options();
  group all(1, 4, {.latency_max = 5ms, .loss = 0.02}, options);
  REQUIRE(all.settle_and_rest());
  std::size_t unequal = 0;
  for (int restart = 0; restart < restarts; ++restart) {
    const auto which = static_cast<std::size_t>(restart) % 4;
    add(all, which, std::to_string(restart));
    all.run_for(2s);
    for (const auto& old : elements(all, (which + 1) % 4)) {
      if (std::stoi(old) + 10 <= restart) remove(all, (which + 1) % 4, old);
    }
    const std::uint64_t before = all[which].stats().unequal_states;
    all.crash(which);
    all.restart(which, options).open<names>("names");
    all.run_for(2s);
    unequal += before;
  }
  CHECK(unequal == 0);
  all.run_for(5s);
  std::set<std::string> last;
  for (int i = restarts - 10; i < restarts; ++i) last.insert(std::to_string(i));
  for (std::size_t i = 0; i < 4; ++i) CHECK(elements(all, i) == last);
  for (const auto& each : last) remove(all, 0, each);
  all.run_for(5min);
  for (std::size_t i = 0; i < 4; ++i) {
    CHECK(elements(all, i).empty());
    CHECK(writers(all, i) == static_cast<std::size_t>(restarts));
  }
  CHECK(all.run_until(all.now() + 5s, [&] { return all.equal(); }));
}

// Each second a session begins, and the one that began 5 s earlier ends.
TEST_CASE("the tombstones of sessions that came and went expire", "[membership]") {
  using sessions = hearsay::lww_map<int, std::string>;
  const auto seconds = static_cast<int>(hearsay::sim::seeds(1'000, 100'000).size());
  group all(1, 4, {.latency_max = 5ms, .loss = 0.02}, folding_options());
  REQUIRE(all.settle_and_rest());
  for (std::size_t i = 0; i < 4; ++i) all[i].open<sessions>("sessions");
  std::size_t most = 0;
  for (int session = 0; session < seconds; ++session) {
    const auto which = static_cast<std::size_t>(session) % 4;
    const auto here = all[which].open<sessions>("sessions");
    all[which].update(
        here, [&](auto& map, auto& me) { return map.put(me, session, "someone"); }, all.now());
    all[which].update(
        here, [&](auto& map, auto& me) { return map.erase(me, session - 5); }, all.now());
    all.run_for(1s);
    for (std::size_t i = 0; i < 4; ++i) {
      most = std::max(most, all[i].open<sessions>("sessions")->read(hearsay::metrics_of<sessions>).dots);
    }
  }
  CHECK(most < 5 + 40 + 20);
  all.run_for(1min);
  CHECK(all.equal());
  for (std::size_t i = 0; i < 4; ++i) {
    CHECK(all[i].open<sessions>("sessions")->read(hearsay::metrics_of<sessions>).dots == 5);
    // Two nodes can compare hashes at the moment when tombstones expire, which happens every 10 s.
    CHECK(all[i].stats().unequal_states <= static_cast<std::uint64_t>(seconds) / 1000);
  }
}

TEST_CASE("a removal reaches nodes that were away, even if no log contains it", "[membership]") {
  for (const auto away : {30s, 100s}) {
    INFO(away.count() << " s");
    auto options = folding_options();
    options.log_bytes = 4096;
    group all(1, 4, {.latency_max = 5ms}, options);
    REQUIRE(all.settle_and_rest());
    add(all, 3, "x");
    all.run_for(2s);
    all.crash(3);
    all.run_for(100s);
    for (std::size_t i = 0; i < 3; ++i) {
      REQUIRE(all[i].known_members().all().size() == 3);
      REQUIRE(elements(all, i).contains("x"));
    }
    all.cut({2});
    all.run_for(1s);
    remove(all, 0, "x");
    for (int i = 0; i < 200; ++i) {
      add(all, 0, std::string(100, 'a') + std::to_string(i));
      all.run_for(100ms);
    }
    all.run_for(away - 20s);
    const auto transfers = all[2].stats().transfers;
    all.heal();
    CHECK(all.run_until(all.now() + 1min, [&] { return all.equal() && all.all_see(all.running()); }));
    CHECK(all[2].stats().transfers > transfers);
    all.run_for(3min);
    CHECK(all.equal());
    for (std::size_t i = 0; i < 3; ++i) {
      CHECK(size(all, i) == 200);
      CHECK_FALSE(elements(all, i).contains("x"));
      CHECK(writers(all, i) == 2);
    }
  }
}

TEST_CASE("a new node receives the updates of origins that were folded away, without waiting for an audit",
          "[membership]") {
  auto options = folding_options();
  options.audit_interval = 1h;
  group all(2, 4, {.latency_max = 5ms}, options);
  REQUIRE(all.settle_and_rest());
  add(all, 3, "before");
  all.run_for(2s);
  all.crash(3);
  all.run_for(150s);
  REQUIRE(all[0].known_members().all().size() == 3);
  all.add(options);
  const auto joined = all.now();
  CHECK(all.run_until(joined + 3s, [&] { return size(all, 4) == 1; }));
  CHECK(all.settle(3s));
}

TEST_CASE("no update is lost after a partition in which both sides forget each other", "[membership]") {
  for (const std::uint64_t seed : testing::seeds(testing::scaled(20u), 500)) {
    INFO("seed " << seed);
    auto options = folding_options();
    group all(seed, 8, {.latency_max = 5ms, .loss = seed % 2 == 0 ? 0.1 : 0.0}, options);
    REQUIRE(all.settle(20s));
    std::mt19937_64 random(seed);
    std::set<std::string> written;
    int next = 0;
    const auto write = [&] {
      const auto i = random() % 8;
      if (all.alive(i)) add(all, i, *written.insert(std::to_string(next++)).first);
    };
    const auto busy = [&](int seconds) {
      for (int second = 0; second < seconds; ++second) {
        write();
        all.run_for(1s);
      }
    };
    busy(10);
    all.run_for(10s);
    std::set<std::size_t> side;
    for (std::size_t i = 0; i < 8; ++i) {
      if (random() % 2 == 0) side.insert(i);
    }
    all.cut(side);
    busy(20);
    // The last updates of this node are known on its side only, if at all. Then both sides forget the node.
    const auto gone = 1 + random() % 7;  // not node 0, the seed through which the sides meet again
    all.run_for(duration(random() % 1'000'000'000));
    all.crash(gone);
    std::set<std::string> known;
    for (std::size_t i = 0; i < 8; ++i) {
      if (all.alive(i)) known.merge(elements(all, i));
    }
    written = known;  // updates that only this node knew are lost
    busy(static_cast<int>(random() % 200));
    all.heal();
    busy(5);
    const auto equal = [&] { return all.equal() && all.all_see(all.running()); };
    CHECK(all.run_until(all.now() + 2min, equal));
    all.run_for(4min);
    CHECK(all.run_until(all.now() + 5s, equal));  // a member may just have announced itself
    for (std::size_t i = 0; i < 8; ++i) {
      if (all.alive(i)) CHECK(elements(all, i) == written);
    }
  }
}

}  // namespace

}  // namespace folding_test
