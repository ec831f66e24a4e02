// SPDX-License-Identifier: BSL-1.0
//
// On a slow link, a transfer takes about as long as its bytes need, because little is sent twice.

#include "tests/spaces/one_server.hpp"

namespace spaces_test::slow_links_test {

constexpr std::int64_t total = 600'000;

void fill(device& at, std::size_t size) {
  for (std::size_t i = 0; i < total / size; ++i) at.add(item(i, size));
}

TEST_CASE_METHOD(one_server, "a server copies the objects of a client over a slow link") {
  const int rate = GENERATE(4000, 16'000);
  const std::size_t size = GENERATE(200U, 20'000U);
  CAPTURE(rate, size);
  device& ann = joined();
  ann.byte_time = duration(1s) / rate;
  fill(ann, size);
  all.run(15ms);
  ann.engine->hide_log(server.name);
  CHECK(ann.sync(total * ann.byte_time * 5 / 3));
}

TEST_CASE_METHOD(one_server, "a new client catches up over a slow link while another one writes") {
  const std::size_t size = GENERATE(2000U, 20'000U);
  const bool has_two_servers = GENERATE(false, true);
  CAPTURE(size, has_two_servers);
  if (has_two_servers) all.add_server().follow(server);
  device& ann = joined();
  fill(ann, size);
  REQUIRE(ann.sync());
  device& bob = all.add_device({"bob"});
  bob.byte_time = duration(1s) / 8000;
  const instant end = all.now + 2 * total * bob.byte_time;
  while (!bob.engine->caught_up() && all.now < end) ann.count(1), all.run(50ms);
  CHECK(bob.items().size() == total / size);
}

TEST_CASE_METHOD(one_server,
                 "the status of a reader whose copy was interrupted adds nothing to its version vector") {
  device& ann = joined();
  for (const char* name : {"a", "b", "c", "d", "e", "f"}) {
    const auto add = [](auto& set, auto& me) {
      for (std::size_t i = 0; i < 100; ++i) set.add(me, item(i, 500));
    };
    ann.engine->update(ann.engine->open<hearsay::or_set<std::string>>(name, all.now), add, all.now);
    ann.serve();
  }
  REQUIRE(ann.sync());
  ann.stop();
  all.run(3min);
  server.stop(), all.run(5s), server.start(), all.run(5s);  // so that it has no log
  claims reader{"bob"};
  reader.access = right::read;
  device& bob = all.add_device(reader);
  bob.byte_time = duration(1s) / 8000;
  bob.serve();
  all.run(20s);
  REQUIRE(bob.engine->transferring());
  server.crash();
  all.run(2min);
  const auto before = bob.engine->versions();
  bob.engine->begin_survey(all.now);
  CHECK(bob.engine->versions() == before);
}

TEST_CASE_METHOD(one_server, "a follower copies hundreds of spaces over a slow link", "[long]") {
  constexpr std::size_t count = 400, size = 23'000;
  const std::string has = GENERATE("nothing", "old copies", "old copies of spaces in use");
  CAPTURE(has);
  const auto name = [](std::size_t i) { return fmt::format("list/{}", i); };
  std::vector<device*> users;
  const auto write = [&](const std::string& text, bool stay) {
    for (std::size_t i = 0; i < count; ++i) {
      device& ann = all.add_device({name(i), name(i)}, {server.name});
      ann.add(text);
      REQUIRE(ann.sync());
      stay ? users.push_back(&ann) : ann.crash();
    }
    all.run(2min);
  };
  server_machine& second = all.add_server();
  if (has != "nothing") second.follow(server), write("milk", false);
  second.stop(), all.run(5s);
  write(item(0, size), has.ends_with("in use"));

  for (device* each : users) each->count(1);
  second.byte_time = duration(1s) / (128 << 10);
  second.start(), second.follow(server);
  all.run(3s);
  for (const std::uint64_t each : all.connections_of(second))
    all.pause(each, second, all.now + 6s);  // a hiccup
  std::size_t copied = 0;
  all.run(3 * count * size * second.byte_time, [&] {
    while (copied < count && second.disk.find(name(copied)).value_or(spaces::stored_space()).bytes >= size)
      ++copied;
    return copied == count;
  });
  CHECK(copied == count);
}

TEST_CASE_METHOD(one_server, "a follower begins few copies while its disk is too slow to finish them") {
  constexpr std::size_t count = 200;
  for (std::size_t i = 0; i < count; ++i) all.add_device({"ann", fmt::format("list/{}", i)}).add("milk");
  all.run(2min);
  server_machine& second = all.add_server();
  second.follow(server);
  REQUIRE(all.run(1min, [&] { return second.core->stats().comparing > count / 2; }));
  second.disk_hangs = true;  // the probes are still answered promptly
  all.run(5s);
  CHECK(second.core->stats().loads < count / 4);
  second.disk_hangs = false;
  REQUIRE(all.run(1min, [&] { return second.core->stats().comparing == 0; }));
  CHECK(second.stored_items("list/99") == strings{"milk"});
}

TEST_CASE_METHOD(one_server, "the spaces that wait for a slow partner hold up no other partner") {
  server_machine& near = all.add_server();
  near.follow(server);
  for (int i = 0; i < 50; ++i)
    all.add_device({"ann", fmt::format("list/{}", i)}, {server.name}).add(item(0, 23'000));
  all.run(5s);
  server_machine& slow = all.add_server();
  slow.byte_time = duration(1s) / 8000;
  slow.follow(server), all.run(2s);
  all.add_device({"bob", "fresh"}, {server.name}).add("milk");
  CHECK(all.run(1s, [&] { return near.stored_items("fresh") == strings{"milk"}; }));
  CHECK(stats().comparing != 0);
  CHECK(all.run(10min, [&] { return slow.stored_items("fresh") == strings{"milk"}; }));
}

TEST_CASE_METHOD(one_server, "a follower copies all spaces although its round trips have grown") {
  constexpr std::size_t count = 60;
  for (std::size_t i = 0; i < count; ++i) all.add_device({"ann", fmt::format("list/{}", i)}).add("milk");
  all.run(2min);
  server_machine& second = all.add_server();
  second.follow(server), all.run(200ms);
  all.latency = GENERATE(300ms, 1000ms, 2000ms);
  const auto has_all = [&] {
    return std::ranges::count_if(second.disk.all,
                                 [](const auto& each) { return each.first.starts_with("list/"); }) == count;
  };
  REQUIRE_FALSE(has_all());
  CHECK(all.run(5min, has_all));
}

TEST_CASE_METHOD(one_server, "a distant follower knows of a write to a space that waits for its turn") {
  constexpr int count = 200;
  server_machine& second = all.add_server();
  second.follow(server);
  for (int i = 0; i < count; ++i)
    all.add_device({"ann", fmt::format("list/{}", i)}, {server.name}).add("milk");
  device& last = all.add_device({"ann", "last"}, {server.name});
  last.add("milk"), all.run(2min);
  for (const device& each : all.devices)
    server.core->repair(each.space, all.now), server.serve();  // wakes them
  all.run(1s);
  second.stop();
  all.latency = 800ms;
  second.start();
  const auto sees_no_difference = [&] {
    return second.core->stats().partners != 0 && second.core->stats().comparing == 0;
  };
  SECTION("after the list") {
    REQUIRE(all.run(1min, sees_no_difference));
    REQUIRE(stats().comparing != 0);
    last.add("tea");
  }
  SECTION("before the list, which does not show it yet") {
    server.disk_hangs = true;
    last.add("tea");
    REQUIRE(all.run(1min, [&] { return stats().partners == 1; }));
    all.run(2 * all.latency + 20ms);
    server.disk_hangs = false;
  }
  REQUIRE(last.sync());
  all.run(all.latency);
  REQUIRE(all.run(1min, sees_no_difference));
  CHECK(second.stored_items("last") == strings{"milk", "tea"});
  CHECK(all.run(1min, [&] { return stats().comparing == 0; }));
  CHECK(stats().outages.empty());
}

TEST_CASE_METHOD(one_server, "a server reports that it has finished no copy for a minute") {
  device& ann = joined();
  fill(ann, 2000);
  REQUIRE(ann.sync());
  server_machine& second = all.add_server();
  second.byte_time = duration(1s) / 4000;
  second.follow(server);
  const auto problems = [&] { return fmt::format("{}", fmt::join(second.core->stats().outages, "; ")); };
  all.run(50s);
  CHECK(problems().empty());
  all.run(20s);
  CHECK(problems().starts_with("no copy from a partner has finished for a minute"));
  REQUIRE(all.run(10min, [&] { return second.core->stats().comparing == 0; }));
  all.run(3s);
  CHECK(problems().empty());
}

TEST_CASE_METHOD(one_server, "the spaces that wait for a slow partner hold up the list of no other partner") {
  server_machine& slow = all.add_server();
  server_machine& near = all.add_server();
  all.add_device({"ann", "list/0"}, {slow.name}).add(item(0, 23'000));
  all.add_device({"bob", "fresh"}, {near.name}).add("milk");
  all.run(2min);
  for (std::size_t i = 1; i < 400; ++i) {
    const std::string name = fmt::format("list/{}", i);
    (slow.disk.all[name] = slow.disk.all.at("list/0")).about.name = name;
  }
  slow.byte_time = duration(1s) / 8000;
  server.follow(slow);
  REQUIRE(all.run(1min, [&] { return stats().comparing > 300; }));
  near.follow(server);
  all.run(10s);
  CHECK(server.stored_items("fresh") == strings{"milk"});
}

TEST_CASE_METHOD(one_server, "a follower begins one further copy every 10 seconds while none finishes") {
  for (std::size_t i = 0; i < 60; ++i) all.add_device({"ann", fmt::format("list/{}", i)}).add("milk");
  all.run(2min);
  server_machine& second = all.add_server();
  second.follow(server);
  REQUIRE(all.run(1min, [&] { return second.core->stats().comparing > 50; }));
  second.disk_hangs = true;
  all.run(5s);
  const auto copies = [&] { return second.core->stats().loads - 1; };  // without the registry
  CHECK(copies() == 32);
  all.run(1min);
  CHECK(copies() == 32 + 6);
}

TEST_CASE_METHOD(one_server, "two servers that follow each other send little twice") {
  constexpr std::size_t count = 100, size = 23'000;
  for (std::size_t i = 0; i < count; ++i) {
    device& ann = all.add_device({"ann", fmt::format("list/{}", i)});
    ann.add(item(0, size));
    REQUIRE(ann.sync());
    ann.crash();
  }
  all.run(2min);
  server_machine& second = all.add_server();
  second.byte_time = duration(1s) / (128 << 10);
  const std::size_t before = all.sent_bytes;
  second.follow(server), server.follow(second);
  all.run(1s);
  REQUIRE(all.run(2min, [&] { return second.core->stats().comparing == 0; }));
  CHECK(second.stored_items("list/99").size() == 1);
  CHECK(all.sent_bytes - before < count * size * 9 / 5);
}

}  // namespace spaces_test::slow_links_test
