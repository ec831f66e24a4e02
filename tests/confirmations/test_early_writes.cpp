// SPDX-License-Identifier: BSL-1.0
//
// Members that copy a map while one of its writes waits for its time.

#include <hearsay/crdt/lww_map.hpp>

#include "tests/confirmations/members.hpp"

namespace confirmation_scenes::early_writes_test {

constexpr std::int64_t minute = 60'000;

/// Three members without a log, so that each of them copies what it has missed.
struct shop : members {
  using prices = hearsay::lww_map<int, std::string>;

  explicit shop(gossip::options with = {.log_bytes = 0}) : members(0, std::move(with)) {
    options.members->forget_after = 24h;
    while (size() < 3) add(options);
    run_for(5s);
    for (std::size_t i = 0; i < size(); ++i) open(i);
  }
  std::shared_ptr<gossip::replicated<prices>> open(std::size_t i) {
    return (*this)[i].open<prices>("prices", now());
  }
  void change(std::size_t i, const auto& how) { (*this)[i].update(open(i), how, now()); }
  void put(std::size_t i, int key, const std::string& value) {
    change(i, [&](prices& map, auto& me) { map.put(me, key, value); });
  }
  std::string get(std::size_t i, int key) {
    return open(i)->read([&](const prices& map) { return map.contains(key) ? *map.get(key) : "none"; });
  }
  /// Node `i` writes so many kilobytes to a map.
  void fill(const std::string& name, int kilobytes, std::size_t i = 0) {
    const auto map = (*this)[i].open<prices>(name, now());
    for (int key = 10; key < 10 + kilobytes; ++key, run_for(5ms)) {
      (*this)[i].update(
          map, [&](prices& all, auto& me) { all.put(me, key, std::string(1'000, '.')); }, now());
    }
  }
  /// Only node 0 is left with the write "new" to key 1, which it holds back for an hour.
  void write_early() {
    set_clock(2, 60 * minute);
    put(2, 1, "new");
    REQUIRE(sync(2, 2));
    crash(2), churn(0, 100);
  }
  void set_clock(std::size_t i, std::int64_t error) {
    clock_of(i).offset = error;
    run_for(3min);  // until the node follows the jump
  }
};

TEST_CASE_METHOD(shop, "a member that copies gets the confirmed write that its peer holds back") {
  put(0, 1, "old");
  REQUIRE(sync(0, 3));
  crash(1);
  write_early();
  restart(1, options), open(1);
  REQUIRE(run_until(now() + 1min, [&] { return (*this)[1].stats().transfers != 0; }));
  crash(0);
  CHECK((*this)[1].objects().incomplete().empty());
  CHECK(get(1, 1) == "old");
  run_for(1h);
  CHECK(get(1, 1) == "new");
}

TEST_CASE("an early write survives a copy that the map takes in halves") {
  shop all({.log_bytes = 0, .set_aside_bytes = 400'000, .update_bytes = 300'000});
  all.crash(1);
  all.fill("articles", 300), all.fill("prices", GENERATE(100, 1'500));
  all.write_early();
  all.restart(1, all.options), all.open(1), all.run_for(70min);
  CHECK(all.get(0, 1) == "new");
  CHECK(all.get(1, 1) == "new");
}

TEST_CASE_METHOD(shop, "an early write survives a copy that begins while the program reads the map") {
  put(0, 1, "old");
  REQUIRE(sync(0, 3));
  crash(1);
  for (const char* const name : {"articles", "reviews", "shelves", "stock", "suppliers"}) fill(name, 400);
  write_early();
  restart_with_data(1, options);
  open(1)->read([&](const prices&) {
    REQUIRE(run_until(now() + 5min, [&] { return (*this)[1].stats().payload_in > 500'000; }));
  });
  run_for(1s), cut({1}), run_for(62min);
  CHECK(get(1, 1) == "new");
}

TEST_CASE("an early write survives a copy without it, during which the source opens the map") {
  shop all({.chunk_bytes = 4096, .log_bytes = 1 << 20});
  all.crash(1), all.restart_with_data(0, all.options);
  all.fill("prices", 200, 2);
  all.write_early();
  all.options.log_bytes = 0;
  all.restart_with_data(0, all.options);
  // Early writes to another map leave node 1 too little room to ask for further ones.
  gossip::options small = all.options;
  small.set_aside_bytes = 400'000, small.update_bytes = 100'000;
  all.cut({0}), all.restart_with_data(1, small), all.open(1);
  all[1].open<shop::prices>("reviews", all.now());
  all.options.log_bytes = 1 << 20;
  all.add(all.options), all.cut({0}), all.set_clock(3, 60 * minute);
  while (all[1].objects().set_aside_bytes() < 360'000) all.fill("reviews", 5, 3), all.run_for(1s);
  all.crash(3), all.heal();
  const auto before = all[1].stats().payload_in;
  REQUIRE(all.run_until(all.now() + 2min, [&] { return all[1].stats().payload_in > before + 150'000; }));
  all.open(0), all.run_for(70min);
  CHECK(all.get(0, 1) == "new");
  CHECK(all.get(1, 1) == "new");
}

TEST_CASE_METHOD(shop, "the receipts of many copies wait as one") {
  write_early();
  for (int left = 30; left > 0; --left) cut({1}), put(0, 2, "again"), run_for(1s), heal(), run_for(5s);
  REQUIRE((*this)[1].stats().transfers >= 30);
  CHECK((*this)[1].objects().at(open(1)->key()).waiting.all().size() <= 3);
}

TEST_CASE_METHOD(shop, "a member without room for the early writes of its source still knows erased keys") {
  put(2, 1, "erased");
  REQUIRE(sync(2, 3));
  crash(2);
  change(0, [](prices& map, auto& me) { map.erase(me, 1); });
  run_for(8h);
  set_clock(1, 60 * minute);
  for (int key = 10; key < 200; ++key) put(1, key, std::string(1'000, '.')), run_for(200ms);
  crash(1), clock_of(1).offset = 0;
  gossip::options small = options;
  small.set_aside_bytes = 100'000;
  restart(1, small), open(1), run_for(1min);
  REQUIRE_FALSE((*this)[1].objects().incomplete().empty());
  crash(0);
  restart_with_data(2, options), open(2), run_for(20min);
  CHECK(get(1, 1) == "none");
}

TEST_CASE("a member does not go through all early writes for each one of them") {
  constexpr int writes = 2'000;
  shop all{gossip::options()};
  all.set_clock(2, 2 * minute);
  for (int key = 0; key < writes; ++key) all.put(2, key, "new"), all.run_for(10ms);
  all.run_for(70s);
  CHECK(all.get(0, writes - 1) == "new");
  CHECK(all[0].stats().set_aside < 500 * writes);
}

TEST_CASE_METHOD(shop, "an erased key stays erased at a member that was slow during its copy") {
  // With much data, the program opens the object in steps.
  const bool opens_late = GENERATE(false, true), restarts = GENERATE(false, true);
  CAPTURE(opens_late, restarts);
  put(2, 1, "erased"), put(2, 2, "replaced");
  REQUIRE(sync(2, 3));
  crash(2);
  change(0, [](prices& map, auto& me) { map.erase(me, 1); });
  run_for(8h);
  put(0, 2, "new");
  REQUIRE(sync(0, 2));
  constexpr std::size_t slow = 1;
  crash(slow);
  clock_of(slow).offset = -60 * minute;
  restart(slow, options);  // with an empty disk
  if (!opens_late) open(slow);
  run_for(1min);
  crash(0);
  if (restarts) restart_with_data(slow, options);
  if (!opens_late) open(slow);

  gossip::options returning = options;
  returning.seeds = {name(slow)};
  restart_with_data(2, returning);
  for (int key = 10; key < 400; ++key) put(2, key, std::string(1'000, '.'));
  run_for(1min), open(slow), run_for(20min);
  CHECK(get(slow, 1) == "none");
  CHECK(get(2, 1) == "none");
  CHECK(get(2, 2) == "new");
  run_for(1h);
  CHECK(get(slow, 1) == "none");
  CHECK(get(slow, 2) == "new");
}

TEST_CASE_METHOD(shop, "a member that copies from a fast one does not erase the value that the others show") {
  crash(1);
  put(0, 1, "old");
  REQUIRE(sync(0, 2));
  cut({0}), set_clock(2, 60 * minute);
  put(2, 1, "new");
  restart_with_data(1, options), cut({0}), open(1), run_for(1min);
  REQUIRE(get(1, 1) == "none");
  crash(2), heal(), run_for(20min);
  CHECK(get(0, 1) == "old");
  CHECK(get(1, 1) == "old");
}

TEST_CASE_METHOD(shop, "the receipts of a copy wait for an early write that the node has had before") {
  const std::string late(9'000, 'l'), soon(9'000, 's');  // each in a part of its own
  set_clock(2, 40 * minute);
  put(2, 1, late);
  REQUIRE(sync(2, 3));
  cut({0});
  set_clock(1, 15 * minute);
  put(1, 2, soon), churn(2, 100), run_for(30s);
  heal(), cut({1}), run_for(2min);
  crash(1), crash(2);
  run_for(20min);
  CHECK(get(0, 2) == soon);
  run_for(30min);
  CHECK(get(0, 1) == late);
}

}  // namespace confirmation_scenes::early_writes_test
