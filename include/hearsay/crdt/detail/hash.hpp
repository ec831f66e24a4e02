// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <array>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <type_traits>

#include <hearsay/crdt/detail/byte_archive.hpp>
#include <hearsay/crdt/detail/int128.hpp>
#include <hearsay/crdt/detail/process.hpp>

/// Hashes for tables and sums in memory. Each process keys them with random numbers of its own, so that no
/// peer can choose values whose hashes collide. No bytes, no order and no metrics may depend on them: a
/// simulated run is the same in every process.
namespace hearsay::detail {

/// The random numbers of one process.
struct hash_secret {
  hash_secret();

  std::array<uint128, 5> factors;
  std::array<std::uint64_t, 24> of_bytes;
};
inline const hash_secret& secret() {
  static const hash_secret copy = this_process().secret();
  return copy;
}

/// Hashes up to four numbers, in this order. Two different lists of one length have independent, evenly
/// distributed hashes, whoever chose them (the vector multiply-shift of Dietzfelbinger, 1996). The last step
/// breaks up what is left of their arithmetic: numbers in a row are not neighbours in a table, and sums of
/// hashes do not cancel where sums of the numbers do.
template <std::same_as<std::uint64_t>... Numbers>
std::uint64_t keyed_hash(Numbers... numbers) {
  const auto* factor = secret().factors.data();
  auto sum = *factor;
  ((sum += *++factor * numbers), ...);
  auto hash = static_cast<std::uint64_t>(sum >> 64);
  hash = (hash ^ hash >> 23) * 0xff51'afd7'ed55'8ccd;  // the mixer xmx of J. Kagstrom
  return hash ^ hash >> 23;
}

/// XXH3 with the secret of this process.
std::uint64_t hash_of_bytes(const void* data, std::size_t size);

/// Hashes what cereal saves of a value.
class hasher : public byte_archive<hasher> {
 public:
  std::uint64_t hash() const noexcept { return hash_; }

  void take(const void* data, std::size_t size) {
    std::uint64_t number = 0;
    if (size <= sizeof number) {
      std::memcpy(&number, data, size);
    } else {
      number = hash_of_bytes(data, size);
    }
    take_size(number);
  }
  void take_size(std::uint64_t number) { hash_ = keyed_hash(hash_, number); }

 private:
  std::uint64_t hash_ = 0;
};

/// A number that stands for a value of this type. Equal values have equal fingerprints, since cereal saves
/// them alike. Different values have different ones, but for a negligible chance.
template <class T>
std::uint64_t fingerprint(const T& value) {
  if constexpr (std::is_empty_v<T>) {
    return 0;
  } else if constexpr (std::integral<T> || std::is_enum_v<T>) {
    return static_cast<std::uint64_t>(value);
  } else {
    hasher to;
    to(value);
    return to.hash();
  }
}
template <class Char, class Traits>
std::uint64_t fingerprint(const std::basic_string_view<Char, Traits>& text) {
  return hash_of_bytes(text.data(), text.size() * sizeof(Char));
}
template <class Char, class Traits, class Allocator>
std::uint64_t fingerprint(const std::basic_string<Char, Traits, Allocator>& text) {
  return fingerprint(std::basic_string_view<Char, Traits>(text));
}

/// A type other than `Key` by which a `Key` can be found without making one: text, for a std::string.
template <class Text, class Key>
concept text_for = std::same_as<Key, std::string> && !std::same_as<Text, std::string> &&
                   std::convertible_to<const Text&, std::string_view>;

}  // namespace hearsay::detail
