// SPDX-License-Identifier: BSL-1.0
#include "example.hpp"
#include "tests/catch.hpp"
#include "tests/process/process.hpp"

namespace two_replicas_test {

const std::string executable = testing::example("01_two_replicas");

TEST_CASE("two replicas print their merged state") {
  testing::program example({executable});
  CHECK(example.wait() == 0);
  CHECK(example.text() ==
        "visits: 7\n"
        "fruit: {apple}\n"
        "phone: {carol: 555 0199}\n"
        "fruit: {apple, banana, damson}\n"
        "The replicas are equal.\n");
}

}  // namespace two_replicas_test
