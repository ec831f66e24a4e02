// SPDX-License-Identifier: BSL-1.0
//
// Servers and clients that return when the tombstones of the others are gone.

#include "tests/spaces/one_server.hpp"

namespace spaces_test::absence_test {

using map = hearsay::lww_map<int, int>;

// The second server has missed the erase of the key 0.
struct absent_server {
  explicit absent_server(int size) {
    write(ann, [&](map& to, hearsay::replica& me) {
      for (int key = 0; key < size; ++key) to.put(me, key, key);
    });
    second.follow(first);
    all.run(1min);
    second.stop();
    write(ann, [](map& to, hearsay::replica& me) { to.erase(me, 0); });
    // A checkpoint takes the erase out of the log.
    for (int times = 0; times < 3; ++times) {
      write(ann, [](map& to, hearsay::replica& me) {
        for (int key = 1'000'000; key < 1'002'000; ++key) to.put(me, key, key), to.erase(me, key);
      });
    }
    ann.crash();
    all.run(30h);
  }

  static world& with_maps(world& all) {
    all.make_object = [](const std::string& name, std::uint32_t, const hearsay::wire::limits& most) {
      return name == "map" ? std::make_shared<gossip::replicated<map>>(name, most) : nullptr;
    };
    return all;
  }
  void write(device& at, const std::function<void(map&, hearsay::replica&)>& change) {
    at.engine->update(at.engine->open<map>("map", all.now), change, all.now);
    at.serve();
    REQUIRE(at.sync());
  }
  map stored_at(server_machine& at) {
    return at.core->copy_of("list", all.now)()->open<map>("map", all.now)->read([](map each) {
      return each;
    });
  }
  bool has_clean_status() {
    return second.core->stats().partners == 1 && second.core->stats().comparing == 0;
  }

  world all;
  server_machine &first = with_maps(all).add_server(), &second = all.add_server();
  device& ann = all.add_device({"ann"}, {first.name});
};

TEST_CASE("a server that was away for a day has no erased keys once its status is clean") {
  const int size = GENERATE(1, 2, 5'000);
  CAPTURE(size);
  absent_server site(size);
  site.first.stop();
  site.second.start();
  device& bob = site.all.add_device({"bob"}, {site.second.name});
  site.write(bob, [](map& to, hearsay::replica& me) { to.put(me, -1, -1); });
  bob.crash();
  site.first.start();
  REQUIRE(site.all.run(5min, [&] { return site.has_clean_status(); }));
  site.first.crash(), site.second.crash();
  site.second.start();
  const map stored = site.stored_at(site.second);
  CHECK((!stored.contains(0) && stored.contains(-1)));
  CHECK(std::ssize(stored) == size);
}

TEST_CASE("the same holds if a client has brought the news, and has not looked for erased keys") {
  absent_server site(2);
  device& bob = site.all.add_device({"bob"}, {site.first.name});
  site.all.run(10s);
  bob.crash();
  site.all.run(2min);
  site.first.stop();
  site.second.start();
  bob.servers = {site.second.name};
  const auto maker = std::exchange(site.all.make_object, nullptr);  // so that Bob does not open the map
  bob.start();
  site.all.make_object = maker;
  REQUIRE((site.all.run(1min, [&] { return bob.engine->caught_up(); }) && bob.sync()));
  site.all.run(1min);
  bob.crash();
  site.all.run(2min);
  REQUIRE(site.stored_at(site.second).contains(0));
  if (GENERATE(false, true)) site.second.crash(), site.second.start();
  site.first.start();
  REQUIRE(site.all.run(5min, [&] { return site.has_clean_status(); }));
  site.first.crash(), site.second.crash();
  site.second.start();
  CHECK_FALSE(site.stored_at(site.second).contains(0));
}

TEST_CASE("brief clients agree with their server on a put that arrives long after the erase of its key") {
  world all;
  server_machine& server = absent_server::with_maps(all).add_server();
  device &ann = all.add_device({"ann"}), &bob = all.add_device({"bob"}), &carl = all.add_device({"carl"});
  const auto change = [&](device& at, const std::function<void(map&, hearsay::replica&)>& how) {
    at.engine->update(at.engine->open<map>("map", all.now), how, all.now);
    at.serve();
  };
  const auto visit = [&](device& by) {
    by.start();
    const auto seen = by.engine->open<map>("map", all.now);
    REQUIRE((all.run(10s, [&] { return by.engine->caught_up(); }) && by.sync()));
    all.run(1s);
    const bool has_key = seen->read([](const map& each) { return each.contains(0); });
    by.stop();
    all.run(2min);
    return has_key;
  };
  change(ann, [](map& to, hearsay::replica& me) { to.put(me, 0, 0), to.put(me, 1, 1); });
  REQUIRE(ann.sync());
  server.stop();
  change(ann, [](map& to, hearsay::replica& me) { to.put(me, 0, 1); });
  all.run(1s);
  ann.crash();
  server.start();
  all.run(2h);
  change(bob, [](map& to, hearsay::replica& me) { to.erase(me, 0); });
  REQUIRE(bob.sync());
  const std::uint64_t erased_at = all.wall();
  const bool is_in_log = GENERATE(true, false), is_awake = GENERATE(false, true);
  CAPTURE(is_in_log, is_awake);
  for (int times = 0; times < (is_in_log ? 0 : 3); ++times) {
    change(bob, [](map& to, hearsay::replica& me) {
      for (int key = 1'000'000; key < 1'002'000; ++key) to.put(me, key, key), to.erase(me, key);
    });
    REQUIRE(bob.sync());
  }
  all.run(1min);
  bob.stop(), carl.stop();
  const auto has_expired = [&](std::uint64_t ahead) {
    return gossip::tombstones_before(all.wall() + ahead, {}).milliseconds() > erased_at;
  };
  while (!has_expired(is_awake ? 20'000 : 0)) all.run(5s);
  bob.start();
  // The tombstone expires while the space is awake, so the server still has it in memory.
  for (int times = 0; !has_expired(0); ++times, all.run(1s))
    change(bob, [&](map& to, hearsay::replica& me) { to.put(me, 1, times); });
  visit(ann);
  bob.stop();
  all.run(2min);
  visit(ann), visit(bob), visit(carl);  // the disk of Bob still has the tombstone
  const auto stored = server.core->copy_of("list", all.now)()->open<map>("map", all.now);
  const bool has_key = stored->read([](const map& each) { return each.contains(0); });
  CHECK(has_key != is_awake);
  for (device* const each : {&ann, &bob, &carl}) CHECK(visit(*each) == has_key);
}

}  // namespace spaces_test::absence_test
