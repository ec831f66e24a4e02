// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <array>
#include <chrono>
#include <concepts>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <utility>

#include <hearsay/laws/source.hpp>

namespace hearsay::laws {

/// Draws values of type T for `source::item<T>()`. Specialize it for your own element types:
///
///     template <>
///     struct hearsay::laws::alphabet<colour> {
///       static colour draw(source& c) { return c.one_of(std::array{colour::red, colour::green}); }
///     };
///
/// The choice 0 should give the simplest value. Provided for numbers, bool, times, std::string, std::pair and
/// std::optional.
template <class T>
struct alphabet {
  /// Only an alphabet that is not specialized has this.
  using missing = void;
  /// Does not compile.
  static T draw(source&) {
    static_assert(sizeof(T) == 0, "specialize hearsay::laws::alphabet for this type: static T draw(source&)");
  }
};

/// Whether `source::item<T>()` compiles.
template <class T>
inline constexpr bool has_alphabet = !requires {
  typename alphabet<T>::missing;
};
/// @cond
template <class First, class Second>
inline constexpr bool has_alphabet<std::pair<First, Second>> = has_alphabet<First>&& has_alphabet<Second>;
template <class T>
inline constexpr bool has_alphabet<std::optional<T>> = has_alphabet<T>;
/// @endcond

/// Alphabet of integers and bool.
template <std::integral T>
struct alphabet<T> {
  /// Draws one of the first `source::elements()` of these values: 0, 1, the largest, the smallest (unsigned
  /// types: half the range), 2, 3, 4 … For bool always one of both.
  static T draw(source& c) {
    if constexpr (std::same_as<T, bool>) {
      return c.flip();
    } else {
      using limits = std::numeric_limits<T>;
      constexpr std::array<T, 4> first{T{0}, T{1}, (limits::max)(),
                                       (limits::min)() == 0 ? T{(limits::max)() / 2 + 1} : (limits::min)()};
      const auto index = c.below(c.elements());
      return index < first.size() ? first[static_cast<std::size_t>(index)] : static_cast<T>(index - 2);
    }
  }
};

/// Alphabet of `float` and `double`.
template <std::floating_point T>
struct alphabet<T> {
  /// Draws one of the first `source::elements()` of these values: 0, -0.5, 1, -1.5 … The models compare with
  /// `==`, so NaN and -0.0 are not among them.
  static T draw(source& c) {
    const auto index = c.below(c.elements());
    return static_cast<T>(index) / (index % 2 == 0 ? 2 : -2);
  }
};

/// Alphabet of durations.
template <class Rep, class Period>
struct alphabet<std::chrono::duration<Rep, Period>> {
  /// Draws the count from its alphabet.
  static auto draw(source& c) { return std::chrono::duration<Rep, Period>(c.item<Rep>()); }
};

/// Alphabet of time points.
template <class Clock, class Duration>
struct alphabet<std::chrono::time_point<Clock, Duration>> {
  /// Draws the time since the epoch from its alphabet.
  static auto draw(source& c) { return std::chrono::time_point<Clock, Duration>(c.item<Duration>()); }
};

/// Alphabet of strings.
template <>
struct alphabet<std::string> {
  /// Draws one of the first `source::elements()` of these values: "a", "b", a string too long for any
  /// small-string buffer, the empty string, "c", "d" …
  static std::string draw(source& c) {
    switch (const auto index = c.below(c.elements())) {
      case 0:
        return "a";
      case 1:
        return "b";
      case 2:
        return "a string that no small buffer holds";
      case 3:
        return {};
      default:
        return std::string(static_cast<std::size_t>((index - 2) / 26 + 1),
                           static_cast<char>('a' + (index - 2) % 26));
    }
  }
};

/// Alphabet of pairs.
template <class First, class Second>
struct alphabet<std::pair<First, Second>> {
  /// Draws both members from their own alphabets.
  static std::pair<First, Second> draw(source& c) {
    auto first = c.item<First>();
    return {std::move(first), c.item<Second>()};
  }
};

/// Alphabet of optional values.
template <class T>
struct alphabet<std::optional<T>> {
  /// Draws an empty optional, or a value from the alphabet of T.
  static std::optional<T> draw(source& c) {
    if (c.flip()) return c.item<T>();
    return std::nullopt;
  }
};

}  // namespace hearsay::laws
