// SPDX-License-Identifier: BSL-1.0
// expect: needs a public member .void merge
#include <hearsay/node.hpp>

struct best {
  static constexpr std::string_view crdt_name = "best";
  int points = 0;
  void serialize(auto& archive) { archive(points); }
  bool operator==(const best&) const = default;
#ifdef WITHOUT_MISTAKE
  void merge(const best& other) { points = std::max(points, other.points); }
#endif
};

void open(hearsay::node& node) { auto score = node.open<best>("score"); }
