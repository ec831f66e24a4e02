// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace hearsay::sim {

/// The seeds for a test: 1 to `quick`, or 1 to `nightly` if the environment variable HEARSAY_NIGHTLY is 1. If
/// HEARSAY_SEED is set, only that seed, to replay a failure. Otherwise HEARSAY_SEEDS can name a range, such
/// as `1-10000`, to share a long search between processes. Throws `std::invalid_argument` if one of them is
/// malformed.
std::vector<std::uint64_t> seeds(std::uint64_t quick, std::uint64_t nightly);

/// The shell command that replays a seed: HEARSAY_SEED and this program with its arguments. Print it when a
/// run fails. The program's name and arguments are read from /proc and left out on systems without it.
std::string replay(std::uint64_t seed);

}  // namespace hearsay::sim
