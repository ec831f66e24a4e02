// SPDX-License-Identifier: BSL-1.0
#include <array>
#include <cstdint>
#include <deque>
#include <map>
#include <numeric>
#include <sstream>
#include <string>
#include <vector>

#include "example.hpp"
#include "examples/rate_limiter/limiter.hpp"
#include "tests/catch.hpp"
#include "tests/process/process.hpp"

namespace rate_limiter_test {

const std::string executable = testing::example("rate_limiter");

TEST_CASE("processes keep a common limit") {
  std::array<std::string, 3> ports;
  for (std::string& each : ports) each = std::to_string(testing::free_port());
  std::deque<testing::program> running;
  for (std::size_t i = 0; i < 3; ++i)
    running.emplace_back(std::vector<std::string>{executable, ports[i], ports[(i + 1) % 3],
                                                  ports[(i + 2) % 3], "--windows", "4"});
  std::map<std::uint64_t, std::vector<std::uint64_t>> allowed;  // in each window, by the processes
  std::string all;
  for (testing::program& each : running) {
    CHECK(each.wait() == 0);
    all += each.text();
    std::istringstream lines(each.text());
    for (std::string line; std::getline(lines, line);) {
      std::uint64_t window = 0, count = 0;
      if (std::sscanf(line.c_str(), "window %lu: %lu of", &window, &count) == 2)
        allowed[window].push_back(count);
    }
  }
  INFO(all);
  std::size_t complete = 0;
  for (const auto& [window, counts] : allowed) {
    const std::uint64_t sum = std::accumulate(counts.begin(), counts.end(), std::uint64_t{0});
    CHECK(sum <= 2'000);
    complete += sum >= 1'990 ? 1 : 0;
  }
  CHECK(complete >= 1);
}

TEST_CASE("requests at one process get nearly the whole limit, and no burst gets more") {
  using namespace std::chrono_literals;
  const bool everywhere = GENERATE(false, true);
  std::deque<hearsay::node> nodes(1);
  while (nodes.size() < 3) nodes.emplace_back(hearsay::node_options{.seeds = {nodes[0].endpoint()}});
  std::deque<limiter> limiters;
  for (hearsay::node& each : nodes) limiters.emplace_back(each, nodes.size(), 30, 24h * 365 * 100);
  int allowed = 0;
  const auto ask = [&] {
    for (std::size_t i = 0; i < (everywhere ? 300 : 100); ++i)
      allowed += limiters[everywhere ? i % 3 : 0].allow("ada") ? 1 : 0;
    return allowed >= 28;
  };
  CHECK(nodes[0].wait_for(60s, ask));
  ask();
  CHECK(allowed <= 30);
}

TEST_CASE("a rate limiter needs a port") {
  testing::program limiter({executable});
  CHECK(limiter.wait() == 2);
  CHECK(limiter.text().find("usage") != std::string::npos);
}

}  // namespace rate_limiter_test
