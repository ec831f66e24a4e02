// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <iterator>
#include <random>

#include <hearsay/gossip/options.hpp>

namespace storm {

/// Makes all random decisions of a run. Draw once in each statement, since compilers evaluate arguments in
/// different orders.
class dice {
 public:
  using duration = hearsay::gossip::duration;

  explicit dice(std::uint64_t seed) : random_(seed) {}

  std::size_t below(std::size_t n) { return static_cast<std::size_t>(random_() % n); }
  bool one_in(std::size_t n) { return below(n) == 0; }
  duration up_to(duration most) { return duration(random_() % static_cast<std::uint64_t>(most.count())); }
  auto any_of(const auto& all) {
    return *std::next(all.begin(), static_cast<std::ptrdiff_t>(below(all.size())));
  }

 private:
  std::mt19937_64 random_;
};

}  // namespace storm
