// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <hearsay/crdt/detail/enum_range.hpp>

namespace hearsay::wire {

/// Defines which values of the enum `E` are valid on the wire: those from `first` to `last`, both included.
/// Reading or writing any other value is an error. Without it, a scoped enum can have any value, so that a
/// later version of a program can add some. An enum without a fixed underlying type needs it:
///
///     enum class color : std::uint8_t { red, green, blue };
///     template <>
///     struct hearsay::wire::enum_range<color> {
///       static constexpr color first = color::red, last = color::blue;
///     };
template <class E>
struct enum_range;

}  // namespace hearsay::wire
