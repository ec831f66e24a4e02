// SPDX-License-Identifier: BSL-1.0
#define XXH_INLINE_ALL
#include <xxhash.h>

#include <array>

#include <hearsay/crdt/detail/derived_writers.hpp>

namespace hearsay::detail {
namespace {

// An id has the prefix, a bit for `nested`, two for the derivation, and the hash. A random id has the prefix
// once in 130,000 cases.
constexpr unsigned hash_bits = 44;
constexpr std::uint64_t prefix = 0xde71'8000'0000'0000, nested_bit = std::uint64_t{4} << hash_bits;
constexpr std::uint64_t hash_mask = (std::uint64_t{1} << hash_bits) - 1;

}  // namespace

std::uint64_t stable_hash(std::string_view bytes, std::uint64_t seed) noexcept {
  return XXH3_64bits_withSeed(bytes.data(), bytes.size(), seed);
}

std::uint64_t stable_hash(std::uint64_t number, std::uint64_t seed) noexcept {
  std::array<unsigned char, sizeof number> bytes{};
  for (unsigned char& each : bytes) each = static_cast<unsigned char>(number), number >>= 8;
  return XXH3_64bits_withSeed(bytes.data(), bytes.size(), seed);
}

replica_id derived_writer(derivation of, bool nested, std::uint64_t hash) noexcept {
  return {prefix | (nested ? nested_bit : 0) | static_cast<std::uint64_t>(of) << hash_bits |
          (hash & hash_mask)};
}

derivation derivation_of(replica_id writer) noexcept {
  const std::uint64_t head = (writer.value ^ prefix) >> hash_bits;
  return head < 8 ? static_cast<derivation>(head & 3) : derivation::none;
}

std::size_t count_derived(const causal_context& in, derivation of, bool nested) noexcept {
  const replica_id first = derived_writer(of, nested, 0);
  return in.replicas_below({first.value + hash_mask + 1}) - in.replicas_below(first);
}

bool has_unnested_writers(const causal_context& in) noexcept {
  return count_derived(in, derivation::first_content, false) +
             count_derived(in, derivation::default_value, false) !=
         0;
}

replica_id renaming::operator()(replica_id writer) const noexcept {
  const std::uint64_t hash = stable_hash(writer.value, salt);
  if (of != scope::nesting) return derived_writer(derivation::rescue, of == scope::nested_rescue, hash);
  const derivation own = derivation_of(writer);
  return own == derivation::none || (writer.value & nested_bit) != 0 ? writer
                                                                     : derived_writer(own, true, hash);
}

void add_renamed(const causal_context& seen, const causal_context& among, const renaming& names,
                 causal_context& to) {
  among.for_each_replica([&](replica_id by) {
    seen.for_each_piece(by, {1, seen.max(by)}, [&](interval piece, bool known) {
      if (known) to.insert(names(by), piece);
    });
  });
}

}  // namespace hearsay::detail
