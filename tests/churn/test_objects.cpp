// SPDX-License-Identifier: BSL-1.0
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

#include <hearsay/gossip/message.hpp>

#include "tests/churn/site.hpp"

namespace churn::objects_test {

using names = hearsay::or_set<std::string>;

TEST_CASE("a new node gets the objects if they are smaller than the log, and the log otherwise") {
  site all(GENERATE(false, true));
  const bool erases = GENERATE(true, false);
  const auto session = [](int i) { return std::to_string(i) + std::string(1000, 'x'); };
  for (int i = 0; i < 400; ++i, all.run_for(20ms)) {
    all.update<names>(0, "sessions", [&](names& set, hearsay::replica& me) {
      if (erases) set.clear(me);
      set.add(me, session(i));
    });
  }
  for (const std::size_t i : {1U, 2U}) all[i].open<names>("sessions");
  gossip::engine& job = all.start_job(false);
  const auto copy = job.open<names>("sessions");
  std::size_t shown = 0;
  copy->watch([&](const auto& news) { shown += news.entries.size(); });
  all.run_for(5s);
  CHECK(shown == (erases ? 1 : 400));
  CHECK(job.stats().transfers == (erases ? 1 : 0));
  CHECK(job.stats().payload_in <
        2 * copy->read([](auto& set) { return hearsay::wire::encode(set).size(); }) + 16'000);
}

TEST_CASE("empty and erased objects without a handle take no place, and erased names stay erased") {
  gossip::options small;
  small.max_objects = 20;
  site all(false, small);
  const auto add = [](names& set, hearsay::replica& me) { set.add(me, "milk"); };
  all.update<names>(2, "cart 0", add);
  all.run_for(1s);
  all.crash(2);
  const auto held = all[0].open<names>("held");
  for (int i = 0; i < 500; ++i, all.run_for(10ms)) {
    const std::string cart = "cart " + std::to_string(i);
    all[0].open<names>(cart, all.now());
    if (i % 5 != 0) continue;
    all.update<names>(0, cart, add);
    all.run_for(10ms);
    all[0].erase(cart, all.now());
  }
  CHECK(all[0].open<names>("held") == held);
  all.restart_with_data(2, small).add_peer("n0", all.now());
  all.run_for(1min);
  for (std::size_t i = 0; i < site::servers; ++i) {
    CHECK(all[i].objects().erased_names() == 100);
    CHECK(all[i].objects().list().empty());
    CHECK(all.events(i, gossip::event_kind::no_room) == 0);
  }
}

TEST_CASE("empty objects do not pile up on a disk, and a map without entries keeps its receipts") {
  using prices = hearsay::lww_map<int, int>;
  gossip::options small;
  small.max_objects = 20;
  small.checkpoint_bytes = 0;
  site all(false, small);
  all.update<prices>(0, "prices", [](auto& map, auto& me) { map.put(me, 1, 1); });
  all.run_for(1s);
  all.update<prices>(0, "prices", [](auto& map, auto& me) { map.erase(me, 1); });
  all.sleep_for(10h);
  all.run_for(2min);
  REQUIRE(all[0].open<prices>("prices")->looks_empty());
  for (int i = 0; i < 100; ++i) all[0].open<names>(std::to_string(i), all.now());
  all.count(0);
  all.run_for(1s);
  all.restart_with_data(0, small);
  CHECK(all[0].objects().size() == 2);
  CHECK_FALSE(all[0].open<prices>("prices")->try_turn()->all_receipts().empty());
}

TEST_CASE("a node warns once when a table is three quarters full, and again after it was half empty") {
  sim::cluster all(1);
  gossip::options small;
  small.max_objects = small.max_erased_names = small.max_peers = small.max_origins = 8;
  small.set_aside_bytes = 8'000;
  small.seeds = {"n0"};
  gossip::engine& node = all.add(small);
  const auto warnings = [&](const std::string& option) {
    all.run_for(1s);
    return std::ranges::count_if(node.take_events(), [&](const gossip::event& each) {
      return each.kind == gossip::event_kind::nearly_full && each.text.ends_with(option);
    });
  };
  const auto write = [&](gossip::engine& at, const std::string& name, const std::string& text) {
    at.update(
        at.open<names>(name, all.now()), [&](auto& set, auto& me) { set.add(me, text); }, all.now());
  };
  const auto check_each_step = [&](const std::string& option, const auto& add_one) {
    for (int size = 1; size <= 8; ++size) {
      add_one(std::to_string(size));
      CAPTURE(size);
      CHECK(warnings(option) == (size == 6 ? 1 : 0));
      CHECK(std::ranges::any_of(node.health(all.now()), [&](const auto& each) {
              return each.text.ends_with(option);
            }) == (size >= 6));
    }
  };
  SECTION("objects") {
    for (int times = 0; times < 2; ++times) {
      check_each_step("max_objects", [&](const std::string& name) { write(node, name, "x"); });
      for (int i = 1; i <= 8; ++i) node.erase(std::to_string(i), all.now());
      CHECK(warnings("max_objects") == 0);
    }
  }
  SECTION("erased names") {
    check_each_step("max_erased_names", [&](const std::string& name) { node.erase(name, all.now()); });
    node.erase("one more", all.now());
    CHECK(node.objects().erased_names() == 8);
    CHECK(node.take_events().at(0).kind == gossip::event_kind::no_room);
  }
  SECTION("peers") {
    check_each_step("max_peers", [&](const std::string&) { all.add(small); });
  }
  SECTION("origins") {
    small.max_origins = 100;
    check_each_step("max_origins", [&](const std::string& text) { write(all.add(small), "set", text); });
  }
  SECTION("updates that are set aside") {
    write(all.add(small), "set", std::string(5'500, 'x'));
    CHECK(warnings("set_aside_bytes") == 1);
  }
}

TEST_CASE("a new process ignores the answers to an earlier one at its endpoint") {
  site all(false);
  all.run_jobs(70);  // after a fold, new nodes copy the objects
  std::vector<hearsay::bytes> answers;
  all.on_frame = [&](std::size_t, std::size_t to, const hearsay::bytes& data) {
    const auto frame = hearsay::wire::open(data, hearsay::wire::cluster_tag("hearsay")).first;
    if (to == site::job && gossip::kind{frame.kind} == gossip::kind::chunk) answers.push_back(data);
  };
  all.run_jobs(1);
  REQUIRE_FALSE(answers.empty());
  all.on_frame = {};
  gossip::engine& job = all.start_job(false);
  REQUIRE(all.run_until(all.now() + 1s, [&] { return job.transferring(); }));
  for (const hearsay::bytes& each : answers) job.receive(each, all.now());
  CHECK(job.transferring());
  CHECK(job.versions().entries().empty());
}

TEST_CASE("a job that only writes and ends does not begin to copy the objects") {
  site all(GENERATE(false, true));
  all.run_jobs(70);
  const std::uint64_t before = all.totals().bytes_out.at(static_cast<std::size_t>(gossip::kind::fetch));
  all.run_jobs(5, false);
  CHECK(all.totals().bytes_out.at(static_cast<std::size_t>(gossip::kind::fetch)) == before);
  CHECK(all.value(0) == 75);
}

}  // namespace churn::objects_test
