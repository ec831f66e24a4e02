// SPDX-License-Identifier: BSL-1.0
#pragma once

// docs/guide/testing-types.md quotes the text between the lines "// [" and "// ]". A test compares the two.

// [type
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <ostream>
#include <string>
#include <string_view>
#include <utility>

#include <hearsay/crdt/replica.hpp>

namespace my {

/// Counts for each article and replica how many that replica has put in.
struct shopping_cart {
  static constexpr std::string_view crdt_name = "shopping_cart";  // by which nodes recognize the type

  std::map<std::pair<std::string, hearsay::replica_id>, std::uint64_t> counts;

  shopping_cart put(hearsay::replica& me, const std::string& article, std::uint64_t count) {
    counts[{article, me.author()}] += count;
    return {{{{article, me.author()}, counts[{article, me.author()}]}}};  // the delta
  }

  void merge(const shopping_cart& other) {
    for (const auto& [key, count] : other.counts) counts[key] = std::max(counts[key], count);
  }

  // Merges, and returns what was new. Without it, a node finds that out by copying the whole cart.
  shopping_cart absorb(const shopping_cart& delta) {
    shopping_cart news;
    for (const auto& [key, count] : delta.counts) {
      if (count > counts[key]) news.counts[key] = counts[key] = count;
    }
    return news;
  }

  std::map<std::string, std::uint64_t> totals() const {
    std::map<std::string, std::uint64_t> sums;
    for (const auto& [key, count] : counts) sums[key.first] += count;
    return sums;
  }

  bool operator==(const shopping_cart&) const = default;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(counts);
  }
};

inline std::ostream& operator<<(std::ostream& out, const shopping_cart& cart) {
  return out << fmt::format("{}", cart.totals());
}

}  // namespace my
// ]
