// SPDX-License-Identifier: BSL-1.0
#include <memory>

#include "tests/catch.hpp"
#include "tests/paths.hpp"
#include "tests/process/process.hpp"

using namespace testing;

TEST_CASE("during a rolling upgrade all nodes can write, and old nodes keep the new field", "[process]") {
  std::array<std::string, 3> places;
  for (auto& place : places) place = "tcp://127.0.0.1:" + std::to_string(free_port());
  std::array<std::unique_ptr<process>, 3> nodes;
  const auto start = [&](std::size_t i, const std::string& version) {
    const std::string program = testing::build_path("tests/process/" + version);
    nodes[i].reset();
    nodes[i] = std::make_unique<process>(
        std::vector<std::string>{program, places[i], places[(i + 1) % 3], places[(i + 2) % 3]});
    REQUIRE(nodes[i]->read_line() == "here");
  };
  int count = 0;
  const auto change = [&](std::size_t i, const std::string& order) {
    nodes[i]->write_line(order);
    ++count;
  };
  const auto all_have = [&](const std::string& owner, const std::array<std::string, 3>& emails) {
    for (std::size_t i = 0; i < 3; ++i) {
      CAPTURE(i);
      const std::string state = owner + " " + emails[i] + " " + std::to_string(count);
      CHECK(nodes[i]->ask("wait a " + state) == "yes " + state);
    }
  };
  for (std::size_t i = 0; i < 3; ++i) start(i, "upgraded_1");
  change(0, "owner a ann");
  all_have("ann", {"?", "?", "?"});

  start(0, "upgraded_2");
  all_have("ann", {"-", "?", "?"});
  change(0, "email a a@example.org");
  all_have("ann", {"a@example.org", "?", "?"});
  change(2, "owner a bob");  // written by an old program, which keeps the email
  all_have("bob", {"a@example.org", "?", "?"});

  start(1, "upgraded_2");
  change(2, "owner a cid");
  all_have("cid", {"a@example.org", "a@example.org", "?"});
  start(2, "upgraded_2");
  all_have("cid", {"a@example.org", "a@example.org", "a@example.org"});
}
