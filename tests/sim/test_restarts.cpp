// SPDX-License-Identifier: BSL-1.0
//
// What a restart does to rights and sums, and what nodes may remove with and without a promise.
#include <set>
#include <stdexcept>
#include <string>
#include <tuple>

#include "tests/catch.hpp"
#include "tests/sim/away.hpp"

namespace restarts_test {

using namespace away;

namespace {

struct paper {
  text words;
  marks formats;
  sales votes;
};

}  // namespace

TEST_CASE("what is counted offline under an erased key arrives") {
  nodes<sales> all(2);
  all.change(1, count("apples", 5));
  all.cut({1});
  all.change(0, erase("apples"));
  all.change(1, count("apples", 2));
  for (int day = 0; day < 10; ++day) all.wait(24h);
  all.heal();
  all.run_for(1min);
  CHECK(all.shown() == "{apples: 2}");
}

TEST_CASE("erased sums go if their writer runs or has stopped, and stay if it has crashed") {
  nodes<sales> all(4, {.log_bytes = GENERATE(std::size_t{0}, std::size_t{1} << 20)});
  for (const std::size_t i : {1U, 2U, 3U}) all.change(i, count("apples", 5));
  all.stop(2);
  all.crash(3);
  all.stop(0);  // it may keep the id of node 2, which a crash would lose
  all.start(0);
  all.change(0, erase("apples"));
  CHECK(all.state(0).metrics().dots == 3);
  all.wait(2h);
  for (const std::size_t i : {0U, 1U}) CHECK(all.state(i).metrics().dots == 1);
  CHECK(all.shown() == "{}");
}

TEST_CASE("the end of a writer does not count where one of its deltas is missing") {
  gossip::receipts writer(true), reader(true);
  replica me;
  writer.begin(me);
  reader.add(writer.issue());
  const causal_context missed = writer.issue();
  reader.add(writer.finish(me.id()));
  CHECK_FALSE(reader.finished(me.id()));
  reader.add(missed);
  CHECK(reader.finished(me.id()));
}

TEST_CASE("what a node counts after it has retired is not lost") {
  nodes<sales> all(2);
  all.change(1, count("apples", 5));
  all[1].retire(all.now());
  all.run_for(3s);
  all.cut({1});
  all.change(1, count("apples", 2));
  all.change(0, erase("apples"));
  all.wait(2h);
  all.heal();
  all.run_for(1min);
  CHECK(all.shown() == "{apples: 2}");
}

TEST_CASE("a node that stops transfers its rights, also within a product") {
  using shop = product<std::tuple<g_counter, bounded_counter>>;
  nodes<shop> all(2);
  all.change(1, [](shop& it, replica& me) { it.update<1>([&](auto& seats) { seats.increment(me, 10); }); });
  for (const std::size_t i : {1U, 0U, 1U}) {
    all.stop(i);
    CHECK(all.state(1 - i).get<1>().rights(all[1 - i].self().id()) == 10);
    all.start(i);
  }
  // The way in the manual to recover the rights of a process that has crashed.
  const replica_id dead = all[0].self().id();
  all.start(0);
  CHECK(all.state(1).get<1>().holders() == std::set{dead});
  all.change(1, [&](shop& it, replica& me) {
    replica gone(dead);
    it.update<1>([&](auto& seats) { seats.transfer_all(gone, me.id()); });
  });
  CHECK(all.state(0).get<1>().rights(all[1].self().id()) == 10);
}

TEST_CASE("no rights go to a peer whose connection has closed") {
  nodes<bounded_counter> all(2);
  all.change(1, [](bounded_counter& seats, replica& me) { seats.increment(me, 10); });
  all.crash(0);
  all[1].lost(all.name(0), all.now());
  all[1].retire(all.now());
  CHECK(all.state(1).holders() == std::set{all[1].self().id()});
}

TEST_CASE("members that were all off for days agree within three seconds") {
  gossip::options options;
  options.members.emplace();
  const std::size_t size = GENERATE(2U, 3U);
  nodes<sales> all(size, options);
  all.cut({0});  // so each side lacks a batch of an earlier process
  for (const std::size_t i : {0U, 1U}) all.change(i, count("apples", 1));
  for (std::size_t i = 0; i < size; ++i) all.crash(i);
  all.heal();
  all.sleep_for(72h);
  for (std::size_t i = 0; i < size; ++i) {
    all.restart_with_data(i, all.options);
    all[i].update(all.open(i), count("apples", 1), all.now());
  }
  all.run_for(3s);
  CHECK(all.shown() == fmt::format("{{apples: {}}}", size + 2));
  for (std::size_t i = 0; i < size; ++i) CHECK(all[i].members().size() == size);
}

TEST_CASE(
    "a member that returns keeps what it writes offline to an object that was erased before its start") {
  gossip::options options;
  options.members.emplace();
  nodes<sales> all(2, options);
  all.change(1, count("apples", 5));
  all.crash(1);
  all[0].erase("it", all.now());
  all.wait(72h);
  all.cut({1});
  all.start(1);
  const auto held = all.open(1);
  all.change(1, count("pears", 2));
  all.heal();
  all.run_for(1min);
  CHECK(all.shown() == "{pears: 2}");
}

TEST_CASE("a node that continues its writer keeps one sum") {
  gossip::options options{.checkpoint_bytes = GENERATE(std::size_t{0}, std::size_t{1} << 20)};
  if (GENERATE(false, true)) options.members.emplace();
  nodes<sales> all(2, options);
  const replica_id id = all[1].self().id();
  for (int day = 0; day < 5; ++day) {
    all.change(1, count("apples", 1));
    all.crash(1);
    all.wait(48h);
    all.restart_as_same_writer(1, all.options), all.open(1);
    all.run_for(1min);
  }
  CHECK(all[1].self().id() == id);
  CHECK(all.shown() == "{apples: 5}");
  CHECK(all.state(0).metrics().dots == 1);
  CHECK(all[0].members().size() == (options.members ? 2 : 0));

  all.change(1, [](sales& map, replica& me) { me.time().now(), map.increment(me, "apples"); });
  all.crash(1);
  SECTION("its earlier counts do not outlive an erasure of the object") {
    all[0].erase("it", all.now());
    all.run_for(3s);
    const auto held = all.restart_as_same_writer(1, all.options).open<sales>("it");
    all.change(1, count("apples", 1));
    CHECK(all.shown() == "{}");
  }
  SECTION("it takes a new id if its clock has gone back") {
    all.clock_of(1).offset = -3'600'000;
    CHECK(all.restart_as_same_writer(1, all.options).self().id() != id);
  }
  SECTION("it takes a new id if its disk is damaged") {
    all.disk_of(1).damage(all.disk_of(1).records().begin()->first);
    CHECK(all.restart_as_same_writer(1, all.options).self().id() != id);
  }
}

TEST_CASE("a continued writer gives new numbers to the batches that it makes while it loads") {
  nodes<sales> all(3, {});
  const replica_id id = all[1].self().id();
  all.change(1, count("apples", 1));
  all.cut({2});
  const auto before = all.disk_of(1).records();
  all.change(0, count("figs", 1));
  const auto with_figs = all.disk_of(1).records();
  all.change(0, count("pears", 1));
  const std::uint64_t used = all[1].versions().at(id);
  all.crash(0), all.crash(1);

  // The batch with the pears follows a gap on the disk, so the writer has to send it as its own.
  auto records = all.disk_of(1).records();
  std::erase_if(records, [&](const auto& each) {
    return with_figs.contains(each.first) && !before.contains(each.first);
  });
  all.disk_of(1).restore(records);
  all.restart_as_same_writer(1, all.options), all.open(1);
  all.heal();
  all.run_for(3s);
  REQUIRE(all[1].self().id() == id);
  CHECK(all[2].versions().at(id) == used + 1);
  CHECK(all.shown() == "{apples: 1, pears: 1}");
}

TEST_CASE("a restart of a member is reported as nothing alarming") {
  gossip::options options;
  options.members->name = "laptop";
  sim::cluster all(1);
  all.use_disks(1ms);
  options.seeds = {"n0", "n1"};
  gossip::options server = options;
  server.members->name = "server";
  all.add(server), all.add(options);
  all.run_for(10s);
  all.crash(1);
  const int how = GENERATE(0, 1, 2);
  if (how == 0) all.restart_with_data(1, options);
  if (how == 1) all.restart(1, options);
  if (how == 2) all.add(options);  // at another endpoint
  all.run_for(30s);
  for (const std::size_t i : {std::size_t{0}, all.size() - 1}) {
    CHECK(all[i].members().size() == 2);
    for (const gossip::event& each : all[i].take_events()) {
      CAPTURE(how, i, each.text);
      CHECK(each.kind != event_kind::member_refused);
      if (each.kind == event_kind::member_died) CHECK(each.text.empty());
    }
  }
}

TEST_CASE("with a time set, old tombstones go although no process runs that long") {
  nodes<product<paper>> all(2, {.keep_removals = 48h});
  all.change(0, [](auto& it, replica& me) {
    it.update(&paper::words, [&](text& words) { words.insert(me, 0, "kept and erased"); });
    it.update(&paper::formats, [&](marks& formats) { formats.add(me, it->words, {9, 6, "bold", "yes"}); });
    it.update(&paper::votes, [&](sales& votes) { votes.increment(me, "fig"); });
  });
  all.start(0);
  all.change(1, [](auto& it, replica& me) {
    it.update(&paper::words, [&](text& words) { words.erase(me, 4, 11); });
    it.update(&paper::votes, [&](sales& votes) { votes.erase(me, "fig"); });
  });
  const auto dots = [&] { return all.state(1).metrics().dots; };
  const std::size_t before = dots();
  for (int half_day = 1; half_day <= 60; ++half_day) {
    all.crash(0), all.crash(1);
    all.sleep_for(12h);
    all.start(0), all.start(1);
    if (half_day == 8) CHECK(dots() == before);
  }
  CHECK(before > dots());
  CHECK(all.state(1)->votes.metrics().dots == 0);
  CHECK(all.state(1)->formats.metrics().dots == 0);
  text words = all.state(1)->words;
  CHECK_FALSE(
      words.take_removals().is_bottom());  // an erased character is a live tombstone until it is removed
}

TEST_CASE("a broken promise is reported after a restart, a sleep and a partition") {
  gossip::options options{.keep_removals = 6h};
  if (GENERATE(false, true)) options.members.emplace();
  nodes<prices> all(4, options);
  for (int hour = 0; hour < 8; ++hour) all.wait(1h);
  all.start(3);  // an idle node is not away
  CHECK(all.events(3, event_kind::storage_old) == 0);
  const int how = GENERATE(0, 1, 2);
  CAPTURE(how, options.members.has_value());
  if (how == 0) all.crash(3);
  if (how == 1) all.pause(3);
  if (how == 2) all.cut({2, 3});
  for (int hour = 0; hour < 8; ++hour) all.wait(1h);
  if (how == 0) all.start(3);
  if (how == 1) all.resume(3);
  all.heal();
  all.run_for(2min);
  CHECK(all.events(3, event_kind::storage_old) == 1);
}

TEST_CASE("health names an object whose tombstones take more than its live data") {
  const bool promised = GENERATE(false, true);
  nodes<sales> all(1, {.keep_removals = promised ? 1000h : 0h});
  all.change(0, [](sales& map, replica& me) {
    for (int i = 0; i < 150'000; ++i) map.increment(me, std::to_string(i));
  });
  all.start(0);
  all.wait(2h);
  CHECK(all[0].health(all.now()).empty());
  all.change(0, [](sales& map, replica& me) { map.clear(me); });
  all.wait(2h);
  const auto problems = all[0].health(all.now());
  REQUIRE(problems.size() == (promised ? 0 : 1));
  if (promised) return;
  CHECK(problems[0].name == "it");
  CHECK(problems[0].text.find("keep_removals") != std::string::npos);
}

TEST_CASE("keep_removals counts under both names, and two different times are refused") {
  const auto kept = [](const gossip::options& options) {
    return gossip::with_current_names(options).keep_removals;
  };
  gossip::options options;
  options.members->keep_removals = 2h;  // this turns membership on
  CHECK(options.members.has_value());
  CHECK(kept(options) == 2h);
  options.keep_removals = 3h;
  CHECK_THROWS_AS(kept(options), std::invalid_argument);
  options.members = membership::options();
  CHECK(kept(options) == 3h);
  options.members = {};
  CHECK_FALSE(options.members.has_value());
  options.keep_removals = -1h;
  CHECK_THROWS_AS(kept(options), std::invalid_argument);
}

}  // namespace restarts_test
