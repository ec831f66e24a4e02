// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <span>

#include <hearsay/laws/check.hpp>

namespace hearsay::laws {

/// Checks every law on the history that the bytes determine. If the type reads the clock, they also determine
/// a second history, with pauses. Returns 0 if all laws hold. Otherwise prints a shrunk counterexample and
/// aborts. Not thread-safe.
template <detail::checked_type T>
int fuzz(const std::uint8_t* data, std::size_t size) {
  static checker<T> laws;
  const options settings{.steps = most_operations};
  auto c = source::bytes(std::as_bytes(std::span(data, size))), timed = c;
  timed.time().span = time_span<T>;
  laws.one_history(settings, c);
  if (c.time().was_read) laws.one_history(settings, timed);
  if (laws.result().holds()) return 0;
  std::fputs(laws.result().text().c_str(), stderr);
  std::abort();
}

}  // namespace hearsay::laws

/// Defines a libFuzzer target that searches for histories on which a law fails:
///
///     HEARSAY_FUZZ_LAWS(my::shopping_cart);      // clang++ -fsanitize=fuzzer,address …
#define HEARSAY_FUZZ_LAWS(...)                                                        \
  extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) { \
    return ::hearsay::laws::fuzz<__VA_ARGS__>(data, size);                            \
  }                                                                                   \
  static_assert(true)
