// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <cstdint>
#include <new>
#include <string_view>

#include <hearsay/crdt/detail/key_order.hpp>

namespace hearsay::detail {

// Most comparisons take only the first eight bytes after those that all keys share, and touch no key.
void sort_by_key(std::vector<std::pair<const std::string*, std::size_t>>& all) {
  if (all.size() < 2) return;
  std::string_view shared = *all.front().first;
  for (const auto& [key, number] : all) {
    const auto end = std::mismatch(shared.begin(), shared.end(), key->begin(), key->end()).first;
    shared.remove_suffix(static_cast<std::size_t>(shared.end() - end));
  }
  struct item {
    std::uint64_t head;
    std::pair<const std::string*, std::size_t> whole;
  };
  std::vector<item> items;
  items.reserve(all.size());
  for (const auto& each : all) {
    std::uint64_t head = 0;
    for (std::size_t i = shared.size(); i < shared.size() + sizeof head; ++i)
      head = head << 8 | (i < each.first->size() ? static_cast<unsigned char>((*each.first)[i]) : 0U);
    items.push_back({head, each});
  }
  std::ranges::sort(items, [](const item& a, const item& b) {
    return a.head != b.head ? a.head < b.head : *a.whole.first < *b.whole.first;
  });
  std::ranges::transform(items, all.begin(), &item::whole);
}

key_order::tree* key_order::note(slot_number slot) noexcept {
  state& mine = *known_.load(std::memory_order_relaxed);
  try {
    if (!mine.noted) return mine.sorted.reserve(slot), &mine.sorted;
    if (mine.noted.use_count() > 1 && mine.noted->size() < most_noted)
      return mine.noted->push_back(slot), nullptr;
  } catch (const std::bad_alloc&) {  // the next reader sorts again
  }
  delete known_.exchange(nullptr);
  return nullptr;
}

}  // namespace hearsay::detail
