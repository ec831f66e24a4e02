// SPDX-License-Identifier: BSL-1.0
#include <bit>
#include <cstdint>
#include <random>

#include <hearsay/crdt/detail/int128.hpp>

#include "tests/catch.hpp"

namespace int128_test {

using namespace hearsay::detail;

TEST_CASE("decimal prints numbers beyond 64 bits") {
  CHECK(decimal(0) == "0");
  CHECK(decimal(-(int128{1} << 63)) == "-9223372036854775808");
  CHECK(decimal(int128{1} << 63) == "9223372036854775808");
  CHECK(decimal(-(int128{1} << 126) - 9) == "-85070591730234615865843651857942052873");
}

// Machines without the compiler's type test this one through the golden summaries and the counters.
#ifdef __SIZEOF_INT128__
TEMPLATE_TEST_CASE("two words compute what the compiler's integers of 128 bits do", "", int128, uint128) {
  using words = two_words<std::same_as<TestType, int128>>;
  std::mt19937_64 random(Catch::rngSeed());
  const auto half = [&]() -> std::uint64_t {  // often near a carry
    return random() % 2 == 0 ? random() : (std::uint64_t{1} << random() % 64) - random() % 3;
  };
  const auto agree = [](words found, auto expected) {
    return std::bit_cast<uint128>(found) == static_cast<uint128>(expected);
  };
  for (int i = 0; i < 20'000; ++i) {
    const uint128 a = uint128{half()} << 64 | half();
    const uint128 b = (i % 2 == 0 ? a >> 64 : uint128{half()}) << 64 | half();
    const auto x = std::bit_cast<words>(a), y = std::bit_cast<words>(b);
    const int bits = i % 128;
    const std::uint64_t small = half();
    CAPTURE(i);
    REQUIRE(agree(x + y, a + b));
    REQUIRE(agree(x - y, a - b));
    REQUIRE(agree(x * y, a * b));
    REQUIRE(agree(x | ~y, a | ~b));
    REQUIRE(agree(x << bits, a << bits));
    REQUIRE(agree(x >> bits, static_cast<TestType>(a) >> bits));
    REQUIRE(agree(small, small));
    REQUIRE(agree(static_cast<std::int64_t>(small), static_cast<std::int64_t>(small)));
    REQUIRE((x < y) == (static_cast<TestType>(a) < static_cast<TestType>(b)));
    REQUIRE(static_cast<double>(x >> bits) == static_cast<double>(static_cast<TestType>(a) >> bits));
    REQUIRE(static_cast<std::int64_t>(x) == static_cast<std::int64_t>(a));
  }
}
#endif

}  // namespace int128_test
