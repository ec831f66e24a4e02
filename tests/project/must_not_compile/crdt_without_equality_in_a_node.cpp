// SPDX-License-Identifier: BSL-1.0
// expect: a CRDT needs ==
#include <hearsay/node.hpp>

struct best {
  static constexpr std::string_view crdt_name = "best";
  int points = 0;
  void serialize(auto& archive) { archive(points); }
  void merge(const best& other) { points = std::max(points, other.points); }
#ifdef WITHOUT_MISTAKE
  bool operator==(const best&) const = default;
#endif
};

void open(hearsay::node& node) { auto score = node.open<best>("score"); }
