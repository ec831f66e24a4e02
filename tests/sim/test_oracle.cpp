// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <cstdint>
#include <stdexcept>
#include <string>

#include <hearsay/sim.hpp>

#include "tests/catch.hpp"
#include "tests/effort.hpp"
#include "tests/seeds.hpp"
#include "tests/sim/oracle_objects.hpp"

namespace oracle_test {

TEST_CASE("every state in a storm is the join of whole updates, and no update is lost", "[oracle]") {
  constexpr std::size_t most_failures = 50;
  sim::oracle oracle;
  add_objects(oracle);
  add_values(oracle);
  std::size_t failures = 0;
  for (const std::uint64_t seed : testing::seeds(testing::scaled(200U), 20'000)) {
    try {
      oracle.run(seed);
    } catch (const sim::violation& failure) {
      if (++failures <= most_failures) FAIL_CHECK(failure.what() << "\nreplay: " << sim::replay(seed));
    }
  }
  const sim::oracle_counts& all = oracle.totals();
  fmt::print(
      "{} storms, {} failed: {} updates, {} cut updates, {} updates of two objects, {} crashes, {} busy "
      "objects, "
      "{} erases, {} corrected clocks, {} checked states, {} storms with an excuse\n"
      "{} storms with absences, {} stops, {} restores, {} tidied states, {} storms with NATs, {} moves, {} "
      "fragments\n",
      all.storms, failures, all.updates, all.cut_updates, all.pairs, all.crashes, all.busy_objects,
      all.erases, all.corrected_clocks, all.states, all.excused, all.storms_with_absences, all.stops,
      all.restores, all.tidyings, all.storms_with_nats, all.moves, all.fragments);
  CHECK(failures == 0);
  if (all.storms < 40) return;  // a replay, or a low effort
  CHECK(all.cut_updates > 0);
  CHECK(all.pairs > 0);
  CHECK(all.excused < all.storms / (all.storms < 200 ? 5 : 10));  // the share varies in a small sample
  CHECK(all.busy_objects > 0);
  CHECK(all.crashes > 0);
  CHECK(all.erases > 0);
  CHECK(all.corrected_clocks > 0);
  CHECK(all.storms_with_absences > all.storms / 3);
  CHECK(all.stops > 0);
  CHECK(all.restores > 0);
  CHECK((all.tidyings > 0 || all.storms < 200));  // few storms have any
  CHECK(all.storms_with_nats > 0);
  CHECK(all.moves > 0);
  CHECK(all.fragments > 0);
}

TEST_CASE("the oracle finds a change that is missing from the delta", "[oracle]") {
  sim::oracle oracle;
  oracle.add<or_set<number>>("set", [](or_set<number>& set, replica& me, sim::choice& draw) {
    set.add(me, 5'000 + draw.key());
    return set.add(me, draw.key());
  });
  CHECK_THROWS_AS(oracle.run(1), sim::violation);
  CHECK_THROWS_AS(oracle.add<or_set<number>>("set", change_set), std::invalid_argument);
}

TEST_CASE("a hold keeps the mutexes that were locked at its mark", "[oracle]") {
  sim::mutex used, other;
  sim::hold busy;
  used.lock();
  busy.mark();
  used.unlock();
  busy.begin();
  CHECK_FALSE(used.try_lock());
  CHECK_THROWS_AS(used.lock(), sim::violation);
  REQUIRE(other.try_lock());
  other.unlock();
  busy.end();
  REQUIRE(used.try_lock());
  used.unlock();
}

}  // namespace oracle_test
