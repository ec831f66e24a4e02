// SPDX-License-Identifier: BSL-1.0
#include "example.hpp"
#include "tests/catch.hpp"
#include "tests/process/process.hpp"

namespace simulated_cluster_test {

const std::string executable = testing::example("04_simulated_cluster");

TEST_CASE("with any seed the branches become equal, and a second run prints the same") {
  for (const char* seed : {"1", "2", "3", "4", "5"}) {
    CAPTURE(seed);
    testing::program first({executable, seed}), second({executable, seed});
    CHECK(first.wait() == 0);
    CHECK(second.wait() == 0);
    CHECK(first.text() == second.text());
    CHECK(first.text().find("the branches are equal") != std::string::npos);
  }
}

}  // namespace simulated_cluster_test
