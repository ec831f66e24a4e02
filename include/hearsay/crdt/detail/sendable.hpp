// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <stdexcept>
#include <string>
#include <type_traits>

#include <hearsay/crdt/detail/byte_archive.hpp>
#include <hearsay/crdt/detail/enum_range.hpp>
#include <hearsay/crdt/detail/sequence.hpp>

namespace hearsay::detail {

template <class Bytes, class... Fields>
struct appended_fields;

/// Measures values as wire::writer would write them. Throws `std::invalid_argument` where that class does.
class wire_size : public byte_archive<wire_size> {
 public:
  std::size_t bytes = 0;
  std::size_t longest_string = 0;
  std::size_t most_elements = 0;
  std::size_t depth = 0;

  template <class... Ts>
  wire_size& operator()(const Ts&... values) {
    (put(values), ...);
    return *this;
  }

  template <class T>
  void take_number(T value) noexcept {
    if constexpr (sizeof value == 1 || std::is_floating_point_v<T>) {
      bytes += sizeof value;
    } else if constexpr (std::is_signed_v<T>) {
      const auto wide = static_cast<std::int64_t>(value);
      take_varint(static_cast<std::uint64_t>(wide) << 1 ^ static_cast<std::uint64_t>(wide >> 63));
    } else {
      take_varint(static_cast<std::uint64_t>(value));
    }
  }
  void take_size(std::size_t elements) noexcept {
    most_elements = (std::max)(most_elements, elements);
    take_varint(elements);
  }
  void take(const void*, std::size_t size) noexcept { bytes += size; }

 private:
  template <class T, template <class...> class... Templates>
  static constexpr bool one_of = (is_a<T, Templates> || ...);

  template <class T>
  void put(const T& value) {
    if constexpr (std::is_enum_v<T>) {
      const auto number = static_cast<std::underlying_type_t<T>>(value);
      if constexpr (wire::detail::ranged_enum<T>) {
        if (!wire::detail::in_enum_range<T>(number)) refuse_enum(fmt::to_string(+number));
      }
      take_number(number);
    } else if constexpr (one_of<T, std::basic_string>) {
      longest_string = (std::max)(longest_string, value.size());
      take_varint(value.size());
      bytes += value.size();
    } else if constexpr (one_of<T, cereal::NameValuePair>) {
      put(value.value);
    } else if constexpr (one_of<T, cereal::base_class>) {
      put(*value.base_ptr);
    } else if constexpr (std::is_arithmetic_v<T> && sizeof value <= 8) {
      take_number(value);
    } else if constexpr (one_of<T, cereal::SizeTag, cereal::BinaryData, cereal::MapItem>) {
      byte_archive::operator()(value);  // these are no levels of their own
    } else {
      depth = (std::max)(depth, ++level_);
      put_nested(value);
      --level_;
    }
  }

  template <class T>
  void put_nested(const T& value) {
    const std::size_t before = bytes;
    if constexpr (one_of<T, with_fields>) {  // cereal's checks take long
      value.fields(*this);
    } else if constexpr (one_of<T, saved_sequence>) {
      value.save(*this);
    } else if constexpr (cereal::traits::is_output_serializable<T, wire_size>::value || plain_value<T>) {
      byte_archive::operator()(value);
    } else {
      ++bytes;  // the value of a register that is never sent need not be serializable
    }
    if constexpr (one_of<T, appended_fields>) {  // they are sent as one vector of bytes
      most_elements = (std::max)(most_elements, bytes - before);
    } else if constexpr (one_of<T, std::vector, std::set, std::map>) {
      if (bytes - before < varint_bytes(value.size()) + value.size()) refuse_empty_elements();
    }
  }

  static std::size_t varint_bytes(std::uint64_t number) noexcept {
    return static_cast<std::size_t>(std::bit_width(number | 1) + 6) / 7;
  }
  void take_varint(std::uint64_t number) noexcept { bytes += varint_bytes(number); }

  [[noreturn]] static void refuse_enum(const std::string& number);
  [[noreturn]] static void refuse_empty_elements();

  std::size_t level_ = 0;
};

/// How large the values may be that an update writes. By default, there are no limits.
struct size_limits {
  std::size_t string_bytes = (std::numeric_limits<std::size_t>::max)();
  std::size_t value_bytes = (std::numeric_limits<std::size_t>::max)();
  std::size_t elements = (std::numeric_limits<std::size_t>::max)();
  std::size_t depth = (std::numeric_limits<std::size_t>::max)();
  /// If not null, each successful check adds the bytes that it has measured, and 16 more.
  std::size_t* written = nullptr;

  /// The limits for readers with these wire::limits. A value has to fit into a part, with its dots. The part
  /// travels in a vector of bytes, with the names of the object and its type.
  template <class WireLimits>
  static constexpr size_limits of(const WireLimits& most) noexcept {
    const std::size_t part = most.frame_bytes / 2;
    return {most.string_bytes,
            (std::min)(part - std::min<std::size_t>(part, 128),
                       most.elements - std::min<std::size_t>(most.elements / 2, 1024)),
            most.elements, most.depth};
  }
};

/// The limits for one component of an object. The keys above the component are sent with each of its values,
/// and the types around it are levels of nesting.
class component_limits {
 public:
  /// The limits of a whole object. `most` must outlive them. Without it, nothing is checked.
  component_limits(const size_limits* most = nullptr) noexcept : most_(most) {}

  /// Throws `std::length_error` or `std::invalid_argument` if the values cannot be sent. The encoding of the
  /// component has `levels` around them. Returns their size.
  template <class... Values>
  std::size_t check(std::size_t levels, const Values&... values) const {
    if (most_ == nullptr) return 0;
    wire_size size;
    size(values...);
    return check_size(levels, size);
  }
  /// The same for values that were measured.
  std::size_t check_size(std::size_t levels, const wire_size& size) const {
    if (most_ == nullptr) return 0;
    const std::size_t bytes = bytes_ + size.bytes, depth = levels_ + levels + size.depth;
    if (size.longest_string > most_->string_bytes || size.most_elements > most_->elements ||
        bytes > most_->value_bytes || depth > most_->depth)
      refuse(size.longest_string, size.most_elements, bytes, depth);
    count(size.bytes);
    return size.bytes;
  }
  /// Counts bytes that need no check, because they can be cut anywhere.
  void count(std::size_t bytes) const noexcept {
    if (most_ != nullptr && most_->written != nullptr) *most_->written += bytes + 16;
  }

  /// The limits of a component that lies `levels` deeper, and is sent with `bytes` more.
  component_limits within(std::size_t levels, std::size_t bytes) const noexcept {
    component_limits inner = *this;
    inner.levels_ += levels;
    inner.bytes_ += bytes;
    return inner;
  }

  /// Checks all values of a state. A type that has values defines the friend `check_values(state, limits)`.
  template <class T>
  void check_state(const T& state) const {
    if constexpr (requires { check_values(state, *this); }) {
      if (most_ != nullptr) check_values(state, *this);
    }
  }

 private:
  [[noreturn]] void refuse(std::size_t string_bytes, std::size_t elements, std::size_t bytes,
                           std::size_t depth) const;

  const size_limits* most_;
  std::size_t levels_ = 0, bytes_ = 0;
};

}  // namespace hearsay::detail
