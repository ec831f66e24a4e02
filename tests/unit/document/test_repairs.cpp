// SPDX-License-Identifier: BSL-1.0
#include <fmt/ranges.h>

#include <set>
#include <string>
#include <vector>

#include <hearsay/crdt.hpp>

#include "tests/unit/document/document_test.hpp"

namespace repairs_test {

using namespace hearsay;
using namespace document_test;

TEST_CASE("document: every other write wins against a default") {
  const std::vector<json> defaults{0, as_counter(3), as_text("Untitled"), {"welcome"}, {{"port", 3128}}},
      values{42, nullptr, as_counter(7), as_text("Trip"), {"tea"}, json::array()};
  for (const json& fallback : defaults) {
    for (const json& value : values) {
      two both;
      both.a.set(both.alice, "/k", value);
      const json wanted = both.a.get();
      both.b.set_default(both.bob, "/k", fallback);
      CAPTURE(both.b.get().dump());
      CHECK(both.met() == wanted);
    }
  }
  two both({{"proxy", nullptr}});
  both.b = {};
  both.b.set_default(both.bob, "/proxy/port", 1);
  CHECK(both.met() == parsed(R"({"proxy": null})"));
}

TEST_CASE("document: a default counts once, stays erased, and keeps its edits") {
  const json fallback = {{"l", {"a", "b"}}, {"t", as_text("Hi")}, {"c", as_counter(5)}, {"x", 1}};
  two both;
  both.a.set_default(both.alice, "/k", fallback);
  both.a.erase(both.alice, "/k/l/0"), both.a.erase(both.alice, "/k/x"), both.a.increment(both.alice, "/k/c");
  both.b.set_default(both.bob, "/k", fallback);
  CHECK(both.met()["k"] == parsed(R"({"l": ["b"], "t": "Hi", "c": 6})"));
  both.a.erase(both.alice, "/k"), both.a.set_default(both.alice, "/k", fallback);
  CHECK(both.a.size("/k/l") == 2);

  both.a.set_default(both.alice, "/app", {{"version", 1}, {"l", {"w"}}}),
      both.b.set_default(both.bob, "/app", {{"version", 2}, {"l", {"w"}}});
  CHECK(both.met()["app"]["l"] == json{"w"});

  both.a.set(both.alice, "/e", 7);
  both.b.set_default(both.bob, "/e", json::array()), both.b.insert(both.bob, "/e/-", "mine");
  CHECK(both.met()["e"] == json{"mine"});
}

TEST_CASE("document: a default that has given way returns whole with its edit") {
  const bool is_text = GENERATE(true, false);
  two both;
  both.a.set(both.alice, "/k", is_text ? as_text("Trip") : json("Trip"));
  merge_and_repair(both.a, both.b.set_default(both.bob, "/k", as_text("Untitled")));
  both.a.assign(both.alice, "/k", "Summer");
  if (is_text) both.a.splice(both.alice, "/k", 0, 6, "Summer");
  CHECK((both.a.get("/k") == "Summer" && both.a.conflicts("/k").empty()));
  both.a.merge(both.b.splice(both.bob, "/k", 8, 0, "!"));
  CHECK_THAT(both.a.get("/k").get<std::string>(), Catch::Contains("Untitled!"));
}

TEST_CASE("document: a new list of numbers shows where an equally long one was erased") {
  const bool by_elements = GENERATE(true, false), at_writer = GENERATE(true, false);
  two both;
  for (int run = 0; run < 70; ++run) {
    replica job;
    document fresh;
    fresh.set(job, "/l", {run, 41});
    if (at_writer) merge_and_repair(fresh, both.a);
    at_writer ? void(both.a.merge(fresh)) : void(merge_and_repair(both.a, fresh));
    REQUIRE(both.a.get("/l") == json{run, 41});
    by_elements ? both.a.assign(both.alice, "/l", json::array()) : both.a.erase(both.alice, "/l");
    REQUIRE(both.met().value("l", json::array()).empty());
  }
  both.a.erase(both.alice, "/l"), both.a.set(both.alice, "/l", {1, 2});  // past the last generation
  CHECK(both.met()["l"] == json{1, 2});
}

TEST_CASE("document: two new lists of one number each are joined") {
  two both({{"post", {{"title", "Rome"}}}});
  const int other = GENERATE(17, 42);
  both.a.set(both.alice, "/post/likes", {17}), both.b.set(both.bob, "/post/likes", {other});
  CHECK(both.met()["post"]["likes"].get<std::multiset<int>>() ==
        (other == 17 ? std::multiset{17} : std::multiset{17, 42}));
}

TEST_CASE("document: two first points are not joined where one was erased") {
  two both({{"p", {1, 2}}});
  both.a.erase(both.alice, "/p"), both.a.set(both.alice, "/p", {3, 4});
  both.b = {};
  both.b.set(both.bob, "/p", {5, 6});
  CHECK(both.met()["p"] == json{5, 6});
}

TEST_CASE("document: a value that is set stays whole against an erase") {
  const json start = {{"l", {"a", {{"n", as_counter(1)}, {"in", {"b"}}}}},
                      {"t", as_text("hi")},
                      {"c", as_counter(5)},
                      {"x", 1}};
  two both({{"m", start}});
  for (int round = 0; round < 3; ++round) {
    json wanted = both.b.get("/m");
    wanted["l"].push_back(round), wanted["t"] = wanted["t"].get<std::string>() + "!";
    both.a.erase(both.alice, "/m"), both.b.set(both.bob, "/m", wanted);
    CHECK(both.met()["m"] == wanted);
    CHECK(both.a.remnants().empty());
  }
  both.a.erase(both.alice, "/m");
  CHECK(both.met() == json::object());
}

TEST_CASE("document: the copies of two replicas count once, and bring back no element") {
  two both({{"l", {"a", "b"}}});
  both.b.set(both.bob, "/l", {"a", "b", "c"});
  document third = both.b;
  both.b.erase(both.bob, "/l/0");
  const document erase = both.a.erase(both.alice, "/l"), by_third = merge_and_repair(third, erase);
  merge_and_repair(both.b, GENERATE(true, false) ? erase : by_third);
  merge_and_repair(both.b, by_third);
  CHECK(both.met()["l"] == json{"b", "c"});
}

TEST_CASE("document: an erase that overtakes an earlier set stays an erase") {
  two both({{"l", {"a"}}});
  document late = both.a;
  const document first = both.b.set(both.bob, "/l", {"a"});
  both.a.merge(first), late.merge(first);
  const document second = both.a.set(both.alice, "/l", {"a"});
  CHECK_FALSE(merge_and_repair(late, both.a.erase(both.alice, "/l")).is_bottom());
  merge_and_repair(late, second);
  CHECK(late.get() == json::object());
}

TEST_CASE("document: replicas that know different creations of a container make one copy") {
  two both;
  both.a.set(both.alice, "/m", {{"l", {"x"}}, {"c", as_counter(100)}});
  document third = both.a;
  both.b.set(both.bob, "/m", {{"l", {"y"}}, {"c", as_counter(1)}});
  both.b.merge(both.a), third.merge(both.a.set(both.alice, "/m", both.a.get("/m")));
  const document erase = both.b.erase(both.bob, "/m");
  const document by_third = merge_and_repair(third, erase);
  both.meet();
  merge_and_repair(both.a, by_third);
  CHECK(both.met()["m"] == json{{"l", {"x"}}, {"c", 100}});
}

TEST_CASE("document: an erase that has seen the set removes the copy, and no other element") {
  two both({{"l", {"p"}}});
  const document erase = both.a.erase(both.alice, "/l");
  both.a.merge(both.b.set(both.bob, "/l", {"p", "q"}));
  both.a.erase(both.alice, "/l");
  both.b.insert(both.bob, "/l/-", "new");
  const document copy = merge_and_repair(both.b, erase);
  merge_and_repair(both.a, copy);
  CHECK_FALSE(both.a.contains("/l"));
  CHECK(both.met()["l"] == json{"new"});
}

TEST_CASE("document: rescues go on after the last of 64 seals") {
  two both({{"l", {"a"}}});
  for (int round = 0; round < 70; ++round) {
    both.a.erase(both.alice, "/l"), both.b.set(both.bob, "/l", {"a"});
    REQUIRE(both.met()["l"] == json{"a"});
  }
}

TEST_CASE("document: a replica that never learns of the erase of its claim stops copying") {
  two both({{"l", {"a"}}});
  document answer = both.a.erase(both.alice, "/l");
  both.a.merge(both.b.set(both.bob, "/l", {"a"}));
  both.a.erase(both.alice, "/l");
  for (int round = 0; !answer.is_bottom(); ++round) {
    REQUIRE(round <= 65);
    answer = merge_and_repair(both.a, merge_and_repair(both.b, answer));
  }
  CHECK(both.met() == json::object());
}

TEST_CASE("document: the removal of a copy says nothing about other containers") {
  two both({{"j", as_text("old")}, {"k", {"a"}}});
  both.a.erase(both.alice, "/j"), both.a.erase(both.alice, "/k"), both.b.set(both.bob, "", both.b.get());
  document eraser = both.a;
  eraser.merge(both.b);
  both.meet();
  both.a.erase(both.alice, "/j"), both.a.set(both.alice, "/j", as_text("new"));
  const document removal = merge_and_repair(both.a, eraser.erase(both.alice, "/k"));
  REQUIRE_FALSE(removal.is_bottom());
  both.a.merge(merge_and_repair(both.b, removal));
  CHECK(both.met() == json{{"j", "new"}});
}

TEST_CASE("document: a container that has missed one repair gets the next one") {
  two both({{"l", {"a"}}});
  const document erase = both.a.erase(both.alice, "/l");
  both.b.set(both.bob, "/l", {"a", "b"}), both.b.merge(erase);
  both.meet();
  both.a.erase(both.alice, "/l"), both.b.set(both.bob, "/l", {"b", "c"});
  CHECK(both.met()["l"] == json{"b", "c"});
}

// Alice creates a list or a text, Bob adds "b" with a `set`, and Cem saves what he gets of that.
struct overtaken_creation : two {
  overtaken_creation() {
    b.merge(creation = a.set(alice, "/k", value_of("a")));
    c.merge(by_bob = b.set(bob, "", {{"k", value_of("ab")}}));
    by_cem = c.set(cem, "", c.get());
  }
  json value_of(const std::string& letters) const {
    std::vector<std::string> all;
    for (const char each : letters) all.emplace_back(1, each);
    return is_text ? as_text(fmt::format("{} ", fmt::join(all, " "))) : json(all);
  }
  json shown(const std::string& letters) const {
    document alone;
    replica me;
    return alone.set(me, "/k", value_of(letters)), alone.get();
  }

  const bool is_text = GENERATE(false, true);
  replica cem{replica_id{3}};
  document c, creation, by_bob, by_cem;
};

TEST_CASE_METHOD(overtaken_creation, "document: a set is no erase for a replica that lacks the creation") {
  if (GENERATE(false, true)) c.set(cem, "", c.get());
  CHECK(merge_and_repair(c, b.set(bob, "", {{"k", value_of("a")}})).is_bottom());
  merge_and_repair(c, creation);
  CHECK(c.get() == shown("a"));
}

TEST_CASE_METHOD(overtaken_creation, "document: a set that lacked the creation prevents no repair") {
  b.merge(by_cem);
  a.erase(alice, "/k");
  CHECK(met() == shown("ab"));
  a.erase(alice, "/k");
  CHECK(met() == json::object());
}

TEST_CASE_METHOD(overtaken_creation, "document: a set that lacked the creation outlives a set and an erase") {
  merge_and_repair(c, b.set(bob, "", b.get()));
  merge_and_repair(c, b.erase(bob, "/k"));
  const json kept = c.get();
  CHECK_THAT(kept.dump(), Catch::Contains("b"));

  // The copy shows the next erase, too.
  merge_and_repair(b, c);
  c.set(cem, "", kept);
  merge_and_repair(c, b.erase(bob, "/k"));
  CHECK(c.get() == kept);
}

TEST_CASE_METHOD(overtaken_creation, "document: an erase is no set because its state has one") {
  replica dan{replica_id{4}};
  document d = by_bob;
  b.erase(bob, "/k");
  b.merge(by_cem), b.merge(d.set(dan, "", d.get()));
  merge_and_repair(c, b);
  CHECK_THAT(c.get().dump(), Catch::Contains("b"));
}

struct card {
  text title;
  or_counter votes;
};

template <class T>
void check_rescue(const auto& fill) {
  pair_of<tree<T>> both;
  auto &alice = both.alice, &bob = both.bob;
  auto &a = both.a, &b = both.b;
  const auto add = [&](dot parent, const char* name) {
    const dot id = a.next_id(alice);
    a.push_back(alice, parent, [&](T& content) { fill(content, alice, name); });
    return id;
  };
  const dot trip = add(tree_root, "trip"), passport = add(trip, "passport");
  add(add(passport, "photos"), "old ones");
  const int way = GENERATE(0, 1, 2);
  if (way == 2) a.erase(alice, passport);
  both.meet();
  b.move(bob, passport, tree_root), b.erase(bob, trip);
  b.update(bob, passport, [&](T& content) { fill(content, bob, "renewed"); });
  const std::string wanted = fmt::format("{}", b);
  if (way != 2) a.erase(alice, way == 0 ? trip : passport);
  a.empty_trash(alice);
  both.meet();
  CHECK(fmt::format("{}", a) == wanted);
  a.erase(alice, passport), a.empty_trash(alice);
  both.meet();
  CHECK(a.metrics().dots == 0);
}

TEST_CASE("tree: an item that was moved to safety keeps its content and its children") {
  SECTION("documents") {
    check_rescue<document>([](document& to, replica& me, const char* name) {
      to.set(me, json_path() / name, {as_text(name), as_counter(2), {1, 2}});
    });
  }
  SECTION("records") {
    check_rescue<record<card>>([](record<card>& to, replica& me, const char* name) {
      to.update(&card::title, [&](text& title) { title.insert(me, title.size() / 2, name); });
      to.update(&card::votes, [&](or_counter& votes) { votes.increment(me); });
    });
  }
}

TEST_CASE("tree: an empty_trash that overtakes an earlier move leaves nothing") {
  pair_of<tree<document>> both;
  const auto name = [&](document& to) { to.set(both.alice, "/name", "x"); };
  const dot item = both.a.next_id(both.alice);
  both.a.push_back(both.alice, tree_root, name), both.a.push_back(both.alice, item, name);
  both.a.move(both.bob, item, tree_root);
  tree<document> late = both.a;
  const auto erase = both.a.erase(both.bob, item);
  CHECK_FALSE(merge_and_repair(late, both.a.empty_trash(both.alice)).is_bottom());
  merge_and_repair(late, erase);
  CHECK(late.metrics().dots == 0);
}

TEST_CASE("tree: an item that two replicas erase keeps its content while one of them has it in the trash") {
  pair_of<tree<document>> both;
  const dot item = both.a.next_id(both.alice);
  both.a.push_back(both.alice, tree_root, [&](document& to) { to.set(both.alice, "/l", {"p"}); });
  both.meet();
  tree<document> third = both.a;
  third.merge(both.b.update(both.bob, item, [&](document& to) { to.set(both.bob, "/l", {"p"}); }));
  both.b.erase(both.bob, item), both.a.erase(both.alice, item), both.a.empty_trash(both.alice);
  CHECK(merge_and_repair(third, both.a).is_bottom());
  both.meet();
  CHECK(both.a.get(item)->get() == parsed(R"({"l": ["p"]})"));
}

TEST_CASE("tree: the documents of items are repaired, too") {
  pair_of<tree<document>> both;
  const dot item = both.a.next_id(both.alice);
  both.a.push_back(both.alice, tree_root, [&](document& to) { to.set(both.alice, "/l", {"a"}); });
  both.meet();
  both.a.update(both.alice, item,
                [&](document& to) { to.erase(both.alice, "/l"), to.set(both.alice, "/k", 7); });
  both.b.update(both.bob, item, [&](document& to) {
    to.set(both.bob, "/l", {"a", "b"}), to.set_default(both.bob, "/k", {"d"});
  });
  both.meet();
  CHECK(both.a.get(item)->get() == parsed(R"({"l": ["a", "b"], "k": 7})"));
}

}  // namespace repairs_test
