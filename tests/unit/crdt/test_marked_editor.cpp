// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/common.hpp>

#include "crdt/marked_editor.hpp"
#include "tests/seeds.hpp"
#include "tests/unit/crdt/crdt_test.hpp"

namespace marked_editor_test {

using namespace hearsay;
using common::text_change;
using common::text_fields;
using common::text_snapshot;
using crdt_test::choices;

/// The marks of each character, without `grows`.
using formats = std::vector<std::map<std::string, std::string>>;

formats formats_of(const std::vector<marked_span>& spans, std::size_t size) {
  formats all(size);
  for (const marked_span& each : spans) {
    for (std::size_t i = 0; i < each.count; ++i) all.at(each.position + i)[each.name] = each.value;
  }
  return all;
}

std::pair<std::string, formats> look_of(const text_snapshot& version) {
  return {version.value, formats_of(version.marks, detail::count_characters(version.value).value())};
}

/// Each call is a step of undo. Bold grows, and all other marks do not.
struct person {
  explicit person(std::uint64_t id, const std::string& start = "") : me(replica_id{id}) { type(0, 0, start); }
  person(std::uint64_t id, const person& other) : me(replica_id{id}), x(other.x) {}

  void type(std::size_t at, std::size_t count, const std::string& what) {
    editor.replace(x, me, at, count, what), history.end_step();
  }
  void mark(std::size_t at, std::size_t count, const std::string& name, const std::string& value = "") {
    editor.mark(x, me, {at, count, name, value, name == "bold"}, true), history.end_step();
  }
  void unmark(std::size_t at, std::size_t count, const std::string& name) {
    editor.mark(x, me, {at, count, name}, false), history.end_step();
  }
  void revert(bool redo = false) { editor.revert(x, me, redo); }
  /// Does not end the step.
  void change_at_random(choices& draw) {
    const std::size_t size = x->text.size(), at = draw.below(size + 1);
    const std::size_t count = std::min<std::size_t>(draw.below(draw.one_in(4) ? 12 : 4), size - at);
    const bool bold = draw.one_in(2);
    if (draw.one_in(2))
      return editor.replace(x, me, at, draw.one_in(2) ? 0 : count,
                            draw.of<std::string>({"", "a", "é ", "b\ncd"}));
    editor.mark(x, me, {at, count, bold ? "bold" : "link", std::to_string(draw.below(2)), bold},
                !draw.one_in(3));
  }
  std::string shown() const {
    std::string all;
    for (const marked_span& each : x->marks.spans(x->text))
      all += each.name + each.value + "(" + x->text.substr(each.position, each.count) + ")";
    return all;
  }
  auto look() const { return look_of(common::snapshot(x)); }

  replica me;
  common::text x;
  text_history history;
  detail::marked_editor editor{text_unit::characters, &history};
};

TEST_CASE("new text gets the marks around it, and those of what it replaces") {
  person ann(1, "see teh plan now");
  SECTION("a corrected word keeps its comment") {
    ann.mark(4, 3, "comment"), ann.type(4, 3, "the");
    CHECK(ann.shown() == "comment(the)");
  }
  SECTION("the first word of a bold phrase stays bold") {
    ann.mark(4, 8, "bold"), ann.type(4, 3, "our");
    CHECK(ann.shown() == "bold(our plan)");
  }
  SECTION("a link whose end was erased does not grow") {
    ann.mark(4, 8, "link"), ann.type(11, 1, ""), ann.type(11, 0, " and more");
    CHECK(ann.shown() == "link(teh pla)");
  }
  SECTION("an edit can name its marks") {
    const std::vector<marked_span> named{{.name = "link", .value = "/x"}};
    ann.mark(4, 8, "bold"), ann.editor.replace(ann.x, ann.me, 8, 0, "new ", &named);
    CHECK(ann.shown() == "bold(teh )link/x(new )bold(plan)");
  }
}

TEST_CASE("alone, undo and redo lead through all earlier characters and marks") {
  for (const std::uint64_t seed : testing::scaled_seeds(1000)) {
    CAPTURE(seed);
    choices draw(seed);
    person ann(1);
    std::vector looks{ann.look()};
    std::size_t now = 0;
    for (int round = 0; round < 40; ++round) {
      if (const bool redo = draw.one_in(3); draw.one_in(3)) {
        REQUIRE((redo ? ann.history.can_redo() : ann.history.can_undo()) ==
                (now != (redo ? looks.size() - 1 : 0)));
        if (redo ? ann.history.can_redo() : ann.history.can_undo()) redo ? ++now : --now;
        ann.revert(redo);
        REQUIRE(ann.look() == looks[now]);
        continue;
      }
      const auto before = ann.x.fingerprint();
      for (std::size_t left = 1 + draw.below(3); left != 0; --left) ann.change_at_random(draw);
      ann.history.end_step();
      if (ann.x.fingerprint() != before) looks.resize(++now), looks.push_back(ann.look());
    }
  }
}

TEST_CASE("undo leaves the marks that others have written since") {
  person ann(2, "read the new plan");
  const std::uint64_t id_of_bob = GENERATE(1U, 3U);  // ids decide between equal ranks
  ann.mark(5, 12, "link", "/first");
  const auto bob_does = [&](const auto& act) {
    person bob(id_of_bob, ann);
    act(bob), ann.x.merge(bob.x), ann.revert();
  };
  SECTION("a link within her own") {
    bob_does([](person& bob) { bob.mark(13, 4, "link", "/bob"); });
    CHECK(ann.shown() == "link/bob(plan)");
  }
  SECTION("a link where she has removed one") {
    ann.unmark(0, 17, "link");
    bob_does([](person& bob) { bob.mark(13, 4, "link", "/bob"); });
    CHECK(ann.shown() == "link/first(the new )link/bob(plan)");
  }
  SECTION("the removal of the link by which she has replaced another") {
    ann.mark(5, 12, "link", "/second");
    bob_does([](person& bob) { bob.unmark(0, 17, "link"); });
    CHECK(ann.shown().empty());
  }
}

TEST_CASE("a step with marks cannot be undone for its characters alone") {
  person ann(1, "fox");
  ann.x.update(&text_fields::marks, [&](marks& all) {
    ann.history.mark(all, ann.me, ann.x->text, {0, 3, "a"});
  });
  CHECK_THROWS_AS(ann.x.update(&text_fields::text, [&](text& body) { ann.history.undo(body, ann.me); }),
                  std::logic_error);
  ann.revert();
  CHECK(common::snapshot(ann.x) == text_snapshot{"fox"});
}

TEST_CASE("an index of marks follows an erasure that arrives after its undo") {
  person ann(1, "abcd");
  ann.mark(0, 4, "link");
  person bob(2, ann);
  bob.type(2, 0, "XYZ"), bob.type(5, 2, "");
  ann.type(1, 3, "");
  std::optional<common::text> undo;
  const auto act = [&](common::text&) { ann.revert(); };
  REQUIRE_FALSE(detail::journal_of<common::text>(ann.x, undo, true, {}).run(act));
  bob.x.merge(undo.value());
  detail::mark_index index(text_unit::characters);
  index.catch_up(bob.x->text, &bob.x->marks);
  bob.x.update(&text_fields::text,
               [&](text& body) { index.follow(body, [&] { return body.apply(ann.x->text); }); });
  CHECK(bob.shown() == "link(abcd)");
  CHECK(index.spans(0, bob.x->text.size()) == bob.x->marks.spans(bob.x->text));
}

TEST_CASE("an index of marks follows edits and undos that arrive in any order, and names what has changed") {
  for (const std::uint64_t seed : testing::scaled_seeds(500)) {
    CAPTURE(seed);
    choices draw(seed);
    std::array<person, 2> writers{person(1, "0123456789"), person(2)};
    std::vector<common::text> underway{writers[0].x};
    common::text x;
    detail::mark_index index(text_unit::characters);
    formats shown;  // the test refreshes only the ranges that the index reports
    for (int round = 0; round < 150; ++round) {
      person& one = writers.at(draw.below(2));
      std::optional<common::text> delta;
      const auto act = [&](common::text&) {
        draw.one_in(3) ? one.revert(draw.one_in(3)) : (one.change_at_random(draw), one.history.end_step());
        if (draw.one_in(20)) one.x.collect();
      };
      REQUIRE_FALSE(detail::journal_of<common::text>(one.x, delta, true, {}).run(act));
      for (cursor at; delta && !at.end;) underway.push_back(delta->part(at, draw.one_in(4) ? 0 : 1000));
      if (draw.one_in(4)) writers.at(draw.below(2)).x.merge(one.x);

      while (!underway.empty() && !draw.one_in(3)) {
        const auto next =
            underway.begin() + (seed % 2 == 0 ? 0 : static_cast<std::ptrdiff_t>(draw.below(underway.size())));
        std::vector<text_edit> steps;
        x.update(&text_fields::text,
                 [&](text& body) { steps = index.follow(body, [&] { return body.apply((*next)->text); }); });
        x.update(&text_fields::marks, [&](marks& all) { all.merge((*next)->marks); });
        underway.erase(next);
        index.catch_up(x->text, &x->marks);
        REQUIRE(index.spans(0, x->text.size()) == x->marks.spans(x->text));

        const formats::value_type stale{{"stale", ""}};
        for (const text_edit& each : steps) {
          const auto at = shown.begin() + static_cast<std::ptrdiff_t>(each.position);
          shown.insert(shown.erase(at, at + static_cast<std::ptrdiff_t>(each.removed)),
                       detail::count_characters(each.inserted).value(), stale);
        }
        for (const auto& [from, to] : index.take_changed()) {
          for (std::size_t i = from; i < to; ++i) shown.at(i) = stale;
        }
        for (std::size_t i = 0; i < shown.size(); ++i) {
          if (shown[i] == stale) shown[i] = formats_of(index.spans(i, i + 1), shown.size())[i];
        }
        REQUIRE(shown == formats_of(x->marks.spans(x->text), x->text.size()));
      }
    }
  }
}

TEST_CASE("an index stays right after more steps, and with more changed ranges, than it keeps") {
  const std::size_t words = GENERATE(100U, 300U);  // beyond the ranges; also beyond the steps
  person ann(1, std::string(4 * words, 'x'));
  common::text x = ann.x;
  for (std::size_t i = 0; i < words; ++i) ann.mark(4 * i, 2, "link");
  detail::mark_index index(text_unit::characters);
  x.merge(ann.x), index.catch_up(x->text, &x->marks);
  const auto changed = index.take_changed();
  CHECK(changed.size() <= 64);
  for (const marked_span& each : x->marks.spans(x->text)) {
    CHECK(std::ranges::any_of(changed, [&](const auto& range) {
      return range.first <= each.position && each.position + each.count <= range.second;
    }));
  }

  for (std::size_t i = words; i-- != 0;) ann.type(4 * i + 1, 0, "-");
  x.update(&text_fields::text, [&](text& body) {
    CHECK(index.follow(body, [&] { return body.apply(ann.x->text); }).size() == words);
  });
  index.catch_up(x->text, &x->marks);
  CHECK(index.spans(0, x->text.size()) == ann.x->marks.spans(ann.x->text));
}

TEST_CASE("restore leads to any version, and the parts of a difference give both") {
  for (const std::uint64_t seed : testing::scaled_seeds(500)) {
    CAPTURE(seed);
    choices draw(seed);
    person ann(1, "one two\nthree four\nfive");
    std::vector<text_snapshot> versions;
    while (versions.size() < 8) {
      for (std::size_t left = draw.below(8); left != 0; --left) ann.change_at_random(draw);
      versions.push_back(common::snapshot(ann.x));
    }
    const text_snapshot &before = versions.back(), &after = draw.of(versions);
    const auto old = look_of(before), fresh = look_of(after);
    std::pair<std::string, formats> old_again, fresh_again;
    for (const auto& [change, content] : common::difference(before, after)) {
      const auto [value, marks] = look_of(content);
      for (const auto& each : marks) {
        if (change != text_change::removed) fresh_again.second.push_back(each);
        if (change == text_change::added) continue;
        old_again.second.push_back(old.second.at(old_again.second.size()));
        REQUIRE((old_again.second.back() != each) == (change == text_change::formatted));
      }
      if (change != text_change::added) old_again.first += value;
      if (change != text_change::removed) fresh_again.first += value;
    }
    REQUIRE((old_again == old && fresh_again == fresh));

    common::text other = ann.x;
    other.merge(common::restore(ann.x, ann.me, after));
    REQUIRE((ann.look() == fresh && other == ann.x));
    REQUIRE(common::restore(ann.x, ann.me, after).is_bottom());
  }
}

TEST_CASE("restore writes only the words that differ, and keeps concurrent typing") {
  const std::size_t lines = 2000, every = GENERATE(200U, 1U);
  std::string start;
  for (std::size_t i = 0; i < lines; ++i) start += fmt::format("line {:04} is old\n", i);
  person ann(1, start);
  ann.mark(0, 4, "bold");
  const text_snapshot version = common::snapshot(ann.x);
  for (std::size_t i = 0; i < lines; i += every) ann.type(17 * i + 13, 3, "new");
  ann.unmark(0, 4, "bold");
  person bob(2, ann);
  bob.type(17 * 1000 + 9, 0, "!");
  const common::text delta = common::restore(ann.x, ann.me, version);
  bob.x.merge(delta);
  CHECK(bob.x->text.str() == start.insert(17 * 1000 + 9, "!"));
  CHECK(bob.shown() == "bold(line)");
  if (every != 1) CHECK(wire::encode(delta).size() < 2000);
  CHECK(wire::decode<text_snapshot>(wire::encode(version)) == version);
}

TEST_CASE("a version that no text can have is refused") {
  const auto wrong = GENERATE(text_snapshot{"\xff"}, text_snapshot{"é", {{0, 2, "bold"}}},
                              text_snapshot{"ab", {{1, std::size_t(-1), "bold"}}},
                              text_snapshot{"abc", {{0, 2, "link", "/a"}, {1, 2, "link", "/b"}}});
  person ann(1, "fox");
  const common::text before = ann.x;
  CHECK_THROWS_AS(common::restore(ann.x, ann.me, wrong), std::invalid_argument);
  CHECK_THROWS_AS(common::difference({}, wrong), std::invalid_argument);
  CHECK(ann.x == before);
}

}  // namespace marked_editor_test
