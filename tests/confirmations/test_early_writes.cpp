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

  shop() : members(0, {.log_bytes = 0}) {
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
  void set_clock(std::size_t i, std::int64_t error) {
    clock_of(i).offset = error;
    run_for(3min);  // until the node follows the jump
  }
};

TEST_CASE_METHOD(shop, "a member that copies gets the confirmed write that its peer holds back") {
  put(0, 1, "old");
  REQUIRE(sync(0, 3));
  crash(1);
  set_clock(2, 60 * minute);
  put(2, 1, "new");
  REQUIRE(sync(2, 2));
  crash(2), churn(0, 100);
  restart_with_data(1, options), open(1), run_for(1min);
  crash(0);
  CHECK((*this)[1].objects().incomplete().empty());
  CHECK(get(1, 1) == "old");
  run_for(1h);
  CHECK(get(1, 1) == "new");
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
