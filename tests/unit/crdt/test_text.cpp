// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <map>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/crdt/or_map.hpp>
#include <hearsay/crdt/or_set.hpp>
#include <hearsay/crdt/text.hpp>
#include <hearsay/laws.hpp>

#include "tests/catch.hpp"
#include "tests/seeds.hpp"
#include "tests/unit/crdt/crdt_test.hpp"
#include "tests/unit/crdt/orders.hpp"

namespace text_test {

using namespace hearsay;
using crdt_test::choices;
using crdt_test::replica_with_id;
using detail::text_tree;

namespace {

struct run {
  dot first;
  std::uint64_t size;
  std::string text;
  detail::text_link link;
};

std::string string_of(const text_tree& tree) {
  std::string text;
  for (auto x = tree.order().next(detail::no_slot); x != detail::no_slot; x = tree.order().next(x))
    text += tree[x].text;
  return text;
}

// What editors do with the steps that `apply` returns. The string has only ASCII.
std::string edited(std::string text, const std::vector<text_edit>& steps) {
  for (const auto& step : steps) text.replace(step.position, step.removed, step.inserted);
  return text;
}

}  // namespace

TEST_CASE("text: the example in the header") {
  replica alice, bob;
  text here, there;
  there.merge(here.insert(alice, 0, "Helo world"));
  here.insert(alice, 3, "l");
  here.merge(there.replace(bob, 5, 5, "everybody"));
  CHECK(here.str() == "Hello everybody");
}

TEST_CASE("text: what two people type at one place stays whole, forward and backward") {
  for (const bool alice_backward : {false, true}) {
    for (const bool bob_backward : {false, true}) {
      auto alice = replica_with_id(1), bob = replica_with_id(2);
      text here, there;
      there.merge(here.insert(alice, 0, "()"));
      const auto type = [](text& x, replica& me, const std::string& word, bool backward) {
        for (std::size_t i = 0; i < word.size(); ++i)
          x.insert(me, backward ? 1 : 1 + i, word.substr(backward ? word.size() - 1 - i : i, 1));
      };
      type(here, alice, "alice", alice_backward);
      type(there, bob, "bob", bob_backward);
      here.merge(there);
      there.merge(here);
      CHECK(here == there);
      CHECK((here.str() == "(alicebob)" || here.str() == "(bobalice)"));
    }
  }
}

TEST_CASE("text: five dependent deltas give the same text in every order") {
  auto alice = replica_with_id(1), bob = replica_with_id(2);
  text here, there;
  std::vector<text> deltas;
  const auto send = [&](text delta) {
    here.merge(delta), there.merge(delta);
    deltas.push_back(std::move(delta));
  };
  send(here.insert(alice, 0, "ad"));
  send(there.insert(bob, 1, "c"));
  send(here.insert(alice, 1, "b"));
  send(there.erase(bob, 0, 1));
  send(here.insert(alice, 3, "e"));
  crdt_test::in_all_orders<text>(deltas, [](const text& x) { CHECK(x.str() == "bcde"); });
}

TEST_CASE("text: an update that was not seen survives the erase of its key") {
  auto alice = replica_with_id(1), bob = replica_with_id(2);
  or_map<std::string, text> here, there;
  here.update(alice, "note", [&](text& note) { return note.insert(alice, 0, "old"); });
  there.merge(here);
  const auto gone = there.erase(bob, "note");
  here.update(alice, "note", [&](text& note) { return note.insert(alice, 3, " new"); });
  here.merge(gone);
  there.merge(here);
  CHECK(here == there);
  CHECK(here.get("note")->str() == " new");
  CHECK(there.get("note")->str() == " new");
}

TEST_CASE("text: errors name the position and change nothing") {
  replica me;
  text x;
  x.insert(me, 0, "h\u00e9\U0001f600");
  const auto before = x;
  CHECK_THROWS_AS(x.insert(me, 4, "a"), std::out_of_range);
  CHECK_THROWS_AS(x.erase(me, 1, 3), std::out_of_range);
  CHECK_THROWS_AS(x.erase(me, 4, 0), std::out_of_range);
  CHECK_THROWS_AS(x.insert(me, 0, "\xff"), std::invalid_argument);
  CHECK_THROWS_AS(x.insert(me, 0, "\xed\xa0\x80"), std::invalid_argument);  // half of a UTF-16 pair
  CHECK_THROWS_AS(x.replace(me, 0, 1, "\xc3"), std::invalid_argument);
  CHECK_THROWS_AS(x.convert(2, text_unit::utf8, text_unit::characters), std::out_of_range);
  CHECK_THROWS_AS(x.convert(3, text_unit::utf16, text_unit::characters), std::out_of_range);
  CHECK_THROWS_AS(x.convert(5, text_unit::utf16, text_unit::characters), std::out_of_range);
  CHECK_THROWS_AS(x.substr(4), std::out_of_range);
  CHECK(x == before);
  CHECK(x.insert(me, 0, "").is_bottom());
  CHECK(x.erase(me, 3, 0).is_bottom());
}

TEST_CASE("text: positions convert between characters, UTF-8 and UTF-16") {
  const std::vector<std::string> characters{"a", "\u00e9", "\u20ac", "\U0001f600", "b"};
  const std::vector<std::size_t> utf8{0, 1, 3, 6, 10, 11}, utf16{0, 1, 2, 3, 5, 6};
  replica me;
  text x;
  for (std::size_t repeat = 0; repeat < 300; ++repeat) {
    for (const auto& each : characters) x.insert(me, x.size(), each);
  }
  for (std::size_t i = 0; i <= 300 * 5; ++i) {
    const auto bytes = i / 5 * 11 + utf8[i % 5], units = i / 5 * 6 + utf16[i % 5];
    CHECK(x.convert(i, text_unit::characters, text_unit::utf8) == bytes);
    CHECK(x.convert(bytes, text_unit::utf8, text_unit::utf16) == units);
    CHECK(x.convert(units, text_unit::utf16, text_unit::characters) == i);
  }
  CHECK(x.substr(1499) == "b");
  CHECK(x.substr(2, 2) == "\u20ac\U0001f600");
}

TEST_CASE("text: an anchor stays with its neighbour") {
  auto alice = replica_with_id(1), bob = replica_with_id(2);
  text x;
  x.insert(alice, 0, "one three");
  const auto after = x.anchor(4), before = x.anchor(4, text_side::right), start = x.anchor(0),
             end = x.anchor(9, text_side::right);
  x.insert(bob, 4, "two ");
  CHECK(x.position(after) == 4);
  CHECK(x.position(before) == 8);
  x.insert(bob, 13, "!");
  x.insert(bob, 0, "> ");
  CHECK(x.position(start) == 0);
  CHECK(x.position(end) == 15);
  x.erase(bob, 4, 7);  // "> on" is left of it
  CHECK(x.str() == "> onhree!");
  CHECK(x.position(after) == 4);
  CHECK(x.position(before) == 4);
  CHECK(text().position(before) == std::nullopt);
  or_set<text_anchor> comments;
  comments.add(alice, after);
  CHECK(comments.contains(after));
}

TEST_CASE("text: an editor that counts in UTF-16 gets steps in UTF-16") {
  auto alice = replica_with_id(1), bob = replica_with_id(2);
  text here, there;
  there.merge(here.insert(alice, 0, "\U0001f600\u00e9a"));
  const auto delta = here.replace(alice, 1, 1, "\U0001f600");
  there.insert(bob, 0, "\U0001f600");
  CHECK(there.apply(delta, text_unit::utf16) == std::vector<text_edit>{{4, 1, ""}, {4, 0, "\U0001f600"}});
}

TEST_CASE("text: apply returns the steps from the old text to the new one") {
  for (const std::uint64_t seed : testing::scaled_seeds(300)) {
    CAPTURE(seed);
    choices choose(seed);
    std::vector<replica> writers;
    for (std::uint64_t id = 1; id <= 3; ++id) writers.push_back(replica_with_id(id));
    std::vector<text> states(3), deltas;
    for (int step = 0; step < 60; ++step) {
      const auto i = choose.below(3);
      auto& x = states[i];
      const auto position = choose.below(x.size() + 1);
      if (choose.one_in(3)) {
        deltas.push_back(x.erase(writers[i], position, choose.below(x.size() - position + 1)));
      } else {
        deltas.push_back(
            x.insert(writers[i], position, std::string(1 + choose.below(3), char('a' + step % 26))));
      }
      auto& reader = states[choose.below(3)];
      const auto& delta = deltas[choose.below(deltas.size())];  // often before those that it depends on
      const auto old = reader.str();
      const auto steps = reader.apply(delta);
      CHECK(edited(old, steps) == reader.str());
    }
  }
}

TEST_CASE("text: old tombstones are removed, and text that depends on none of them stays in its place") {
  for (const std::uint64_t seed : testing::scaled_seeds(200)) {
    CAPTURE(seed);
    choices choose(seed);
    auto alice = replica_with_id(1), bob = replica_with_id(2);
    text here, there;
    const auto edit = [&](text& x, replica& me) {
      const auto position = choose.below(x.size() + 1);
      return x.replace(me, position, choose.below(std::min<std::size_t>(x.size() - position, 9) + 1),
                       choose.one_in(2) ? "abc" : "");
    };
    for (int i = 0; i < 50; ++i) there.merge(edit(here, alice)), here.merge(edit(there, bob));
    for (int i = 0; i < 5; ++i) CHECK(collect(here).is_bottom());
    CHECK(collect(there).is_bottom());
    const auto removed = collect(here);
    edit(there, bob);  // before bob knows that tombstones are gone
    here.merge(there);
    CHECK(here.str() == there.str());
    there.merge(removed);
    CHECK(here == there);
    here.erase(alice, 0, here.size());
    for (int i = 0; i < 60; ++i) there.merge(collect(here));
    CHECK(here.metrics().dots == 0);
    CHECK(here == there);
  }
}

TEST_CASE("text: new text is at its position, whatever tombstones of whatever age are there") {
  for (const std::uint64_t seed : testing::scaled_seeds(1000)) {
    CAPTURE(seed);
    choices choose(seed);
    std::vector<replica> writers;
    for (std::uint64_t id = 1; id <= 3; ++id) writers.push_back(replica_with_id(id));
    text x;
    std::string expected;
    for (int i = 0; i < 40; ++i) {
      const auto position = choose.below(expected.size() + 1);
      const auto count = choose.below(std::min<std::size_t>(expected.size() - position, 3) + 1);
      const std::string word(choose.below(3), static_cast<char>('a' + i % 26));
      x.replace(writers[choose.below(3)], position, count, word);
      expected.replace(position, count, word);
      if (choose.one_in(5)) collect(x);
      if (choose.one_in(5)) x = wire::decode<text>(wire::encode(x));
      CHECK(x.str() == expected);
    }
  }
}

TEST_CASE("text_history: undo and redo touch only one's own edits") {
  replica alice, bob;
  text x;
  text_history mine;
  mine.insert(x, alice, 0, "Hello");
  x.insert(bob, 5, " world");
  mine.undo(x, alice);
  CHECK(x.str() == " world");
  mine.redo(x, alice);
  CHECK(x.str() == "Hello world");
  mine.end_step();
  mine.erase(x, alice, 4, 1);  // one step: "o" and then "l"
  mine.erase(x, alice, 3, 1);
  x.insert(bob, 3, "-");
  mine.undo(x, alice);
  CHECK((x.str() == "Hello- world" || x.str() == "Hel-lo world" || x.str() == "Hell-o world"));
  CHECK_FALSE(text_history().can_undo());
  CHECK(text_history().undo(x, alice).is_bottom());
}

TEST_CASE("text_history: undoing all steps restores every text, and redoing them, too", "[long]") {
  for (const std::uint64_t seed : testing::scaled_seeds(1000)) {
    CAPTURE(seed);
    choices choose(seed);
    auto alice = replica_with_id(1);
    text x, copy;
    copy.merge(x.insert(alice, 0, "the text of others"));
    text_history mine;
    std::vector<std::string> texts{x.str()};
    for (int i = 0; i < 20; ++i) {
      for (std::uint64_t edits = choose.below(4); edits < 4; ++edits) {
        const auto position = choose.below(x.size() + 1);
        const auto count = choose.below(std::min<std::size_t>(x.size() - position, 4) + 1);
        copy.merge(mine.replace(x, alice, position, count, std::string(choose.below(4), char('A' + i))));
      }
      mine.end_step();
      if (x.str() != texts.back() || texts.size() == 1) texts.push_back(x.str());
    }
    std::size_t at = texts.size() - 1;
    for (int i = 0; i < 40; ++i) {  // back and forth
      const bool back = choose.one_in(2);
      const auto before = x.str();
      copy.merge(back ? mine.undo(x, alice) : mine.redo(x, alice));
      if (x.str() == before) continue;
      at = back ? at - 1 : at + 1;
      CHECK(x.str() == texts.at(at));
    }
    while (mine.can_undo()) copy.merge(mine.undo(x, alice));
    CHECK(x.str() == texts.front());
    while (mine.can_redo()) copy.merge(mine.redo(x, alice));
    CHECK(x.str() == texts.back());
    CHECK(copy == x);
  }
}

TEST_CASE("text_history: undoing and redoing a step changes nothing, whatever others have typed") {
  for (const std::uint64_t seed : testing::scaled_seeds(2000)) {
    CAPTURE(seed);
    choices choose(seed);
    auto alice = replica_with_id(1 + 2 * choose.below(2)), bob = replica_with_id(2);
    text x;
    text_history mine, theirs;
    for (int i = 0; i < 30; ++i) {
      const auto position = choose.below(x.size() + 1);
      const auto count = choose.below(std::min<std::size_t>(x.size() - position, 4) + 1);
      const bool own = choose.one_in(2);
      (own ? mine : theirs)
          .replace(x, own ? alice : bob, position, count,
                   std::string(choose.below(4), static_cast<char>((own ? 'A' : 'a') + i % 26)));
      if (own) mine.end_step();
      if (choose.one_in(3)) theirs.undo(x, bob);
      const auto before = x.str();
      mine.undo(x, alice);
      mine.redo(x, alice);
      CHECK(x.str() == before);
    }
  }
}

TEST_CASE("text_history: anchors return to their places when an erase is undone") {
  for (const std::uint64_t seed : testing::scaled_seeds(300)) {
    CAPTURE(seed);
    choices choose(seed);
    std::vector<replica> writers;
    for (std::uint64_t id = 1; id <= 3; ++id) writers.push_back(replica_with_id(id));
    text x;
    for (int i = 0; i < 20; ++i) {
      const auto position = choose.below(x.size() + 1);
      const auto count = choose.below(std::min<std::size_t>(x.size() - position, 2) + 1);
      x.replace(writers[choose.below(3)], position, count, std::string(choose.below(6), char('a' + i)));
    }
    auto& me = writers[choose.below(3)];
    text copy = x;
    text_history mine;
    const auto size = x.size();
    std::vector<text_anchor> anchors;
    for (std::size_t i = 0; i <= size; ++i)
      anchors.push_back(x.anchor(i)), anchors.push_back(x.anchor(i, text_side::right));
    for (int steps = 0; steps < 3; ++steps) {
      for (auto edits = choose.below(3); edits < 3; ++edits) {
        const auto position = choose.below(x.size() + 1);
        copy.merge(mine.replace(x, me, position, choose.below(x.size() - position + 1),
                                std::string(choose.below(3), 'X')));
      }
      mine.end_step();
    }
    for (auto repeat = choose.below(3); repeat < 3; ++repeat) {
      while (mine.can_undo()) copy.merge(mine.undo(x, me));
      const auto decoded = wire::decode<text>(wire::encode(x));
      for (const text* each : std::initializer_list<const text*>{&x, &copy, &decoded}) {
        for (std::size_t i = 0; i <= size; ++i) {
          CHECK(each->position(anchors[2 * i]) == i);
          CHECK(each->position(anchors[2 * i + 1]) == i);
        }
      }
      while (choose.below(4) != 0) copy.merge(mine.redo(x, me));
    }
  }
}

// The characters of the first text are all different, and nobody types them again.
TEST_CASE("text_history: an anchor finds its character whoever has erased and restored it") {
  for (const std::uint64_t seed : testing::scaled_seeds(500)) {
    CAPTURE(seed);
    choices choose(seed);
    const std::string letters = "abcdefghijkl";
    std::vector<replica> writers;
    for (std::uint64_t id = 1; id <= 3; ++id) writers.push_back(replica_with_id(id));
    text first;
    first.insert(writers[0], 0, letters);
    std::vector<text> states(3, first), deltas;
    std::vector<text_history> histories(3);
    for (int i = 0; i < 40; ++i) {
      const auto who = choose.below(3);
      auto& x = states[who];
      auto& history = histories[who];
      const auto position = choose.below(x.size() + 1);
      const auto count = choose.below(std::min<std::size_t>(x.size() - position, 6) + 1);
      switch (choose.below(4)) {
        case 0:
          deltas.push_back(history.undo(x, writers[who]));
          break;
        case 1:
          deltas.push_back(history.redo(x, writers[who]));
          break;
        case 2:
          deltas.push_back(history.erase(x, writers[who], position, count));
          break;
        default:
          deltas.push_back(history.insert(x, writers[who], position, std::to_string(who)));
      }
      if (choose.one_in(2)) history.end_step();
      if (choose.one_in(3)) states[choose.below(3)].merge(x);
    }
    for (auto& x : states) {
      std::ranges::shuffle(deltas, choose.engine());
      for (const auto& delta : deltas) x.merge(delta);
      const auto now = x.str();
      for (std::size_t i = 0; i < letters.size(); ++i) {
        const auto before = x.position(first.anchor(i, text_side::right)),
                   after = x.position(first.anchor(i + 1));
        if (now.find(letters[i]) == std::string::npos) {
          CHECK(before == after);
        } else {
          CHECK(now.at(before.value()) == letters[i]);
          CHECK(after.value() == before.value() + 1);
        }
        CHECK(before == states[0].position(first.anchor(i, text_side::right)));
      }
    }
    CHECK(states[1] == states[0]);
    CHECK(states[2] == states[0]);
  }
}

TEST_CASE("text_history: an anchor whose copy is erased looks for another one within 16 pieces") {
  const std::size_t pieces = GENERATE(8U, 40U);
  // These ids put the tombstone of Bob's copy behind what Dan types.
  auto ann = replica_with_id(1), dan = replica_with_id(2), cleo = replica_with_id(3), bob = replica_with_id(4);
  text x;
  x.insert(ann, 0, std::string(pieces, 'a') + "Z");
  const text_anchor before_z = x.anchor(pieces, text_side::right);
  text bobs = x, cleos = x;
  text_history his, hers;
  his.erase(bobs, bob, pieces, 1), his.undo(bobs, bob), his.redo(bobs, bob);
  hers.erase(cleos, cleo, 0, pieces + 1), hers.undo(cleos, cleo);
  for (std::size_t at = pieces; at != 0; --at) x.insert(dan, at, "-");
  x.merge(bobs), x.merge(cleos);
  // Beyond the limit, the anchor stays where its character was erased.
  CHECK(x.position(before_z) == (pieces < 16 ? x.str().find('Z') : x.size()));
}

TEST_CASE("text_history: removing old tombstones leaves the anchors of restored characters") {
  auto alice = replica_with_id(1), bob = replica_with_id(2);
  text x;
  text_history mine;
  mine.insert(x, alice, 0, "bread and butter");
  const auto from = x.anchor(6, text_side::right), to = x.anchor(9);
  mine.end_step();
  mine.erase(x, bob, 4, 7);
  for (int i = 0; i < 3; ++i) mine.undo(x, alice), mine.redo(x, bob);
  mine.undo(x, alice), mine.redo(x, alice), mine.undo(x, alice);
  for (int i = 0; i < 20; ++i) collect(x);
  REQUIRE(x.str() == "bread and butter");
  CHECK(x.position(from) == 6);
  CHECK(x.position(to) == 9);
  x.clear(bob);
  for (int i = 0; i < 60; ++i) collect(x);
  CHECK(x.metrics().dots == 0);
}

TEST_CASE("text: a long string can be erased by somebody who has received it in one piece") {
  auto alice = replica_with_id(1);
  for (const std::string letter : {"a", "\u00e9"}) {
    std::string all;
    for (int i = 0; i < 1000; ++i) all += letter;
    text x, y;
    y.merge(x.insert(alice, 0, all));
    y.merge(x.erase(alice, 100, 700));
    CHECK(x == y);
    CHECK(x.str() == y.str());
  }
}

TEST_CASE("text: what is replaced again and again does not take more and more memory", "[long]") {
  std::vector<replica> people;
  for (std::uint64_t id = 1; id <= 3; ++id) people.push_back(replica_with_id(id));
  text value, log, newest_first;
  value.insert(people[0], 0, "()"), log.insert(people[0], 0, "log"), newest_first.insert(people[0], 0, "log");
  for (std::size_t i = 0; i < 20'000; ++i) {
    auto& me = people[i % 3];
    value.replace(me, i % 2, value.size() - 2 * (i % 2), fmt::format("({})", i));
    log.insert(me, log.size(), std::to_string(i));
    if (log.size() > 500) log.erase(me, 0, 10);
    newest_first.insert(me, 0, std::to_string(i));
    if (newest_first.size() > 500) newest_first.erase(me, 490, newest_first.size() - 490);
    if (i % 100 == 0) collect(value), collect(log), collect(newest_first);
  }
  for (const auto* x : {&value, &log, &newest_first}) CHECK(x->metrics().bytes < 300'000);
}

// A program with a bug can write any links. Whatever the order in which they arrive, the text has to be the
// same everywhere.
TEST_CASE("text_tree: any links give the same text in every order") {
  for (const std::uint64_t seed : testing::scaled_seeds(3000)) {
    CAPTURE(seed);
    choices choose(seed);
    std::vector<run> all;
    const auto replicas = 1 + choose.below(4), runs = 1 + choose.below(4);
    for (std::uint64_t by = 1; by <= replicas; ++by) {
      for (std::uint64_t i = 0, next = 1; i < runs; ++i) {
        const auto size = 1 + choose.below(3);
        const char letter = static_cast<char>('a' + all.size());
        dot parent{{1 + choose.below(replicas)}, choose.below(3 * runs) + 1};
        if (parent.by.value == by) parent.counter %= next;  // never a later dot of the same writer
        if (parent.counter == 0) parent = {};
        const bool right = parent == dot{} || choose.one_in(2);
        all.push_back(
            {{{by}, next}, size, choose.one_in(4) ? "" : std::string(size, letter), {parent, right}});
        next += size + choose.below(2);
      }
    }
    const auto gone = [&](std::size_t i) { return i % 5 == seed % 5; };
    text_tree expected;
    for (std::size_t i = 0; i < all.size(); ++i) {
      if (!gone(i)) expected.add(all[i].first, all[i].size, all[i].text, all[i].link);
    }
    for (int repeat = 0; repeat < 3; ++repeat) {
      std::vector<std::size_t> order(all.size());
      for (std::size_t i = 0; i < order.size(); ++i) std::swap(order[i] = i, order[choose.below(i + 1)]);
      text_tree tree;
      for (const auto i : order) tree.add(all[i].first, all[i].size, all[i].text, all[i].link);
      for (const auto i : order) {
        const auto& [first, size, text, link] = all[i];
        if (gone(i)) tree.erase(first.by, {first.counter, first.counter + size - 1});
      }
      CHECK(string_of(tree) == string_of(expected));
      CHECK(tree.dots() == expected.dots());
    }
  }
}

}  // namespace text_test
