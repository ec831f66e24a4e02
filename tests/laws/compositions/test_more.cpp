// SPDX-License-Identifier: BSL-1.0
// Element and value types that are not in tests/types/types.hpp.
#include <cstdint>
#include <string>

#include <hearsay/laws.hpp>
#include <hearsay/laws/catch2.hpp>

#include "tests/scaled_laws.hpp"
#include "tests/unit/wire/versions.hpp"

using namespace hearsay;

/// Version 2 of a struct, with a field that version 3 appended.
template <>
struct hearsay::laws::alphabet<versions::v2::account> {
  static versions::v2::account draw(source& c) {
    const auto number = c.item<std::uint64_t>();
    auto text = c.item<std::string>();
    const std::uint64_t phone = c.flip() ? 7 : 0;
    return versions::as<versions::v2::account>(versions::v3::account{number, "ann", text, phone, {}});
  }
};

CHECK_SCALED_LAWS(or_set<std::uint64_t>);
CHECK_SCALED_LAWS(g_set<std::uint64_t>);
CHECK_SCALED_LAWS(two_phase_set<std::uint64_t>);
CHECK_SCALED_LAWS(max_register<std::string>);
CHECK_SCALED_LAWS(lww_register<versions::v2::account>);
CHECK_SCALED_LAWS(lww_map<std::string, versions::v2::account>);
CHECK_SCALED_LAWS(mv_register<versions::v2::account>);
CHECK_SCALED_LAWS(or_map<std::string, mv_register<versions::v2::account>>);

TEST_CASE("longer histories of a bounded counter", "[laws]") {
  const auto found =
      laws::check<bounded_counter>({.cases = testing::scaled(20'000u), .seed = 7, .steps = 40});
  CAPTURE(found.text());
  CHECK(found.holds());
}
