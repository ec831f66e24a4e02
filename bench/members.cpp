// SPDX-License-Identifier: BSL-1.0
// Measures clusters of real processes on loopback, each with one node.
//
//     bench_members [COUNT...]     the sizes of the clusters; 50 and 150 if there is none
//
// Each cluster takes a quarter of an hour, mostly until it is idle.
#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <csignal>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <new>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include <hearsay/crdt/g_counter.hpp>
#include <hearsay/node.hpp>

#include "bench/pulse.hpp"

namespace {

using namespace std::chrono_literals;
using stopwatch = std::chrono::steady_clock;

constexpr std::uint64_t updates = 20;
constexpr auto idle_time = 20s;
constexpr auto turn_time = 2s;  // in which a node asks all others whether they have its updates
constexpr auto rest = 11min;    // after that, only the connections that an idle node uses are open

/// Memory that all processes of a cluster share.
struct board {
  std::array<char, 128> seed{};                  // the endpoint of the first node
  std::atomic<bool> listening = false;           // whether `seed` is complete
  std::atomic<std::uint64_t> ready = 0;          // nodes that know all others
  std::atomic<std::uint64_t> turn = 0;           // the number of the last update that may be made
  std::atomic<stopwatch::time_point> updated{};  // when it was made
  std::atomic<std::uint64_t> arrivals = 0;       // how often a node has received an update
  std::atomic<std::uint64_t> processor_us = 0;   // used by all nodes in `idle_time`
  std::atomic<std::uint64_t> files = 0;          // that all processes have open
  std::atomic<std::uint64_t> measured = 0;       // processes that have added to the last two
};

// The many processes look seldom, since they share the processors with what is measured.
void wait_until(const auto& holds, std::chrono::milliseconds pause = 100ms) {
  while (!holds()) std::this_thread::sleep_for(pause);
}

double milliseconds_since(stopwatch::time_point start) {
  return std::chrono::duration<double, std::milli>(stopwatch::now() - start).count();
}

std::uint64_t processor_time() {
  rusage used{};
  getrusage(RUSAGE_SELF, &used);
  const auto sum = [](timeval a, timeval b) {
    return (a.tv_sec + b.tv_sec) * 1'000'000 + a.tv_usec + b.tv_usec;
  };
  return static_cast<std::uint64_t>(sum(used.ru_utime, used.ru_stime));
}

/// The process of one member.
void run_member(board& all, std::uint64_t number, std::uint64_t count) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  hearsay::node_options options{.listen = "tcp://127.0.0.1:*"};
  options.log = [](std::string_view) {};
  options.gossip.members.emplace();
  if (number > 0) {
    wait_until([&] { return all.listening.load(); });
    options.seeds = {all.seed.data()};
  }
  hearsay::node node(options);
  auto visits = node.open<hearsay::g_counter>("visits");
  const auto ends = visits.on_change([&](const auto&) { ++all.arrivals; }, {.local = true});
  if (number == 0) {
    node.endpoint().copy(all.seed.data(), all.seed.size() - 1);
    all.listening = true;
  }
  node.wait_for(5min, [&] { return node.members().size() == count; });
  ++all.ready;
  for (std::uint64_t turn = number; turn <= updates; turn += count) {
    if (turn == 0) continue;
    wait_until([&] { return all.turn >= turn; });
    all.updated = stopwatch::now();
    visits.update([](auto& now, auto& me) { now.increment(me); });
  }
  wait_until([&] { return all.turn >= updates; });
  std::this_thread::sleep_for((number + 1) * turn_time);
  node.sync(count, 1min);
  wait_until([&] { return all.turn > updates; });
  const std::uint64_t before = processor_time();
  std::this_thread::sleep_for(idle_time);
  all.processor_us += processor_time() - before;
  const std::filesystem::directory_iterator files("/proc/self/fd");
  all.files += static_cast<std::uint64_t>(std::distance(begin(files), end(files)));
  ++all.measured;
  wait_until([] { return false; });  // until it is killed
}

void measure(std::uint64_t count) {
  void* const memory =
      mmap(nullptr, sizeof(board), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  if (memory == MAP_FAILED) throw std::bad_alloc();
  board& all = *new (memory) board;
  std::vector<pid_t> processes;
  for (std::uint64_t i = 0; i < count; ++i) {
    const pid_t child = fork();
    if (child == 0) run_member(all, i, count);
    processes.push_back(child);
  }
  const auto start = stopwatch::now();
  wait_until([&] { return all.ready == count; });
  const double joined = milliseconds_since(start);
  bench::times found;
  for (std::uint64_t i = 1; i <= updates; ++i) {
    std::this_thread::sleep_for(1s);
    all.turn = i;
    wait_until([&] { return all.arrivals == i * count; }, 1ms);
    found.all.push_back(milliseconds_since(all.updated));
  }
  fmt::print("{:>7} {:>13.0f} ms {:>10.0f} ms {:>8.0f} ms", count, joined, found.quantile(0.5), found.most());
  std::fflush(stdout);
  std::this_thread::sleep_for(count * turn_time + rest);
  ++all.turn;
  wait_until([&] { return all.measured == count; });
  const auto each = [&](std::uint64_t sum) { return static_cast<double>(sum) / static_cast<double>(count); };
  const double share = each(all.processor_us) / std::chrono::duration<double, std::micro>(idle_time).count();
  fmt::print(" {:>9.2f} % {:>6.0f}\n", 100 * share, each(all.files));
  std::fflush(stdout);
  for (const pid_t process : processes) kill(process, SIGKILL);
  for (const pid_t process : processes) waitpid(process, nullptr, 0);
  munmap(memory, sizeof(board));
}

}  // namespace

int main(int count, char** words) {
  fmt::print("{:>7} {:>16} {:>13} {:>11} {:>11} {:>6}\n", "members", "all know all", "update: p50", "slowest",
             "idle: core", "files");
  std::fflush(stdout);  // the children would print it again
  if (count == 1) {
    measure(50);
    measure(150);
  }
  for (int i = 1; i < count; ++i) measure(std::strtoull(words[i], nullptr, 10));
}
