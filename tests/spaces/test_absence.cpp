// SPDX-License-Identifier: BSL-1.0
//
// Servers and clients that return when the tombstones of the others are gone.

#include "tests/spaces/one_server.hpp"
#include "transport/gossip/ledger/records.hpp"

namespace spaces_test::absence_test {

using map = hearsay::lww_map<int, int>;

const std::string head = gossip::records::key(gossip::records::kind::head);  // of the last checkpoint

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
      return name.starts_with("map") ? std::make_shared<gossip::replicated<map>>(name, most) : nullptr;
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

// Ann has put the key 0 offline. Two hours later, Bob has put it, too, and then erased it. All clients are
// brief.
struct late_put {
  late_put() {
    change(ann, [](map& to, hearsay::replica& me) { to.put(me, 0, 0), to.put(me, 1, 1); });
    REQUIRE(ann.sync());
    server.stop();
    change(ann, [](map& to, hearsay::replica& me) { to.put(me, 0, 1); });
    all.run(1s);
    ann.crash();
    server.start();
    all.run(2h);
    change(bob, [](map& to, hearsay::replica& me) { to.put(me, 0, 2); });
    REQUIRE((bob.sync() && all.run(1min, [&] { return has_key(reader); })));
    reader.stop();
    change(bob, [](map& to, hearsay::replica& me) { to.erase(me, 0); });
    REQUIRE(bob.sync());
    erased_at = all.wall();
    all.run(1min);
    bob.stop(), carl.stop();
  }

  void change(device& at, const std::function<void(map&, hearsay::replica&)>& how, const char* name = "map") {
    at.engine->update(at.engine->open<map>(name, all.now), how, all.now);
    at.serve();
  }
  // A checkpoint takes all earlier batches out of the server's log.
  void end_log(const char* name = "map") {
    device& writer = all.add_device({"dave"});
    for (int times = 0; times < 3; ++times) {
      const auto churn = [](map& to, hearsay::replica& me) {
        for (int key = 1'000'000; key < 1'002'000; ++key) to.put(me, key, key), to.erase(me, key);
      };
      change(writer, churn, name);
      REQUIRE(writer.sync());
    }
    writer.stop();
    all.run(2min);
  }
  bool has_key(gossip::engine& at) {
    return at.open<map>("map", all.now)->read([](const map& each) { return each.contains(0); });
  }
  bool has_key(device& at) {
    const bool found = has_key(*at.engine);
    at.serve();
    return found;
  }
  bool is_stored() { return has_key(*server.core->copy_of("list", all.now)()); }
  bool has_expired(std::uint64_t ahead = 0) const {
    return gossip::tombstones_before(all.wall() + ahead, {}).milliseconds() > erased_at;
  }
  // Returns whether the client has the key at the end.
  bool visit(device& by, duration stay = 1s) {
    by.start();
    has_key(by);
    REQUIRE(all.run(10s, [&] { return by.engine->caught_up(); }));
    REQUIRE((by.reads_only || by.sync()));
    all.run(stay);
    CHECK((!by.reads_only || by.engine->sealed() == 0));  // no server would take such a batch
    const bool found = has_key(by);
    by.stop();
    all.run(2min);
    return found;
  }

  world all;
  server_machine& server = absent_server::with_maps(all).add_server();
  device &ann = all.add_device({"ann"}), &bob = all.add_device({"bob"}), &carl = all.add_device({"carl"});
  device& reader = all.add_device({"rita", "list", right::read});
  std::uint64_t erased_at = 0;
};

TEST_CASE_METHOD(late_put, "a put that arrives long after the erase of its key needs no audit, as a rule") {
  const bool is_in_log = GENERATE(true, false), is_awake = GENERATE(false, true);
  CAPTURE(is_in_log, is_awake);
  if (!is_in_log) end_log();
  while (!has_expired(is_awake ? 20'000 : 0)) all.run(5s);
  bob.start();
  // The tombstone expires while the space is awake, so the server still has it in memory.
  for (int times = 0; !has_expired(); ++times, all.run(1s))
    change(bob, [&](map& to, hearsay::replica& me) { to.put(me, 1, times); });
  visit(ann);
  bob.stop();
  all.run(2min);
  for (int times = 0; times < 2; ++times) {
    for (device* const each : {&ann, &bob, &carl}) CHECK(visit(*each, 0s) != is_awake);
  }
  CHECK(is_stored() != is_awake);
}

TEST_CASE_METHOD(late_put, "all clients lose a late put that one of them has dropped") {
  const std::string cause = GENERATE("expiry", "kill", "late opening");
  CAPTURE(cause);
  while (!has_expired(cause == "expiry" ? 3'000 : 0)) all.run(2s);
  const auto maker = std::exchange(all.make_object, cause == "late opening" ? nullptr : all.make_object);
  server.stop(), bob.start();
  all.make_object = maker;
  while (!has_expired()) all.run(1s);
  server.start();  // it drops the tombstone when it loads the space, and Bob only in his next sweep
  REQUIRE(all.run(30s, [&] { return bob.engine->caught_up(); }));
  all.run(1s);
  const auto has_checkpoint = [&] { return bob.disk->records().contains(head); };
  auto before_checkpoint = bob.disk->records();
  ann.start();
  all.run(2s, [&] { return has_checkpoint() || (before_checkpoint = bob.disk->records()).empty(); });
  all.run(1s);
  ann.stop(), bob.stop();
  if (cause == "kill") bob.disk->restore(before_checkpoint);
  all.run(2min);
  REQUIRE(is_stored());
  REQUIRE_FALSE(visit(bob));
  if (GENERATE(false, true)) end_log();
  CHECK_FALSE(is_stored());
  for (device* const each : {&ann, &carl, &reader}) CHECK_FALSE(visit(*each));
}

TEST_CASE_METHOD(late_put,
                 "a reader that has had the erased value ends with the late put, as its server does") {
  end_log();
  all.run(20h);
  REQUIRE(visit(ann));
  for (int times = 0; times < 2; ++times) CHECK(visit(reader));
  CHECK(is_stored());
}

TEST_CASE_METHOD(late_put,
                 "a reader loses an entry that its server has erased again, also without that batch") {
  const bool is_last_key = GENERATE(false, true), opens_all = GENERATE(true, false);
  CAPTURE(is_last_key, opens_all);
  all.run(20h);
  const auto maker = std::exchange(all.make_object, nullptr);
  bob.start();  // he will drop the put when he opens the map
  all.make_object = maker;
  REQUIRE(visit(ann));
  bob.stop();
  if (is_last_key) {
    carl.start();
    change(carl, [](map& to, hearsay::replica& me) { to.erase(me, 1); });
    REQUIRE(carl.sync());
    carl.stop();
  }
  all.run(20h);
  REQUIRE(visit(reader));
  REQUIRE_FALSE(visit(bob));
  end_log("map 2");  // so the first one gets no further receipts
  if (!opens_all) all.make_object = nullptr;
  if (GENERATE(false, true)) visit(reader, 0s);  // the space is then asleep when the reader compares
  reader.start(), has_key(reader);
  all.run(2s);
  CHECK_FALSE(has_key(reader));
}

TEST_CASE("a reader does not take an erased key back from a server that has missed the erase") {
  absent_server site(2);
  device& reader = site.all.add_device({"rita", "list", right::read}, {site.first.name});
  site.all.run(10s);
  reader.crash(), site.first.stop(), site.second.start();
  device& bob = site.all.add_device({"bob"}, {site.second.name});
  site.write(bob, [](map& to, hearsay::replica& me) { to.put(me, -1, -1); });
  reader.servers = {site.second.name};
  reader.start();
  site.all.run(1min);
  const map shown = reader.engine->open<map>("map", site.all.now)->read([](map each) { return each; });
  CHECK((shown.contains(-1) && !shown.contains(0)));
  CHECK(reader.engine->sealed() == 0);
}

TEST_CASE_METHOD(late_put, "an old offline erase of a brief client reaches its sleeping server") {
  const bool is_demoted = GENERATE(false, true), has_returned = GENERATE(false, true);
  CAPTURE(is_demoted, has_returned);
  const auto has_other_key = [&](gossip::engine& at) {
    return at.open<map>("map", all.now)->read([](const map& each) { return each.contains(1); });
  };
  end_log("map 2");  // Carl never opens that one, so he has no hash for an audit
  visit(carl);
  all.make_object = nullptr;
  server.stop(), carl.start();
  change(carl, [](map& to, hearsay::replica& me) { to.erase(me, 1); });
  all.run(20h);
  change(carl, [](map& to, hearsay::replica& me) { to.put(me, 2, 2); });
  carl.engine->compact_storage(), carl.serve();  // so the tombstone leaves the disk, too
  all.run(1min);
  carl.crash(), server.start();
  if (has_returned) {  // without opening the map
    carl.start();
    REQUIRE(carl.sync());
    all.run(5s), carl.stop(), all.run(2min);
    REQUIRE(has_other_key(*server.core->copy_of("list", all.now)()));
  }
  const auto visit_as = [&](right access) {
    carl.token.access = access;
    carl.start(), has_key(carl), all.run(5s);
    CHECK_FALSE(has_other_key(*carl.engine));
    carl.crash(), all.run(2min);
  };
  if (is_demoted) visit_as(right::read), visit_as(right::read);
  visit_as(right::write);
  CHECK_FALSE(has_other_key(*server.core->copy_of("list", all.now)()));
}

TEST_CASE_METHOD(late_put, "the audit of a brief client lets its space sleep if they agree") {
  const auto look = [&] { reader.start(), all.run(1s), reader.crash(), all.run(2min); };
  look();
  all.run(20h);  // the server's fingerprint has tombstones that have expired since
  look();
  const std::uint64_t loads = server.core->stats().loads;
  look();
  CHECK(server.core->stats().loads == loads);
}

TEST_CASE("an old put causes no checkpoint of a map in which nothing was erased") {
  world all;
  server_machine& server = absent_server::with_maps(all).add_server();
  device& ann = all.add_device({"ann"});
  const auto put = [&](int first, int end) {
    const auto some = [&](map& to, hearsay::replica& me) {
      for (int key = first; key < end; ++key) to.put(me, key, key);
    };
    ann.engine->update(ann.engine->open<map>("map", all.now), some, all.now);
    ann.serve();
  };
  put(0, 100);
  REQUIRE(ann.sync());
  server.stop();
  put(100, 101);
  all.run(1s);
  ann.crash();
  all.run(20h);
  server.start(), ann.start();
  REQUIRE(ann.sync());
  all.run(2min);
  CHECK_FALSE(server.disk.all.at("list").records.contains(head));
}

}  // namespace spaces_test::absence_test
