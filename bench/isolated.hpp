// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cstdio>
#include <exception>
#include <stdexcept>
#include <type_traits>

namespace bench {

/// Runs a measurement in a process of its own, so that none gets memory that an earlier one has touched.
template <class Measure>
auto isolated(const Measure& measure) {
  decltype(measure()) result{};
  static_assert(std::is_trivially_copyable_v<decltype(result)>);
  std::array<int, 2> ends{};
  if (pipe(ends.data()) != 0) throw std::runtime_error("no pipe");
  std::fflush(stdout);
  const pid_t child = fork();
  if (child == 0) {
    try {
      result = measure();
    } catch (const std::exception& error) {
      std::fprintf(stderr, "%s\n", error.what());
      _exit(1);
    }
    _exit(write(ends[1], &result, sizeof result) == sizeof result ? 0 : 1);
  }
  close(ends[1]);
  const bool got = read(ends[0], &result, sizeof result) == sizeof result;
  close(ends[0]);
  waitpid(child, nullptr, 0);
  if (!got) throw std::runtime_error("a measurement has failed");
  return result;
}

}  // namespace bench
