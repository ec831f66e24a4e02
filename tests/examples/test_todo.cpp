// SPDX-License-Identifier: BSL-1.0
#include <chrono>
#include <cstdlib>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <hearsay/node.hpp>

#include "example.hpp"
#include "tests/catch.hpp"
#include "tests/folder.hpp"
#include "tests/process/process.hpp"

namespace todo_test {

/// The program on one device.
struct device {
  explicit device(const std::string& with) : secret(with) {}

  /// Kills the last process, and returns the list that the next one shows.
  std::string start(const std::vector<std::string>& seeds = {}) {
    std::vector<std::string> command{"/usr/bin/env", "HEARSAY_SECRET=" + secret,
                                     "HEARSAY_LISTEN=tcp://127.0.0.1:*", testing::example("todo"),
                                     folder.path()};
    command.insert(command.end(), seeds.begin(), seeds.end());
    running.emplace(command);
    return answer();
  }
  std::string operator()(const std::string& line) { return running->write_line(line), answer(); }

  std::string answer() {
    std::string all;
    for (std::string line = running->read_line(); line != ">"; line = running->read_line()) {
      REQUIRE((line != "silence" && line != "the end"));
      all += line + '\n';
    }
    return all;
  }

  std::string secret;
  testing::folder folder;
  std::optional<testing::process> running;
};

TEST_CASE("two devices that were offline meet through a node that does not know their type") {
  const std::string secret = hearsay::key_pair().secret();
  hearsay::node hub({.name = "hub", .secret = secret});
  device laptop(secret), phone(secret);
  laptop.start({hub.endpoint()}), phone.start({hub.endpoint()});
  laptop("add home"), laptop("add garden"), laptop("in 1 milk");
  const std::string first = laptop("sync");
  CHECK(first == "  1 [ ] home\n  2   [ ] milk\n  3 [ ] garden\n");
  const auto shows = [](device& one, const std::set<std::string>& lists) {
    const auto end = std::chrono::steady_clock::now() + std::chrono::minutes(1);
    while (!lists.contains(one("sync")) && std::chrono::steady_clock::now() < end) {
    }
    return one("list");
  };
  REQUIRE(shows(phone, {first}) == first);

  hub.set_online(false);  // even without a seed, a device finds the members that its folder names
  CHECK(laptop.start() == first);
  CHECK(phone.start() == first);
  laptop("done 2"), laptop("move 1 3");
  phone("name 2 oat milk"), phone("move 3 1");
  CHECK(phone("move 1 2").find("into itself") != std::string::npos);

  hub.set_online(true);
  laptop.start({hub.endpoint()}), phone.start({hub.endpoint()});
  const std::string one_way = "  1 [ ] garden\n  2   [ ] home\n  3     [x] oat milk\n";
  const std::string other_way = "  1 [ ] home\n  2   [x] oat milk\n  3   [ ] garden\n";  // at equal times
  const std::string last = shows(laptop, {one_way, other_way});
  CHECK((last == one_way || last == other_way));
  CHECK(shows(phone, {last}) == last);
}

}  // namespace todo_test
