// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <limits>

namespace hearsay::wire {

/// Limits on bytes from an untrusted source. They are checked before memory is allocated.
struct limits {
  /// The size of a frame in bytes, including its overhead of 24 bytes.
  std::size_t frame_bytes = std::size_t{1} << 20;
  /// The length of a string in bytes.
  std::size_t string_bytes = std::size_t{1} << 16;
  /// The number of elements in one container. Each byte in a `std::vector` of bytes counts as an element.
  std::size_t elements = std::size_t{1} << 20;
  /// The nesting depth of values. Each container and each class type is one level. Numbers, enums and strings
  /// do not count.
  std::size_t depth = 64;

  /// Returns limits that nothing exceeds. Use them for writing, never for bytes from elsewhere.
  static constexpr limits none() {
    constexpr std::size_t max = (std::numeric_limits<std::size_t>::max)();
    return {.frame_bytes = max, .string_bytes = max, .elements = max, .depth = max};
  }

  /// Compares all limits.
  bool operator==(const limits&) const = default;
};

}  // namespace hearsay::wire
