// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <bit>
#include <compare>
#include <concepts>
#include <cstdint>
#include <string>
#include <type_traits>

/// Integers of 128 bits, which compilers for 32-bit machines lack.
namespace hearsay::detail {

/// Behaves as the compiler's own type does, and has the same bytes: two's complement, the low half first.
/// Arithmetic wraps around. Has no division.
template <bool Signed>
class two_words {
 public:
  constexpr two_words() = default;
  template <std::integral T>
  constexpr two_words(T value) noexcept : low_(static_cast<std::uint64_t>(value)) {
    if constexpr (std::is_signed_v<T>) high_ = value < 0 ? ~std::uint64_t{0} : 0;
  }
  /// The low bits.
  template <std::integral T>
  requires(!std::same_as<T, bool>) constexpr explicit operator T() const noexcept {
    return static_cast<T>(low_);
  }
  /// The nearest `double`.
  constexpr explicit operator double() const noexcept {
    const two_words size = *this < 0 ? -*this : *this;
    // Rounds once: the bits that do not fit into one word leave their trace in its lowest bit.
    const int bits = 64 - std::countl_zero(size.high_);
    const std::uint64_t top = (size >> bits).low_ | (bits != 0 && size.low_ << (64 - bits) != 0 ? 1 : 0);
    const double scale = bits == 0 ? 1 : 2 * static_cast<double>(std::uint64_t{1} << (bits - 1));
    return static_cast<double>(top) * (*this < 0 ? -scale : scale);
  }

  friend constexpr bool operator==(two_words, two_words) = default;
  friend constexpr std::strong_ordering operator<=>(two_words a, two_words b) noexcept {
    return a.high_ != b.high_ ? static_cast<word>(a.high_) <=> static_cast<word>(b.high_) : a.low_ <=> b.low_;
  }

  friend constexpr two_words operator~(two_words a) noexcept { return {~a.high_, ~a.low_}; }
  friend constexpr two_words operator-(two_words a) noexcept { return ~a + 1; }
  friend constexpr two_words operator|(two_words a, two_words b) noexcept {
    return {a.high_ | b.high_, a.low_ | b.low_};
  }
  friend constexpr two_words operator+(two_words a, two_words b) noexcept {
    const std::uint64_t low = a.low_ + b.low_;
    return {a.high_ + b.high_ + (low < a.low_ ? 1 : 0), low};
  }
  friend constexpr two_words operator-(two_words a, two_words b) noexcept { return a + -b; }
  friend constexpr two_words operator*(two_words a, two_words b) noexcept {
    constexpr std::uint64_t half = 0xffff'ffff;
    const std::uint64_t a0 = a.low_ & half, a1 = a.low_ >> 32, b0 = b.low_ & half, b1 = b.low_ >> 32;
    const std::uint64_t first = a1 * b0 + (a0 * b0 >> 32), second = a0 * b1 + (first & half);
    return {a1 * b1 + (first >> 32) + (second >> 32) + a.high_ * b.low_ + a.low_ * b.high_, a.low_ * b.low_};
  }
  /// Shifts by 0 to 127 bits.
  friend constexpr two_words operator<<(two_words a, int bits) noexcept {
    if (bits >= 64) return {a.low_ << (bits - 64), 0};
    return {a.high_ << bits | a.low_ >> 1 >> (63 - bits), a.low_ << bits};
  }
  friend constexpr two_words operator>>(two_words a, int bits) noexcept {
    const auto high = static_cast<word>(a.high_);
    if (bits >= 64) return high >> (bits - 64);
    return {static_cast<std::uint64_t>(high >> bits), a.low_ >> bits | a.high_ << 1 << (63 - bits)};
  }
  constexpr two_words& operator+=(two_words other) noexcept { return *this = *this + other; }
  constexpr two_words& operator-=(two_words other) noexcept { return *this = *this - other; }

 private:
  using word = std::conditional_t<Signed, std::int64_t, std::uint64_t>;

  constexpr two_words(std::uint64_t high, std::uint64_t low) noexcept : low_(low), high_(high) {}

  std::uint64_t low_ = 0, high_ = 0;
};

#ifdef __SIZEOF_INT128__
__extension__ using int128 = __int128;
__extension__ using uint128 = unsigned __int128;
#else
using int128 = two_words<true>;
using uint128 = two_words<false>;
#endif

/// The decimal digits of any number above -2^127. On 32-bit machines, fmt cannot print one.
inline std::string decimal(int128 value) {
  if (value == static_cast<std::int64_t>(value)) return std::to_string(static_cast<std::int64_t>(value));
  const int128 size = value < 0 ? -value : value;
  int128 tenth = 0;
  std::uint64_t rest = 0;
  for (int shift = 96; shift >= 0; shift -= 32) {
    rest = rest << 32 | static_cast<std::uint32_t>(size >> shift);
    tenth = tenth << 32 | rest / 10;
    rest %= 10;
  }
  return decimal(value < 0 ? -tenth : tenth) + static_cast<char>('0' + rest);
}

}  // namespace hearsay::detail
