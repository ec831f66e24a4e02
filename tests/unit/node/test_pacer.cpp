// SPDX-License-Identifier: BSL-1.0
#include <chrono>
#include <cstdint>
#include <thread>

#include "tests/catch.hpp"
#include "transport/node/pacer.hpp"

namespace pacer_test {

using namespace std::chrono_literals;
using hearsay::gossip::instant;
using hearsay::transport::pacer;

// An event at this time holds writers at the time 0 for longer than a test may take.
constexpr instant later = 24h;

std::chrono::nanoseconds waited(pacer& paced, std::uint64_t made, instant now) {
  const auto start = std::chrono::steady_clock::now();
  paced.wait(made, now);
  return std::chrono::steady_clock::now() - start;
}

TEST_CASE("a writer that is far ahead waits for a peer that has just been answered") {
  pacer paced;
  paced.sent(5, 1s);
  CHECK(waited(paced, 8, 1s) >= 10ms);
}

TEST_CASE("a writer goes on when its batches are sent") {
  pacer paced;
  paced.sent(5, later);
  CHECK(waited(paced, 7, 0s) < later);
  const std::jthread peer([&] { paced.sent(20, later); });
  CHECK(waited(paced, 20, 0s) < later);
}

TEST_CASE("a peer that asks for nothing new does not hold a writer up") {
  pacer paced;
  paced.sent(5, 0s);
  paced.sent(5, later);
  CHECK(waited(paced, 1000, 1s) < later);
}

TEST_CASE("a writer rests for as long as its node has merged, within a limit") {
  pacer paced;
  paced.merged(15ms, 1s);
  paced.merged(15ms, 1s);
  CHECK(waited(paced, 1, 1s) >= 30ms);
  paced.merged(later, 1s);
  CHECK(waited(paced, 1, 1s) >= 100ms);
}

}  // namespace pacer_test
