// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <random>
#include <string>
#include <vector>

#include <hearsay/sim/link.hpp>
#include <hearsay/sim/oracle.hpp>

namespace hearsay::sim::detail {

/// The settings that a seed draws before its storm begins.
struct plan {
  plan(std::mt19937_64& random, const oracle_options& allowed, const std::vector<subject>& all);
  /// Prints the settings for a message.
  std::string describe() const;

  std::vector<const subject*> objects;
  std::size_t nodes = 0;
  gossip::options options;
  link links;
  bool disks = false;
  duration disk_latency{0};

  std::size_t actions = 0;
  std::size_t most_changes = 0;
  std::uint64_t keys = 0;
  std::size_t text_bytes = 0;
  std::vector<std::chrono::milliseconds> lifetimes;  // of entries; 0 means for ever
  std::uint64_t read_every = 1;                      // the oracle reads after one in so many steps
  bool listeners = false;

  bool crashes = false;
  bool busy_objects = false;
  bool erases = false;
  bool absences = false;
  std::size_t behind_nat = 0;                ///< so many of the last nodes
  bool moves = false;                        ///< the first node gets new addresses
  std::chrono::milliseconds clock_error{0};  // the largest one
};

}  // namespace hearsay::sim::detail
