// SPDX-License-Identifier: BSL-1.0
#pragma once

#if defined(TEST_CASE)
// Catch2 is already included, perhaps as the amalgamated header.
#elif __has_include(<catch2/catch_test_macros.hpp>)
#include <catch2/catch_message.hpp>
#include <catch2/catch_test_macros.hpp>
#else
#include <catch2/catch.hpp>
#endif

#include <hearsay/laws/check.hpp>

namespace hearsay::laws {

/// Adds a section for each law to the running test case.
inline void sections(const report& found) {
  INFO(found.type << ": " << found.coverage());
  for (const auto& v : found.laws) {
    DYNAMIC_SECTION(v.law << (v.not_checked.empty() ? "" : " (not checked: " + v.not_checked + ")")) {
      INFO(v.statement);
      if (&v == &found.laws.front() && !found.warning().empty()) WARN(found.warning());
      if (v.broken) FAIL(found.explain(v));
      SUCCEED();
    }
  }
}

}  // namespace hearsay::laws

/// A Catch2 test case (v2 or v3) that checks the laws of a type, with one section for each law:
///
///     HEARSAY_CHECK_LAWS(my::shopping_cart);
///
/// The search runs once for all sections. See `docs/guide/testing-types.md`.
#define HEARSAY_CHECK_LAWS(...)                                                         \
  TEST_CASE("laws of " #__VA_ARGS__, "[laws]") {                                        \
    static const ::hearsay::laws::report found = ::hearsay::laws::check<__VA_ARGS__>(); \
    ::hearsay::laws::sections(found);                                                   \
  }                                                                                     \
  static_assert(true)
