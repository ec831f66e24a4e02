// SPDX-License-Identifier: BSL-1.0
//
// Every type within two containers, beside plain ones. tests/types does the same for each type alone.
#include <string>
#include <tuple>

#include <hearsay/laws.hpp>
#include <hearsay/laws/document.hpp>

#include "tests/catch.hpp"
#include "tests/scaled_laws.hpp"

namespace nested_runs {

using namespace hearsay;

struct task {
  lww_field<int> created;
  or_counter votes;
  using crdt_required = required<&task::created>;
};
using causal_types = record<
    std::tuple<or_set<int>, rw_set<int>, counter_map<int>, or_counter, resettable_counter, mv_register<int>,
               lww_field<int>, ew_flag, dw_flag, text, marks, list<int>, document, named_fields>>;
using other_types = product<std::tuple<g_counter, pn_counter, bounded_counter, g_set<int>, two_phase_set<int>,
                                       lww_map<int, int>, lww_register<int>, min_register<int>, or_set<int>>>;

TEMPLATE_TEST_CASE("nested types equal plain containers", "[laws]", (or_map<int, causal_types>),
                   (or_map<int, list<record<task>>>), (list<tree<or_map<int, or_counter>>>),
                   (lexicographic<max_register<int>, other_types>)) {
  static_assert(laws::has_plain<TestType>);
  // Without `laws::check`, which would compile all other laws for these large types.
  const laws::history<TestType> none;
  const laws::options world = testing::scaled(laws::skewed_world());
  for (std::uint64_t seed = world.seed; seed < world.seed + testing::scaled(4U) * world.cases; ++seed) {
    auto choices = laws::source::random(seed);
    choices.verbose(true);
    if (seed % 2 == 0) choices.time().span = laws::time_span<TestType>;
    laws::trial<TestType> run(none, choices);
    laws::checks::long_run(run);
    const laws::failure failed = run.result().value_or(laws::failure());
    INFO(fmt::format("seed {}\n{}\n{}\n{}", seed, fmt::join(failed.where, "\n"), failed.left, failed.right));
    REQUIRE(failed.equation == std::string());
  }
}

}  // namespace nested_runs
