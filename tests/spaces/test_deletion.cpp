// SPDX-License-Identifier: BSL-1.0
//
// A space is deleted by mistake, and its server is restored.

#include "tests/spaces/one_server.hpp"
#include "transport/gossip/ledger/records.hpp"
#include "transport/spaces/siblings.hpp"

namespace spaces_test::deletion_test {

struct backed_up : one_server {
  backed_up() {
    ann.add("milk");
    REQUIRE(ann.sync());
    backup = server.disk.all;
  }
  void delete_space() {
    server.core->erase("list", all.now);
    server.serve();
    REQUIRE(all.run(1s, [&] { return ann.had(event_kind::space_deleted); }));
  }
  void restore_server() {
    server.crash();
    server.disk.all = backup;
    server.start();
  }
  /// Starts Ann's program again, and checks that she and the server end with these items.
  void check_next_start(const strings& items) {
    ann.crash();
    ann.start();
    all.run(1min);
    CHECK(server.stored_items("list") == items);
    CHECK(ann.items() == items);
  }

  device& ann = joined();
  decltype(memory_store::all) backup;
};

TEST_CASE_METHOD(backed_up,
                 "a client gets a restored space again, whenever it has ended after the deletion") {
  delete_space();
  CHECK(ann.items().empty());
  ann.engine->compact_storage();
  ann.serve();
  all.run(GENERATE(0ms, 1ms, 2ms, 4ms, 120'000ms));
  restore_server();
  check_next_start({"milk"});
  ann.add("tea");
  REQUIRE(ann.sync());
  check_next_start({"milk", "tea"});
}

TEST_CASE_METHOD(backed_up, "a client keeps its copy until the deletion is on the server's disk") {
  server.disk.filled = true;
  ann.add("tea");
  server.core->erase("list", all.now);
  server.serve();
  all.run(GENERATE(1s, 120s));  // she is still connected, or has tried again
  CHECK(ann.items() == strings{"milk", "tea"});
  SECTION("a crash undoes it") {
    server.disk.crash(0);
    server.crash();
    server.disk.filled = false;
    server.start();
    check_next_start({"milk", "tea"});
  }
  SECTION("the disk gets room") {
    server.disk.filled = false;
    CHECK(all.run(1min, [&] { return ann.had(event_kind::space_deleted); }));
    CHECK(ann.items().empty());
  }
}

TEST_CASE_METHOD(backed_up, "a server reports a saved deletion while it cannot save another change") {
  delete_space();
  server.disk.filled = true;
  server.core->revoke("cleo", all.now);
  server.serve();
  device& bob = all.add_device({"bob"});
  CHECK(all.run(1s, [&] { return bob.had(event_kind::space_deleted); }));
}

TEST_CASE_METHOD(backed_up, "a deletion or a move is not done until the store has confirmed it") {
  server.disk.filled = true;
  GENERATE(false, true) ? server.core->erase("list", all.now) : server.core->erase_moved("list", all.now);
  server.serve();
  all.run(1s);
  CHECK(server.core->is_saving_removal("list"));
  server.disk.filled = false;
  all.run(1s);
  CHECK_FALSE(server.core->is_saving_removal("list"));
}

TEST_CASE_METHOD(backed_up, "a tab that has dropped its copy exchanges nothing with another tab") {
  device& tab = joined();
  tab.link->set_online(false, all.now);
  const auto pass_to = [&](device& to) {
    return [&](const gossip::outgoing& sent) {
      if (sent.endpoint != "tab") return;
      all.at(all.now + 1ms, [&, sent] {
        spaces::receive_from_sibling(*to.engine, "tab", sent.frame, all.now);
        to.serve();
      });
    };
  };
  ann.on_passed = pass_to(tab);
  tab.on_passed = pass_to(ann);
  spaces::greet_sibling(*tab.engine, "tab", {7}, all.now);
  tab.add("tea");
  REQUIRE(shows(ann, {"milk", "tea"}));
  delete_space();
  tab.count(1);
  all.run(10min);
  CHECK(tab.items() == strings{"milk", "tea"});
  CHECK(ann.hits() == 0);
}

TEST_CASE_METHOD(backed_up, "no process continues the writer of a dropped copy") {
  const bool dropped = GENERATE(false, true);
  if (dropped) delete_space();
  all.run(1s);
  const gossip::options options = ann.engine->options();
  const replica_id id = ann.engine->self().id();
  ann.crash();
  hearsay::clock time([&] { return all.wall(); });
  const gossip::engine next(options, hearsay::replica(id, std::move(time)), 1, all.now,
                            gossip::start::same_writer);
  CHECK((next.self().id() != id) == dropped);
}

struct upgraded : backed_up {
  /// Erases without a server, as version 0.4 does after a deletion.
  void erase_items() {
    ann.link->set_online(false, all.now);
    ann.engine->erase("items", all.now);
    ann.serve();
    all.run(1s);
  }
  void end_as_version_0_4() {
    ann.serve();
    all.run(1s);
    ann.crash();
    auto records = ann.disk->records();
    REQUIRE(records.erase(gossip::records::key(gossip::records::kind::dropped)) == 1);
    ann.disk->restore(records);
  }
};

TEST_CASE_METHOD(upgraded, "the erasures that version 0.4 has left of a deleted space reach no server") {
  using set = hearsay::or_set<std::string>;
  const auto held = ann.engine->open<set>("items", all.now);
  if (GENERATE(false, true)) held->on_change([](const set&) {});
  erase_items();
  if (GENERATE(false, true)) ann.engine->compact_storage();
  end_as_version_0_4();
  check_next_start({"milk"});
  CHECK(ann.had(event_kind::updates_lost));
  ann.link->set_online(false, all.now);
  ann.add("tea");
  all.run(1s);
  check_next_start({"milk", "tea"});
}

TEST_CASE_METHOD(upgraded, "the erasure of a user arrives after a restart") {
  SECTION("of this version") {
    erase_items();
    REQUIRE_FALSE(ann.engine->is_confirmed());
  }
  SECTION("of version 0.4, beside an object with content") {
    ann.count(1);
    erase_items();
    end_as_version_0_4();
  }
  SECTION("of version 0.4, by a process that has met no server") {
    ann.crash();
    ann.start();
    erase_items();
    end_as_version_0_4();
  }
  check_next_start({});
  CHECK_FALSE(ann.had(event_kind::updates_lost));
}

}  // namespace spaces_test::deletion_test
