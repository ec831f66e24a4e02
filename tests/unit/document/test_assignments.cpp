// SPDX-License-Identifier: BSL-1.0
#include <fmt/ranges.h>

#include <algorithm>
#include <random>
#include <string>
#include <vector>

#include <hearsay/crdt.hpp>

#include "tests/memory.hpp"
#include "tests/seeds.hpp"
#include "tests/unit/document/document_test.hpp"

namespace assignments_test {

using namespace hearsay;
using namespace document_test;

TEST_CASE("document: what two replicas assign at once") {
  // The value of the key at first or null, the two new values, and the result.
  const json all = parsed(R"([
    [[{"id":1,"d":0},{"id":2,"d":0}], [{"id":1,"d":1},{"id":2,"d":0}], [{"id":2,"d":1},{"id":1,"d":0}], [{"id":2,"d":1},{"id":1,"d":1}]],
    [[30,10,20], [10,20,30], [10,20], [10,20]],
    [["c","a","b"], ["a","b","c"], ["c","b"], ["b","c"]],
    [[{"t":"x","d":0},{"t":"y","d":0},{"t":"z","d":0}], [{"t":"y","d":0},{"t":"z","d":0},{"t":"x","d":1}],
     [{"t":"x","d":0},{"t":"y","d":1},{"t":"z","d":0}], [{"t":"y","d":1},{"t":"z","d":0},{"t":"x","d":1}]],
    [[{"t":"x","d":0}], [{"t":"y","d":0}], [{"t":"x","d":1}], [{"t":"y","d":0}]],
    [[[1,2],[3,4]], [[5,2],[3,4]], [[1,6],[3,7]], [[1,6],[3,7]]],
    [[0.5,0.5], [13.4,0.5], [0.5,48.9], [0.5,48.9]],
    [null, [1,2], [3,4], [3,4]],
    [[false,false,false], [true,true,false], [false,true,true], [true,true,true]],
    [null, ["a",{"b":[1]}], ["a",{"b":[1]}], ["a",{"b":[1]}]],
    [[], ["a"], ["a"], ["a"]],
    [null, {"l":["a"],"x":1}, {"l":["a"],"y":2}, {"l":["a"],"x":1,"y":2}],
    [["a"], ["a","b"], ["c","a"], ["c","a","b"]],
    [["a","b"], [], ["a","b","c"], ["c"]]])");
  const bool assigns = GENERATE(false, true);
  for (const json& each : all) {
    CAPTURE(assigns, each.dump());
    two both(each[0].is_null() ? json::object() : json{{"k", each[0]}});
    assigns ? both.a.assign(both.alice, "/k", each[1]) : both.a.set(both.alice, "/k", each[1]);
    assigns ? both.b.assign(both.bob, "/k", each[2]) : both.b.set(both.bob, "/k", each[2]);
    CHECK(both.met()["k"] == each[3]);
  }
}

TEST_CASE("document: different first lists and appended elements all stay") {
  two both;
  both.a.set(both.alice, "/l", {"milk"}), both.b.set(both.bob, "/l", {"eggs"});
  both.a.set(both.alice, "/n/-", 5), both.b.set(both.bob, "/n/-", 5);
  both.a.set(both.alice, "/c", as_counter(1)), both.b.set(both.bob, "/c", as_counter(1));
  both.a.set(both.alice, "/t", as_text("Hi")), both.b.set(both.bob, "/t", as_text("Hi"));
  both.b.merge(both.a.set(both.alice, "/ids", json::array()));
  both.a.assign(both.alice, "/ids", {7}), both.b.assign(both.bob, "/ids", {9});
  const json all = both.met();
  CHECK(all["ids"].size() == 2);
  CHECK((all["l"].size() == 2 && all["n"] == json{5, 5} && all["c"] == 2 && all["t"] == "Hi"));
}

TEST_CASE("document: an assignment keeps texts, counters and atoms, unless a set is aimed at them") {
  two both({{"card", {{"t", as_text("Buy milk and eggs")}, {"c", as_counter(100)}, {"p", as_atom({1, 2})}}}});
  auto &alice = both.alice, &bob = both.bob;
  auto &a = both.a, &b = both.b;
  SECTION("a copy is written back") {
    a.set(alice, "/card", a.get("/card"));
    b.splice(bob, "/card/t", 0, 0, "!"), b.increment(bob, "/card/c");
    CHECK(both.met()["card"] == parsed(R"({"t": "!Buy milk and eggs", "c": 101, "p": [1, 2]})"));
    CHECK_NOTHROW(a.insert(alice, "/card/p/-", 3));
  }
  SECTION("both change words, and count") {
    a.assign(alice, "/card", {{"t", "Get milk and ham"}, {"c", 101}, {"p", {3, 4}}});
    b.assign(bob, "/card", {{"t", "Buy tea and eggs"}, {"c", 101}, {"p", {5, 6, 7}}});
    CHECK(both.met()["card"] == parsed(R"({"t": "Get tea and ham", "c": 102, "p": [5, 6, 7]})"));
  }
  SECTION("both reset the counter") {
    a.assign(alice, "/card/c", 0), b.assign(bob, "/card/c", 0);
    CHECK(both.met()["card"]["c"] == 0);
  }
  SECTION("a set is aimed at them") {
    a.set(alice, "/card/t", "plain"), a.set(alice, "/card/c", 7), a.set(alice, "/card/p", {1, 2});
    CHECK((a.kind("/card/t") == json_kind::scalar && a.kind("/card/c") == json_kind::scalar &&
           a.kind("/card/p") == json_kind::list));
  }
}

TEST_CASE("document: an old copy undoes nothing") {
  two both({{"l", parsed(R"([{"t":"a","d":0},{"t":"b","d":0},{"t":"c","d":0}])")},
            {"s", as_text("one two three")},
            {"c", as_counter(5)},
            {"x", 1},
            {"gone", 1}});
  document& x = both.a;
  const json before = x.get();
  const json_path third = x.stable("/l/2");
  x.set(both.bob, "/l/0/d", 1), x.erase(both.bob, "/l/2"), x.insert(both.bob, "/l/0", "new"),
      x.set(both.bob, "/x", 2);
  x.splice(both.bob, "/s", 4, 3, "2"), x.increment(both.bob, "/c", 10), x.erase(both.bob, "/gone"),
      x.set(both.bob, "/y", 0);
  CHECK(x.assign(both.alice, "", before, before).is_bottom());
  CHECK(x.assign(both.alice, third / "d", 0, 1).is_bottom());
  json after = before;
  after["l"][1]["d"] = 1, after["l"][2]["d"] = 1, after["l"].push_back("end"), after["s"] = "1 two 3",
  after["c"] = 6;
  x.assign(both.alice, "", before, after);
  CHECK(
      x.get() ==
      parsed(
          R"({"l": ["new", {"t":"a","d":1}, {"t":"b","d":1}, "end"], "s": "1 2 3", "c": 16, "x": 2, "y": 0})"));
  x.set(both.alice, "/l", nullptr, {"end", "more"});
  CHECK(x.size("/l") == 5);
}

TEST_CASE("document: an edit lands only on the element that its author saw") {
  // The list, what Alice and Bob assign, and the result.
  const json all = parsed(R"([
    [[101, 102, 103], [102, 103, 104], [101, 103], [103, 104]],
    [[5, 6, 0], [6, 7, 0], [1, 2, 3], [1, 2, 3]],
    [[["Ann", 30, "Rome"]], [["Ann", 31, "Oslo"]], [["Ann", 32, "Rome"]], [["Ann", 32, "Oslo"]]],
    [[["Ann", 30]], [["Bob", 41]], [["Ann", 31]], [["Bob", 41]]],
    [[["Ann", 30, "x"], ["Bob", 41, "x"]], [["Bob", 42, "x"]], [["Ann", 31, "x"], ["Bob", 41, "x"]], [["Bob", 42, "x"]]],
    [[["a", "b"]], [["b", "c"]], [["a"]], [["c"]]]
  ])");
  for (const json& each : all) {
    two both({{"l", each[0]}});
    both.a.assign(both.alice, "/l", each[1]), both.b.assign(both.bob, "/l", each[2]);
    CHECK(both.met()["l"] == each[3]);
  }
  two both(parsed(R"({"l": [{"name": "Ann", "paid": false}]})"));
  both.a.set(both.alice, "/l/0", {{"name", "Bob"}, {"paid", false}}), both.b.set(both.bob, "/l/0/paid", true);
  CHECK(both.met()["l"][0]["paid"] == false);
}

TEST_CASE("document: equal lists count once each time, and the context does not grow") {
  two both;
  for (int morning = 0; morning < 5; ++morning) {
    both.a.set(both.alice, "/l", json::array()), both.meet();
    both.a.set(both.alice, "/l", {"cat", "plants"}), both.b.set(both.bob, "/l", {"cat", "plants"});
    CHECK(both.met()["l"].size() == 2);
    CHECK(both.a.context().intervals() == 2);
  }
}

TEST_CASE("document: a patch keeps a text in which somebody types") {
  two both({{"t", as_text("water")}});
  both.a.splice(both.alice, "/t", 0, 0, "- ");
  both.b.patch(both.bob, {{{"op", GENERATE("replace", "add")}, {"path", "/t"}, {"value", "water today"}}});
  CHECK(both.met()["t"] == "- water today");
}

TEST_CASE("document: an old copy brings back nothing of a key that was erased") {
  two both(parsed(R"({"l": [{"id":"a"}, {"id":"b"}], "m": {"a": 1, "b": 2}, "n": ["x"]})"));
  const json before = both.a.get();
  both.a.set(both.bob, "", json::object());
  both.a.assign(both.alice, "", before,
                parsed(R"({"l": [{"id":"a","t":1}, {"id":"b"}], "m": {"a": 3, "b": 2}, "n": ["x", "y"]})"));
  CHECK(both.a.get() == parsed(R"({"n": ["y"]})"));
}

TEST_CASE("document: an old copy of a list of numbers undoes nothing") {
  two both({{"ids", {2, 3, 4}}, {"row", {0, 0, 7}}});
  both.a.assign(both.alice, "", {{"ids", {1, 2, 3}}, {"row", {0, 0, 0}}},
                {{"ids", {1, 2, 9}}, {"row", {5, 0, 0}}});
  CHECK(both.a.get() == json{{"ids", {2, 9, 4}}, {"row", {5, 0, 7}}});
}

TEST_CASE("document: two changes of one word make no third word") {
  two both({{"t", as_text("pay 100 now")}});
  both.a.assign(both.alice, "/t", "pay 200 now"), both.b.assign(both.bob, "/t", "pay 150 now");
  CHECK_THAT(both.met()["t"].get<std::string>(), Catch::Contains("200") && Catch::Contains("150"));
}

TEST_CASE("document: a word that begins like the next one is removed or added as a whole") {
  two both({{"t", as_text("drink the thé now")}});
  const bool removes = GENERATE(true, false);
  both.a.assign(both.alice, "/t", removes ? "drink thé now" : "drink the thin thé now");
  both.b.assign(both.bob, "/t", "drink the now");
  CHECK(both.met()["t"] == (removes ? "drink now" : "drink the thin now"));
}

TEST_CASE("document: a record with another id is another element") {
  two both({{"l", parsed(R"([{"id":"water"},{"id":"rent"}])")}});
  const auto swap = [](document& x, replica& me) {
    const json first = x.get("/l/0");
    x.set(me, "/l/0", x.get("/l/1")), x.set(me, "/l/1", first);
  };
  swap(both.a, both.alice);
  both.b.set(both.bob, "/l/0/paid", true);
  CHECK(both.met()["l"] == parsed(R"([{"id":"rent"},{"id":"water"}])"));
  swap(both.a, both.alice), swap(both.b, both.bob);
  CHECK(both.met()["l"] == parsed(R"([{"id":"water"},{"id":"rent"}])"));
  const json_path kept = both.a.stable("/l/0");
  both.a.set(both.alice, kept, {{"id", "gas"}});
  CHECK(both.a.get(kept / "id") == "gas");
}

TEST_CASE("document: reorder moves few elements, also where places are crowded", "[long]") {
  two both({{"l", {"a", "b", "c", "d"}}});
  CHECK(both.a.reorder(both.alice, "/l", {3, 0, 1, 2}).metrics().dots == 1);
  CHECK(both.a.get("/l") == json{"d", "a", "b", "c"});
  json plain = {"first", "last"};
  both.a.set(both.alice, "/crowd", plain);
  for (int round = 0; round < 700; ++round) {
    for (int i = 0; i < 10; ++i)
      both.a.insert(both.alice, json_path("/crowd") / (plain.size() / 2), round * 10 + i),
          plain.insert(plain.begin() + std::ssize(plain) / 2, round * 10 + i);
    if (round < 480 || round > 560) continue;
    for (int i = 0; i < 30; ++i) {
      plain.insert(plain.begin() + std::ssize(plain) / 2, -round * 100 - i);
      if (i % 3 == 2) both.a.assign(both.alice, "/crowd", plain);
    }
    REQUIRE(both.a.get("/crowd") == plain);
  }
}

json any_value(std::mt19937& random, int levels) {
  const auto below = [&](unsigned n) { return static_cast<unsigned>(random() % n); };
  const std::vector<std::string> words{"", "a", "b c", "é b", "c 漢字 a", "b è a b"};
  json made = below(2) == 0 ? json::array() : json::object();
  switch (below(levels == 0 ? 6 : 12)) {
    case 0:
      return below(3);
    case 1:
      return below(2) == 0 ? json(1.0) : json();
    case 2:
      return words[below(6)] + words[below(6)];
    case 3:
      return as_text(words[below(6)] + words[below(6)]);
    case 4:
      return as_counter(below(3));
    case 5:
      return below(2) == 0 ? as_atom({below(2), 1}) : json{below(2), 1};
    default:
      for (unsigned left = below(5); left > 0; --left)
        made.is_array() ? made.push_back(any_value(random, levels - 1))
                        : void(made[below(4) == 0 ? "id" : words[below(3)]] = any_value(random, levels - 1));
      return made;
  }
}

TEST_CASE("document: each way to assign gives the plain value, and a failing patch changes nothing") {
  for (const std::uint64_t seed : testing::scaled_seeds(3000)) {
    CAPTURE(seed);
    std::mt19937 random(static_cast<unsigned>(seed));
    two both;
    for (int step = 0; step < 8; ++step) {
      const json value = any_value(random, 3), before = both.a.contains("/k") ? both.a.get("/k") : json();
      document fresh, delta;
      fresh.set(both.bob, "", value);
      const auto way = random() % 4;
      CAPTURE(way, before.dump(), fresh.get().dump());
      const json failing = {{{"op", "add"}, {"path", "/k"}, {"value", value}},
                            {{"op", "remove"}, {"path", "/none"}}};
      REQUIRE_THROWS_AS(both.a.patch(both.alice, failing), std::out_of_range);
      REQUIRE(both.a == both.b);
      if (way == 0) delta = both.a.set(both.alice, "/k", value);
      if (way == 1) delta = both.a.set(both.alice, "/k", before, value);
      if (way == 2) delta = both.a.assign(both.alice, "/k", value);
      if (way == 3)
        delta = step == 0 ? both.a.set_default(both.alice, "/k", value)
                          : both.a.assign(both.alice, "/k", before, value);
      REQUIRE(both.a.get("/k").dump() == fresh.get().dump());
      REQUIRE(merge_and_repair(both.b, sent(delta)).is_bottom());
      REQUIRE(both.a == both.b);
      REQUIRE(both.a.assign(both.alice, "/k", fresh.get()).is_bottom());
    }
  }
}

TEST_CASE("document: of two changes of one text, each keeps its words") {
  for (const std::uint64_t seed : testing::scaled_seeds(3000)) {
    std::mt19937 random(static_cast<unsigned>(seed));
    std::string before, mine, theirs, both;
    for (int i = 0; i < 12; ++i) {
      const auto who = random() % 4;
      const std::string word = fmt::format("w{}é ", i),
                        other = random() % 2 == 0 ? "" : fmt::format("{}漢 ", std::string(1, char('A' + i)));
      const std::string gap = fmt::format("[{}]", char('a' + i));
      before += word + gap, mine += (who == 0 ? other : word) + gap,
          theirs += (who == 1 ? other : word) + gap, both += (who < 2 ? other : word) + gap;
    }
    two pair({{"t", as_text(before)}});
    pair.a.assign(pair.bob, "/t", theirs);
    pair.a.assign(pair.alice, "/t", before, mine);
    CAPTURE(seed, before, mine, theirs);
    REQUIRE(pair.a.get("/t") == both);
  }
}

TEST_CASE("document: a long string is a scalar, and one of two wins whole") {
  const std::string first(3 << 20, 'a'), second = std::string((3 << 20) - 1, 'b') + "é";
  two both;
  const auto delta = both.a.set(both.alice, "/s", first);
  CHECK(wire::decode<document>(wire::encode(document().set(both.bob, "/s", first.substr(0, 200'000))))
            .kind("/s") == json_kind::scalar);
  CHECK(both.a.assign(both.alice, "/s", first).is_bottom());
  const json later = GENERATE_COPY(json(second), json("short"));
  document copy = both.b;
  both.b.set(both.bob, "/s", later);
  copy.merge(delta);
  CHECK((copy.apply(both.b)[0]["value"] == later));
  CHECK((copy.conflicts("/s") == std::vector<json>{first}));
  CHECK((both.met()["s"] == later));
  CHECK(both.a.conflicts("/s").empty());  // older nodes would show it
  both.a.erase(both.alice, "/s");
  CHECK(wire::encode(both.a).size() < 100);
  both.a.set(both.alice, "/t", first), both.b.set(both.bob, "/t", as_text("hi"));
  CHECK((both.met()["t"] == "hi"));
}

TEST_CASE("document: a large change that runs out of memory changes nothing") {
  two both({{"old", true}});
  const json large = {{"new", std::vector<std::string>(600, "x")}};
  document x = both.a;
  std::size_t whole = 0;
  const auto check = [&] {
    if (x != both.a) REQUIRE((++whole, x.get("/new") == large["new"]));  // only the old key may be left
    x = both.a;
  };
  CHECK(memory::fail_at_every_allocation([&] { x.set(both.alice, "", large); }, check) > 10 + whole);
}

TEST_CASE("document: lists that come and go leave a limited number of writers") {
  two both;
  for (int i = 0; i < 3000; ++i)
    both.a.set(both.alice, "/l", {std::to_string(i)}), both.a.erase(both.alice, "/l");
  for (int i = 0; i < 3000; ++i)
    both.a.set_default(both.alice, "/d", i % 2 == 0 ? 0 : i), both.a.erase(both.alice, "/d");
  CHECK(both.a.context().replicas() == 1 + 2 * 1024);
  json many;
  for (int i = 0; i < 3000; ++i) many[std::to_string(i)] = {"linux"};
  two loaded;
  loaded.a.set(loaded.alice, "", many), loaded.b.set(loaded.bob, "", many);
  CHECK((loaded.met() == many));
}

TEST_CASE("document: equal first content counts once for each value of a container") {
  using pages = or_map<std::string, document>;
  pair_of<pages> both;
  const auto fill = [](pages& all, replica& me, const char* key) {
    all.update(me, key,
               [&](document& page) { page.set(me, "/l", {"x"}), page.set_default(me, "/d", {"y"}); });
  };
  fill(both.a, both.alice, "one"), fill(both.b, both.bob, "one"), fill(both.b, both.bob, "two");
  for (const char* const key : {"merged", "merged, too", "assigned"}) {
    replica once;
    document alone;
    alone.set(once, "", {{"l", {"x"}}, {"d", {"y"}}});
    both.a.update(both.alice, key,
                  [&](document& page) { key[0] == 'm' ? page.merge(alone) : void(page = alone); });
  }
  both.a.merge(sent(both.b));
  CHECK(both.a.size() == 5);
  for (const auto& [key, page] : both.a) CHECK(page.get() == parsed(R"({"l": ["x"], "d": ["y"]})"));

  or_map<double, document> unnamed;
  CHECK_THROWS_AS(
      unnamed.update(both.alice, 0.5, [&](document& page) { page.set_default(both.alice, "/d", {"y"}); }),
      std::invalid_argument);
}

// Replicas of all versions have to make the same events.
TEST_CASE("document: the bytes of first content never change") {
  const auto bytes_of = [](const auto& x) { return fmt::format("{:02x}", fmt::join(wire::encode(x), "")); };
  const json value = {
      "a", 1.5, {{"t", as_text("é")}, {"c", as_counter(2)}, {"p", as_atom({1})}}, {true, nullptr, -1}};
  two both;
  CHECK(bytes_of(both.a.set(both.alice, "/l", value)) ==
        "01de7199a6b57845900200141414000400016c0804000101968ede92d8eead8080000006016100010101d08fa998d8ee"
        "ad808000000580808080808080fc3f00020101ff96be99d8eead80800000080500040001630802000302000000000104"
        "00017007035b315d0002040001740803000200060101b2c6979cd8eead808000000804000101f1e590b097c18d808000"
        "000200010101b4ca88b697c18d808000000000020101d9cddcb797c18d808000000301000002c3a9");
  CHECK(bytes_of(both.a.set_default(both.alice, "/m/d", value)) ==
        "02de71a03d6ca6352f020014de71aaeb2d6d6827020001140115000800016d0001640804000101d990b7a9bb91b78080"
        "0000060161000101018aaad3a9bb91b7808000000580808080808080fc3f00020101fab5b5afbb91b780800000080500"
        "04000163080200030200000000010400017007035b315d0002040001740803000200060101d384e8b5bb91b780800000"
        "0804000101b5c0a0b7aff8aa808000000200010101a4ecf7b9aff8aa808000000000020101dcff84c1aff8aa80800000"
        "0301000b0008050002c3a9");
  both.a.set(both.alice, "/p", {1, 2});
  CHECK(both.a.stable("/p/1").str() == "/p/~@de7192097d10c323:3");
  tree<document> items;
  items.push_back(both.alice, tree_root, [](document&) {});
  CHECK(bytes_of(items.update(both.alice, items.child(tree_root, 0),
                              [&](document& item) { item.set(both.alice, "", {"a"}); })) ==
        "01de71d62a4cb6d99f020003030300000000000000000101010000080401010001019287de8197f7be80800101000006"
        "016100");
}

TEST_CASE_METHOD(two, "document: assign joins a new counter or text with one that has arrived meanwhile") {
  if (GENERATE(false, true)) a.set(alice, "/nut", {{"sold", nullptr}, {"note", nullptr}});
  const json before = a.get();
  a.set(bob, "/nut", {{"sold", as_counter(40)}, {"note", as_text("by Bob. ")}, {"name", as_text("Nut")}});
  const int sold = GENERATE(0, 1, 40);
  const std::string note = GENERATE("", "by Alice. ");
  a.assign(alice, "", before,
           {{"nut", {{"sold", as_counter(sold)}, {"note", as_text(note)}, {"name", as_text("Nut")}}}});
  CHECK(a.get("/nut/sold") == 40 + sold);
  CHECK((a.get("/nut/note") == note + "by Bob. " || a.get("/nut/note") == "by Bob. " + note));
  CHECK(a.get("/nut/name") == "Nut");
}

TEST_CASE_METHOD(two, "document: a default that has arrived meanwhile gives way to an assignment") {
  const json before = a.get();
  a.set_default(bob, "/stock", as_counter(10)), a.set_default(bob, "/title", as_text("Untitled"));
  const int added = GENERATE(0, 2);
  a.increment(bob, "/stock", added);
  a.assign(alice, "", before, {{"stock", as_counter(3)}, {"title", as_text("Report")}});
  CHECK(a.get() == json{{"stock", 3 + added}, {"title", "Report"}});
}

TEST_CASE_METHOD(two, "document: assign does not repeat an equal new text that has been edited meanwhile") {
  const json letter = {{"body", as_text("Dear NAME, welcome.")}};
  if (GENERATE(false, true)) a.set(bob, "/letter", letter), a.erase(bob, "/letter");
  const json before = a.get();
  a.set(bob, "/letter", letter);
  a.splice(bob, "/letter/body", 5, 4, "Ann");
  a.assign(alice, "", before, {{"letter", letter}});
  CHECK(a.get("/letter/body") == "Dear Ann, welcome.");
}

TEST_CASE_METHOD(two, "document: assign counts nothing twice in an element that two have inserted") {
  a.set(alice, "/l", json::array());
  const json before = a.get();
  json card = {{"id", 1}, {"votes", as_counter(3)}, {"by", "Bob"}};
  a.insert(bob, "/l/-", card);
  card["by"] = GENERATE("Bob", "Alice");
  a.assign(alice, "", before, {{"l", {card}}});
  CHECK(a.get("/l") == json{{{"id", 1}, {"votes", 3}, {"by", card["by"]}}});
}

TEST_CASE_METHOD(two, "document: assign keeps the edits of a card that somebody else has moved first") {
  const json card = {{"id", 1},
                     {"title", "Tea"},
                     {"owner", {{"id", 1}}},
                     {"votes", as_counter(3)},
                     {"note", as_text("Buy it.")}};
  const json before = GENERATE_COPY(json{{"todo", {card}}, {"done", json::array()}},
                                    json{{"todo", card}, {"done", json::array()}});
  const json moved = {{"todo", {{"id", 2}}}, {"done", {card}}};
  a.set(alice, "", before);
  a.assign(bob, "", before, moved);
  a.set(bob, "/done/0/title", "Green tea"), a.increment(bob, "/done/0/votes", 2);
  a.splice(bob, "/done/0/note", 7, 0, " Today.");
  a.assign(alice, "", before, moved);
  CHECK(a.get("/done") == parsed(R"([
      {"id": 1, "title": "Green tea", "owner": {"id": 1}, "votes": 5, "note": "Buy it. Today."}])"));
}

TEST_CASE_METHOD(two, "document: a record that two have moved to another map counts nothing twice") {
  const json cards = {{"a", {{"title", "Tea"}, {"votes", as_counter(3)}}}};
  const json before = {{"todo", cards}, {"done", json::object()}};
  const json moved = {{"todo", json::object()}, {"done", cards}};
  a.set(alice, "", before);
  a.assign(bob, "", before, moved), a.increment(bob, "/done/a/votes", 1);
  a.assign(alice, "", before, moved);
  CHECK(a.get("/done/a/votes") == 4);
}

TEST_CASE_METHOD(two, "document: assign does not take a similar record for one that has moved") {
  const auto day = [](const char* name, int hits) {
    return json{{name, {{"home", {{"url", "/"}, {"hits", as_counter(hits)}}}}}};
  };
  a.set(alice, "", day("mon", 100));
  a.assign(bob, "", day("mon", 100), day("tue", 1)), a.assign(alice, "", day("mon", 100), day("tue", 1));
  CHECK(a.get("/tue/home/hits") == 2);
}

TEST_CASE_METHOD(two, "document: a record that moves to the key of another new one is joined with it") {
  const json before = {{"draft", {{"items", {"tea"}}}}};
  a.set(alice, "", before);
  a.set(bob, "/order", {{"items", {"jam"}}});
  a.assign(alice, "", before, {{"order", before["draft"]}});
  CHECK(a.get("/order/items") == json{"tea", "jam"});
}

TEST_CASE_METHOD(two, "document: assign joins a new list of one number with one that has arrived meanwhile") {
  const json before = a.get();
  a.set(bob, "/likes", {42});
  a.assign(alice, "", before, {{"likes", {17}}});
  CHECK(a.get("/likes") == json{17, 42});
}

TEST_CASE_METHOD(two, "document: assign does not take a record that stays for one that has moved") {
  const json before = parsed(R"({"users": [{"id": 1, "name": "Ann"}], "teams": []})");
  a.set(alice, "", before);
  a.insert(bob, "/teams/-", {{"id", 1}, {"name", "Bob"}});
  json state = before;
  state["teams"] = before["users"];
  a.assign(alice, "", before, state);
  CHECK(a.get() == state);
}

}  // namespace assignments_test
