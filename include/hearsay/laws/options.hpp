// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fmt/format.h>

#include <charconv>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <random>
#include <stdexcept>
#include <string>
#include <string_view>

namespace hearsay::laws {

/// The kind and the limits of a search. If the type reads the clock and no law is broken, a random search
/// goes on with as many cases again in which time passes; see `time_span`.
struct options {
  std::uint64_t cases = 2000;  ///< number of random histories, or the most that an exhaustive search tries
  std::uint64_t seed = 1;      ///< seed of the random histories
  std::size_t replicas = 3;    ///< most replicas in a history, at least 2
  std::size_t steps = 12;      ///< most steps in a history, up to 64
  std::uint64_t elements = 3;  ///< number of different integers or strings that `source::item` draws
  bool exhaustive = false;     ///< try all histories within these limits instead of random ones
  /// Exhaustive search only: how many choices of operands are tried for a law on one history. If there are
  /// more, as many random ones follow.
  std::uint64_t operands = 1000;
  std::size_t shrink_tries = 5000;  ///< most runs to shrink one failing history
  std::string replay = {};          ///< a replay line such as "law:3.0.1": checks one law on one history
  /// The search ends after about this many checks of a law. Building a history counts as one. After half of
  /// them, an exhaustive search tries only two choices of operands.
  std::uint64_t budget = UINT64_MAX;
  bool full_length = false;  ///< random histories have all `steps`
  /// Every second random history has up to three more replicas, and their ids have 64 bits, as those of nodes
  /// do.
  bool wide_ids = false;
  bool runs = false;  ///< make `cases` runs for the law `long_run` in place of histories; see run.hpp
};

namespace detail {

inline std::uint64_t number_from_environment(const char* name, std::uint64_t otherwise) {
  const char* const value = std::getenv(name);
  if (value == nullptr) return otherwise;
  const std::string_view text = value;
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc{} || end != text.data() + text.size()) {
    throw std::invalid_argument(fmt::format("{}=\"{}\" is not a number from 0 to 2^64 - 1", name, text));
  }
  return number;
}

inline bool nightly() { return number_from_environment("HEARSAY_NIGHTLY", 0) != 0; }

}  // namespace detail

/// An exhaustive search of all histories with two replicas, three steps and one element: about a hundred.
/// With HEARSAY_NIGHTLY=1 it has three replicas and five steps: about ten thousand histories, or millions for
/// large products. It is cut after 200,000 checks, or a billion.
inline options small_world() {
  const bool deep = detail::nightly();
  return {.cases = 100'000'000,
          .replicas = deep ? 3u : 2u,
          .steps = deep ? 5u : 3u,
          .elements = 1,
          .exhaustive = true,
          .operands = deep ? 10u : 1000u,
          .budget = deep ? 1'000'000'000u : 200'000u};
}

/// A random search. The environment variables HEARSAY_LAWS_CASES, HEARSAY_LAWS_SEED and HEARSAY_LAWS_REPLAY
/// set `cases`, `seed` and `replay`. HEARSAY_NIGHTLY=1 makes histories longer, tries many more of them, and
/// takes a fresh seed. Throws std::invalid_argument if a variable should be a number and is not.
inline options random_world() {
  options result;
  if (detail::nightly()) {
    result.cases = 500'000;
    result.steps = 30;
    result.seed = std::random_device{}();
  }
  result.cases = detail::number_from_environment("HEARSAY_LAWS_CASES", result.cases);
  result.seed = detail::number_from_environment("HEARSAY_LAWS_SEED", result.seed);
  if (const char* const replay = std::getenv("HEARSAY_LAWS_REPLAY")) result.replay = replay;
  return result;
}

/// A tenth as many random histories as `random`, with 40 steps, 30 elements and wide ids.
inline options large_world(options random = random_world()) {
  random.cases = (random.cases + 9) / 10;
  random.steps = 40;
  random.elements = 30;
  random.full_length = random.wide_ids = true;
  return random;
}

/// A twentieth as many runs as `random` has histories. They repeat a few mutations up to 3000 times.
inline options skewed_world(options random = random_world()) {
  random.cases = (random.cases + 19) / 20;
  random.shrink_tries = 500;
  random.runs = true;
  return random;
}

}  // namespace hearsay::laws
