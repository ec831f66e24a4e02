// SPDX-License-Identifier: BSL-1.0
// Threads use nodes in random ways. Meant for the sanitizers; with HEARSAY_NIGHTLY=1 it takes an hour.
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <csignal>
#include <cstdint>
#include <cstdlib>
#include <fstream>
#include <memory>
#include <optional>
#include <random>
#include <shared_mutex>
#include <string>
#include <thread>
#include <vector>

#include <hearsay/crdt.hpp>

#include "tests/catch.hpp"
#include "tests/effort.hpp"
#include "tests/folder.hpp"
#include "tests/process/process.hpp"
#include "tests/unit/node/node_test.hpp"
#include "transport/sqlite/forks.hpp"

namespace random_use_test {

using namespace testing;
using names = hearsay::or_set<std::string>;

namespace {

constexpr std::size_t count = 3;

/// Nodes with disks that restart at the same address.
class restarting_nodes {
 public:
  restarting_nodes() {
    for (std::size_t i = 0; i < count; ++i) endpoints_[i] = "tcp://127.0.0.1:" + std::to_string(free_port());
    for (std::size_t i = 0; i < count; ++i) start(i);
  }
  /// Calls `use(node)` while the node cannot restart.
  auto with(std::size_t i, const auto& use) {
    const std::shared_lock running(places_[i].restarts);
    return use(*places_[i].node);
  }
  void restart(std::size_t i) {
    const std::unique_lock alone(places_[i].restarts);
    places_[i].subscriptions.clear();
    places_[i].node.reset();
    start(i);
  }
  void listen(std::size_t i, std::atomic<std::uint64_t>& calls) {
    const std::unique_lock alone(places_[i].restarts);
    auto& all = places_[i].subscriptions;
    if (all.size() > 10) all.clear();
    hearsay::node& node = *places_[i].node;
    all.push_back(node.open<hearsay::g_counter>("n").on_change(
        [&calls, names = node.open<names>("names")](const auto&) { calls += names.size() < 1000 ? 1 : 0; }));
  }

 private:
  struct place {
    std::shared_mutex restarts;
    std::optional<hearsay::node> node;
    std::vector<hearsay::subscription> subscriptions;
  };

  void start(std::size_t i) {
    auto options = quick_options({endpoints_.begin(), endpoints_.end()}, endpoints_[i]);
    options.data_dir = folder_.path(std::to_string(i));
    options.gossip.members.emplace().name = std::to_string(i);
    places_[i].node.emplace(options);
  }

  folder folder_;
  std::array<std::string, count> endpoints_;
  std::array<place, count> places_;
};

/// Forks. The child looks at the data, and ends without its copy of the node.
bool child_can_read(const hearsay::shared<hearsay::g_counter>& n) {
  const pid_t child = fork();
  if (child == 0) {
    try {
      static_cast<void>(n.value());
    } catch (const std::logic_error&) {  // another thread was using the object
    }
    _exit(0);
  }
  int status = 1;
  return waitpid(child, &status, 0) == child && status == 0;
}

}  // namespace

TEST_CASE("a child that is forked while a node starts or stops keeps no port or folder", "[random]") {
  const folder home;
  auto options = quick_options({}, "tcp://127.0.0.1:" + std::to_string(free_port()));
  if (GENERATE(false, true)) options.data_dir = home.path("data");
  for (int round = 0; round < testing::scaled(40); ++round) {
    std::vector<pid_t> children;
    std::atomic<bool> done = false;
    std::thread forks([&] {
      while (!done && children.size() < 50) {
        const pid_t child = fork();
        if (child == 0) _exit(static_cast<int>(sleep(60)));
        if (child > 0) children.push_back(child);
      }
    });
    for (int start = 0; start < 3; ++start) CHECK_NOTHROW(hearsay::node(options));
    done = true;
    forks.join();
    for (const pid_t child : children) kill(child, SIGKILL);
    for (const pid_t child : children) waitpid(child, nullptr, 0);
  }
}

TEST_CASE("a child frees its database although its own child has a copy of the descriptor", "[random]") {
  using hearsay::transport::child_lock;
  const folder home;
  const std::string file = home.path("database");
  std::ofstream(file) << "";
  static_cast<void>(hearsay::node(quick_options()));  // from now on, a child knows that it is one
  const auto locks_twice = [&]() noexcept {
    const int next = dup(STDERR_FILENO);
    close(next);
    if (const child_lock first(file); first.vfs() == nullptr || dup(next) < 0) return false;
    try {
      return child_lock(file).vfs() != nullptr;
    } catch (const std::runtime_error&) {
      return false;
    }
  };
  const pid_t child = fork();
  if (child == 0) _exit(locks_twice() ? 0 : 1);
  int status = 1;
  REQUIRE(waitpid(child, &status, 0) == child);
  CHECK(status == 0);
}

TEST_CASE("random threads with listeners, forks and restarts lose nothing", "[random]") {
  const char* const nightly = std::getenv("HEARSAY_NIGHTLY");
  const auto end = std::chrono::steady_clock::now() +
                   (nightly && std::string(nightly) == "1" ? std::chrono::seconds(1h) : 5s);
  const auto seed = std::random_device()();
  CAPTURE(seed);
  restarting_nodes nodes;
  std::atomic<std::uint64_t> added = 0, calls = 0, failures = 0;
  const auto use = [&](std::uint32_t number) {
    std::mt19937 random(seed + number);
    while (std::chrono::steady_clock::now() < end) {
      const std::size_t i = random() % count;
      const auto which = random() % 1000;
      const std::string name = std::to_string(random() % 100);
      if (which == 0) {
        nodes.restart(i);
      } else if (which < 10) {
        nodes.listen(i, calls);
      } else {
        nodes.with(i, [&](hearsay::node& node) {
          auto n = node.open<hearsay::g_counter>("n");
          auto set = node.open<names>("names");
          if (which < 15) {
            failures += child_can_read(n) ? 0 : 1;
          } else if (which < 20) {
            node.set_online(false);
            node.set_online(true);
          } else if (which < 50) {
            static_cast<void>(node.stats()), static_cast<void>(node.health()), node.members();
          } else if (which < 100) {
            node.presence<int>("p").set(static_cast<int>(which));
          } else if (which < 150) {
            node.sync();
          } else if (which < 400) {
            set.update(
                [&](auto& all, auto& me) { which % 2 != 0 ? all.add(me, name) : all.remove(me, name); });
          } else {
            n.update(plus(1));
            ++added;
          }
        });
      }
    }
  };
  {
    std::vector<std::jthread> threads;
    for (std::uint32_t i = 0; i < 4; ++i) threads.emplace_back(use, i);
  }
  CHECK(failures == 0);
  CHECK(added > 0);
  std::vector<std::string> states;
  for (std::size_t i = 0; i < count; ++i) {
    nodes.with(i, [&](hearsay::node& node) {
      const auto n = node.open<hearsay::g_counter>("n");
      CHECK(node.wait_for(deadline, [&] { return n.value() == added; }));
      CHECK(n.value() == added);
    });
  }
  CHECK(eventually([&] {
    std::array<std::optional<names>, count> all;
    for (std::size_t i = 0; i < count; ++i)
      nodes.with(i, [&](hearsay::node& node) { all[i] = node.open<names>("names").value(); });
    return all[0] == all[1] && all[1] == all[2];
  }));
}

}  // namespace random_use_test
