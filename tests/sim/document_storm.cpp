// SPDX-License-Identifier: BSL-1.0
#include <cstdint>

#include <hearsay/laws.hpp>
#include <hearsay/laws/document.hpp>
#include <hearsay/sim.hpp>

#include "tests/catch.hpp"
#include "tests/effort.hpp"
#include "tests/seeds.hpp"
#include "transport/sim/oracle_view.hpp"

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
  CHECK(oracle.totals().updates > 0);
}

TEST_CASE("the oracle lets a node remove an erased sum while an update erases its element", "[oracle]") {
  using state = sim::detail::state_of<document>;
  const auto object = sim::detail::subject_of<document>("document", random_change<document>);
  sim::detail::history past(object);
  const auto note = [&](document delta) { past.add({.delta = state::make(std::move(delta))}, {}); };
  replica me(replica_id{1});
  document written;
  note(written.set(me, "/rows", nlohmann::json::array({{{"title", "pie"}}})));
  note(written.set(me, "/rows/0/votes", as_counter()));
  note(written.increment(me, "/rows/0/votes", 5));
  note(written.erase(me, "/rows/0/votes"));
  const auto shown = state::make(written);
  REQUIRE(shown->absorb(*shown->removal_of_sums()));
  note(written.erase(me, "/rows/0"));  // the node lacks this update

  REQUIRE_FALSE(past.accept_tidying(*shown, 0, 0));
  CHECK_NOTHROW(sim::detail::view(past, 0, {}, "").check({shown, {}}, 0, 0));
}

}  // namespace document_storm_test
