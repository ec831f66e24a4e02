// SPDX-License-Identifier: BSL-1.0
// expect: a CRDT needs ==
#include <hearsay/sim/oracle.hpp>

struct best {
  static constexpr std::string_view crdt_name = "best";
  int points = 0;
  void serialize(auto& archive) { archive(points); }
  void merge(const best& other) { points = std::max(points, other.points); }
#ifdef WITHOUT_MISTAKE
  bool operator==(const best&) const = default;
#endif
};

void add(hearsay::sim::oracle& to) {
  to.add<best>("score", [](best& x, auto&, auto&) { return best{++x.points}; });
}
