// SPDX-License-Identifier: BSL-1.0
#include <cmath>

#include "tests/catch.hpp"
#include "transport/membership/logarithm.hpp"

namespace logarithm_test {

TEST_CASE("the logarithm agrees with that of the C library to 15 digits") {
  CHECK(hearsay::membership::logarithm(1) == 0);
  for (int i = -2000; i < 2000; ++i) {
    const double x = std::pow(1.02, i), expected = std::log(x);
    CAPTURE(x);
    REQUIRE(std::abs(hearsay::membership::logarithm(x) - expected) <= 1e-15 * (1 + std::abs(expected)));
  }
}

}  // namespace logarithm_test
