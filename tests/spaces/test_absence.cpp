// SPDX-License-Identifier: BSL-1.0
//
// A server that returns when the tombstones of its partner are gone.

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

}  // namespace spaces_test::absence_test
