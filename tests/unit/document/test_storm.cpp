// SPDX-License-Identifier: BSL-1.0
#include <cstdint>

#include <hearsay/laws.hpp>
#include <hearsay/laws/document.hpp>
#include <hearsay/sim.hpp>

#include "tests/catch.hpp"
#include "tests/scaled_laws.hpp"

namespace document_storm_test {

using namespace hearsay;

template <class T>
T random_change(T& state, replica& me, sim::choice& draw) {
  auto choices = laws::source::random(draw.below(1'000'000'000));
  choices.elements(8);
  return laws::mutate<T>::apply(state, me, choices);
}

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
  for (std::uint64_t seed = 0; seed < testing::scaled(100u); ++seed) {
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

// The listeners of the oracle follow a document by its patches.
TEST_CASE("documents and trees lose nothing in a storm", "[oracle]") {
  sim::oracle oracle({.most_changes = 30});
  oracle.add<document>("document", random_change<document>);
  oracle.add<tree<document>>("tree", random_change<tree<document>>);
  for (const std::uint64_t seed : sim::seeds(testing::scaled(16u), 5'000)) {
    INFO("replay: " << sim::replay(seed));
    CHECK_NOTHROW(oracle.run(seed));
  }
  // In these, a node removes an erased sum while an update erases its element.
  for (const std::uint64_t seed : {105u, 525u}) CHECK_NOTHROW(oracle.run(seed));
  CHECK(oracle.totals().updates > 0);
}

}  // namespace document_storm_test
