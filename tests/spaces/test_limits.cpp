// SPDX-License-Identifier: BSL-1.0
//
// Full spaces, and the other limits of a server.

#include "tests/spaces/one_server.hpp"

namespace spaces_test::limits_test {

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

TEST_CASE("a space that is full of erased names says so, and works again with a higher limit") {
  one_server with({.space_bytes = 5000});
  device& ann = with.joined({.valid = 1min});
  for (int i = 0; i < 100; ++i)
    ann.engine->erase(fmt::format("room {}", i), with.all.now), with.all.run(30ms);
  CHECK(with.has_problem(ann, "The names of 100 erased objects keep their room"));
  ann.add("milk");
  CHECK(!ann.sync());
  ann.token.bytes = 100'000;
  CHECK(ann.sync(1min));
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

TEST_CASE("the room of erased entries is not for a client whose limit the space exceeds") {
  one_server with({.space_bytes = 5000});
  device &ann = with.joined({.bytes = 100'000}), &bob = with.joined({"bob"});
  for (std::size_t i = 0; i < 20; ++i) ann.add(item(i, 1000));
  REQUIRE(ann.sync());
  for (std::size_t i = 0; i < 10; ++i) ann.remove(item(i, 1000));
  REQUIRE(ann.sync());
  bob.add(item(99, 3000));
  CHECK(!bob.sync());
}

TEST_CASE("erasing frees a full space on a slow link, while its other clients go on") {
  one_server with({.space_bytes = 100'000, .rate = 8000});
  // With the larger token, the customer moves to a smaller plan.
  const auto [at_first, items] = GENERATE(std::pair(0U, 95U), std::pair(1'000'000U, 400U));
  device &ann = with.joined({.bytes = at_first}), &bob = with.joined({"bob"});
  for (std::size_t i = 0; i < items; ++i) ann.add(item(i, 1000));
  REQUIRE(ann.sync(10min));
  ann.token.bytes = 0;
  ann.crash(), ann.start();
  for (std::size_t i = 1000; i < 1090; ++i) ann.add(item(i, 1000));
  REQUIRE(with.has_problem(ann, "is full", 1min));
  with.all.run(1min);
  for (std::size_t i = 0; i < items; ++i) ann.remove(item(i, 1000));
  with.all.run(3s);
  bob.remove(item(0, 1000));
  CHECK(bob.sync(1s));
  if (GENERATE(false, true)) with.server.crash(), with.server.start();
  CHECK(ann.sync(2min));
  CHECK(with.server.stored_items("list").size() == 90);
}

TEST_CASE("a client whose objects grow again after erasing leaves the overdraft alone") {
  one_server with({.space_bytes = 20'000});
  device& ann = with.joined();
  ann.add(item(0, 30'000));
  REQUIRE(with.has_problem(ann, "is full"));
  ann.remove(item(0, 30'000));
  REQUIRE(with.all.run(5s, [&] { return ann.problem().empty(); }));
  ann.add(item(1, 30'000));
  CHECK(!ann.sync());
  CHECK(with.server.stored_items("list").empty());
}

TEST_CASE("a client that always says that it has erased gets three times its limit, also after restarts") {
  one_server with({.space_bytes = 20'000});
  device &eve = with.joined({"eve"}), &bob = with.joined({"bob"});
  eve.loses = [&](const spaces::message& got) {
    const bool refused = std::holds_alternative<spaces::no_room>(got);
    if (refused) eve.send(spaces::encode(spaces::retry{1}));
    return refused;
  };
  for (std::size_t i = 0; i < 100; ++i) {
    eve.add(item(i, 1000)), with.all.run(1s);
    if (i % 10 == 0) with.server.stop(), with.server.start(), with.all.run(2s);
  }
  eve.crash();
  const strings stored = with.server.stored_items("list");
  CHECK((stored.size() > 50 && stored.size() <= 60));
  REQUIRE(with.shows(bob, stored, 1min));
  bob.remove(item(0, 1000));
  CHECK(bob.sync());
}

TEST_CASE("a full space takes removals that leave larger tombstones, and gets the room of erased counts") {
  one_server with({.space_bytes = 1000});
  device& ann = with.joined({.valid = 20s, .bytes = 100'000});
  const auto sheet = ann.engine->open<hearsay::document>("sheet", with.all.now);
  const auto update = [&](const auto& change) { ann.engine->update(sheet, change, with.all.now); };
  for (int i = 0; i < 500; ++i)
    update([&](auto& all, auto& me) { all.increment(me, fmt::format("/{}", i), 1); });
  update([](auto& all, auto& me) { all.set(me, "/note", hearsay::as_text("oat milk")); });
  REQUIRE(ann.sync());
  ann.token.bytes = 0;
  with.sleep();
  update([](auto& all, auto& me) { all.splice(me, "/note", 3, 1, ""); });
  CHECK(ann.sync());
  ann.add(item(0, 2000));
  REQUIRE(with.has_problem(ann, "is full"));
  for (int i = 0; i < 500; ++i) update([&](auto& all, auto& me) { all.erase(me, fmt::format("/{}", i)); });
  CHECK(ann.sync(70s));
}

TEST_CASE("small additions do not take a large space beyond its limit") {
  one_server with({.space_bytes = 200'000});
  device& ann = with.joined();
  const bool sleeps = GENERATE(false, true);
  for (std::size_t i = 0; i < 300 && ann.problem().empty(); ++i) {
    ann.add(item(i, 1000)), with.all.run(500ms);
    if (sleeps && i > 190) with.sleep();
  }
  const std::size_t stored = with.server.stored_items("list").size();
  CHECK((stored > 195 && stored <= 200));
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

TEST_CASE("a space that outgrows the memory makes way for those that are in use") {
  one_server with({.memory_bytes = 300'000});
  device &ann = with.joined(), &bob = with.joined({"bob", "other"});
  for (std::size_t i = 0; i < 300 && ann.problem().empty(); ++i)
    ann.add(item(i, 1000)), bob.count(1), with.all.run(100ms);
  CHECK(with.has_problem(ann, "no memory for this space"));
  CHECK(ann.sync(2min));
}

TEST_CASE_METHOD(one_server, "the estimated memory of a space follows its objects, not their encoded size") {
  device& ann = joined();
  const auto sheet = ann.engine->open<hearsay::document>("sheet", all.now);
  const auto [count, length] = GENERATE(std::pair(200U, 20'000U), std::pair(5000U, 1U));
  for (std::size_t i = 0; i < count; ++i) {
    const nlohmann::json row{{"title", item(i, length)}, {"done", false}};
    ann.engine->update(
        sheet, [&](auto& rows, auto& me) { rows.set(me, fmt::format("/row {}", i), row); }, all.now);
  }
  REQUIRE(ann.sync(1min));
  const std::size_t real = std::size_t{count} * length +
                           sheet->read([](const hearsay::document& rows) { return rows.metrics().bytes; });
  for (int load = 0; load < 2; ++load) {
    ann.count(1);
    all.run(2s);
    CHECK(stats().memory_bytes > real * 3 / 4);
    CHECK(stats().memory_bytes < real * 2);
    sleep();
  }
}

TEST_CASE("few frames wait while a space is loaded") {
  one_server with({.rate = 1 << 30, .unsent_bytes = 1 << 30});
  device& ann = with.joined();
  ann.add("milk");
  REQUIRE(ann.sync());
  with.sleep();
  with.all.work_time = 4s;
  const std::uint64_t before = frames_in(ann, gossip::kind::hello);
  ann.send(spaces::encode(spaces::retry{1}));  // loads it
  with.all.run(with.all.latency);
  with.all.latency = 0ms;
  for (int i = 0; i < 5000; ++i)
    with.forge(ann, ann.engine->self().id(), gossip::hello{std::string(100, 'x')});
  with.all.run(10s);
  const std::uint64_t answers = frames_in(ann, gossip::kind::hello) - before;
  CHECK((answers > 1000 && answers < 2500));
}

TEST_CASE("a connection that reads none of its answers is closed") {
  one_server with({.rate = 1 << 30});
  raw_end eve(with.all, with.server);
  eve.send(spaces::join{1, "list", with.all.token_for({})});
  with.all.pause(eve.connection, eve, with.all.now + 1h);
  for (int i = 0; i < 40'000; ++i) eve.send(spaces::join{2, "no name", ""});
  CHECK(with.all.run(5s, [&] { return with.stats().connections == 0; }));
}

TEST_CASE_METHOD(one_server, "the log has each kind of problem of a space once") {
  device& eve = joined();
  for (int i = 0; i < 100; ++i) forge(eve, eve.engine->self().id(), gossip::next_fragment{}), all.run(1ms);
  all.run(1s);
  CHECK(server.logged.size() == 1);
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

}  // namespace spaces_test::limits_test
