// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <cstddef>
#include <functional>
#include <vector>

#include <hearsay/crdt/list.hpp>

namespace hearsay::detail {

std::vector<list_edit> list_steps(std::vector<std::size_t> removed, std::vector<std::size_t> inserted) {
  std::ranges::sort(removed, std::greater());
  std::ranges::sort(inserted);
  std::vector<list_edit> steps;
  for (const auto position : removed) {
    if (!steps.empty() && steps.back().position == position + 1) {
      steps.back() = {position, steps.back().removed + 1, 0};
    } else {
      steps.push_back({position, 1, 0});
    }
  }
  for (const auto position : inserted) {
    if (!steps.empty() && steps.back().position + steps.back().inserted == position) {
      ++steps.back().inserted;
    } else {
      steps.push_back({position, 0, 1});
    }
  }
  return steps;
}

}  // namespace hearsay::detail
