// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>

#include <hearsay/document.hpp>
#include <hearsay/wire.hpp>

#include "tests/catch.hpp"

namespace document_test {

using nlohmann::json;

inline json parsed(const char* text) { return json::parse(text); }

/// What arrives of a state or a delta.
template <class T>
T sent(const T& x) {
  return hearsay::wire::decode<T>(hearsay::wire::encode(x), hearsay::wire::limits::none());
}

/// Two replicas that begin with the same value, and write one after the other by the clock.
template <class T>
struct pair_of {
  hearsay::replica alice{hearsay::replica_id{1}, hearsay::clock([] { return ++now(); })};
  hearsay::replica bob{hearsay::replica_id{2}, hearsay::clock([] { return ++now(); })};
  T a, b;

  /// Exchanges whole states and repairs, as nodes do.
  void meet() {
    const T from_a = sent(a), from_b = sent(b);
    const T by_a = merge_and_repair(a, from_b), by_b = merge_and_repair(b, from_a);
    CHECK(merge_and_repair(a, sent(by_b)).is_bottom());
    CHECK(merge_and_repair(b, sent(by_a)).is_bottom());
    REQUIRE(a == b);
  }

 private:
  static std::uint64_t& now() {
    static std::uint64_t ticks = 1'000'000;
    return ticks;
  }
};

struct two : pair_of<hearsay::document> {
  explicit two(const json& start = json::object()) { b.merge(a.set(alice, "", start)); }
  json met() {
    meet();
    REQUIRE(a.get() == b.get());
    return a.get();
  }
};

}  // namespace document_test
