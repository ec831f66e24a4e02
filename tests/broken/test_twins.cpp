// SPDX-License-Identifier: BSL-1.0

// For each law, the checker catches a data type that breaks it, with a history of a few steps.
#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>

#include "tests/broken/caught.hpp"
#include "tests/broken/twins.hpp"
#include "tests/laws/toy_set.hpp"
#include "tests/paths.hpp"

using toy::mistake;

TEST_CASE("total: a mutator that throws") { caught<twin::throwing_set>("total", 2); }

TEST_CASE("commutative: a register that breaks ties by order of arrival") {
  caught<twin::arrival_register>("commutative", 2);
}

TEST_CASE("associative: a set that keeps elements of both sides without comparing dots") {
  caught<toy::set<mistake::merge_ignores_dots>>("associative", 3);
}

TEST_CASE("idempotent: a counter whose merge adds") { caught<twin::adding_counter>("idempotent", 1); }

TEST_CASE("bottom: a default value that is not the identity of merge") {
  caught<twin::unanimous_flag>("bottom", 1);
}

TEST_CASE("alias: a merge that empties itself before it reads the other") {
  caught<toy::set<mistake::moves_before_reading>>("alias", 1);
}

TEST_CASE("inflation: a counter that goes up and down, merged by the larger total") {
  caught<twin::larger_total>("inflation", 1);
}

TEST_CASE("delta_mutation: a delta that contains the increment instead of the sum") {
  caught<twin::increment_as_delta>("delta_mutation", 2);
}

TEST_CASE("delta_mutation: a delta without the observed dots") {
  caught<toy::set<mistake::delta_forgets_observed>>("delta_mutation", 2);
}

TEST_CASE("delta_order: a context compacted over gaps") {
  caught<toy::set<mistake::compacts_over_gaps>>("delta_order", 2);
}

TEST_CASE("absorb: an absorb that returns no removals") {
  caught<toy::set<mistake::absorb_omits_removals>>("absorb", 2);
}

TEST_CASE("minimal_changes: an absorb that returns the whole delta") {
  caught<toy::set<mistake::absorb_returns_delta>>("minimal_changes", 1);
}

TEST_CASE("parts: parts without the dots of removed items") {
  caught<toy::set<mistake::parts_omit_removals>>("parts", 2);
}

TEST_CASE("parts: a walk that does not end") { caught<toy::set<mistake::parts_without_end>>("parts", 0); }

TEST_CASE("redundancy: parts that overlap") { caught<toy::set<mistake::parts_overlap>>("redundancy", 4); }

TEST_CASE("irreducible: parts of two dots") { caught<toy::set<mistake::parts_of_two>>("irreducible", 2); }

TEST_CASE("ranges: a range without its first place") {
  caught<toy::set<mistake::range_without_border>>("ranges", 1);
}

TEST_CASE("summaries: a summary of the elements only") {
  caught<toy::set<mistake::summary_of_elements>>("summaries", 2);
}

TEST_CASE("canonical_bytes: an encoding that depends on history") {
  caught<twin::unsorted_set>("canonical_bytes", 2);
}

TEST_CASE("round_trip: an encoding without the context") {
  caught<toy::set<mistake::saves_no_context>>("round_trip", 2);
}

TEST_CASE("strict_prefix: a load that accepts truncated bytes") {
  caught<toy::set<mistake::load_accepts_truncation>>("strict_prefix", 0);
}

TEST_CASE("unique_dots: a dot counter taken from the number of elements") {
  caught<toy::set<mistake::counter_from_size>>("unique_dots", 3);
}

TEST_CASE("model: a remove that leaves one of two concurrent adds") {
  caught<toy::set<mistake::removes_one_dot>>("model", 4);
}

TEST_CASE("reports: a mutator that forgets to report") { caught<twin::silent_score<false>>("reports", 1); }

TEST_CASE("reports: a merge that forgets to report") { caught<twin::silent_score<true>>("reports", 1); }

TEST_CASE("every law has a broken twin") {
  std::ifstream in(testing::source_path("tests/broken/test_twins.cpp"));
  const std::string text(std::istreambuf_iterator<char>(in), {});
  for (const auto& law : hearsay::laws::catalogue<toy::set<>>()) {
    CAPTURE(law.name);
    CHECK(text.find(">(\"" + std::string(law.name) + "\", ") != text.npos);
  }
}
