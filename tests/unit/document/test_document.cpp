// SPDX-License-Identifier: BSL-1.0
#include <cmath>
#include <limits>
#include <stdexcept>
#include <string>

#include <hearsay/document.hpp>
#include <hearsay/wire.hpp>

#include "tests/catch.hpp"
#include "tests/memory.hpp"
#include "tests/unit/crdt/crdt_test.hpp"
#include "tests/unit/document/document_test.hpp"

namespace document_test {

using namespace hearsay;

TEST_CASE("document: every JSON value comes back as it was written") {
  const char* const text = GENERATE("null", "[]", "1", "1.0", "-0.0", "-9223372036854775808",
                                    "18446744073709551615", R"({"":{"~/":[[],{},"\u0000"]},"0":5e-324})");
  two both(parsed(text));
  CHECK(wire::decode<document>(wire::encode(both.a)).get().dump() == parsed(text).dump());
  CHECK(document().get() == json::object());
}

TEST_CASE("document: paths escape keys, lead into atoms, and can stay with an element") {
  two both({{"l", {"x", {{"p", as_atom({{"y", {7, 8}}})}}}}});
  both.a.set(both.alice, json_path("/files") / "a/~b" / "-", 5);  // creates a list
  CHECK(both.a.get(json::json_pointer("/files/a~1~0b/0")) == 5);
  CHECK(both.a.keys("/files") == std::vector<std::string>{"a/~b"});
  CHECK(both.a.get("/l/1/p/y/1") == 8);
  CHECK_FALSE(both.a.find("/l/1/p/y/2"));
  CHECK_FALSE(both.a.contains("/l/01"));
  const json_path kept = both.a.stable("/l/1/p");
  both.b.insert(both.bob, "/l/0", "new"), both.b.move(both.bob, "/l/2", 1);
  both.met();
  CHECK(both.a.copy(kept) == as_atom({{"y", {7, 8}}}));
  both.a.erase(both.alice, "/l/1");
  CHECK_THROWS_AS(both.a.set(both.alice, kept, 1), std::out_of_range);
}

TEST_CASE("document: concurrent changes follow the rules") {
  two both({{"t", {{"title", "x"}, {"done", false}}},
            {"l", {{{"n", 1}}, {{"n", 2}}}},
            {"s", as_text("hi")},
            {"c", as_counter(5)}});
  auto &alice = both.alice, &bob = both.bob;
  auto &a = both.a, &b = both.b;
  SECTION("two maps that are created at once keep both contents") {
    a.set(alice, "/new/in", {{"logo", 1}}), b.set(bob, "/new/in", {{"colour", 2}});
    CHECK(both.met()["new"] == parsed(R"({"in": {"logo": 1, "colour": 2}})"));
  }
  SECTION("the erase of the last key does not bring back an erased map") {
    a.erase(alice, "/t"), b.erase(bob, "/t/title"), b.erase(bob, "/t/done");
    CHECK_FALSE(both.met().contains("t"));
  }
  SECTION("the erase of a record wins against a change of it") {
    a.erase(alice, "/t"), b.set(bob, "/t/done", true);
    CHECK_FALSE(both.met().contains("t"));
    a.set(alice, "/t/title", "new");
    CHECK(a.get("/t") == json{{"title", "new"}});
  }
  SECTION("the highest kind shows, and the others are conflicts") {
    a.set(alice, "/k", 7), b.set(bob, "/k", {1});
    CHECK(both.met()["k"] == json::array({1}));
    CHECK(a.conflicts("/k") == std::vector<json>{7});
    a.set(alice, "/k", 8);
    CHECK((a.get("/k") == 8 && a.conflicts("/k").empty()));
  }
  SECTION("the scalars of one call win together") {
    a.set(alice, "/p", {{"a", 0}, {"b", 0}, {"x", 1}, {"y", 1}}),
        b.set(bob, "/p", {{"x", 2}, {"xx", 0}, {"xy", 0}, {"xz", 0}, {"y", 2}});
    CHECK(both.met()["p"]["x"] == a.get("/p/y"));
  }
  SECTION("the erase of an element wins against a change and a move") {
    a.erase(alice, "/l/0"), b.set(bob, "/l/0/done", true), b.move(bob, "/l/0", 1);
    CHECK(both.met()["l"] == parsed(R"([{"n": 2}])"));
  }
  SECTION("two moves and a change of one element all leave it once") {
    a.move(alice, "/l/0", 1), b.set(bob, "/l/0/n", 9), b.move(bob, "/l/0", 1);
    CHECK(both.met()["l"] == parsed(R"([{"n": 2}, {"n": 9}])"));
  }
  SECTION("a letter that is taken back does not revive a text") {
    a.erase(alice, "/s"), b.splice(bob, "/s", 2, 0, "!"), b.splice(bob, "/s", 2, 1, "");
    CHECK_FALSE(both.met().contains("s"));
  }
  SECTION("texts and counters merge, and an erase takes only the count that it has seen") {
    a.splice(alice, "/s", 0, 0, "oh "), b.splice(bob, "/s", 2, 0, "!");
    a.increment(alice, "/c", 2), b.erase(bob, "/c"), a.increment(alice, "/d"), b.increment(bob, "/d");
    const json all = both.met();
    CHECK((all["s"] == "oh hi!" && all["c"] == 2 && all["d"] == 2));
  }
  SECTION("a default loses against an earlier write") {
    a.set(alice, "/limit", 99), b.set_default(bob, "/limit", 10);
    CHECK(both.met()["limit"] == 99);
    CHECK(b.set_default(bob, "/limit", 10).is_bottom());
  }
  SECTION("a counter beyond 64 bits does not hide the document") {
    a.increment(alice, "/big", std::numeric_limits<std::int64_t>::max()), b.increment(bob, "/big", 1);
    CHECK(both.met()["big"] == std::ldexp(1.0, 63));
  }
}

TEST_CASE("document: a change that is refused changes nothing") {
  two both({{"n", 1}, {"l", {1}}, {"s", as_text("a")}, {"p", as_atom({1})}, {"c", as_counter(1)}});
  document& x = both.a;
  replica& me = both.alice;
  json deep = 1;
  for (int i = 0; i < 128; ++i) deep = json::array({std::move(deep)});
  CHECK_NOTHROW(wire::decode<document>(wire::encode(document().set(me, "", deep))));
  CHECK_THROWS_AS(x.set(me, "/n", deep), std::length_error);
  CHECK_THROWS_AS(x.set(me, "/n", {1, std::string((8 << 20) + 1, 'x')}), std::length_error);
  CHECK_THROWS_AS(x.set(me, "/n", as_atom({std::string(65'537, 'x')})), std::length_error);
  CHECK_THROWS_AS(x.set(me, json_path() / std::string(16'385, 'k'), 1), std::length_error);
  CHECK_THROWS_AS(x.set(me, "/n", {1, std::nan("")}), std::invalid_argument);
  CHECK_THROWS_AS(as_atom({std::nan("")}), std::invalid_argument);
  CHECK_THROWS_AS(x.set(me, "/n", json::binary({1})), std::invalid_argument);
  for (const json& bad : {json("\xff"), json({{"\xff", 1}}), as_text("\xff")})
    CHECK_THROWS_AS(x.set(me, "/n", bad), std::invalid_argument);
  for (const char* const path : {"n", "/~", "/~2", "/~@1", "/n/x", "/p/0"})
    CHECK_THROWS_AS(x.set(me, path, 1), std::invalid_argument);
  CHECK_THROWS_AS(x.set(me, "/l/1", 1), std::out_of_range);
  CHECK_THROWS_AS(x.insert(me, "/l/2", 1), std::out_of_range);
  CHECK_THROWS_AS(x.move(me, "/l/0", 1), std::out_of_range);
  CHECK_THROWS_AS(x.move(me, "/n", 0), std::invalid_argument);
  CHECK_THROWS_AS(x.erase(me, "/p/0"), std::invalid_argument);
  CHECK_THROWS_AS(x.splice(me, "/s", 1, 1, ""), std::out_of_range);
  CHECK_THROWS_AS(x.splice(me, "/n", 0, 0, "a"), std::invalid_argument);
  CHECK_THROWS_AS(x.increment(me, "/n"), std::invalid_argument);
  CHECK_THROWS_AS(x.increment(me, "/c", std::numeric_limits<std::int64_t>::max()), std::overflow_error);
  CHECK_THROWS_AS(x.reorder(me, "/l", {1}), std::invalid_argument);
  CHECK_THROWS_WITH(x.set(me, "/n", {{"cells", {0, {{"png", std::nan("")}}}}}),
                    Catch::Contains("/n/cells/1/png"));
  CHECK(x == both.b);
}

TEST_CASE("document: the examples of RFC 6902, and other patches") {
  // The document, the patch, and the result or null.
  const json all = parsed(R"([
    [{"foo":"bar"}, [{"op":"add","path":"/baz","value":"qux"}], {"baz":"qux","foo":"bar"}],
    [{"foo":["bar","baz"]}, [{"op":"add","path":"/foo/1","value":"qux"}], {"foo":["bar","qux","baz"]}],
    [{"baz":"qux","foo":"bar"}, [{"op":"remove","path":"/baz"}], {"foo":"bar"}],
    [{"foo":["bar","qux","baz"]}, [{"op":"remove","path":"/foo/1"}], {"foo":["bar","baz"]}],
    [{"baz":"qux","foo":"bar"}, [{"op":"replace","path":"/baz","value":"boo"}], {"baz":"boo","foo":"bar"}],
    [{"foo":{"bar":"baz","waldo":"fred"},"qux":{"corge":"grault"}}, [{"op":"move","from":"/foo/waldo","path":"/qux/thud"}],
     {"foo":{"bar":"baz"},"qux":{"corge":"grault","thud":"fred"}}],
    [{"foo":["all","grass","cows","eat"]}, [{"op":"move","from":"/foo/1","path":"/foo/3"}], {"foo":["all","cows","eat","grass"]}],
    [{"baz":"qux","foo":["a",2,"c"]}, [{"op":"test","path":"/baz","value":"qux"},{"op":"test","path":"/foo/1","value":2}],
     {"baz":"qux","foo":["a",2,"c"]}],
    [{"baz":"qux"}, [{"op":"test","path":"/baz","value":"bar"}], null],
    [{"foo":"bar"}, [{"op":"add","path":"/child","value":{"grandchild":{}}}], {"foo":"bar","child":{"grandchild":{}}}],
    [{"foo":"bar"}, [{"op":"add","path":"/baz","value":"qux","xyz":123}], {"foo":"bar","baz":"qux"}],
    [{"foo":"bar"}, [{"op":"add","path":"/baz/bat","value":"qux"}], null],
    [{"foo":"bar"}, [{"op":"add","path":"/baz","value":"qux","op":"remove"}], null],
    [{"/":9,"~1":10}, [{"op":"test","path":"/~01","value":10}], {"/":9,"~1":10}],
    [{"/":9,"~1":10}, [{"op":"test","path":"/~01","value":"10"}], null],
    [{"foo":["bar"]}, [{"op":"add","path":"/foo/-","value":["abc","def"]}], {"foo":["bar",["abc","def"]]}],

    [{"a":1}, [{"op":"add","path":"/b","value":2},{"op":"remove","path":"/a"},{"op":"remove","path":"/a"}], null],
    [{"a":{"b":1}}, [{"op":"move","from":"/a","path":"/a/b"}], null],
    [{"a":{"b":1}}, [{"op":"move","from":"/a/b","path":""}], 1],
    [{"a":1}, [{"op":"replace","path":"/b","value":1}], null],
    [{"a":1}, [{"op":"add","path":"/a/b","value":1}], null],
    [{"a":1}, [7], null],
    [[0,{"l":[1,2]}], [{"op":"copy","from":"/1/l/0","path":"/1/l/-"},{"op":"remove","path":"/1/l/0"},
                       {"op":"test","path":"/1/l/1","value":1.0},{"op":"move","from":"/1/l/0","path":"/1/l/-"}], [0,{"l":[1,2]}]]])");
  for (const json& each : all) {
    CAPTURE(each.dump());
    two both(each[0]);
    if (each[2].is_null()) {
      CHECK_THROWS_AS(both.a.patch(both.alice, each[1]), std::logic_error);
    } else {
      both.b.merge(both.a.patch(both.alice, each[1]));
      CHECK(both.a.get() == each[2]);
    }
    CHECK(both.a == both.b);
  }
}

TEST_CASE("document: a patch names only what has changed, also after very many moves") {
  json numbers = json::array();
  for (int i = 0; i < 600; ++i) numbers.push_back({{"n", i}});
  two both({{"l", numbers}});
  CHECK(both.b.apply(both.a.set(both.alice, "/l/7/n", 1.0)) ==
        parsed(R"([{"op": "replace", "path": "/l/7/n", "value": 1.0}])"));
  CHECK(both.b.apply(both.a.set(both.alice, "/l/7/n", 1.0)).empty());
  CHECK(both.b.apply(both.a.move(both.alice, "/l/2", 9)) ==
        parsed(R"([{"op": "move", "from": "/l/2", "path": "/l/9"}])"));
  const std::size_t moves = GENERATE(200u, 500u);
  for (std::size_t i = 0; i < moves; ++i)
    both.a.move(both.alice, json_path("/l") / (i * 7 % 600), i * 131 % 600);
  const json before = both.b.get();
  CHECK(before.patch(both.b.apply(both.a)) == both.a.get());
}

TEST_CASE("document: overwrites and erased elements leave nothing") {
  two both({{"l", json::array()}, {"c", as_counter(1)}, {"k", 0}});
  const std::size_t bytes = wire::encode(both.a).size(), memory = both.a.metrics().bytes;
  for (int i = 0; i < 2000; ++i) {
    both.b.merge(both.a.set(both.alice, "/c", i % 2 == 0 ? json(1) : as_counter(1)));
    both.b.merge(both.a.insert(both.alice, "/l/-", {{"title", as_text("secret")}, {"votes", as_counter(1)}}));
  }
  for (int i = 0; i < 2000; ++i) both.b.merge(both.a.erase(both.alice, "/l/0"));
  for (const document* each : {&both.a, &both.b}) {
    CHECK(wire::encode(*each).size() < bytes + 30);
    CHECK(each->metrics().bytes < memory + 250'000);  // up to 1024 free slots stay
  }
}

TEST_CASE("document: an update reports what a change has left when memory ran out") {
  const json value{{"l", {1, as_text("abc"), as_counter(2)}}, {"a", {{"b", {{"c", std::string(40, 'x')}}}}}};
  two both({{"old", value}, {"other", value}});
  document x = both.a;
  std::optional<document> changes;
  const auto change = [&](document& doc) { doc.set(both.alice, "/old", value); };
  const auto attempt = [&] {
    if (const auto failure = detail::journal_of<document>(x, changes, true, nullptr).run(change))
      std::rethrow_exception(failure);
  };
  const auto check = [&] {
    REQUIRE(wire::decode<document>(wire::encode(x)) == x);
    REQUIRE(crdt_test::joined(both.a, changes.value_or(document())) == x);
    REQUIRE(x.get("/other") == both.a.get("/other"));
    x = both.a;
    changes.reset();
  };
  CHECK(memory::fail_at_every_allocation(attempt, check) > 10);
  check();
}

}  // namespace document_test
