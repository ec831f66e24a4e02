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
