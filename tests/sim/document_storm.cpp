// SPDX-License-Identifier: BSL-1.0
#include <cstdint>

#include <hearsay/laws.hpp>
#include <hearsay/laws/document.hpp>
#include <hearsay/sim.hpp>

#include "tests/catch.hpp"
#include "tests/effort.hpp"
#include "tests/seeds.hpp"

namespace document_storm_test {

using namespace hearsay;

template <class T>
T random_change(T& state, replica& me, sim::choice& draw) {
  auto choices = laws::source::random(draw.below(1'000'000'000));
  choices.elements(8);
  return laws::mutate<T>::apply(state, me, choices);
}

// The listeners of the oracle follow a document by its patches.
TEST_CASE("documents and trees lose nothing in a storm", "[oracle]") {
  sim::oracle oracle({.most_changes = 30});
  oracle.add<document>("document", random_change<document>);
  oracle.add<tree<document>>("tree", random_change<tree<document>>);
  for (const std::uint64_t seed : testing::seeds(testing::scaled(16u), 5'000)) {
    INFO("replay: " << sim::replay(seed));
    CHECK_NOTHROW(oracle.run(seed));
  }
  // In these, a node removes an erased sum while an update erases its element.
  for (const std::uint64_t seed : {105u, 525u}) CHECK_NOTHROW(oracle.run(seed));
  CHECK(oracle.totals().updates > 0);
}

}  // namespace document_storm_test
