// SPDX-License-Identifier: BSL-1.0
#include <memory>

#include "tests/catch.hpp"
#include "tests/paths.hpp"
#include "tests/process/process.hpp"
#include "tests/unit/node/node_test.hpp"

using namespace testing;

namespace {

/// Three nodes, each in its own process and with the next one as its seed.
struct trio {
  std::array<std::string, 3> places;
  std::array<std::unique_ptr<process>, 3> nodes;
  std::array<std::string, 3> ids;

  explicit trio(bool tcp) {
    for (auto& place : places) {
      place = tcp ? "tcp://127.0.0.1:" + std::to_string(free_port()) : "ipc://" + socket_path();
    }
    for (std::size_t i = 0; i < 3; ++i) start(i);
  }
  ~trio() {
    nodes = {};
    for (const auto& place : places) {  // left by nodes that were killed
      if (place.starts_with("ipc://")) std::filesystem::remove(place.substr(6));
    }
  }

  void start(std::size_t i) {
    nodes[i] = std::make_unique<process>(std::vector<std::string>{
        testing::build_path("tests/process/process_peer"), places[i], places[(i + 1) % 3]});
    ids[i] = nodes[i]->read_line();
    REQUIRE(ids[i].starts_with("here "));
  }
  void all_reach(std::uint64_t count, std::vector<std::size_t> which = {0, 1, 2}) {
    for (const auto i : which) nodes[i]->write_line("reach " + std::to_string(count));
    for (const auto i : which) {
      CAPTURE(i);
      CHECK(nodes[i]->read_line() == "reached " + std::to_string(count));
    }
  }
};

}  // namespace

TEST_CASE("a killed node can be replaced by another at the same endpoint", "[process]") {
  const bool tcp = GENERATE(true, false);
  CAPTURE(tcp);
  trio trio(tcp);
  for (auto& node : trio.nodes) node->write_line("add 1");
  trio.all_reach(3);

  trio.nodes[1]->send_signal(SIGKILL);
  CHECK(trio.nodes[1]->wait() == 1000 + SIGKILL);
  trio.nodes[0]->write_line("add 10");
  trio.nodes[2]->write_line("add 100");
  trio.all_reach(113, {0, 2});

  const std::string before = trio.ids[1];
  trio.start(1);  // starts although the socket file of the killed node is still there
  CHECK(trio.ids[1] != before);
  trio.all_reach(113);
  trio.nodes[1]->write_line("add 1000");
  trio.all_reach(1113);

  for (auto& node : trio.nodes) {
    node->close_input();
    CHECK(node->wait() == 0);
  }
  if (!tcp) {
    for (const auto& place : trio.places) CHECK_FALSE(std::filesystem::exists(place.substr(6)));
  }
}

TEST_CASE("a paused node does not hold up the others, and catches up when it resumes", "[process]") {
  trio trio(true);
  for (auto& node : trio.nodes) node->write_line("add 1");
  trio.all_reach(3);

  trio.nodes[1]->send_signal(SIGSTOP);
  std::uint64_t total = 3;
  for (int i = 0; i < 20; ++i) {  // updates in both directions do not wait for the paused node
    trio.nodes[0]->write_line("add 1");
    trio.nodes[2]->write_line("add 1");
    total += 2;
    trio.all_reach(total, {0, 2});
  }
  trio.nodes[1]->write_line("add 1000");  // read after SIGCONT
  trio.nodes[1]->send_signal(SIGCONT);
  trio.all_reach(total + 1000);
}

TEST_CASE("an update right before a node closes reaches the others", "[process]") {
  trio trio(true);
  for (auto& node : trio.nodes) node->write_line("add 1");
  trio.all_reach(3);
  trio.nodes[0]->write_line("add 5");
  trio.nodes[0]->close_input();
  CHECK(trio.nodes[0]->wait() == 0);
  trio.all_reach(8, {1, 2});
}
