// SPDX-License-Identifier: BSL-1.0
#include <hearsay/crdt/detail/derived_writers.hpp>
#include <hearsay/crdt/detail/stores/tree_order.hpp>

namespace hearsay::detail {
namespace {

// One more digit hardly changes a place. It depends on the dot, so it does not count in an edge that copies
// it.
std::string tag_for(dot which) noexcept {
  std::string digit(sizeof(std::uint64_t), '\0');
  std::uint64_t bits = stable_hash(which) >> 36 | 1;
  for (auto each = digit.rbegin(); bits != 0; bits >>= 8) *each++ = static_cast<char>(bits & 0xFF);
  return digit;
}

}  // namespace

bool is_anchor(const tree_edge& edge, dot which) noexcept {
  return edge.former_place.size() <= sizeof(std::uint64_t) || !edge.former_place.ends_with(tag_for(which));
}

void rest_on_anchor(tree_edge& edge, dot which, dot copied) {
  constexpr std::size_t digit = sizeof(std::uint64_t);
  std::string& former = edge.former_place;
  if (copied.counter != 0 && !is_anchor(edge, copied)) former.resize(former.size() - digit);
  if (former.empty()) former = edge.place;
  former = former.substr(0, (most_digits - 1) * digit) + tag_for(which);
}

tree_edge seal_edge(dot which) { return {.place = as_shift(place_with({1, 1}), which)}; }

bool is_seal(const tree_edge& edge, dot which) noexcept {
  return edge.written == timestamp() && is_shift(edge.place, which);
}

dot next_seal(dot item, dot last) noexcept {
  return {derived_writer(derivation::rescue, true, stable_hash(item, stable_hash(last))), 1};
}

}  // namespace hearsay::detail
