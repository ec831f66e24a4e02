// SPDX-License-Identifier: BSL-1.0
// expect: cereal cannot save this type, as it has to for elements, keys and values
// The hash of an element is computed from its saved bytes, so that equal elements have equal hashes.
#include <compare>

#include <hearsay/crdt/or_set.hpp>

struct point {
  point(int across = 0, int down = 0) : x(across), y(down) {}
  int x = 0, y = 0;
  auto operator<=>(const point&) const = default;
#ifdef WITHOUT_MISTAKE
  void serialize(auto& archive) { archive(x, y); }
#endif
};

int main() {
  hearsay::replica alice;
  hearsay::or_set<point> points;
  points.add(alice, {1, 2});
}
