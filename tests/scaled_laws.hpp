// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <hearsay/laws.hpp>
#include <hearsay/laws/catch2.hpp>

#include "tests/effort.hpp"

namespace testing {

/// The same search with fewer random histories. An exhaustive one keeps its histories and tries fewer
/// operands.
inline hearsay::laws::options scaled(hearsay::laws::options world) {
  auto& count = world.exhaustive ? world.operands : world.cases;
  count = scaled(count);
  return world;
}

/// `hearsay::laws::check<T>()` with scaled searches.
template <class T>
hearsay::laws::report check_scaled() {
  const auto random = scaled(hearsay::laws::random_world());
  hearsay::laws::checker<T> checker;
  if (random.replay.empty()) checker.search(scaled(hearsay::laws::small_world()));
  checker.search(random);
  if (!random.replay.empty() || !checker.result().holds()) return checker.result();
  checker.search(hearsay::laws::large_world(random));
  checker.search(hearsay::laws::skewed_world(random));
  return checker.result();
}

}  // namespace testing

/// HEARSAY_CHECK_LAWS with scaled searches.
#define CHECK_SCALED_LAWS(...)                                        \
  TEST_CASE("laws of " #__VA_ARGS__, "[laws]") {                      \
    static const auto found = ::testing::check_scaled<__VA_ARGS__>(); \
    ::hearsay::laws::sections(found);                                 \
  }                                                                   \
  static_assert(true)
