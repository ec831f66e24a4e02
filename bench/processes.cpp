// SPDX-License-Identifier: BSL-1.0
// Runs real processes one after the other. Each catches up, counts at a server, and ends.
//
//     bench_processes [JOBS]      default: 5000, with and without names

#include <fmt/format.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <chrono>
#include <cstdint>
#include <numeric>
#include <stdexcept>
#include <string>
#include <vector>

#include <hearsay/crdt.hpp>
#include <hearsay/node.hpp>

namespace {

using namespace std::chrono_literals;
using counters = hearsay::counter_map<std::string>;

int job(const std::string& seed, const std::string& name) {
  hearsay::node node({.name = name, .seeds = {seed}});
  if (!node.catch_up(10s)) return 1;
  node.open<counters>("hits").update([](counters& hits, hearsay::replica& me) {
    for (int key = 0; key < 20; ++key) hits.increment(me, std::to_string(key));
  });
  return 0;
}

void spawn(std::vector<std::string> words) {
  std::vector<char*> pointers(words.size() + 1);
  for (std::size_t i = 0; i < words.size(); ++i) pointers[i] = words[i].data();
  pid_t child = 0;
  int status = 0;
  if (posix_spawn(&child, "/proc/self/exe", nullptr, nullptr, pointers.data(), environ) != 0 ||
      waitpid(child, &status, 0) != child || status != 0)
    throw std::runtime_error("a job has failed");
}

void serve(bool named, std::size_t jobs) {
  constexpr std::ptrdiff_t measured = 100;
  hearsay::node server({.name = named ? "server" : ""});
  const auto hits = server.open<counters>("hits");
  std::vector<double> times;
  for (std::size_t i = 0; i < jobs; ++i) {
    const auto begin = std::chrono::steady_clock::now();
    spawn({"bench_processes", "job", server.endpoint(), named ? fmt::format("job {}", i) : ""});
    times.push_back(
        std::chrono::duration<double, std::milli>(std::chrono::steady_clock::now() - begin).count());
  }
  const double first = std::accumulate(times.begin(), times.begin() + measured, 0.0) / measured;
  const double last = std::accumulate(times.end() - measured, times.end(), 0.0) / measured;
  const counters state = hits.read([](const counters& all) { return all; });
  const hearsay::node_stats stats = server.stats();
  fmt::print("{:<8} {:>6} {:>6} {:>9.1f} {:>9.1f} {:>6.2f} {:>8} {:>8} {:>8} {:>6}\n",
             named ? "names" : "no names", jobs, state.value("0"), first, last, last / first,
             state.context().replicas(), stats.origins, server.known_members().size(), stats.peers);
}

}  // namespace

int main(int argc, char** argv) try {
  const std::vector<std::string> given(argv + 1, argv + argc);
  if (given.size() == 3 && given[0] == "job") return job(given[1], given[2]);
  const std::size_t jobs = given.empty() ? 5000 : std::stoul(given[0]);
  if (jobs < 100) throw std::invalid_argument("it takes at least 100 jobs");
  fmt::print("The times are the means of the first and of the last hundred jobs.\n");
  fmt::print("{:<8} {:>6} {:>6} {:>9} {:>9} {:>6} {:>8} {:>8} {:>8} {:>6}\n", "", "jobs", "count", "first ms",
             "last ms", "ratio", "writers", "origins", "members", "peers");
  for (const bool named : {false, true}) serve(named, jobs);
} catch (const std::exception& error) {
  fmt::print(stderr, "bench_processes: {}\n", error.what());
  return 1;
}
