// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>

// In plain LEB128, a random 64-bit number has nine or ten bytes, which processors cannot predict.
namespace hearsay::wire {

/// The length of the longest varint: eight groups of 7 bits, then 8 bits.
inline constexpr std::size_t max_varint_bytes = 9;

namespace detail {

/// Spreads the low 56 bits of `x` over eight bytes, 7 bits in each. `gather` is the inverse.
constexpr std::uint64_t spread(std::uint64_t x) noexcept {
  x = (x & 0x00ff'ffff'f000'0000) << 4 | (x & 0x0fff'ffff);
  x = (x & 0x0fff'c000'0fff'c000) << 2 | (x & 0x0000'3fff'0000'3fff);
  return (x & 0x3f80'3f80'3f80'3f80) << 1 | (x & 0x007f'007f'007f'007f);
}
constexpr std::uint64_t gather(std::uint64_t x) noexcept {
  x = (x & 0x7f00'7f00'7f00'7f00) >> 1 | (x & 0x007f'007f'007f'007f);
  x = (x & 0x3fff'0000'3fff'0000) >> 2 | (x & 0x0000'3fff'0000'3fff);
  return (x & 0x0fff'ffff'0000'0000) >> 4 | (x & 0x0fff'ffff);
}
inline constexpr std::uint64_t high_bits = 0x8080'8080'8080'8080;

}  // namespace detail

/// Writes `value` as the shortest LEB128 varint. A ninth byte holds 8 bits instead of 7. `at` must have room
/// for `max_varint_bytes`. Returns the end of the varint. The bytes after it may have changed.
inline std::byte* put_varint(std::byte* at, std::uint64_t value) noexcept {
  if constexpr (std::endian::native == std::endian::little) {
    if (value >= 0x80) {
      const auto length = (std::min)((static_cast<unsigned>(std::bit_width(value)) + 6) / 7, 9u);
      const std::uint64_t groups = detail::spread(value) | detail::high_bits >> (72 - 8 * length);
      std::memcpy(at, &groups, 8);
      at[8] = static_cast<std::byte>(value >> 56);
      return at + length;
    }
  }
  for (unsigned groups = 0; value >= 0x80 && groups < 8; ++groups, value >>= 7) {
    *at++ = static_cast<std::byte>(value | 0x80);
  }
  *at++ = static_cast<std::byte>(value);
  return at;
}

namespace detail {

// The slow path of `get_varint`. It is a separate function so that the fast path is small enough to be
// inlined.
[[gnu::noinline]] inline const std::byte* get_long_varint(const std::byte* at, const std::byte* end,
                                                          std::uint64_t& value) noexcept {
  if constexpr (std::endian::native == std::endian::little) {
    if (end - at >= 9) {
      std::uint64_t groups;
      std::memcpy(&groups, at, 8);
      const auto last = ~groups & high_bits;
      if (last == 0) {
        if (at[8] == std::byte{0}) return nullptr;
        value = gather(groups) | std::to_integer<std::uint64_t>(at[8]) << 56;
        return at + 9;
      }
      const auto length = (static_cast<unsigned>(std::countr_zero(last)) + 1) / 8;
      const auto result = gather(groups & (last ^ (last - 1)));
      if (result >> 7 * (length - 1) == 0) return nullptr;
      value = result;
      return at + length;
    }
  }
  std::uint64_t result = 0;
  for (unsigned shift = 0; at != end; shift += 7) {
    const auto byte = std::to_integer<std::uint64_t>(*at++);
    const bool whole = shift == 56;
    result |= (whole ? byte : byte & 0x7f) << shift;
    if (byte >= 0x80 && !whole) continue;
    if (shift != 0 && byte == 0) return nullptr;
    value = result;
    return at;
  }
  return nullptr;
}

}  // namespace detail

/// Reads a varint from `[at, end)` into `value` and returns its end. Returns null and leaves `value`
/// unchanged if the varint is cut off or is not the shortest one.
inline const std::byte* get_varint(const std::byte* at, const std::byte* end, std::uint64_t& value) noexcept {
  if (at == end || *at >= std::byte{0x80}) return detail::get_long_varint(at, end, value);
  value = std::to_integer<std::uint64_t>(*at);
  return at + 1;
}

/// Maps signed numbers to unsigned ones, so that numbers near zero stay small: 0, -1, 1, -2, … become 0, 1,
/// 2, 3, …
constexpr std::uint64_t zigzag(std::int64_t value) noexcept {
  return static_cast<std::uint64_t>(value) << 1 ^ static_cast<std::uint64_t>(value >> 63);
}

/// The inverse of `zigzag`.
constexpr std::int64_t unzigzag(std::uint64_t value) noexcept {
  return static_cast<std::int64_t>(value >> 1 ^ (0 - (value & 1)));
}

}  // namespace hearsay::wire
