// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <random>
#include <string>
#include <vector>

#include "tests/seeds.hpp"
#include "tests/unit/document/document_test.hpp"

namespace history_test {

using namespace hearsay;
using namespace document_test;

/// Makes random changes, also such as throw.
struct writer {
  std::size_t below(std::size_t end) { return random() % end; }

  json value(int depth = 0) {
    json made = below(2) == 0 ? json::array() : json::object();
    switch (below(depth < 2 ? 8 : 5)) {
      case 0:
        return as_text(std::string(below(4), static_cast<char>('a' + below(3))));
      case 1:
        return as_counter(static_cast<std::int64_t>(below(9)) - 4);
      case 2:
        return as_atom({below(3)});
      case 3:
      case 4:
        return below(5);
      default:
        for (std::size_t left = below(4); left > 0; --left)
          made.is_array() ? made.push_back(value(depth + 1)) : void(made[key()] = value(depth + 1));
        return made;
    }
  }
  std::string key() { return std::vector<std::string>{"a", "b", "c/~", "0"}[below(4)]; }
  json_path path(const document& x) {
    json_path made;
    while (x.kind(made) >= json_kind::list ? below(8) != 0 : below(8) == 0) {
      const std::size_t size = x.kind(made) == json_kind::list ? x.size(made) + 1 : 0,
                        index = below(size + 1);
      made = size == 0 ? made / key() : index == size ? made / "-" : made / index;
    }
    return made;
  }

  void change(document& x) try {
    const json_path at = path(x);
    switch (below(10)) {
      case 0:
        return void(history.erase(x, me, at));
      case 1:
        return void(history.insert(x, me, at, value()));
      case 2:
        return void(history.move(x, me, at, below(3)));
      case 3:
        return void(history.splice(x, me, at, below(2), below(2), "é😀"));
      case 4:
        return void(history.increment(x, me, at, 3));
      case 5:
        return void(history.assign(x, me, at, value()));
      case 6:
        return void(history.patch(
            x, me,
            {{{"op", below(2) == 0 ? "move" : "copy"}, {"from", path(x).str()}, {"path", at.str()}},
             {{"op", "add"}, {"path", path(x).str()}, {"value", 1}}}));
      default:
        return void(history.set(x, me, at, value()));
    }
  } catch (const std::logic_error&) {  // a path that leads nowhere, or a wrong kind
    ++refused;
  }

  std::mt19937_64 random;
  replica me{};
  document_history history{};
  std::size_t refused = 0;
};

TEST_CASE("document_history: alone, undo and redo lead through all earlier values, with their kinds") {
  for (const std::uint64_t seed : testing::scaled_seeds(2000)) {
    CAPTURE(seed);
    writer ann{std::mt19937_64(seed)};
    document x, follower;
    std::vector<json> values{x.copy()};
    std::size_t at = 0;
    for (int turn = 0; turn < 40; ++turn) {
      const std::size_t choice = ann.below(10);
      if (choice < 3) {
        follower.merge(ann.history.undo(x, ann.me));
        at -= at != 0 ? 1 : 0;
      } else if (choice < 5) {
        follower.merge(ann.history.redo(x, ann.me));
        at += at + 1 != values.size() ? 1 : 0;
      } else {
        // A step that ends with the value with which it began has no place in `values`.
        try {
          follower.merge(ann.history.together(x, ann.me, [&] {
            for (std::size_t left = 1 + ann.below(3); left > 0; --left) ann.change(x);
            if (x.copy() == values[at]) throw std::runtime_error("nothing has changed");
          }));
          values.resize(++at), values.push_back(x.copy());
        } catch (const std::runtime_error&) {
          REQUIRE(follower == x);
        }
        ann.history.end_step();
      }
      CAPTURE(turn, choice, at);
      REQUIRE(x.copy() == values[at]);
      REQUIRE(follower == x);
      REQUIRE((ann.history.can_undo() == (at != 0) && ann.history.can_redo() == (at + 1 != values.size())));
    }
  }
}

TEST_CASE("document_history: whatever others do meanwhile, undo throws nothing, and replicas converge") {
  for (const std::uint64_t seed : testing::scaled_seeds(1000)) {
    CAPTURE(seed);
    writer both[] = {{std::mt19937_64(seed)}, {std::mt19937_64(~seed)}};
    document copies[2];
    for (int turn = 0; turn < 80; ++turn) {
      const std::size_t who = both[0].below(2), choice = both[0].below(10);
      writer& one = both[who];
      if (choice < 5) one.change(copies[who]), one.history.end_step();
      if (choice == 5 || choice == 6) REQUIRE_NOTHROW(one.history.undo(copies[who], one.me));
      if (choice == 7) REQUIRE_NOTHROW(one.history.redo(copies[who], one.me));
      if (choice > 7) copies[who].merge(copies[1 - who]);
    }
    copies[0].merge(copies[1]), copies[1].merge(copies[0]);
    REQUIRE(copies[0] == copies[1]);
  }
}

TEST_CASE("document_history: undo leaves what others have written, except within a new record") {
  // The value at first, Ann's patch, Bob's patch after it, and the value after Ann's undo.
  const json all = parsed(R"([
    [{"t":1}, {"op":"add","path":"/t","value":2}, {"op":"add","path":"/t","value":3}, {"t":3}],
    [{"t":1}, {"op":"add","path":"/t","value":2}, {"op":"add","path":"/t","value":2}, {"t":2}],
    [{"t":1}, {"op":"remove","path":"/t"}, {"op":"add","path":"/t","value":3}, {"t":3}],
    [{"l":[1,2]}, {"op":"remove","path":"/l"}, {"op":"add","path":"/l","value":[1,2]}, {"l":[1,2]}],
    [{"m":null}, {"op":"add","path":"/m","value":{"a":1}}, {"op":"add","path":"/m/b","value":2}, {"m":null}],
    [[1,2,3,4], {"op":"move","from":"/0","path":"/1"}, {"op":"move","from":"/1","path":"/3"}, [2,3,4,1]],
    [{}, {"op":"add","path":"/m","value":{"a":1}}, {"op":"add","path":"/m/b","value":2}, {}],
    [{}, {"op":"add","path":"/m","value":{"a":{"x":1}}}, {"op":"add","path":"/m/b","value":{}}, {"m":{"b":{}}}],
    [{"m":{"a":1}}, {"op":"remove","path":"/m"}, {"op":"add","path":"/m","value":{"b":2}}, {"m":{"a":1,"b":2}}],
    [{"m":{"a":1}}, {"op":"remove","path":"/m/a"}, {"op":"remove","path":"/m"}, {}],
    [[1,2,3], {"op":"remove","path":"/1"}, {"op":"add","path":"/0","value":0}, [0,1,2,3]],
    [[1,2,3], {"op":"add","path":"/1","value":9}, {"op":"move","from":"/1","path":"/3"}, [1,2,3]],
    [[1,2,3,4], {"op":"move","from":"/0","path":"/1"}, {"op":"move","from":"/3","path":"/2"}, [1,2,4,3]],
    [[{"d":0},{"d":1}], {"op":"add","path":"/0/d","value":5}, {"op":"move","from":"/0","path":"/1"}, [{"d":1},{"d":0}]]
  ])");
  for (const json& each : all) {
    CAPTURE(each.dump());
    replica ann, bob;
    document x;
    document_history mine;
    x.set(bob, "", each[0]);
    mine.patch(x, ann, json::array({each[1]}));
    x.patch(bob, json::array({each[2]}));
    mine.undo(x, ann);
    CHECK(x.get() == each[3]);
  }

  replica ann, bob;
  document x;
  document_history mine;
  mine.set(x, ann, "/n", as_counter(2)), mine.set(x, ann, "/t", as_text("milk"));
  x.increment(bob, "/n", 10), x.splice(bob, "/t", 4, 0, " and tea");
  mine.undo(x, ann);
  CHECK(x.get() == parsed(R"({"n":10,"t":" and tea"})"));

  mine.increment(x, ann, "/n", 5);
  x.erase(bob, "/n"), x.increment(bob, "/n", 1);
  mine.undo(x, ann);
  CHECK(x.get("/n") == 1);
}

TEST_CASE("document_history: undo keeps what others have written at the same time") {
  replica ann, bob;
  document x;
  document_history mine;
  x.set(bob, "/n", as_counter(10)), x.set(bob, "/t", as_text("milk"));
  document y = x;
  mine.erase(x, ann, "/n"), mine.erase(x, ann, "/t"), mine.set(x, ann, "/done", true);
  y.increment(bob, "/n", 1), y.splice(bob, "/t", 4, 0, " and tea"), y.set(bob, "/done", true);
  x.merge(y);
  mine.undo(x, ann);
  CHECK(x.get() == parsed(R"({"done":true,"n":11,"t":"milk and tea"})"));
}

TEST_CASE("document_history: two people who type the same letters undo only their own") {
  // The oracle is a second text, in which Bob types capitals. It has the same dots, and so the same order.
  for (const std::uint64_t seed : testing::scaled_seeds(500)) {
    CAPTURE(seed);
    const auto run = [seed](char bobs_first) {
      writer both[] = {{std::mt19937_64(seed), replica(replica_id{1})},
                       {std::mt19937_64(~seed), replica(replica_id{2})}};
      document copies[2];
      copies[1].merge(copies[0].set(both[0].me, "/t", as_text()));
      for (int turn = 0; turn < 40; ++turn) {
        const std::size_t who = both[0].below(2), choice = both[0].below(10);
        writer& one = both[who];
        document& x = copies[who];
        const std::size_t size = x.get("/t").get<std::string>().size(), at = one.below(size + 1);
        const std::string letters(1 + one.below(2),
                                  static_cast<char>((who == 0 ? 'a' : bobs_first) + turn % 2));
        if (choice < 5)
          one.history.splice(x, one.me, "/t", at, who == 0 && at < size ? one.below(2) : 0, letters);
        if (choice < 2) one.history.end_step();
        if (choice == 5) one.history.undo(x, one.me);
        if (choice == 6) one.history.redo(x, one.me);
        if (choice > 6) x.merge(copies[1 - who]);
      }
      copies[0].merge(copies[1]);
      while (both[0].history.can_undo()) both[0].history.undo(copies[0], both[0].me);
      return std::pair<std::string, std::string>(copies[0].get("/t"), copies[1].get("/t"));
    };
    auto [left, bobs_view] = run('A');
    REQUIRE(left.find_first_of("ab") == std::string::npos);
    for (const char each : {'A', 'B'})
      REQUIRE(std::ranges::count(left, each) >= std::ranges::count(bobs_view, each));
    for (char& each : left) each = each == 'A' ? 'a' : 'b';
    REQUIRE(run('a').first == left);
  }
}

TEST_CASE("document_history: undo keeps a value that has only changed its kind, if others have edited it") {
  replica ann, bob;
  document x;
  document_history mine;
  x.set(bob, "", {{"t", "milk"}, {"n", 5}});
  mine.set(x, ann, "/t", as_text("milk")), mine.set(x, ann, "/n", as_counter(5));
  x.splice(bob, "/t", 4, 0, "!"), x.increment(bob, "/n", 1);
  mine.undo(x, ann);
  CHECK(x.get() == parsed(R"({"n":6,"t":"milk!"})"));
}

TEST_CASE("document_history: redo adds to a counter to which somebody has added during the undo") {
  replica ann, bob;
  document x;
  document_history mine;
  mine.increment(x, ann, "/n", 5);
  document y = x;
  mine.undo(x, ann);
  x.merge(y.increment(bob, "/n", 1));
  mine.redo(x, ann);
  CHECK(x.get("/n") == 6);
}

TEST_CASE("document_history: it forgets the oldest steps beyond its limits") {
  replica ann;
  document x;
  document_history mine = GENERATE(false, true) ? document_history(3) : document_history(1000, 70'000);
  for (char letter = 'a'; letter <= 'j'; ++letter)
    mine.set(x, ann, "/t", std::string(10'000, letter)), mine.end_step();
  while (mine.can_undo()) mine.undo(x, ann);
  CHECK(x.get("/t") == std::string(10'000, 'g'));
}

TEST_CASE("document_history: the keys of one step do not push earlier steps out") {
  replica ann;
  document x;
  document_history mine(1000, 200'000);
  mine.set(x, ann, "/t", as_text(std::string(10'000, 'a'))), mine.end_step();
  for (int key = 0; key < 100; ++key) mine.splice(x, ann, "/t", 0, 0, "b");
  mine.undo(x, ann);
  CHECK(x.get("/t") == std::string(10'000, 'a'));
  CHECK(mine.can_undo());
}

TEST_CASE("document_history: keys in a long text take little room, also while others type") {
  replica ann, bob;
  document x;
  std::string start;
  for (int i = 0; i < 10'000; ++i) start += fmt::format("{}é ", i);
  x.set(bob, "/list/-", json{{"t", as_text(start)}});
  const bool copied = GENERATE(false, true);
  document_history mine(1000, 500'000);
  for (std::size_t key = 0; key < 100; ++key) {
    mine.splice(x, ann, "/list/0/t", 20'000 + 7 * key, key % 3, "😀");
    x.splice(bob, "/list/0/t", 0, 0, "b");
    if (key % 10 == 0) mine.end_step();
  }
  mine.end_step();
  if (copied) mine.erase(x, ann, "/list/0"), mine.undo(x, ann);
  const json last = x.get();
  document undone = x;
  for (int step = 0; step < 2; ++step) undone.merge(mine.undo(x, ann));
  for (int step = 0; step < 2; ++step) mine.redo(x, ann);
  CHECK((x.get() == last && undone.get() != last));
  while (mine.can_undo()) mine.undo(x, ann);
  CHECK((x.get("/list/0/t") == std::string(100, 'b') + start));
}

TEST_CASE("document_history: a long paste and the typing within it are one step") {
  replica ann, bob;
  document x;
  x.set(bob, "/t", as_text("()"));
  document_history mine;
  mine.splice(x, ann, "/t", 1, 0, std::string(10'000, 'a'));
  for (std::size_t key = 0; key < 5'000; ++key) mine.splice(x, ann, "/t", 5'000 + key, key % 2, "é");
  const json edited = x.get();
  mine.undo(x, ann);
  CHECK((x.get("/t") == "()" && !mine.can_undo()));
  mine.redo(x, ann);
  CHECK((x.get() == edited));
}

TEST_CASE("document_history: undo finds an edit in the copy of a text that others have changed around it") {
  replica ann, bob;
  document x;
  std::string start;
  for (int i = 100; i < 500; ++i) start += fmt::format("w{} ", i);
  x.set(bob, "/list/-", json{{"t", as_text(start)}});
  document_history mine;
  const bool erases = GENERATE(false, true);
  mine.splice(x, ann, "/list/0/t", 1000, erases ? 5 : 0, erases ? "" : "new "), mine.end_step();
  x.splice(bob, "/list/0/t", 950, 1, "W"), x.splice(bob, "/list/0/t", 0, 0, start.substr(0, 900));
  mine.erase(x, ann, "/list/0"), mine.undo(x, ann), mine.undo(x, ann);
  start[950] = 'W';
  CHECK(x.get("/list/0/t") == start.substr(0, 900) + start);
}

TEST_CASE("document_history: distant edits of one step take little room") {
  replica ann;
  document x;
  const std::string start(50'000, 'a');
  document_history mine(1000, 400'000);
  mine.set(x, ann, "/other", 1), mine.end_step(), x.set(ann, "/t", as_text(start));
  for (std::size_t edit = 0; edit < 90; ++edit) mine.splice(x, ann, "/t", edit * 7919 % 50'000, 1, "bc");
  const json edited = x.get();
  mine.undo(x, ann);
  CHECK((x.get("/t") == start));
  mine.redo(x, ann), mine.end_step();
  CHECK((x.get() == edited));
  mine.set(x, ann, "/last", 1), mine.undo(x, ann), mine.undo(x, ann);
  CHECK(mine.can_undo());
}

TEST_CASE("document_history: a change that fails takes its keys back") {
  replica ann, bob;
  document x;
  document_history mine;
  x.set(bob, "/t", as_text("one two")), x.splice(ann, "/t", 3, 0, " and"), x.splice(bob, "/t", 1, 1, "N");
  const document before = x;
  const auto keys = [&] {
    mine.splice(x, ann, "/t", 2, 4, "-"), mine.splice(x, ann, "/t", 0, 4, "+"),
        mine.splice(x, ann, "/t", 99, 0, "!");
  };
  CHECK_THROWS_AS(mine.together(x, ann, keys), std::out_of_range);
  CHECK((x == before && x.get("/t") == "oNe and two"));
}

TEST_CASE("document_history: undo brings nothing back into an object that was erased") {
  replica ann, bob;
  document x;
  document_history mine;
  x.set(GENERATE(false, true) ? ann : bob, "", {{"secret", 1}, {"other", 2}});
  mine.erase(x, ann, "/secret"), mine.end_step();
  x = document();
  mine.set(x, ann, "", {{"a", 1}, {"b", 2}, {"c", 3}});
  while (mine.can_undo()) mine.undo(x, ann);
  CHECK(x.get() == json::object());
}

}  // namespace history_test
