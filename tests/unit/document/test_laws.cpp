// SPDX-License-Identifier: BSL-1.0
#include <cstdint>

#include <hearsay/laws.hpp>
#include <hearsay/laws/document.hpp>

#include "tests/catch.hpp"
#include "tests/scaled_laws.hpp"
#include "tests/seeds.hpp"

namespace document_laws_test {

using namespace hearsay;

TEST_CASE("the laws hold for a tree of documents") {
  static const auto found = laws::check<tree<document>>(testing::scaled(laws::random_world()));
  laws::sections(found);
}

TEST_CASE("the laws hold for a map of documents") {
  static const auto found =
      laws::check<or_map<std::uint64_t, document>>(testing::scaled(laws::random_world()));
  laws::sections(found);
}

TEST_CASE("an edit that has overtaken its list shows when the receiver creates the same list") {
  replica ann(replica_id{1}), bob(replica_id{2});
  document hers, his;
  const auto list = nlohmann::json::array({as_text()});
  const document creation = hers.set(ann, "/a", list);
  his.merge(hers.splice(ann, "/a/0", 0, 0, "y"));
  CHECK(his.get().dump() == "{}");
  hers.merge(his.set(bob, "/a", list));
  CHECK(his.get().dump() == R"({"a":["y"]})");
  his.merge(creation);
  for (const document& each : {hers, his}) CHECK(each.get().dump() == R"({"a":["y"]})");
}

TEST_CASE("a plain copy follows the patches of deltas, states and parts in any order") {
  for (const std::uint64_t seed : testing::scaled_seeds(100)) {
    CAPTURE(seed);
    auto choices = laws::source::random(seed);
    choices.elements(4);
    std::vector<replica> writers;
    for (std::uint64_t i = 1; i <= 3; ++i) writers.emplace_back(replica_id{i});
    std::vector<document> states(3), sent(1);
    for (int step = 0; step < 150; ++step) {
      const auto who = choices.below(3), what = choices.below(8);
      document& x = states[who];
      if (what < 4) {
        sent.push_back(laws::mutate<document>::apply(x, writers[who], choices));
        continue;
      }
      document other = what == 4 ? states[choices.below(3)] : choices.one_of(sent);
      if (what == 5 && !other.is_bottom()) other = choices.one_of(split(other, 0));
      const nlohmann::json before = x.get();
      const nlohmann::json patch = x.apply(other);
      REQUIRE(before.patch(patch).dump() == x.get().dump());
    }
  }
}

}  // namespace document_laws_test
