// SPDX-License-Identifier: BSL-1.0
//
// bench_growth [TYPE...]: the time of every operation of every type at n and 10 n elements, and with 1, 100
// and 1,000 writers. It marks the operations that grow much faster than their header states. Caches alone can
// cost a factor of three.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cmath>
#include <cstdio>
#include <ctime>
#include <limits>
#include <span>

#include "subject.hpp"

namespace growth {
namespace {

std::span<char*> arguments;
std::size_t rows = 0, marked = 0;

double nanoseconds() {
  timespec now{};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
  return static_cast<double>(now.tv_sec) * 1e9 + static_cast<double>(now.tv_nsec);
}

// The case of a service that has been restarted very often.
void many_restarts() {
  if (!wanted("restarts")) return;
  for (const int count : {100, 1'000, 10'000}) {
    hearsay::counter_map<std::string> hits;
    replica me;
    for (int left = count; left > 0; --left) hits.increment(me = replica(), "/");
    const auto bytes = hearsay::wire::encode(hits);
    fmt::print(
        "one key of a counter_map with {} writers: increment {:.0f} ns, decode {:.0f} ns for each writer\n",
        count, measure([] {}, [&](std::size_t) { hits.increment(me, "/"); }, 100'000),
        measure([] {}, [&](std::size_t) { use(hearsay::wire::decode<decltype(hits)>(bytes)); }, 100) / count);
  }
}

}  // namespace

bool wanted(const std::string& type) {
  return arguments.empty() ||
         std::ranges::any_of(arguments, [&](const char* each) { return type.starts_with(each); });
}

double measure(const std::function<void()>& reset, const std::function<void(std::size_t)>& step,
               std::size_t most) {
  constexpr double enough = 3e6;
  double best = std::numeric_limits<double>::max();
  for (int round = 0; round < 3 && (round == 0 || best < 10 * enough); ++round) {
    reset();
    std::size_t done = 0;
    const double start = nanoseconds();
    double spent = 0;
    for (; done < most && spent < enough; spent = nanoseconds() - start) {
      for (const std::size_t end = std::min(most, 4 * done + 1); done < end; ++done) step(done);
    }
    best = std::min(best, spent / static_cast<double>(done));
  }
  return best;
}

void print_row(const std::string& name, complexity stated, const times& found) {
  const double by_elements = std::max({found[1] / found[0], found[3] / found[2], found[5] / found[4]});
  const double by_more_writers = std::max(found[4] / found[2], found[5] / found[3]);
  const bool steep = by_elements > 4 * std::pow(10, stated.in_elements) ||
                     by_more_writers > 4 * std::pow(10, stated.in_writers);
  ++rows;
  marked += steep ? 1 : 0;
  fmt::print("{:<56}{:<12}{:>12.0f}{:>8.1f}{:>8.1f}{}\n", name, stated.text, fmt::join(found, ""),
             by_elements, by_more_writers, steep ? "  STEEP" : "");
  std::fflush(stdout);
}

}  // namespace growth

int main(int count, char** words) {
  using namespace growth;
  arguments = {words + 1, words + count};
  fmt::print("{:<56}{:<12}", "nanoseconds, by elements/writers", "stated");
  for (const auto [elements, writers] : sizes) fmt::print("{:>12}", fmt::format("{}/{}", elements, writers));
  fmt::print("{:>8}{:>8}\n", "10 n", "10 w");
  for (const auto group :
       {counters, registers, sets_and_maps, compositions, sequences, documents, many_restarts})
    group();
  fmt::print("{} of {} rows grow more than four times as fast as stated\n", marked, rows);
}
