// SPDX-License-Identifier: BSL-1.0
//
// What a space costs: when it sleeps, and that nothing grows.

#include "tests/effort.hpp"
#include "tests/spaces/one_server.hpp"

namespace spaces_test::sleep_test {

TEST_CASE_METHOD(one_server, "idle clients send no frame and load nothing, and a write wakes the space") {
  device &ann = joined(), &bob = joined({"bob"});
  ann.add("milk");
  REQUIRE(shows(bob, {"milk"}));
  sleep();
  bob.crash(), bob.start();
  REQUIRE(all.run(1s, [&] { return bob.engine->caught_up(); }));
  const auto [before, loads] = std::pair(all.sent_frames, stats().loads);
  ann.engine->begin_survey(all.now), ann.serve();
  CHECK(!ann.engine->awaits_survey());
  CHECK(ann.engine->status(all.now).ready);
  all.run(1h);
  CHECK((all.sent_frames == before && stats().loads == loads));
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

TEST_CASE_METHOD(one_server,
                 "a client that was away for a month brings its writes, and nothing that was erased") {
  device &ann = joined(), &bob = joined({"bob"});
  ann.add("milk"), ann.count(1);
  REQUIRE((ann.sync() && shows(bob, {"milk"})));
  ann.link->set_online(false, all.now);
  ann.add("eggs"), ann.count(10), all.run(1s), ann.crash();
  bob.remove("milk");
  for (int day = 0; day < 30; ++day) {
    bob.count(100);
    REQUIRE(bob.sync());
    bob.crash(), sleep(), server.stop(), all.run(24h), server.start(), bob.start();
  }
  ann.start();
  for (device* const each : {&ann, &bob}) {
    CHECK(shows(*each, {"eggs"}));
    CHECK(all.run(10s, [&] { return each->hits() == 3011; }));
  }
  sleep();
  CHECK(server.stored_items("list") == strings{"eggs"});
}

TEST_CASE("a space stays awake while one large update takes longer than it may be idle") {
  one_server with({.rate = 10'000, .sleep_after = 2s});
  device& ann = with.joined();
  ann.add(item(1, 60'000));
  CHECK(ann.sync(1min));
  with.all.latency = 500ms;
  CHECK(with.shows(with.all.add_device({"bob"}), ann.items(), 1min));
}

TEST_CASE_METHOD(one_server, "a server gets the later batches of an origin that it has folded") {
  device &ann = joined(), &bob = joined({"bob"});
  ann.add(item(1, 60'000));
  REQUIRE(ann.sync());
  ann.link->set_online(false, all.now);
  ann.add("late");
  for (int i = 0; i < 40; ++i) bob.count(1), bob.sync(), bob.crash(), bob.start();
  all.run(10s);
  REQUIRE(bob.engine->versions().at(ann.engine->self().id()) == 0);
  ann.loses = [](const spaces::message& got) {
    const auto* const frame = std::get_if<spaces::carried>(&got);
    const auto kind =
        frame != nullptr ? gossip::kind{spaces::open_frame(frame->frame).value().kind} : gossip::kind::hello;
    return kind == gossip::kind::vector || kind == gossip::kind::exchange;
  };
  ann.link->set_online(true, all.now), ann.serve(), all.run(3s);
  // Her vector has brought her origin back, and Bob tells the server to fold it again.
  ann.loses = [](const spaces::message&) { return true; };
  all.run(3s);
  ann.loses = {};
  CHECK(all.run(20s, [&] { return bob.items().contains("late"); }));
}

TEST_CASE_METHOD(one_server, "a reader with own writes lets the space sleep despite useless chunks") {
  joined().add("milk");
  device& reader = all.add_device({"bob", "list", right::read});
  reader.add("before it knows its rights");
  // After each load, a server can offer an origin that a writer then shows to be folded. So the reader gets
  // chunks that bring nothing.
  replica_id load;
  reader.on_received = [&](const spaces::message& got) {
    const auto* const frame = std::get_if<spaces::carried>(&got);
    const replica_id sender = frame != nullptr ? spaces::open_frame(frame->frame)->sender : load;
    if (std::exchange(load, sender) != sender)
      reader.link->on_message(spaces::encode(spaces::carried{1, frame_of(load, gossip::chunk())}), all.now);
  };

  all.run(5min);
  const std::uint64_t loads = stats().loads;
  all.run(5min);
  CHECK(stats().loads == loads);
}

TEST_CASE_METHOD(one_server, "a reader wakes the space again after its comparison was cut off") {
  device& writer = joined();
  for (std::size_t i = 0; i < 40; ++i) {  // the server folds these origins, so the reader needs a comparison
    writer.crash();
    writer.start();
    writer.add(item(i, 3000));
    REQUIRE(writer.sync());
  }
  all.run(10s);
  writer.crash();
  sleep();

  device& reader = all.add_device({"bob", "list", right::read});
  REQUIRE(all.run(10s, [&] { return frames_in(reader, gossip::kind::chunk) == 2; }));
  reader.loses = [](const spaces::message& got) { return std::holds_alternative<spaces::carried>(got); };
  all.run(1min);
  REQUIRE(reader.items().empty());
  reader.loses = nullptr;
  CHECK(all.run(5min, [&] { return reader.items().size() == 40; }));
}

TEST_CASE_METHOD(one_server, "a reader with a fold that its restored server lacks lets the space sleep") {
  const auto make_fold = [&] {
    device& writer = joined();
    for (int i = 0; i < 40; ++i) {
      writer.crash();
      writer.start();
      writer.count(1);
      REQUIRE(writer.sync());
    }
    writer.crash();
    all.run(10s);
  };
  const device& reader = joined({"bob", "list", right::read});
  make_fold();  // the restored server will offer this one, which the reader has replaced by the next
  const auto backup = server.disk.all;
  make_fold();
  REQUIRE(!reader.engine->versions().folds().empty());
  server.crash();
  server.disk.all = backup;
  server.start();

  all.run(5min);
  const std::uint64_t loads = stats().loads;
  all.run(5min);
  CHECK(stats().loads == loads);
  CHECK(stats().loaded == 1);
}

TEST_CASE("a space is not loaded again before the disk has its last writes") {
  one_server with({.space_bytes = 5000});
  device &ann = with.joined(), &bob = with.joined({"bob"});
  with.server.disk_hangs = true;
  ann.add("milk"), with.all.run(1s);
  const std::uint64_t loads = with.stats().loads;
  bob.add(item(1, 6000)), with.all.run(10s);  // the server drops the engine
  CHECK((with.stats().refused_updates == 1 && with.stats().loads == loads));
  with.server.disk_hangs = false;
  CHECK(ann.sync());
}

TEST_CASE_METHOD(one_server, "a new token costs no frame") {
  device& ann = joined({.valid = 20s});
  ann.add("milk"), all.run(10s);
  const auto hellos = [&] {
    return ann.engine->stats().frames_out[static_cast<std::size_t>(gossip::kind::hello)];
  };
  const std::uint64_t before = hellos();
  all.run(30s);
  CHECK(hellos() == before);
}

TEST_CASE_METHOD(one_server, "a client goes on if the server drops the first frames of an engine") {
  device& ann = joined();
  ann.add("milk");
  REQUIRE(ann.sync());
  ann.crash();
  if (GENERATE(false, true)) sleep();
  ann.loses = [this, until = all.now + 5s](const spaces::message& each) {
    return all.now < until && std::holds_alternative<spaces::carried>(each);
  };
  ann.start();
  CHECK(ann.sync(10s));
}

TEST_CASE_METHOD(one_server,
                 "a client gets the update that woke a space if the server drops its first frames") {
  device &ann = joined(), &bob = joined({.user = "bob"});
  ann.add("milk"), all.run(1s);
  sleep();
  bob.loses = [this, until = all.now + 5s](const spaces::message& each) {
    return all.now < until && std::holds_alternative<spaces::carried>(each);
  };
  ann.add("tea");
  CHECK(shows(bob, {"milk", "tea"}, 1min));
}

TEST_CASE("a reader whose unopened object has the batches of forgotten writers lets its space sleep") {
  using map = hearsay::lww_map<int, std::string>;
  world all;
  all.make_object = [](const std::string& name, std::uint32_t, const hearsay::wire::limits& most) {
    return name == "map" ? std::make_shared<gossip::replicated<map>>(name, most) : nullptr;
  };
  all.add_server();
  device& bob = all.add_device({"bob", "list", spaces::right::read, 1000h});
  all.run(5s);
  bob.crash();
  gossip::options options{.endpoint = "client", .storage = bob.disk};
  options.role = gossip::role::reader;
  options.set_aside_bytes = 400'000;
  hearsay::replica me({1}, hearsay::clock([&] { return all.wall(); }));
  bob.engine = std::make_unique<gossip::engine>(options, std::move(me), 1, all.now);
  bob.connect();
  for (int visit = 0; visit < 80; ++visit) {
    device& ann = all.add_device({"ann" + std::to_string(visit)});
    REQUIRE(all.run(10s, [&] { return ann.engine->caught_up(); }));
    const auto put = [&](map& to, hearsay::replica& by) { to.put(by, visit % 25, std::string(2'000, 'x')); };
    ann.engine->update(ann.engine->open<map>("map", all.now), put, all.now);
    ann.serve();
    REQUIRE(ann.sync());
    all.run(1s), ann.crash(), all.run(visit % 40 == 39 ? duration(26h) : 1s);
  }
  REQUIRE(bob.engine->objects().set_aside_bytes() > 175'000);  // enough for a compaction
  const std::size_t before = bob.engine->stats().payload_in;
  all.run(1h);
  CHECK(bob.engine->stats().payload_in == before);
}

}  // namespace spaces_test::sleep_test
