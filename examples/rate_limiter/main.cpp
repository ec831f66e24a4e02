// SPDX-License-Identifier: BSL-1.0
//
// A rate limiter for several processes, without a server. Start it in three terminals:
//
//     rate_limiter 7400 7401 7402
//     rate_limiter 7401 7400 7402
//     rate_limiter 7402 7400 7401
//
// The first number is the port to listen on, the others are the ports of all peers. All processes together
// may serve 2,000 requests of a user in each window of 2 seconds. Each one gets 1,000 a second, and prints
// how many it has allowed. A last argument such as `--windows 3` ends the program after so many windows.
#include <fmt/format.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <exception>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include <hearsay/node.hpp>

#include "limiter.hpp"

namespace {

using namespace std::chrono_literals;
using std::chrono::steady_clock;

struct arguments {
  std::vector<std::string> endpoints;  // the process's own endpoint first
  std::optional<std::uint64_t> windows;
};

arguments parse(const std::vector<std::string>& words) {
  arguments given;
  for (std::size_t i = 0; i < words.size(); ++i) {
    if (words[i] == "--windows" && i + 1 < words.size()) {
      given.windows = std::stoull(words[++i]);
    } else {
      given.endpoints.push_back("tcp://127.0.0.1:" + words[i]);
    }
  }
  if (given.endpoints.empty())
    throw std::invalid_argument("usage: rate_limiter PORT PEER_PORT... [--windows N]");
  return given;
}

}  // namespace

int main(int argc, char** argv) {
  constexpr auto window = 2s;
  try {
    const arguments given = parse({argv + 1, argv + argc});
    hearsay::node node({.listen = given.endpoints.front(), .seeds = given.endpoints});
    node.catch_up(100ms);  // with what an earlier process at this port has allowed
    limiter limits(node, given.endpoints.size(), 2'000, window);
    std::uint64_t current = 0, windows = 0, allowed = 0, asked = 0;
    steady_clock::duration spent{0};
    for (auto next = steady_clock::now(); !given.windows || windows <= *given.windows; next += 1ms) {
      std::this_thread::sleep_until(next);
      const std::uint64_t now = hearsay::system_milliseconds() / static_cast<std::uint64_t>(window / 1ms);
      if (now != current) {
        if (windows++ != 0) {
          fmt::print("window {}: {} of {} requests allowed, {} ns for a decision\n", current, allowed, asked,
                     spent / 1ns / static_cast<std::int64_t>(asked));
          std::fflush(stdout);
        }
        current = now;
        allowed = asked = 0;
        spent = {};
      }
      const auto begun = steady_clock::now();
      allowed += limits.allow("ada") ? 1 : 0;
      spent += steady_clock::now() - begun;
      ++asked;
    }
    return 0;
  } catch (const std::exception& error) {
    fmt::print(stderr, "{}\n", error.what());
    return 2;
  }
}
