// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <cstdlib>
#include <string>
#include <vector>

#include <hearsay/sim/seeds.hpp>

#include "tests/effort.hpp"

namespace testing {

/// The seeds of `sim::seeds`, and `quick` more from the number in HEARSAY_NEW_SEEDS on, if that is set.
/// `scripts/test --all` draws that number. A replay gets no new seeds.
inline std::vector<std::uint64_t> seeds(std::uint64_t quick, std::uint64_t nightly) {
  auto all = hearsay::sim::seeds(quick, nightly);
  const char* const first = std::getenv("HEARSAY_NEW_SEEDS");
  if (first == nullptr || std::getenv("HEARSAY_SEED") != nullptr) return all;
  for (std::uint64_t i = 0; i < quick; ++i) all.push_back(std::stoull(first) + i);
  return all;
}

/// The seeds for `scaled(full)` random histories, also at night.
inline std::vector<std::uint64_t> scaled_seeds(std::uint64_t full) {
  return seeds(scaled(full), scaled(full));
}

}  // namespace testing
