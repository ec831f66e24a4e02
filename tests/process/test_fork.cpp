// SPDX-License-Identifier: BSL-1.0
#include "tests/catch.hpp"
#include "tests/folder.hpp"
#include "tests/paths.hpp"
#include "tests/process/process.hpp"

namespace fork_test {

TEST_CASE("a program with a node can fork", "[process]") {
  const std::string what = GENERATE("return", "exit", "destroy", "call", "system", "exec", "new node",
                                    "listener", "writers", "pairs", "stay", "twice", "sockets");
  CAPTURE(what);
  const testing::folder folder;
  testing::process forker({testing::build_path("tests/process/process_forker"), what, folder.path("data")});
  CHECK(forker.read_line() == "right");
  CHECK(forker.wait() == 0);
}

}  // namespace fork_test
