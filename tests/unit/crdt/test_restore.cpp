// SPDX-License-Identifier: BSL-1.0
//
// What a restore leaves of the concurrent edits of others.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <hearsay/common.hpp>

#include "tests/seeds.hpp"
#include "tests/unit/crdt/crdt_test.hpp"

namespace restore_test {

using namespace hearsay;
using crdt_test::choices;

struct writer {
  writer(std::uint64_t id, const std::string& start) : me(replica_id{id}) { type(0, start); }
  writer(std::uint64_t id, const writer& other) : me(replica_id{id}), x(other.x) {}

  void type(std::size_t at, const std::string& what) {
    x.update(&common::text_fields::text, [&](text& body) { body.insert(me, at, what); });
  }
  void restore(const std::string& version) {
    common::restore(x, me, {version});
    REQUIRE(value() == version);
  }
  std::string value() const { return x->text.str(); }

  replica me;
  common::text x;
};

/// A semicolon separates rows, and a comma cells.
std::string table(std::string_view rows) {
  std::string all = "\x11\x12\x13\x10";
  for (const char each : rows) {
    if (each == ',' || each == ';')
      all += each == ',' ? "\n\x16\x13\x10" : "\n\x16\x15\x12\x13\x10";
    else
      all += each;
  }
  return all + "\n\x16\x15\x14";
}

TEST_CASE("two people who restore one version erase the same of two equal passages") {
  // Each of them has also typed at one of the bars.
  const auto [now, version] = GENERATE(Catch::Generators::table<std::string, std::string>({
      {"|See| the |old brown fox brown fox in| the wood|", "See the old brown fox in the wood"},
      {"|one\n|two|\nnew line\nnew line\n|six|\nten|", "one\ntwo\nnew line\nsix\nten"},
      {"one|\nthe new line\nthe end|\n", "one\nthe end\n"},
      {"\x10one|\n\x10new\n\x10two|\n", "\x10one\n\x10two\n"},
      {"|一|二三四三四五|六|", "一二三四五六"},
      {table("|one|,a;new,row;new,row;|two,b|"), table("one,a;new,row;two,b")},
  }));
  std::string start;
  std::vector<std::size_t> bars;
  for (const char each : now)
    each == '|' ? bars.push_back(detail::count_characters(start).value()) : start.push_back(each);
  const writer first(1, start);
  for (const std::size_t hers : bars) {
    for (const std::size_t his : bars) {
      CAPTURE(now, hers, his);
      writer ann(2, first), bob(3, first);
      ann.type(hers, "+"), ann.restore(version);
      bob.type(his, "-"), bob.restore(version);
      ann.x.merge(bob.x);
      CHECK(ann.value() == version);
    }
  }
}

TEST_CASE("a restore erases whole rows and cells, so that typing stays in the cells that remain") {
  const auto [now, version,
              wanted] = GENERATE(Catch::Generators::table<std::string, std::string, std::string>({
      // Bob types a ! behind the x.
      {"a,b;new,row;x,d", "a,b;x,d", "a,b;x!,d"},
      {"new,row;x,d", "c,d", "c!,d"},
      {"a,b;x,y;new,row", "a,b;c,d", "a,b;c!,d"},
      {"a,new,x;c,new,d", "a,x;c,d", "a,x!;c,d"},
      {"w,x;c,d", "x,y;c,d", "x,y!;c,d"},
      {"1,Zoe,milk;2,Ann,tax;3,Bob,rent", "1,Ann,tax;2,Bob,rent", "1,Ann,tax!;2,Bob,rent"},
      {"1,Chairs;2,Send tax;3,Send fee", "1,Chairs;2,Book room;3,Send tax;4,Send fee",
       "1,Chairs;2,Book room;3,Send tax!;4,Send fee"},
      {"1,pay tax;2,pay fee;3,ask fee", "1,ask tax;2,pay tax;3,pay fee;4,ask fee",
       "1,ask tax;2,pay tax!;3,pay fee;4,ask fee"},
      {"Max,Chairperson of the board;Bob,-;Cid,-", "Max,-;Bob,Chairperson of the board;Cid,-",
       "Max!,-;Bob,Chairperson of the board;Cid,-"},
      {"Mon,Tue,Wed;Eve,Max,Bob", "Mon,Tue,Wed;Max,Bob,Cid", "Mon,Tue,Wed;Max,Bob!,Cid"},
      {"Max,Friday,5", "report,Max,Friday", "report,Max!,Friday"},
      {"x,d", "a,b;x,d", "a,b;x!,d"},
      {",;a x,b;,;c,d", "x,b;,;c,d", "x!,b;,;c,d"},
      {"no,no;yes,x;no,y;yes,x;no,y;sum,3", "yes,x;no,y;yes,x;no,y;sum,2", "yes,x!;no,y;yes,x;no,y;sum,2"},
  }));
  writer ann(1, table(now));
  writer bob(2, ann);
  bob.type(bob.value().find('x') + 1, "!");
  ann.restore(table(version));
  ann.x.merge(bob.x);
  // A word that replaces the x can go before his typing or behind it.
  std::string merged = ann.value();
  if (const auto at = merged.find('!'); merged.at(at + 1) > ' ') std::swap(merged[at], merged[at + 1]);
  CHECK(merged == table(wanted));
}

TEST_CASE("what is typed in a row that a restore erases stays between the other rows") {
  const std::string last = GENERATE("c,d", "changed,d");
  writer ann(1, table("a,b;x,y;" + last));
  writer bob(2, ann);
  bob.type(bob.value().find('x') + 1, "!");
  ann.restore(table("a,b;c,d"));
  ann.x.merge(bob.x);
  std::string wanted = table("a,b;c,d");
  CHECK(ann.value() == wanted.insert(wanted.find('\x15') + 1, "!"));
}

TEST_CASE("a restore keeps a paragraph, whatever tables or empty lines have come and gone around it") {
  const std::string lines = "\x10The paragraph\n\x10two\n\x10six\n";
  auto [now, version] = GENERATE_COPY(Catch::Generators::table<std::string, std::string>({
      {table("a,b") + lines, lines + table("a,b")},
      {table("a,b") + lines, lines + table("c")},
      {"\x10\n\x10The long paragraph\n\x10\n\x10two\n", "\x10The paragraph\n\x10\n\x10two\n"},
  }));
  writer ann(1, now);
  writer bob(2, ann);
  bob.type(now.find("graph"), "!");
  ann.restore(version);
  ann.x.merge(bob.x);
  CHECK(ann.value() == version.insert(version.find("graph"), "!"));
}

TEST_CASE("a restore leads from any markers to any others") {
  const std::vector<std::string> pieces{"\x10",
                                        "\n",
                                        "\x11",
                                        "\x12",
                                        "\x13",
                                        "\x14",
                                        "\x15",
                                        "\x16",
                                        "a",
                                        "b ",
                                        "é",
                                        "\x13\x10\n\x16",
                                        "\x12\x13\x16\x15",
                                        table("a,b;,")};
  for (const std::uint64_t seed : testing::scaled_seeds(3000)) {
    CAPTURE(seed);
    choices draw(seed);
    const auto any_text = [&] {
      std::string made;
      for (std::size_t left = draw.below(16); left != 0; --left) made += draw.of(pieces);
      return made;
    };
    writer(1, any_text()).restore(any_text());
  }
}

TEST_CASE("a restore compares tables that are nested too deeply as plain text") {
  constexpr std::size_t depth = 100'000;
  const auto nested = [](const std::string& word) {
    return std::string(depth, '\x13') + word + std::string(depth, '\x16');
  };
  writer(1, nested("new")).restore(nested("old"));
}

}  // namespace restore_test
