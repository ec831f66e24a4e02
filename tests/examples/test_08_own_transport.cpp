// SPDX-License-Identifier: BSL-1.0
#include <string>

#include "example.hpp"
#include "tests/catch.hpp"
#include "tests/process/process.hpp"

namespace own_transport_test {

TEST_CASE("engines over UDP pass on a word whose writer was killed") {
  const std::string program = testing::example("08_own_transport");
  const auto port = [first = testing::free_port()](int i) { return std::to_string(first + i); };
  const std::string large(30'000, 'z');  // nearly half a datagram
  testing::process pear({program, "pear", port(1), port(0)});
  {
    const testing::process gone({program, large, port(0)});
    REQUIRE(pear.read_line() == "{pear, " + large + "}");
  }
  testing::process fig({program, "fig", port(2), port(1)});
  CHECK(pear.read_line() == "{fig, pear, " + large + "}");
  fig.read_line();  // with one of the two words
  CHECK(fig.read_line() == "{fig, pear, " + large + "}");
}

}  // namespace own_transport_test
