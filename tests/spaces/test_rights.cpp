// SPDX-License-Identifier: BSL-1.0
//
// What a token allows, and what a client cannot do in spite of it.

#include <hearsay/crdt/lww_map.hpp>

#include "tests/spaces/one_server.hpp"

namespace spaces_test::rights_test {

TEST_CASE_METHOD(one_server, "a token opens its own spaces, and no frame reaches another one") {
  device &ann = joined({"ann", "list/1"}), &bob = joined({"bob", "list/2"});
  ann.add("milk"), bob.add("nails");
  REQUIRE((ann.sync() && bob.sync()));
  device& eve = all.add_device({"eve", "list/2"});
  eve.crash(), eve.space = "list/1", eve.start(), eve.add("poison");
  CHECK(has_problem(eve, "it is for another space"));
  const bytes update = frame_of({7}, real_update());
  for (const char* const space : {"list/1", "hearsay.server"}) {
    bob.send(spaces::encode(spaces::relayed{space, update}));
    bob.send(spaces::encode(spaces::relayed{space, frame_of({7}, gossip::digest{.hash = 1, .wishes = 3})}));
  }
  bob.send(spaces::encode(spaces::list{}));
  bob.on_received = [](const spaces::message& got) {
    CHECK((!std::holds_alternative<spaces::listed>(got) && !std::holds_alternative<spaces::relayed>(got)));
  };
  bob.send(spaces::encode(spaces::join{1, "list/1", all.token_for(bob.token)}));
  CHECK(has_problem(bob, "cannot change its space"));
  all.run(5s);
  CHECK(server.stored_items("list/1") == strings{"milk"});
  CHECK((bob.items() == strings{"nails"} && eve.items() == strings{"poison"}));

  eve.token.space = "list/*";
  CHECK(shows(eve, {"milk", "poison"}, 2min));
}

TEST_CASE_METHOD(one_server, "only an admin of all spaces can follow a server") {
  const auto token = GENERATE(claims{"eve", "*"}, claims{"eve", "list/*", right::admin});
  device& eve = joined();
  eve.send(spaces::encode(spaces::follow{"list/", all.token_for(token)}));
  CHECK(all.run(1s, [&] { return !eve.link->is_admitted(); }));
  CHECK(stats().partners == 0);
}

TEST_CASE_METHOD(one_server, "a batch under the id of another writer does not keep the real one out") {
  device& ann = joined();
  ann.link->set_online(false, all.now);
  ann.add("real");
  device& eve = all.add_device({"eve"});
  const gossip::options options = eve.engine->options();
  eve.crash();
  eve.engine = std::make_unique<gossip::engine>(
      options, hearsay::replica(ann.engine->self().id(), hearsay::clock([this] { return all.wall(); })), 1,
      all.now);
  eve.connect();
  eve.count(1);
  REQUIRE(eve.sync());
  eve.crash();
  sleep();
  ann.link->set_online(true, all.now), ann.serve();
  all.run(1min);
  CHECK(server.stored_items("list") == strings{"real"});
}

TEST_CASE_METHOD(one_server, "a new user never gets what was erased before") {
  const std::string secret = item(4711, GENERATE(20U, 60'000U));
  device& ann = joined();
  const replica_id writer = ann.engine->self().id();
  for (const std::string& each : {std::string("milk"), secret}) ann.add(each), ann.sync();
  ann.remove(secret);
  REQUIRE(ann.sync());
  if (GENERATE(false, true)) sleep();
  device& bob = all.add_device({"bob", "list", right::read});
  bob.on_received = [&](const spaces::message& got) {
    const bytes data = spaces::encode(got);
    CHECK(std::string(reinterpret_cast<const char*>(data.data()), data.size()).find("4711....") ==
          std::string::npos);
  };
  REQUIRE(shows(bob, {"milk"}));
  forge(bob, bob.engine->self().id(), gossip::exchange{.runs = {}, .request = {}, .missing = {{writer, 1}}});
  forge(bob, bob.engine->self().id(),
        gossip::next_fragment{
            .of = {gossip::large_item::sort::batch, hearsay::wire::encode(hearsay::dot{writer, 2})},
            .size = 1 << 16,
            .time = 1});
  all.run(5s);
}

TEST_CASE_METHOD(one_server, "no frame of a reader changes the server") {
  device &ann = joined(), &eve = joined({"eve", "list", right::read});
  CHECK_THROWS_AS(eve.add("x"), gossip::access_error);
  CHECK_THROWS_AS(eve.engine->erase("items", all.now), gossip::access_error);
  ann.add("milk");
  ann.engine->presences().publish(7, bytes(1), all.now);
  REQUIRE((ann.sync() && shows(eve, {"milk"})));
  device& bob = joined({"bob"});
  all.run(1s);
  const gossip::exchange update = real_update();
  const auto stored = server.disk.all.at("list").records;
  const replica_id own = eve.engine->self().id(), writer = ann.engine->self().id();
  const replica_id hub = ann.engine->peers().all().begin()->second.id;
  std::vector<gossip::version_vector::entry> lies{{hub, 9}, {writer, 9}, {own, 9}};
  std::ranges::sort(lies, {}, &gossip::version_vector::entry::origin);
  const std::vector<gossip::version_vector::entry> folded{{writer, 1}};
  for (const replica_id sender : {own, writer, hub}) {
    forge(eve, sender, gossip::hello{"1/1"});
    forge(eve, sender, gossip::full_vector{3, lies});
    forge(eve, sender, gossip::offer{lies});
    forge(eve, sender, gossip::offer{.vector = {}, .turn = true});
    forge(
        eve, sender,
        gossip::digest{.hash = ann.engine->versions().hash(), .states = 1, .time = all.wall() + 86'400'000});
    forge(eve, sender, gossip::fold{.by = {gossip::fold_name(folded)}, .entries = folded});
    forge(
        eve, sender,
        gossip::fragment{.of = {gossip::large_item::sort::batch, hearsay::wire::encode(hearsay::dot{own, 1})},
                         .total = 9});
    forge(eve, sender, gossip::inquiry{.asker = sender, .holder = writer});
    forge(eve, sender, update);
    forge(eve, sender, gossip::presence{{{7, writer, ~std::uint64_t{0}, bytes(2)}}});
    forge(eve, sender, gossip::farewell());
  }
  for (std::uint64_t topic = 100; topic < 200; ++topic)
    forge(eve, own, gossip::presence{{{topic, own, 1, bytes(1)}}});
  all.run(2s);
  CHECK(server.disk.all.at("list").records == stored);
  CHECK(frames_in(eve, gossip::kind::fetch) + frames_in(eve, gossip::kind::next) +
            frames_in(eve, gossip::kind::ahead) ==
        0);
  CHECK(frames_in(ann, gossip::kind::inquiry) == 0);
  CHECK(ann.engine->peers().all().begin()->second.id == hub);
  CHECK(bob.engine->presences().all(7).at(writer) == bytes(1));
  CHECK((bob.engine->presences().all(100).size() == 1 && bob.engine->presences().all(199).empty()));
  ann.add("tea");
  CHECK((ann.sync(200ms) && shows(bob, {"milk", "tea"}, 200ms)));
  ann.crash();
  CHECK(all.run(200ms, [&] { return bob.engine->presences().all(7).empty(); }));
}

TEST_CASE_METHOD(one_server, "a reader does not get the role of a link whose first id it has guessed") {
  all.add_server().follow(server);
  REQUIRE(all.run(10s, [&] { return stats().partners == 1; }));
  const replica_id guessed{hearsay::wire::hash(fmt::format("{}/0", all.connections_of(server).at(0))) | 1};
  device& ann = joined();
  ann.add("milk");
  REQUIRE(ann.sync());
  raw_end eve(all, server);
  eve.send(spaces::join{1, "list", all.token_for({"eve", "list", right::read})});
  all.run(1s);
  const auto send = [&](const auto& body) { eve.send(spaces::carried{1, frame_of(guessed, body)}); };
  send(gossip::digest{});
  sleep();
  send(real_update());
  all.run(5s);
  CHECK((server.stored_items("list") == strings{"milk"} && ann.items() == strings{"milk"}));
}

TEST_CASE_METHOD(one_server,
                 "a forged name keeps no client from erasing a deleted space, also after a restart") {
  device &ann = joined(), &eve = joined({"eve"});
  ann.add("milk");
  const auto name = eve.engine->open<hearsay::common::counter>("hearsay.x", all.now);
  eve.engine->update(
      name, [](auto& count, hearsay::replica& me) { return count.increment(me, 1); }, all.now);
  all.run(2s);
  server.core->erase("list", all.now), server.serve();
  CHECK(shows(ann, {}));
  ann.crash(), ann.start();
  CHECK_THROWS_AS(ann.add("tea"), gossip::access_error);
}

TEST_CASE_METHOD(one_server, "the last token of a channel counts, and it cannot name another user") {
  all.work_time = 100ms;  // so that the checks overtake each other
  raw_end ann(all, server);
  for (int i = 0; i < 10; ++i) {
    for (const right each : {right::write, right::read})
      ann.send(spaces::join{1, "list", all.token_for({.access = each})});
    all.run(1s);
    CHECK(!ann.all_of<spaces::joined>().back().may_write);
  }
  ann.send(spaces::join{1, "list", all.token_for({"bob"})});
  all.run(1s);
  CHECK(ann.all_of<spaces::channel_end>().at(0).text == "a channel cannot change its user");
}

TEST_CASE("a token that gains the right to write counts against the new spaces") {
  one_server with({.new_spaces = 1});
  with.joined({"ann", "first"});
  device& ann = with.joined({"ann", "second", right::read, 10s});
  ann.token.access = right::write;
  CHECK(with.has_problem(ann, "1 new spaces in an hour"));
}

TEST_CASE_METHOD(one_server, "a channel ends when its token expires, unless the client has a new one") {
  device& ann = joined({.valid = 20s});
  ann.clock_error = 86'400'000;
  all.run(10min);
  CHECK(!ann.had(event_kind::server_lost));
  ann.has_tokens = false;
  CHECK(all.run(21s, [&] { return stats().channels == 0; }));
  CHECK(has_problem(ann, "the backend is down"));
  ann.has_tokens = true, ann.token.valid = -1s;
  CHECK(has_problem(ann, "it has expired", 1min));
  ann.token.valid = 1h;
  CHECK(all.run(2min, [&] { return ann.link->is_admitted() && ann.problem().empty(); }));
}

TEST_CASE_METHOD(one_server, "refused writes stay on the client, and arrive when the right returns") {
  device& ann = joined({.valid = 20s});
  ann.link->set_online(false, all.now);
  ann.add("offline");
  all.run(1min);
  ann.token.access = right::read;
  ann.link->set_online(true, all.now), ann.serve();
  CHECK(has_problem(ann, "earlier updates of this client stay here"));
  CHECK((ann.had(event_kind::server_refuses) && !ann.sync()));
  all.run(3min);
  const std::uint64_t loads = stats().loads;
  all.run(1h);
  CHECK((stats().loads == loads && server.stored_items("list").empty()));
  ann.token.access = right::write;
  all.run(30s);
  CHECK((server.stored_items("list") == strings{"offline"} && ann.problem().empty()));
}

TEST_CASE_METHOD(one_server, "the writes of one user never arrive with the token of another") {
  device& shared = joined();
  shared.link->set_online(false, all.now);
  shared.add("from ann"), all.run(1s), shared.crash();
  shared.token.user = "bob";
  shared.start();
  CHECK(has_problem(shared, "belong to the user \"ann\""));
  CHECK_THROWS_WITH(shared.add("from bob"), Catch::Contains("another user"));
  all.run(1min);
  CHECK(server.stored_items("list").empty());
}

TEST_CASE("a reader that was away for a day loses the erased keys of a map, and no others") {
  using map = hearsay::lww_map<int, int>;
  const int size = GENERATE(1, 2, 20'000);
  const bool opens_first = GENERATE(true, false);
  CAPTURE(size, opens_first);
  world all;
  all.make_object = [](const std::string& name, std::uint32_t, const hearsay::wire::limits& most) {
    return name == "map" ? std::make_shared<gossip::replicated<map>>(name, most) : nullptr;
  };
  all.add_server();
  device &ann = all.add_device({"ann"}), &bob = all.add_device({"bob", "list", right::read});
  const auto open = [&](device& at) { return at.engine->open<map>("map", all.now); };
  const auto keys = [&] {
    return open(bob)->read([](const map& each) { return static_cast<int>(each.size()); });
  };
  const auto write = [&](const auto& change) {
    ann.engine->update(open(ann), change, all.now);
    ann.serve();
    REQUIRE(ann.sync());
    all.run(5s);
  };
  write([&](map& to, hearsay::replica& me) {
    for (int key = 0; key < size; ++key) to.put(me, key, key);
  });
  REQUIRE(keys() == size);
  bob.crash();
  write([](map& to, hearsay::replica& me) { to.erase(me, 0); });
  all.run(30h);
  for (int starts = 0; starts < 2; ++starts) {
    bob.start();
    if (opens_first) open(bob), bob.serve();
    REQUIRE(all.run(1min, [&] { return bob.engine->caught_up(); }));
    CHECK(keys() == size - 1);
    all.run(5s);
    bob.crash();
  }
}

TEST_CASE_METHOD(one_server, "a reader says that it has updates which its restored server lacks") {
  device &ann = joined(), &bob = joined({"bob", "list", right::read});
  ann.add("milk"), all.run(1s);
  sleep();
  const auto backup = server.disk.all;
  ann.add("tea");
  REQUIRE(shows(bob, {"milk", "tea"}));
  ann.crash();
  server.stop(), server.disk.all = backup, server.start();
  CHECK(has_problem(bob, "probably since a restore", 5min));
  ann.start();
  CHECK(all.run(5min, [&] { return bob.problem().empty(); }));
}

}  // namespace spaces_test::rights_test
