// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <bit>
#include <iterator>

#include <hearsay/crdt/detail/stores/dot_index.hpp>

namespace hearsay::detail {

std::size_t dot_index::seek(const std::vector<chunk>& chunks, std::uint64_t number) noexcept {
  if (chunks.empty() || chunks.back().number < number) return chunks.size();
  const auto front = chunks.front().number;
  const auto last = std::min<std::uint64_t>(chunks.size() - 1, number - std::min(front, number));
  const auto at = chunks.begin() + static_cast<std::ptrdiff_t>(last);
  if (at->number == number) return static_cast<std::size_t>(last);
  return static_cast<std::size_t>(std::ranges::lower_bound(chunks.begin(), at, number, {}, &chunk::number) -
                                  chunks.begin());
}

void dot_index::insert(replica_id by, interval dots, slot_number slot) {
  for (auto counter = dots.lo; counter - 1 != dots.hi; ++counter) {
    const dot block{by, counter / block_size};
    if (last_.at == nullptr || last_.at->first != block) last_.at = &*blocks_.try_emplace(block).first;
    auto& chunks = last_.at->second;
    auto at = chunks.begin() + static_cast<std::ptrdiff_t>(seek(chunks, counter / 64));
    if (at == chunks.end() || at->number != counter / 64) at = chunks.insert(at, chunk{counter / 64});
    at->insert(static_cast<int>(counter % 64), slot);
    ++size_;
  }
}

void dot_index::erase(replica_id by, interval dots) noexcept {
  const dot last{by, dots.hi / block_size};
  for (auto block = blocks_.lower_bound({by, dots.lo / block_size});
       block != blocks_.end() && block->first <= last;) {
    auto& chunks = block->second;
    auto at = chunks.begin() + static_cast<std::ptrdiff_t>(seek(chunks, dots.lo / 64));
    while (at != chunks.end() && at->number <= dots.hi / 64) {
      const auto gone = at->bits(dots);
      at->erase(gone);
      size_ -= static_cast<std::size_t>(std::popcount(gone));
      at = at->live == 0 ? chunks.erase(at) : std::next(at);
    }
    if (chunks.empty()) last_.at = nullptr;
    block = chunks.empty() ? blocks_.erase(block) : std::next(block);
  }
}

hearsay::summary dot_index::summary(replica_id by, interval within, const summary_key& key) const {
  hearsay::summary sum = 0;
  for_each_chunk(by, within, [&](const chunk& each, std::uint64_t bits) {
    sum += summary(by, each.number, bits, key);
    return true;
  });
  return sum;
}

std::size_t dot_index::heap() const noexcept {
  std::size_t sum = 0;
  for (const auto& [start, chunks] : blocks_) {
    sum += sizeof start + sizeof chunks + 4 * sizeof(void*) + chunks.capacity() * sizeof(chunk);
    for (const chunk& each : chunks) sum += each.targets.capacity() * sizeof(slot_number);
  }
  return sum;
}

void dot_index::chunk::insert(int i, slot_number slot) {
  if (targets.size() == 64) {
    targets[static_cast<std::size_t>(i)] = slot;
  } else {
    // A writer fills a chunk in ascending order. Growing in steps would take seven allocations.
    if (i == 8 && live == 0xff) targets.reserve(64);
    targets.insert(targets.begin() + place(i), slot);
  }
  live |= std::uint64_t{1} << i;
}

void dot_index::chunk::erase(std::uint64_t gone) noexcept {
  for (; gone != 0 && targets.size() != 64; gone &= gone - 1) {
    targets.erase(targets.begin() + place(std::countr_zero(gone)));
    live &= ~(gone & -gone);
  }
  live &= ~gone;
  if (targets.size() == 64 && std::popcount(live) <= 8) {
    auto end = targets.begin();
    for (auto bits = live; bits != 0; bits &= bits - 1) *end++ = targets.begin()[std::countr_zero(bits)];
    targets.erase(end, targets.end());
  }
  if (targets.size() * 4 < targets.capacity()) targets.shrink_to_fit();
}

}  // namespace hearsay::detail
