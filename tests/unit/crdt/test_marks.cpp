// SPDX-License-Identifier: BSL-1.0
#include <cstddef>
#include <cstdint>
#include <map>
#include <random>
#include <string>
#include <vector>

#include <hearsay/crdt.hpp>

#include "tests/catch.hpp"
#include "tests/seeds.hpp"
#include "tests/unit/crdt/crdt_test.hpp"

namespace marks_test {

using namespace hearsay;

struct article {
  text body;
  hearsay::marks marks;
};

/// A writer with a copy of an article. Bold grows, and all other marks do not.
struct writer {
  writer(std::uint64_t id, const char* body) : me(replica_id{id}) { type(0, body); }
  writer(std::uint64_t id, const writer& other) : me(replica_id{id}), x(other.x) {}

  void type(std::size_t position, const std::string& what, std::size_t replaced = 0) {
    x.update(&article::body, [&](text& body) { history.replace(body, me, position, replaced, what); });
    history.end_step();
  }
  void mark(std::size_t position, std::size_t count, const std::string& name, const std::string& value = "") {
    x.update(&article::marks, [&](marks& all) {
      all.add(me, x->body, {position, count, name, value, name == "bold"});
    });
  }
  void unmark(std::size_t position, std::size_t count, const std::string& name) {
    x.update(&article::marks, [&](marks& all) { all.remove(me, x->body, position, count, name); });
  }
  std::string shown() const {
    std::string all;
    for (const auto& each : x->marks.spans(x->body))
      all += each.name + each.value + "(" + x->body.substr(each.position, each.count) + ")";
    return all;
  }

  replica me;
  product<article> x;
  text_history history;
};

TEST_CASE("marks merge as in the examples of Peritext") {
  writer alice(1, "The fox jumped."), bob(2, alice);
  const auto merge_to = [&](const std::string& expected) {
    alice.x.merge(bob.x), bob.x.merge(alice.x);
    CHECK(alice.shown() == expected);
    CHECK(bob.shown() == expected);
  };
  SECTION("text that is inserted into a span concurrently has its mark") {
    alice.mark(0, 15, "bold"), bob.type(4, "brown ");
    merge_to("bold(The brown fox jumped.)");
  }
  SECTION("equal marks that overlap become one") {
    alice.mark(0, 7, "bold"), bob.mark(4, 11, "bold");
    merge_to("bold(The fox jumped.)");
  }
  SECTION("marks with different names overlap") {
    alice.mark(0, 7, "comment 1"), bob.mark(4, 11, "comment 2");
    merge_to("comment 1(The fox)comment 2(fox jumped.)");
  }
  SECTION("of two values, one counts where they overlap") {
    alice.mark(0, 7, "colour", " red"), bob.mark(4, 11, "colour", " blue");
    merge_to("colour red(The )colour blue(fox jumped.)");
  }
  SECTION("bold grows at its end only") {
    alice.mark(4, 10, "bold"), bob.type(14, " over"), bob.type(4, "quick ");
    merge_to("bold(fox jumped over)");
  }
  SECTION("a link does not grow, also where it was cut") {
    alice.mark(0, 15, "link"), alice.unmark(3, 5, "link");
    for (const std::size_t position : {15u, 8u, 3u, 0u}) bob.type(position, "+");
    merge_to("link(The)link(jumped.)");
  }
}

TEST_CASE("marks agree with a model in which each character has its own") {
  for (const std::uint64_t seed : testing::seeds(100, 100)) {
    CAPTURE(seed);
    std::mt19937_64 random(seed);
    const auto below = [&](std::size_t n) { return static_cast<std::size_t>(random() % n); };
    writer alice(1, "0123456789");
    using formats = std::vector<std::map<std::string, std::string>>;
    formats model(10);
    for (int step = 0; step < 60 && !model.empty(); ++step) {
      const std::size_t from = below(model.size()), count = 1 + below(model.size() - from), what = below(5);
      const std::string name = below(2) == 0 ? "bold" : "link", value = std::to_string(below(2));
      if (what == 0) {
        alice.type(from, "", 1), model.erase(model.begin() + static_cast<std::ptrdiff_t>(from));
      } else if (what == 1) {
        alice.x.collect();
      } else {
        what == 2 ? alice.unmark(from, count, name) : alice.mark(from, count, name, value);
        for (auto i = from; i < from + count; ++i)
          what == 2 ? void(model[i].erase(name)) : void(model[i][name] = value);
      }
      formats found(model.size());
      for (const auto& each : alice.x->marks.spans(alice.x->body)) {
        for (std::size_t i = 0; i < each.count; ++i) found.at(each.position + i)[each.name] = each.value;
      }
      REQUIRE(found == model);
    }
  }
}

TEST_CASE("marks leave nothing behind") {
  writer alice(1, "The fox jumped.");
  alice.mark(4, 3, "bold");
  SECTION("when they are removed") {
    alice.unmark(5, 1, "bold"), alice.unmark(4, 3, "bold");
    CHECK(alice.x->marks.empty());
  }
  SECTION("when a removal has lost its characters") {
    alice.mark(0, 15, "link"), alice.unmark(4, 3, "link"), alice.type(4, "", 3), alice.unmark(0, 12, "link");
    for (int i = 0; i < 6; ++i) alice.x.collect();
    CHECK(alice.x->marks.empty());
  }
  SECTION("when their text was erased long ago") {
    const text_anchor begin = alice.x->body.anchor(4, text_side::right);
    alice.type(3, "", 12);
    for (int i = 0; i < 11; ++i) alice.x.collect();  // six for the mark, and five more for its ends
    CHECK_FALSE(alice.x->body.position(begin));
    CHECK(alice.x->marks.empty());
  }
}

TEST_CASE("a removal that arrives before its mark stays") {
  writer alice(1, "The fox jumped."), bob(2, alice);
  alice.mark(0, 7, "bold");
  bob.x.merge(alice.x.update(&article::marks,
                             [&](marks& all) { all.remove(alice.me, alice.x->body, 3, 1, "bold"); }));
  bob.mark(14, 1, "bold");
  bob.x.collect();
  alice.x.merge(bob.x);
  CHECK(alice.shown() == "bold(The)bold(fox)bold(.)");
}

TEST_CASE("a mark returns with its text") {
  writer alice(1, "The fox jumped.");
  alice.mark(3, 4, "link");
  alice.type(3, "", 1);
  for (int i = 0; i < 20; ++i) alice.x.collect();  // it begins at an old tombstone
  alice.type(2, "", 8);
  alice.x.collect();
  CHECK(alice.shown().empty());
  alice.x.update(&article::body, [&](text& body) { alice.history.undo(body, alice.me); });
  for (int i = 0; i < 20; ++i) alice.x.collect();
  CHECK(alice.shown() == "link(fox)");
}

TEST_CASE("a record in a map keeps the tombstone at which a mark ends") {
  replica me;
  or_map<int, record<article>> all;
  all.update(me, 1, [&](auto& x) {
    x.update(me, &article::body, [&](text& body) { body.insert(me, 0, "fox."); });
    x.update(me, &article::marks, [&](marks& of) {
      of.add(me, x.get(&article::body), {0, 3, "bold", "", true});
    });
    x.update(me, &article::body, [&](text& body) { body.erase(me, 3, 1); });
  });
  for (int i = 0; i < 20; ++i) all.collect();
  const auto& x = *all.get(1);
  CHECK(x.get(&article::marks).spans(x.get(&article::body)) ==
        std::vector<marked_span>{{0, 3, "bold", "", true}});
}

TEST_CASE("a lexicographic pair removes old tombstones and marks, too") {
  writer alice(1, "fox");
  alice.mark(0, 3, "link");
  alice.type(0, "", 3);
  lexicographic<max_register<int>, product<article>> here, there;
  here.advance([&](auto& edition) { edition.raise(alice.me, 2); });
  there.merge(here.update([&](auto& x) { x.merge(alice.x); }));
  for (int i = 0; i < 11; ++i) there.merge(collect(here));
  CHECK(metrics_of(there.second()).dots == 0);
}

TEST_CASE("a mark beyond the text is refused") {
  writer alice(1, "fox");
  CHECK_THROWS_AS(alice.mark(2, 2, "bold"), std::out_of_range);
  CHECK_THROWS_AS(alice.unmark(2, std::size_t(-1), "bold"), std::out_of_range);
  CHECK(alice.x->marks.is_bottom());
}

TEST_CASE("after an undo, erasing a character changes the marks of no other one") {
  const bool grows = GENERATE(false, true);
  const std::size_t erased = GENERATE(Catch::Generators::range(0U, 10U)), undone_from = GENERATE(0U, 3U, 6U);
  CAPTURE(grows, erased, undone_from);
  hearsay::replica me;
  hearsay::text body;
  hearsay::marks all;
  hearsay::text_history history;
  body.insert(me, 0, "abcDEFghij");
  all.add(me, body, {.position = 3, .count = 3, .name = "bold", .grows = grows});
  history.erase(body, me, undone_from, 10 - undone_from);
  history.undo(body, me);
  body.erase(me, erased, 1);
  std::string capitals = body.str();
  std::erase_if(capitals, [](char each) { return each >= 'a'; });
  const auto spans = all.spans(body);
  REQUIRE(spans.size() == 1);
  CHECK(body.substr(spans[0].position, spans[0].count) == capitals);
}

struct marked_page {
  hearsay::text body;
  hearsay::marks marks;
};

TEMPLATE_TEST_CASE("new text gets the same marks beside old tombstones as beside new ones", "",
                   hearsay::product<marked_page>, hearsay::record<marked_page>) {
  const auto seed = GENERATE(Catch::Generators::range(1U, 101U));
  CAPTURE(seed);
  crdt_test::choices draw(seed);
  hearsay::replica me;
  TestType fresh;
  const auto edit = [&](TestType& page, const auto& change) { page.update(me, &marked_page::body, change); };
  const auto& body = [&]() -> auto& { return fresh.get(&marked_page::body); };
  for (int i = 0; i < 3; ++i)
    edit(fresh, [&](auto& text) { text.insert(me, draw.below(text.size() + 1), "abcd"); });
  for (int i = 0; i < 2; ++i) {
    const hearsay::marked_span span{static_cast<std::size_t>(draw.below(9)),
                                    static_cast<std::size_t>(1 + draw.below(3)), std::to_string(i), "",
                                    draw.one_in(2)};
    fresh.update(me, &marked_page::marks, [&](auto& marks) { marks.add(me, body(), span); });
  }
  const std::size_t at = draw.below(8);
  edit(fresh, [&](auto& text) { text.erase(me, at, 1 + draw.below(5)); });
  auto old = hearsay::wire::decode<TestType>(hearsay::wire::encode(fresh));
  for (unsigned calls = 0; calls < seed % 4; ++calls) hearsay::collect(old);
  for (TestType* const page : {&fresh, &old}) edit(*page, [&](auto& text) { text.insert(me, at, "new"); });
  CHECK(old.get(&marked_page::body).str() == body().str());
  CHECK(old.get(&marked_page::marks).spans(old.get(&marked_page::body)) ==
        fresh.get(&marked_page::marks).spans(body()));
}

}  // namespace marks_test

TEST_CASE("marks: a link does not grow at its beginning after its text was saved and loaded") {
  hearsay::replica me;
  hearsay::text body;
  hearsay::marks all;
  body.insert(me, 0, "See the old manual.");
  all.add(me, body, {.position = 8, .count = 10, .name = "link"});
  body.erase(me, 8, 4);
  body = hearsay::wire::decode<hearsay::text>(hearsay::wire::encode(body));
  body.insert(me, 8, "index of the ");
  const auto link = all.spans(body).at(0);
  CHECK(body.substr(link.position, link.count) == "manual");
}
