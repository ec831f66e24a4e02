// SPDX-License-Identifier: BSL-1.0
//
// One test for each rule of docs/internals/spaces.md that the storm cannot see.

#include <fmt/format.h>

#include "tests/catch.hpp"
#include "tests/effort.hpp"
#include "tests/spaces/world.hpp"

namespace spaces_test::rules_test {

using gossip::event_kind;
using hearsay::replica_id;
using spaces::right;

struct one_server {
  explicit one_server(const spaces::server_limits& limits = {}) : server(all.add_server(limits)) {}

  device& joined(claims token = {}) {
    device& made = all.add_device(std::move(token));
    REQUIRE(all.run(10s, [&] { return made.engine->caught_up(); }));
    return made;
  }
  bool shows(device& at, const strings& items, duration most = 10s) {
    return all.run(most, [&] { return at.items() == items; });
  }
  bool has_problem(device& at, const std::string& part, duration most = 10s) {
    return all.run(most, [&] { return at.problem().find(part) != std::string::npos; });
  }
  spaces::server_stats stats() const { return server.core->stats(); }
  void sleep() {
    REQUIRE(all.run(2min, [&] { return stats().loaded == 1; }));
    all.run(1s);
  }
  /// A batch that a server would merge if a writer sent it.
  gossip::exchange real_update() {
    device& other = joined({"eve", "own"});
    other.add("forged"), all.run(1s);
    const replica_id origin = other.engine->self().id();
    return {.runs = {{origin, 1, {*other.engine->log().find(origin, 1)}}}, .request = {}, .missing = {}};
  }
  template <class Body>
  static bytes forged(replica_id sender, const Body& body, std::uint32_t channel = 1) {
    const std::uint32_t cluster = hearsay::wire::cluster_tag("hearsay");
    return spaces::encode(
        spaces::carried{channel, hearsay::wire::seal(static_cast<std::uint8_t>(Body::id), cluster, sender,
                                                     hearsay::wire::encode(body))});
  }
  static void forge(device& from, replica_id sender, const auto& body, std::uint32_t channel = 1) {
    from.send(forged(sender, body, channel));
  }

  world all;
  server_machine& server;
};

std::string item(std::size_t number, std::size_t size) { return fmt::format("{:.<{}}", number, size); }

TEST_CASE_METHOD(one_server, "a token opens its own spaces, and no frame reaches another one") {
  device &ann = joined({"ann", "list/1"}), &bob = joined({"bob", "list/2"});
  ann.add("milk"), bob.add("nails");
  REQUIRE((ann.sync() && bob.sync()));
  device& eve = all.add_device({"eve", "list/2"});
  eve.crash(), eve.space = "list/1", eve.start(), eve.add("poison");
  CHECK(has_problem(eve, "it is for another space"));
  bob.send(spaces::encode(spaces::relayed{"list/1", {}}));
  bob.send(spaces::encode(spaces::list{}));
  bob.on_received = [](const spaces::message& got) { CHECK(!std::holds_alternative<spaces::listed>(got)); };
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

TEST_CASE_METHOD(one_server, "idle clients send nothing and load nothing, and a write wakes the space") {
  device &ann = joined(), &bob = joined({"bob"});
  ann.add("milk");
  REQUIRE(shows(bob, {"milk"}));
  sleep();
  bob.crash(), bob.start();
  REQUIRE(all.run(1s, [&] { return bob.engine->caught_up(); }));
  const auto [before, loads] = std::pair(all.sent_bytes, stats().loads);
  ann.engine->begin_survey(all.now), ann.serve();
  CHECK(!ann.engine->awaits_survey());
  CHECK(ann.engine->status(all.now).ready);
  all.run(1h);
  CHECK((all.sent_bytes == before && stats().loads == loads));
  ann.add("tea");
  CHECK(shows(bob, {"milk", "tea"}, 6 * all.latency + 15ms));
  CHECK(bob.engine->stats().transfers == 0);
  CHECK((ann.engine->health(all.now).empty() && ann.problem().empty()));
}

TEST_CASE_METHOD(one_server, "an update in a calm space costs one frame for each client") {
  device &ann = joined(), &bob = joined({"bob"});
  ann.add("first"), all.run(5s);  // both learn the round trip
  ann.remove("first"), all.run(5s);
  const std::size_t before = all.sent_frames;
  for (std::size_t i = 1; i <= 100; ++i) {
    ann.add(std::to_string(i));
    all.run(3 * all.latency);
    REQUIRE(bob.items().size() == i);
    all.run(1s);
  }
  CHECK(all.sent_frames - before < 280);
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

TEST_CASE_METHOD(one_server, "overwrites do not fill the disk, and an unknown type is named") {
  device& ann = joined();
  for (std::size_t i = 0; i < 3000; ++i) ann.add(item(i, 50)), ann.remove(item(i - 10, 50)), all.run(5ms);
  REQUIRE(ann.sync());
  CHECK(server.disk.bytes_of("list") < 32 << 10);
  CHECK(stats().unknown_type.empty());

  using map = hearsay::common::map;
  ann.engine->update(
      ann.engine->open<map>("other", all.now),
      [](map& to, hearsay::replica& me) { return to.put(me, "a", "b"); }, all.now);
  REQUIRE(ann.sync());
  CHECK(stats().unknown_type == "lww_map<string,string>");
  sleep();
  CHECK(joined({"bob"}).engine->open<map>("other", all.now)->read([](const map& of) { return of.size(); }) ==
        1);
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

TEST_CASE_METHOD(one_server, "the version vector stays short, however many processes have written") {
  device& ann = joined();
  const std::int64_t processes = testing::scaled(1200);
  for (std::int64_t i = 0; i < processes; ++i) {
    ann.crash(), ann.disk->restore({}), ann.start(), ann.count(1);
    REQUIRE(ann.sync());
    if (i % 7 == 0) ann.crash(), sleep(), ann.start();
  }
  device& bob = joined({"bob"});
  CHECK(bob.hits() == processes);
  CHECK(bob.engine->versions().entries().size() < 64);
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
  eve.on_received = [](const spaces::message& got) {
    const auto* const frame = std::get_if<spaces::carried>(&got);
    if (frame != nullptr)
      CHECK(spaces::open_frame(frame->frame)->kind != static_cast<std::uint8_t>(gossip::kind::fetch));
  };
  for (const replica_id sender : {own, writer, hub}) {
    forge(eve, sender, gossip::hello{"1/1"});
    forge(eve, sender, gossip::full_vector{3, lies});
    forge(eve, sender, gossip::offer{lies});
    forge(eve, sender, gossip::offer{.vector = {}, .turn = true});
    forge(eve, sender,
          gossip::digest{.hash = ann.engine->versions().hash(), .states = 1, .time = all.wall() + 50'000});
    forge(eve, sender, update);
    forge(eve, sender, gossip::presence{{{7, writer, ~std::uint64_t{0}, bytes(2)}}});
    forge(eve, sender, gossip::farewell());
  }
  for (std::uint64_t topic = 100; topic < 200; ++topic)
    forge(eve, own, gossip::presence{{{topic, own, 1, bytes(1)}}});
  all.run(2s);
  CHECK(server.disk.all.at("list").records == stored);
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
  struct : machine {
    void on_message(std::uint64_t, const bytes&) override {}
    void on_close(std::uint64_t) override {}
  } eve;
  const std::uint64_t connection = all.connect(eve, server);
  server.core->on_open(connection, all.now);
  all.send(connection, eve,
           spaces::encode(spaces::join{1, "list", all.token_for({"eve", "list", right::read})}));
  all.run(1s);
  const auto send = [&](const auto& body) { all.send(connection, eve, forged(guessed, body)); };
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

TEST_CASE("a token that gains the right to write counts against the new spaces") {
  one_server with({.new_spaces = 1});
  with.joined({"ann", "first"});
  device& ann = with.joined({"ann", "second", right::read, 10s});
  ann.token.access = right::write;
  CHECK(with.has_problem(ann, "1 new spaces in an hour"));
}

TEST_CASE_METHOD(one_server, "a reader sweeps nothing, and so lets the space sleep") {
  using counters = hearsay::common::counters;
  device& ann = joined();
  const auto stock = ann.engine->open<counters>("stock", all.now);
  ann.engine->update(
      stock, [](counters& of, hearsay::replica& me) { return of.increment(me, "a"); }, all.now);
  ann.engine->update(
      stock, [](counters& of, hearsay::replica& me) { return of.erase(me, "a"); }, all.now);
  ann.engine->retire(all.now);
  REQUIRE(ann.sync());
  ann.crash();
  device& bob = joined({"bob", "list", right::read});
  const auto kept = bob.engine->open<counters>("stock", all.now);
  all.run(2h);
  CHECK(bob.engine->sealed() == 0);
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
  CHECK_THROWS_AS(shared.add("from bob"), gossip::access_error);
  all.run(1min);
  CHECK(server.stored_items("list").empty());
}

TEST_CASE("a full space refuses growth, and a user can always free room by erasing") {
  one_server with({.space_bytes = 20'000});
  device &ann = with.joined(), &bob = with.joined({"bob"});
  const std::size_t size = GENERATE(500U, 30'000U), count = GENERATE(60U, 300U);
  ann.add("milk");
  REQUIRE(ann.sync());
  for (std::size_t i = 0; i < count; ++i) ann.add(item(i, size)), with.all.run(30ms);
  CHECK(with.has_problem(ann, "the space 'list' is full"));
  CHECK(!ann.sync());
  const strings accepted = with.server.stored_items("list");
  CHECK((accepted.size() - 1) * size <= 20'000);
  CHECK((accepted.size() + 2) * size > 20'000);
  CHECK(bob.items() == accepted);
  CHECK(with.stats().refused_updates == 1);
  with.all.run(3min);
  CHECK(with.stats().loaded == 1);

  bob.remove("milk");
  CHECK(bob.sync());
  if (GENERATE(false, true)) ann.crash(), ann.start();
  for (std::size_t i = 0; i < count; ++i) ann.remove(item(i, size)), with.all.run(30ms);
  ann.add("tea");
  CHECK(ann.sync(20s));
  CHECK(with.shows(bob, {"tea"}));
  CHECK(with.all.run(5s, [&] { return ann.problem().empty(); }));
}

TEST_CASE("a space beyond the limit of a token can shrink, but not grow") {
  one_server with({.space_bytes = 5000});
  device &ann = with.joined({.bytes = 100'000}), &bob = with.joined({.user = "bob", .valid = 1min});
  for (std::size_t i = 0; i < 50; ++i) ann.add(item(i, 1000));
  REQUIRE(ann.sync());
  with.sleep();
  bob.remove(item(0, 1000));
  CHECK(bob.sync());
  bob.add(item(99, 100));
  CHECK(!bob.sync());
  bob.token.bytes = 100'000;
  CHECK(bob.sync(1min));
}

TEST_CASE("a client that asks for trials again and again stays within its limit") {
  one_server with({.space_bytes = 20'000});
  device &eve = with.joined({"eve"}), &bob = with.joined({"bob"});
  for (std::size_t i = 0; i < 100; ++i)
    eve.add(item(i, 400)), eve.send(spaces::encode(spaces::retry{1})), with.all.run(500ms);
  CHECK(with.server.stored_items("list").size() <= 50);
  CHECK(bob.items() == with.server.stored_items("list"));
  CHECK((with.stats().refused_updates > 1 && with.stats().refused_updates < 10));
}

TEST_CASE_METHOD(one_server,
                 "a deletion and a revocation reach the clients of both servers within a second") {
  server_machine& second = all.add_server();
  second.follow(server);
  device &ann = all.add_device({}, {server.name}), &bob = all.add_device({"bob"}, {second.name});
  bob.fixed_token = all.token_for(bob.token);
  ann.add("milk");
  REQUIRE(shows(bob, {"milk"}));
  second.stop();
  const auto backup = second.disk.all;
  second.start();
  REQUIRE(all.run(10s, [&] { return bob.link->is_admitted(); }));
  server.core->revoke("bob", all.now), server.serve();
  CHECK(has_problem(bob, "revoked", 1s));
  bob.fixed_token.reset();
  CHECK(all.run(2min, [&] { return bob.link->is_admitted(); }));

  second.core->erase("list", all.now), second.serve();
  CHECK(
      all.run(1s, [&] { return ann.had(event_kind::space_deleted) && bob.had(event_kind::space_deleted); }));
  CHECK((ann.items().empty() && bob.items().empty()));
  CHECK_THROWS_AS(ann.add("tea"), gossip::access_error);
  second.crash(), second.disk.all = backup, second.start();
  all.run(10s);
  CHECK((!server.disk.all.contains("list") && !second.disk.all.contains("list")));
  for (const auto& [key, value] : ann.disk->records())
    CHECK(std::string(reinterpret_cast<const char*>(value.data()), value.size()).find("milk") ==
          std::string::npos);
}

TEST_CASE_METHOD(
    one_server, "a new server copies the sleeping spaces with its prefix, and later only those that differ") {
  device& ann = joined({"ann", "list/0"});
  ann.add("milk");
  REQUIRE(ann.sync());
  ann.crash();
  sleep();
  const std::size_t count = 1100;  // more than a page
  for (std::size_t i = 1; i <= count; ++i) {
    const std::string name = i == count ? "other" : fmt::format("list/{}", i);
    (server.disk.all[name] = server.disk.all.at("list/0")).about.name = name;
  }
  server_machine& second = all.add_server();
  second.follow(server, "list/");
  all.run(2min);
  CHECK(second.disk.all.size() == count);
  CHECK(second.core->stats().loaded == 1);
  CHECK(second.stored_items("list/999") == strings{"milk"});

  second.stop();
  ann.start(), ann.add("tea");
  REQUIRE(ann.sync());
  sleep();
  second.start();
  all.run(2min);
  CHECK(second.stored_items("list/0") == strings{"milk", "tea"});
  CHECK(second.core->stats().loads == 2);
}

TEST_CASE_METHOD(one_server,
                 "a client continues at the next server within three seconds, also after a loss of power") {
  server_machine& second = all.add_server();
  second.follow(server);
  device& ann = joined();
  server.crash(GENERATE(false, true));
  ann.add("milk");
  CHECK(ann.sync(3s));
  CHECK(second.stored_items("list") == strings{"milk"});
}

TEST_CASE("each limit of a server refuses with its number") {
  const auto [limits, text] = GENERATE(
      table<spaces::server_limits, std::string>({{{.connections = 2}, "it was cut"},
                                                 {{.user_channels = 2}, "a user may have 2 channels"},
                                                 {{.space_channels = 2}, "a space may have 2 clients"},
                                                 {{.user_space_channels = 2}, "2 clients in one space"},
                                                 {{.new_spaces = 2}, "2 new spaces in an hour"}}));
  one_server with(limits);
  device& first = with.joined();
  with.joined();
  device& third = with.all.add_device();
  CHECK(with.has_problem(third, text));
  first.crash();
  CHECK(with.all.run(61min, [&] { return third.link->is_admitted(); }));
}

TEST_CASE("a connection has a limit of channels, and ends without one") {
  one_server with({.connection_channels = 3});
  device& ann = with.joined({.space = "list"});
  std::size_t opened = 0;
  ann.on_received = [&](const spaces::message& got) {
    opened += std::holds_alternative<spaces::joined>(got) ? 1 : 0;
  };
  for (std::uint32_t channel = 2; channel <= 3; ++channel)
    ann.send(spaces::encode(spaces::join{channel, "list", with.all.token_for(ann.token)}));
  with.all.run(1s);
  CHECK((opened == 2 && with.stats().channels == 3));
  ann.send(spaces::encode(spaces::join{4, "list", with.all.token_for(ann.token)}));
  CHECK(with.has_problem(ann, "a connection may have 3 channels"));
  ann.crash();
  with.server.core->on_open(with.all.connect(with.server, with.server), with.all.now), with.server.serve();
  CHECK(with.all.run(11s, [&] { return with.stats().connections == 0; }));
}

TEST_CASE("beyond its memory, a server unloads idle spaces, and then is busy") {
  one_server with({.memory_bytes = 150'000});
  std::vector<device*> users;
  for (int i = 0; i < 10; ++i) {
    users.push_back(&with.joined({"ann", fmt::format("list/{}", i)}));
    users.back()->add("milk");
    REQUIRE(users.back()->sync());
    with.all.run(2s);
  }
  CHECK((with.stats().loaded <= 5 && with.stats().busy == 0));
  for (int turn = 0; turn < 20; ++turn) {
    for (device* const each : users) each->count(1);
    with.all.run(200ms);
    CHECK(with.stats().memory_bytes <= 200'000);
  }
  CHECK(with.stats().busy != 0);
  for (device* const each : users) CHECK(each->sync(2min));
}

TEST_CASE("a server reads a client at its rate, and keeps little for one that does not read") {
  one_server with({.rate = 100'000, .unsent_bytes = 10'000});
  device &ann = with.joined(), &bob = with.joined({"bob"});
  with.all.pause(bob.connection, bob, with.all.now + 1h);
  for (std::size_t i = 0; i < 500; ++i) ann.add(item(i, 1000));
  CHECK(!ann.sync(4s));
  CHECK(ann.sync(4s));
  for (std::size_t i = 0; i < 500; ++i) ann.count(1), with.all.run(30ms);
  CHECK((with.stats().dropped_frames != 0 && with.all.unsent(bob.connection, with.server) < 50'000));
}

TEST_CASE_METHOD(one_server,
                 "a space that cannot be read stops no other, and nonsense ends only its connection") {
  server.disk.unreadable = "bad";
  device &ann = joined(), &bob = all.add_device({"bob", "bad"});
  bob.add("x");
  CHECK(has_problem(bob, "cannot read this space"));
  ann.send({std::byte{200}, std::byte{1}});  // of a later version
  ann.add("milk");
  CHECK((ann.sync() && !ann.had(event_kind::server_lost)));
  ann.send({std::byte{0}});
  CHECK(all.run(1s, [&] { return ann.had(event_kind::server_lost); }));
  CHECK(ann.sync());
}

}  // namespace spaces_test::rules_test
