// SPDX-License-Identifier: BSL-1.0
#include <utility>

#include <hearsay/crdt/detail/key_index.hpp>

namespace hearsay::detail {

template <bool Hashed>
key_index<Hashed>::key_index() = default;
template <bool Hashed>
key_index<Hashed>::key_index(const key_index&) = default;
template <bool Hashed>
key_index<Hashed>::~key_index() = default;

template <bool Hashed>
void key_index<Hashed>::insert(std::uint64_t code, slot_number slot) {
  if (many_.empty() && few_.size() == most_in_one) divide();
  refs_of(hash_of(code)).insert({code, slot});
}

template <bool Hashed>
void key_index<Hashed>::erase(std::uint64_t code, slot_number slot) {
  refs_of(hash_of(code)).erase(ref(code, slot));
}

template <bool Hashed>
void key_index<Hashed>::reserve(std::size_t count) {
  if (count <= most_in_one && many_.empty()) return few_.reserve(count);
  if (!many_.empty() || !few_.empty()) return;
  divide();
  for (refs& each : many_) each.reserve(count / tables + count / tables / 8);
}

template <bool Hashed>
std::size_t key_index<Hashed>::heap(slot_number slot_count) noexcept {
  if (slot_count <= few_slots) return 0;
  const auto groups = std::bit_ceil(slot_count / 13 + std::size_t{1});  // of 15 places, at most 7/8 full
  return sizeof(key_index) + groups * (15 * sizeof(ref) + 16);
}

template <bool Hashed>
void key_index<Hashed>::divide() {
  std::vector<refs> all(tables);
  for (const ref& each : few_) all[hash_of(each.code()) >> 8 & (tables - 1)].insert(each);
  many_ = std::move(all);
  few_ = {};
}

template class key_index<false>;
template class key_index<true>;

}  // namespace hearsay::detail
