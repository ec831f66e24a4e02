// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <functional>
#include <memory>
#include <numeric>
#include <sstream>

#include "tests/catch.hpp"
#include "tests/paths.hpp"
#include "tests/process/process.hpp"

using namespace std::chrono_literals;
using std::chrono::milliseconds;
using testing::process;

namespace {

constexpr std::size_t size = 12;

bool nightly() {
  const char* const set = std::getenv("HEARSAY_NIGHTLY");
  return set && std::string_view(set) == "1";
}

milliseconds now() {
  return std::chrono::floor<milliseconds>(std::chrono::steady_clock::now().time_since_epoch());
}

/// Runs commands of `ip` or another tool of iproute2, one per line, in the network namespace of a process.
/// Returns false if one fails.
bool ip(const std::string& process_id, const std::string& commands, const std::string& tool = "ip") {
  std::FILE* const shell = popen(("nsenter -t " + process_id + " -n " + tool + " -batch -").c_str(), "w");
  if (!shell) return false;
  std::fputs(commands.c_str(), shell);
  return pclose(shell) == 0;
}

const std::string peer_program = testing::build_path("tests/netns/netns_peer");

std::string address(std::size_t i) { return fmt::format("10.77.0.{}", i + 1); }

/// An event that a node reported about a member.
struct member_event {
  std::size_t from = 0;
  milliseconds at{};
  std::string what;
  std::size_t whom = 0;
  std::size_t alive = 0;  // the number of members that `from` sees alive
};

/// Nodes in separate network namespaces, each with a cable to one bridge. A second bridge is connected to
/// nothing. A namespace ends with its process, and its cable with it.
class network {
 public:
  explicit network(std::size_t nodes) : hub_({peer_program}), hub_id_(hub_.read_line()) {
    std::string build;
    for (const auto* bridge : {"one", "other"}) {
      build += fmt::format("link add {0} type bridge\nlink set {0} up\n", bridge);
    }
    if (hub_id_ == "the end" || !ip(hub_id_, build)) {
      std::puts("skipped: network namespaces and bridges need root, iproute2 and nsenter");
      std::fflush(stdout);
      std::_Exit(77);
    }
    for (std::size_t i = 0; i < nodes; ++i) {
      auto& node = *nodes_.emplace_back(
          new process({peer_program, fmt::format("{}", i), address(i), address(i == 0 ? 1 : 0)}));
      ids_.push_back(node.read_line());
      const bool plugged =
          ip(hub_id_, fmt::format("link add port{0} type veth peer name eth0 netns {1}\n"
                                  "link set port{0} master one up\n",
                                  i, ids_[i])) &&
          ip(ids_[i],
             fmt::format("address add {}/24 dev eth0\nlink set eth0 up\nlink set lo up\n", address(i)));
      REQUIRE(plugged);
    }
    for (auto& each : nodes_) each->write_line("go");
    seen_.resize(nodes);
    REQUIRE(within(30s, [&] { return all_see(nodes); }));
  }

  /// From now on all sends from one node to these fail at once.
  void block(std::size_t from, const std::vector<std::size_t>& to) {
    std::string routes;
    for (const auto each : to) routes += fmt::format("route add blackhole {}/32\n", address(each));
    REQUIRE(ip(ids_[from], routes));
  }
  /// Moves nodes to a bridge. Frames between the two bridges are lost without an error.
  void move(const std::vector<std::size_t>& which, const std::string& bridge) {
    std::string plugs;
    for (const auto each : which) plugs += fmt::format("link set port{} master {}\n", each, bridge);
    REQUIRE(ip(hub_id_, plugs));
  }

  /// Limits the traffic from and to a node. Returns false if this kernel cannot do that.
  bool slow_down(std::size_t node, const std::string& rate) {
    const auto limit = [&](const std::string& device) {
      return fmt::format("qdisc add dev {} root tbf rate {} burst 16kbit latency 400ms\n", device, rate);
    };
    return ip(hub_id_, limit(fmt::format("port{}", node)), "tc") && ip(ids_[node], limit("eth0"), "tc");
  }
  /// Makes a node add elements to a set that all nodes share.
  void add(std::size_t node, std::size_t count) { nodes_[node]->write_line(fmt::format("{}", count)); }

  /// Collects events for `span`, or until `holds` returns true. Returns whether it did.
  bool within(
      milliseconds span, const std::function<bool()>& holds = [] { return false; }) {
    const auto end = now() + span;
    while (!holds()) {
      if (now() > end) return false;
      for (std::size_t i = 0; i < nodes_.size(); ++i) {
        for (;;) {
          const std::string line = nodes_[i]->read_line(1ms);
          REQUIRE(line != "the end");
          if (line == "silence") break;
          std::istringstream parts(line);
          std::int64_t at = 0;
          member_event event;
          event.from = i;
          parts >> at >> event.what >> event.whom >> event.alive;
          event.at = milliseconds(at);
          seen_[i] = event.alive;
          events.push_back(std::move(event));
        }
      }
    }
    return true;
  }

  /// True if a node does not consider itself slow.
  bool healthy(std::size_t node) const {
    const auto last = std::find_if(events.rbegin(), events.rend(), [&](const member_event& each) {
      return each.from == node && each.what == "health";
    });
    return last != events.rend() && last->whom == 0;
  }
  bool all_see(std::size_t alive) const {
    return std::ranges::all_of(seen_, [&](std::size_t each) { return each == alive; });
  }
  std::string text() const {
    std::string all;
    for (const auto& [from, at, what, whom, alive] : events) {
      if (what == "holds") continue;  // thousands of them would hide the rest
      all += fmt::format("{} ms: node {} reports {} {}, and sees {} alive\n",
                         (at - events.front().at).count(), from, whom, what, alive);
    }
    return all;
  }

  std::vector<member_event> events;

 private:
  process hub_;
  std::string hub_id_;
  std::vector<std::unique_ptr<process>> nodes_;
  std::vector<std::string> ids_;
  std::vector<std::size_t> seen_;  // how many members each node sees alive
};

std::vector<std::size_t> all_but(std::vector<std::size_t> some) {
  std::vector<std::size_t> rest;
  for (std::size_t i = 0; i < size; ++i) {
    if (std::ranges::find(some, i) == some.end()) rest.push_back(i);
  }
  return rest;
}

}  // namespace

TEST_CASE("a node with a single working link does not cause false deaths among others", "[netns]") {
  for (std::size_t seed = 1; seed <= (nightly() ? 5 : 1); ++seed) {
    std::mt19937 random(static_cast<std::mt19937::result_type>(seed));
    const std::size_t lonely = random() % size;
    const std::size_t friendly = (lonely + 1 + random() % (size - 1)) % size;
    network all(size);
    const auto others = all_but({lonely, friendly});
    all.block(lonely, others);
    for (const auto each : others) all.block(each, {lonely});
    all.events.clear();
    all.within(nightly() ? 120s : 10s);
    const auto count = [&](std::string_view what, bool of_lonely) {
      return std::ranges::count_if(all.events, [&](const member_event& each) {
        return each.what == what && (each.from == lonely || each.whom == lonely) == of_lonely;
      });
    };
    fmt::print("seed {}: {} reaches only {}; healthy nodes suspected each other {}, declared dead {} times; ",
               seed, lonely, friendly, count("suspected", false), count("died", false));
    fmt::print("with {} involved, {} and {} times\n", lonely, count("suspected", true), count("died", true));
    INFO("seed " << seed << "\n" << all.text());
    CHECK(count("died", false) == 0);
  }
}

// tests/unit/membership checks how soon this and the next case happen, in virtual time.
TEST_CASE("after a partition heals, its halves see each other", "[netns]") {
  network all(size);
  std::vector<std::size_t> half(size / 2);
  std::iota(half.begin(), half.end(), size / 2);
  all.move(half, "other");
  if (nightly()) all.within(60s);
  INFO(all.text());
  REQUIRE(all.within(30s, [&] { return all.all_see(size / 2); }));
  all.events.clear();
  all.move(half, "one");
  const bool whole = all.within(60s, [&] { return all.all_see(size); });
  INFO(all.text());
  CHECK(whole);
}

TEST_CASE("a peer to which sending fails becomes suspect", "[netns]") {
  network all(2);
  REQUIRE(all.within(30s, [&] { return all.healthy(0); }));
  all.events.clear();
  all.block(0, {1});
  const bool suspected = all.within(10s, [&] {
    return std::ranges::any_of(all.events, [](const member_event& each) {
      return each.from == 0 && each.whom == 1 && each.what == "suspected";
    });
  });
  INFO(all.text());
  CHECK(suspected);
}

TEST_CASE("a large set reaches a node over a slow link, and nobody is declared dead meanwhile", "[netns]") {
  constexpr std::size_t numbers = 100'000;
  network all(3);
  if (!all.slow_down(2, "1mbit")) {
    REPORT_SKIP("this kernel has no tbf");
    return;
  }
  all.events.clear();
  const auto begin = now();
  all.add(0, numbers);
  const bool arrived = all.within(60s, [&] {
    return std::ranges::any_of(all.events, [](const member_event& each) {
      return each.from == 2 && each.what == "holds" && each.whom == numbers;
    });
  });
  fmt::print("{} numbers over 1 Mbit/s took {} ms\n", numbers, (now() - begin).count());
  INFO(all.text());
  CHECK(arrived);
  CHECK(std::ranges::none_of(all.events, [](const member_event& each) { return each.what == "died"; }));
}
