// SPDX-License-Identifier: BSL-1.0
//
// After any absence, a node delivers its offline writes and does not bring back deleted data.
#include <string>
#include <tuple>

#include "tests/catch.hpp"
#include "tests/sim/away.hpp"

namespace absence_test {

using namespace away;

namespace {

/// Node 2 knows "fig", writes "train" offline and is switched off. The others erase "fig", and restart.
template <class T>
std::string after_a_month(const auto& add, const auto& remove) {
  gossip::options options{.log_bytes = GENERATE(std::size_t{0}, std::size_t{1} << 20), .checkpoint_bytes = 0};
  if (GENERATE(false, true)) options.members.emplace();
  CAPTURE(options.log_bytes, options.members.has_value());
  nodes<T> all(3, options);
  all.change(1, add("fig"));
  all.cut({2});
  all.change(2, add("train"));
  all.crash(2);
  all.heal();
  all.change(0, remove("fig"));
  for (int week = 0; week < 4; ++week) all.start(0), all.start(1), all.wait(7 * 24h);
  all.start(2);
  all.run_for(1min);
  CHECK(all.equal());
  CHECK(all[0].health(all.now()).empty());
  CHECK(all.events(2, event_kind::storage_old) == 0);
  return all.shown();
}

/// Node 0 has erased "fig", and its tombstone is gone. Node 1 still has the key, and is off.
struct forgotten : nodes<prices> {
  explicit forgotten(std::size_t count = 2, const gossip::options& chosen = {.log_bytes = 0})
      : nodes(count, chosen) {
    change(0, put("fig"));
    crash(1);
    change(0, erase("fig"));
    wait(12h);
    REQUIRE(state(0).is_bottom());
  }
};

/// A type of a program with tombstones that a node cannot look into.
struct own_map {
  static constexpr std::string_view crdt_name = "own_map";
  prices map;

  void merge(const own_map& other) { map.merge(other.map); }
  void forget_tombstones(timestamp before) { map.forget_tombstones(before); }
  bool operator==(const own_map&) const = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(map);
  }
};

}  // namespace

TEST_CASE("after a month, a removal holds and an offline write arrives, in every kind of type") {
  SECTION("lww_map") {
    CHECK(after_a_month<prices>([](auto key) { return put(key); }, erase) == "{train: 1}");
  }
  SECTION("counter_map") {
    CHECK(after_a_month<sales>([](auto key) { return count(key, 2); }, erase) == "{train: 2}");
  }
  SECTION("or_set") {
    const auto add = [](std::string key) { return [key](auto& set, auto& me) { set.add(me, key); }; };
    const auto remove = [](std::string key) { return [key](auto& set, auto& me) { set.remove(me, key); }; };
    CHECK(after_a_month<or_set<std::string>>(add, remove) == "{train}");
  }
  SECTION("a map within a product within a pair") {
    using both = lexicographic<max_register<int>, product<std::tuple<g_counter, prices>>>;
    const auto within = [](auto how) {
      return [how](both& pair, replica& me) {
        pair.update([&](auto& fields) { fields.template update<1>([&](prices& map) { how(map, me); }); });
      };
    };
    const auto found = after_a_month<both>([&](auto key) { return within(put(key)); },
                                           [&](auto key) { return within(erase(key)); });
    CHECK(found.ends_with("(0, {train: 1}))"));
  }
}

TEST_CASE("what was typed offline within erased text stays in place") {
  nodes<text> all(2);
  all.change(0, [](text& it, replica& me) { it.insert(me, 0, "First. Last."); });
  all.change(0, [](text& it, replica& me) { it.insert(me, 7, "Old one. "); });
  all.cut({1});
  all.change(0, [](text& it, replica& me) { it.erase(me, 7, 9); });
  all.change(1, [](text& it, replica& me) { it.insert(me, 11, "new "); });
  for (int day = 0; day < 10; ++day) all.wait(24h);
  all.heal();
  all.run_for(1min);
  CHECK(all.shown() == "First. new Last.");
}

TEST_CASE("an import brings back no key that was erased a day ago") {
  nodes<prices> all(2);
  all.change(0, put("fig")), all.change(0, put("apple"));
  const bytes exported = wire::encode(all.state(0));
  all.change(1, erase("fig"));
  all.wait(24h);
  all[0].import({{all.open(0)->key(), type_name<prices>(), exported}}, all.now());
  all.run_for(1min);
  CHECK(all.shown() == "{apple: 1}");
  // To return to an export, a program erases the object first. A new update must not cover the old entries.
  all[0].erase("it", all.now());
  all.change(0, put("plum"));
  all[1].import({{all.open(1)->key(), type_name<prices>(), exported}}, all.now());
  all.run_for(1min);
  CHECK(all.shown() == "{apple: 1, fig: 1, plum: 1}");
}

TEST_CASE("a machine that replaces the last witness of an erasure knows of it, too") {
  forgotten all(3);
  all.restart(2, all.options), all.open(2), all.run_for(10s);  // it copies an empty map
  all.crash(0);
  all.start(2);
  all.start(1);
  all.run_for(1min);
  CHECK(all.shown() == "{}");
}

TEST_CASE("an entry that has come without a receipt stays erased") {
  // So do the entries of version 0.2, which this import stands for.
  nodes<prices> all(2);
  replica earlier(replica_id{7}, all[0].self().time().anew());
  prices old;
  old.put(earlier, "fig", 1), old.put(earlier, "plum", 1);
  all[0].import({{all.open(0)->key(), type_name<prices>(), wire::encode(old)}}, all.now());
  all.run_for(3s);
  all.crash(1);
  all.change(0, erase("fig")), all.change(0, put("plum", 2)), all.change(0, erase("plum"));
  all.wait(12h);
  if (GENERATE(false, true)) all.start(0);
  all.start(1);
  all.run_for(1min);
  CHECK(all.shown() == "{}");
}

TEST_CASE("a node that copies a dead entry before it opens the object erases it again") {
  forgotten all(2, {.log_bytes = 0, .checkpoint_bytes = 0});
  all.cut({1});
  all.start(1), all.change(1, put("train"));
  all.restart_with_data(0, all.options);
  all.heal();
  all.run_for(1min);
  all.start(0);  // both the receipts and the copy come from the disk
  CHECK_FALSE(all.state(0).contains("fig"));
  all.run_for(1min);
  CHECK(all.shown() == "{train: 1}");
}

TEST_CASE("nodes agree although each has an object that the other has not opened") {
  nodes<prices> all(2);
  for (const std::size_t i : {0U, 1U})
    all[i].update(
        all[i].open<g_counter>(all.name(i)), [](auto& one, auto& me) { one.increment(me); }, all.now());
  all.change(0, put("fig"));
  all.cut({1});
  all.change(1, put("fig", 6));
  all.change(0, erase("fig"));
  all.wait(12h);
  all.heal();
  all.run_for(1min);
  CHECK(all.shown() == "{fig: 6}");  // the erase has never met this put
  // Without any batch, only the checks can find a difference.
  all.change(0, erase("fig"));
  all.wait(12h);
  prices stray;
  stray.put(all[1].self(), "stray", 1);
  const auto object = all.open(1);
  object->try_turn()->merge({object->decode(wire::encode(stray), {})}, 0);
  all.run_for(21min);
  CHECK(all.shown() == "{stray: 1}");
  const auto before = all.totals().payload_out;
  all.run_for(1h);
  CHECK(all.totals().payload_out == before);
}

TEST_CASE("checks do not copy again and again from a node that has not opened the object") {
  nodes<prices> all(2);
  all.restart_with_data(0, all.options);
  all.change(1, put("fig"));
  all.run_for(21min);
  const auto before = all.totals();
  all.run_for(1h);
  const auto fetches = static_cast<std::size_t>(gossip::kind::fetch);
  CHECK(all.totals().frames_out[fetches] > before.frames_out[fetches]);
  CHECK(all.totals().payload_out == before.payload_out);
}

TEST_CASE("entries that a program merges from another map are not taken for erased ones") {
  nodes<prices> all(2, {});
  const auto other = all[0].open<prices>("other");
  all[1].open<prices>("other");
  all.change(0, put("first"));
  all[0].update(other, put("between"), all.now());
  all.change(0, put("last"));
  const prices copy = other->read([](const prices& map) { return map; });
  const std::size_t by = GENERATE(0U, 1U);
  if (GENERATE(false, true)) {
    all.change(by, [&](prices& map, replica&) { map.merge(copy); });
  } else {
    all.change(by, [&](prices& map, replica&) {
      prices both = map;
      both.merge(copy);
      map = both;
    });
  }
  all.run_for(1min);
  CHECK(all.shown() == "{between: 1, first: 1, last: 1}");
  all.change(1, erase("between"));
  all.wait(12h);
  all.change(by, [&](prices& map, replica&) { map.merge(copy); });
  CHECK(all.shown() == "{first: 1, last: 1}");
}

TEST_CASE("a put over a stamp in the future is not covered by a later receipt") {
  nodes<prices> all(3, {.set_aside_bytes = 0});  // a node drops what it cannot merge at once
  all.cut({1});
  replica fast(replica_id{7},
               hearsay::clock([wall = all[0].self().time().wall()] { return wall + 3'600'000; }));
  all.change(0, [&](prices& map, replica& me) { map.put(fast, "fig", 1), map.put(me, "fig", 2); });
  all.cut({0, 1});
  all.run_for(1min);
  all.cut({0});
  all.wait(2h);
  all.change(0, put("plum"));
  all.heal();
  all.run_for(3min);
  CHECK(all.shown() == "{fig: 2, plum: 1}");
}

TEST_CASE("the receipts of many writers travel in pages") {
  gossip::options small{.flush_bytes = 300, .chunk_bytes = 300, .log_bytes = 0};
  small.wire.frame_bytes = 4096;
  nodes<prices> all(3, small);
  all.crash(2);
  for (int i = 0; i < 60; ++i) all.start(0), all.change(0, put(std::to_string(i)));
  all.crash(1);
  all.change(0, [](prices& map, replica& me) {
    for (int i = 0; i < 60; ++i) map.erase(me, std::to_string(i));
  });
  all.wait(12h);
  all.restart(2, small), all.open(2);
  if (GENERATE(false, true)) all.change(2, put("new")), all.change(2, erase("new"));
  all.run_for(1min);
  all.crash(0);
  all.start(1);
  all.run_for(3min);
  CHECK(all.shown() == "{}");
  CHECK(all.totals().refused == 0);
}

TEST_CASE("a damaged disk loses its receipts, so that it erases nothing that it has lost") {
  nodes<prices> all(2, {.log_bytes = 0, .checkpoint_bytes = 0});
  all.change(0, put("fig"));
  all.crash(1);
  sim::disk& disk = all.disk_of(1);
  for (const auto& [key, value] : disk.records()) {
    if (key.starts_with('3')) disk.damage(key);
  }
  all.start(1);
  all.run_for(1min);
  CHECK(all.shown() == "{fig: 1}");
}

TEST_CASE("a node catches up with an object that has more writers than a frame can name") {
  gossip::options small{.flush_bytes = 4'000, .chunk_bytes = 4'000, .log_bytes = 0};
  small.wire.frame_bytes = 16'000;
  nodes<or_set<int>> all(2, small);
  all.change(0, [](auto& set, replica& me) {
    for (int i = 0; i < 100'000; ++i) set.add(me, i);
    for (std::uint64_t i = 1; i <= 2'000; ++i) {
      replica page(replica_id{i << 40});
      set.add(page, -1), set.remove(page, -1);
    }
  });
  all.run_for(1min);
  const auto before = all.totals().payload_out;
  all.change(0, [](auto& set, replica& me) { set.remove(me, 5); });
  all.run_for(10s);
  CHECK(all.equal());
  CHECK(all.totals().payload_out - before < wire::encode(all.state(0)).size() / 4);
}

TEST_CASE("tombstones in a type of the program stay, unless it promises a time") {
  const gossip::duration keep = GENERATE(0h, 1h);
  nodes<own_map> all(2, {.keep_removals = keep});
  all.change(0, [](own_map& it, replica& me) { return own_map{it.map.erase(me, "fig")}; });
  all.wait(48h);
  CHECK(all.state(1).map.is_bottom() == (keep != 0h));
}

TEST_CASE("members meet again after a long partition, although their seed has left") {
  gossip::options options{.seeds = {"n0"}};
  options.members.emplace();
  nodes<prices> all(3, options);
  all[0].leave(all.now()), all.run_for(10s), all.crash(0);
  all.cut({2});
  all.change(1, put("left"));
  for (int day = 0; day < 3; ++day) all.wait(24h);
  REQUIRE(all[1].known_members().all().size() == 1);
  if (GENERATE(false, true)) all.start(1), all.start(2);
  all.heal();
  all.change(2, put("right"));
  all.run_for(1min);
  CHECK(all.shown() == "{left: 1, right: 1}");
}

TEST_CASE("a node reports once that it begins to forget erased objects") {
  nodes<prices> all(1, {.max_erased_names = 10});
  for (int i = 0; i < 9; ++i) all[0].erase(std::to_string(i), all.now());
  CHECK(all.events(0, event_kind::no_room) == 0);
  for (int i = 9; i < 20; ++i) all[0].erase(std::to_string(i), all.now());
  CHECK(all.events(0, event_kind::no_room) == 1);
}

}  // namespace absence_test
