// SPDX-License-Identifier: BSL-1.0
// expect: has no total order
// Equal sets must be encoded in the same order, so their elements need a total order.
#include <compare>

#include <hearsay/crdt/g_set.hpp>

struct point {
  point() {}
  int x = 0, y = 0;
#ifdef WITHOUT_MISTAKE
  auto operator<=>(const point&) const = default;
#else
  bool operator==(const point&) const = default;
#endif
};

int main() { hearsay::g_set<point> points; }
