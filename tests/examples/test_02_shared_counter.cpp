// SPDX-License-Identifier: BSL-1.0
#include <deque>
#include <set>
#include <string>
#include <vector>

#include "example.hpp"
#include "tests/catch.hpp"
#include "tests/process/process.hpp"

namespace shared_counter_test {

const std::string executable = testing::example("02_shared_counter");

namespace {

/// Different free ports.
std::vector<std::string> free_ports(std::size_t count) {
  std::set<std::string> found;
  while (found.size() < count) found.insert(std::to_string(testing::free_port()));
  return {found.begin(), found.end()};
}

}  // namespace

TEST_CASE("three processes share a counter") {
  const auto ports = free_ports(3);
  std::deque<testing::program> running;
  running.emplace_back(
      std::vector<std::string>{executable, ports[0], ports[1], ports[2], "--add", "10", "--until", "60"});
  running.emplace_back(
      std::vector<std::string>{executable, ports[1], ports[0], ports[2], "--add", "20", "--until", "60"});
  running.emplace_back(
      std::vector<std::string>{executable, ports[2], ports[0], ports[1], "--add", "30", "--until", "60"});
  for (std::size_t node = 0; node < running.size(); ++node) {
    const int code = running[node].wait();
    // On a busy machine the node may first report that its seeds do not answer yet.
    CAPTURE(running[node].text());
    CHECK(running[node].text().ends_with("tcp://127.0.0.1:" + ports[node] + ": counted to 60\n"));
    CHECK(code == 0);
  }
}

TEST_CASE("numbers from standard input are added to the counter") {
  const std::string command =
      "printf '5\\n\\nfive\\n' | '" + executable + "' " + std::to_string(testing::free_port());
  testing::program counter({"/bin/sh", "-c", command});
  CHECK(counter.wait() == 0);
  CHECK(counter.text() == "5\n6\n'five' is not a number\n");
}

TEST_CASE("a missing argument is reported") {
  testing::program counter({executable, "--add"});
  CHECK(counter.wait() == 2);
  CHECK(counter.text() == "--add needs a number\n");
}

}  // namespace shared_counter_test
