// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cereal/cereal.hpp>

#include <algorithm>
#include <bit>
#include <cstdint>
#include <stdexcept>
#include <type_traits>

#include <hearsay/crdt/bytes.hpp>
#include <hearsay/crdt/detail/foreign_order.hpp>
#include <hearsay/crdt/unknown_fields.hpp>
#include <hearsay/wire/detail/types.hpp>
#include <hearsay/wire/limits.hpp>
#include <hearsay/wire/varint.hpp>

namespace hearsay::wire {

/// A cereal archive that writes the canonical format of `docs/internals/wire.md`. Equal values have equal
/// bytes on every machine. It supports the values that hearsay/crdt/total_order.hpp lists, and
/// every type that cereal can serialize with these. Other types do not compile,
/// and the error message names an alternative.
///
///     hearsay::bytes out;
///     hearsay::wire::writer write(out);
///     write(std::uint64_t{7}, std::string("seven"));
///     write.finish();
///
/// Appends to `out` in amortized O(bytes). The size of `out` is final only after `finish`, or when the writer
/// is destroyed. Throws `std::invalid_argument` for an enum value outside its range and for a container whose
/// elements have no bytes at all. Throws `std::length_error` for a value that exceeds the limits.
class writer : public cereal::OutputArchive<writer> {
  using base = cereal::OutputArchive<writer>;

 public:
  /// Writes to the end of `out`. `most` are the limits of the readers. By default there are none.
  explicit writer(bytes& out, const limits& most = limits::none());
  /// Calls `finish`.
  ~writer() noexcept override;

  /// Writes the values, one after the other.
  template <class... Ts>
  writer& operator()(const Ts&... values) {
    (put(values), ...);
    return *this;
  }
  /// Writes one value.
  template <class T>
  writer& operator<<(const T& value) {
    put(value);
    return *this;
  }
  /// Writes one value.
  template <class T>
  writer& operator&(const T& value) {
    put(value);
    return *this;
  }

  /// Cuts `out` to the bytes written so far. Writing can continue afterwards.
  void finish() noexcept {
    out_.resize(written());
    at_ = end_ = out_.data() + out_.size();
  }

 private:
  std::size_t written() const { return static_cast<std::size_t>(at_ - out_.data()); }

  /// Makes room for `count` more bytes.
  void ensure(std::size_t count) {
    if (static_cast<std::size_t>(end_ - at_) < count) grow(count);
  }
  void grow(std::size_t count) {
    const std::size_t done = written();
    out_.resize((std::max)({done + count, 2 * done, std::size_t{64}}));
    at_ = out_.data() + done;
    end_ = out_.data() + out_.size();
  }

  template <class T>
  void put(const T& value) {
    if constexpr (detail::refused<T>) {
      detail::explain_refusal<T>();
    } else if constexpr (detail::scalar<T>) {
      ensure(max_varint_bytes);
      put_unchecked(value);
    } else if constexpr (detail::is_a<T, cereal::SizeTag>) {
      put_size(value.size);
    } else if constexpr (detail::wrapper<T>) {
      put(std::as_const(detail::unwrap(value)));
    } else if constexpr (detail::byte_string<T>) {
      if (value.size() > limits_.string_bytes) throw std::length_error("a string exceeds the wire limit");
      ensure(max_varint_bytes);
      put_unchecked(std::uint64_t{value.size()});
      put_raw(value.data(), value.size());
    } else {
      if (depth_ == limits_.depth) throw std::length_error("values are nested deeper than the wire limit");
      ++depth_;
      put_nested(value);
      --depth_;
    }
  }

  template <class T>
  void put_nested(const T& value) {
    if constexpr (detail::byte_vector<T>) {
      put_size(value.size());
      put_raw(value.data(), value.size());
    } else if constexpr (detail::is_byte_array<T>) {
      put_raw(value.data(), value.size());
    } else if constexpr (detail::is_a<T, std::vector>) {
      put_elements<typename T::value_type>(value);
    } else if constexpr (detail::ordered<T>) {
      if constexpr (!hearsay::detail::rotated<T>) hearsay::detail::refuse_char<typename T::key_type>();
      put_elements<typename T::value_type>(value);
    } else if constexpr (detail::is_a<T, hearsay::detail::appended_fields>) {
      put_appended(value);
    } else if constexpr (detail::is_a<T, hearsay::detail::saved_sequence>) {  // cereal's checks take long
      value.save(*this);
    } else if constexpr (detail::is_a<T, hearsay::detail::with_fields>) {
      value.fields(*this);
    } else if constexpr (detail::member_saved<T, writer>) {
      // Calls the member directly. cereal would look up the archive through a pointer each time.
      cereal::access::member_save(*this, value);
    } else if constexpr (detail::member_saved_minimal<T, writer>) {
      put(cereal::access::member_save_minimal(*this, value));
    } else if constexpr (cereal::traits::is_output_serializable<T, writer>::value) {
      base::operator()(value);
    } else if constexpr (hearsay::detail::plain_value<T> &&
                         cereal::traits::detail::count_output_serializers<T, writer>::value == 0) {
      hearsay::detail::save_plain(*this, value);
    } else {
      detail::explain_missing_functions<T>();
    }
  }

  template <class Element, class Container>
  void put_elements(const Container& container) {
    put_size(container.size());
    hearsay::detail::signed_walk walk(container);
    if constexpr (detail::scalar<Element>) {
      // Checking the room once for many elements makes long vectors of numbers fast.
      constexpr std::size_t block = 64;
      for (std::size_t left = container.size(); left > 0;) {
        const std::size_t count = (std::min)(left, block);
        ensure(count * max_varint_bytes);
        for (std::size_t i = 0; i < count; ++i) put_unchecked(static_cast<Element>(walk.next()));
        left -= count;
      }
    } else {
      const std::size_t before = written();
      for (std::size_t left = container.size(); left > 0; --left) put_element(walk.next());
      if (written() - before < container.size()) {
        throw std::invalid_argument(
            "the elements of a container have no bytes on the wire, so readers would refuse them");
      }
    }
  }
  template <class T>
  void put_element(const T& element) {
    put(element);
  }
  template <class Key, class Value>
  void put_element(const std::pair<const Key, Value>& item) {
    put(item.first);
    put(item.second);
  }

  /// Writes the appended fields as one string of bytes, since readers of older versions keep unknown fields
  /// as bytes. The fields have a writer of their own, so that their bytes do not depend on what was written
  /// before. Trailing fields that equal `Field{}` are left out, so that equal values have equal bytes in all
  /// versions.
  template <class T>
  void put_appended(const T& appended) {
    std::size_t count = 0, used = 0;
    appended.for_each([&]<class Field>(const Field& field) {
      if constexpr (detail::ranged_enum<Field>) {
        static_assert(detail::in_enum_range<Field>(0), "hearsay: an appended enum needs the valid value 0");
      }
      ++count;
      if (!(field == Field{})) used = count;
    });
    if (!appended.unknown.empty()) used = count;
    bytes all;
    if (used != 0) {
      writer to(all, limits_);
      to.depth_ = depth_;
      appended.for_each([&](const auto& field) {
        if (used != 0) to.put(field), --used;
      });
    }
    all.insert(all.end(), appended.unknown.begin(), appended.unknown.end());
    put(all);
  }

  void put_size(std::uint64_t size) {
    if (size > limits_.elements) throw std::length_error("a container exceeds the wire limit");
    ensure(max_varint_bytes);
    put_unchecked(size);
  }

  void put_raw(const void* data, std::size_t size) {
    ensure(size);
    at_ = std::copy_n(static_cast<const std::byte*>(data), size, at_);
  }

  template <detail::scalar T>
  void put_unchecked(T value) {
    if constexpr (detail::byte_like<T>) {
      *at_++ = static_cast<std::byte>(value);
    } else if constexpr (detail::real<T>) {
      const auto bits = std::bit_cast<hearsay::detail::bits_of<T>>(value);
      for (std::size_t i = 0; i < sizeof bits; ++i) *at_++ = static_cast<std::byte>(bits >> 8 * i);
    } else if constexpr (std::is_enum_v<T>) {
      const auto number = static_cast<std::underlying_type_t<T>>(value);
      if constexpr (detail::ranged_enum<T>) {
        if (!detail::in_enum_range<T>(number))
          throw std::invalid_argument("an enum value is outside its enum_range");
      }
      put_unchecked(number);
    } else if constexpr (std::is_signed_v<T>) {
      at_ = put_varint(at_, zigzag(value));
    } else {
      at_ = put_varint(at_, value);
    }
  }

  bytes& out_;
  limits limits_;
  std::byte* at_;
  std::byte* end_;
  std::size_t depth_ = 0;
};

// The archives of an older cereal are smaller, since they keep no shared pointers.
static_assert(!std::is_invocable_v<decltype(&writer::registerSharedPointer), writer&, const void*>,
              "hearsay needs cereal 1.3.1 or later, and this file includes an older one. Update your cereal");

/// cereal calls these for the values that it writes itself: class versions, `save_minimal`, name-value pairs.
template <detail::minimal T>
void save(writer& to, const T& value) {
  to(value);
}
/// Writes the value of a name-value pair.
template <class T>
void save(writer& to, const cereal::NameValuePair<T>& pair) {
  to(pair.value);
}

}  // namespace hearsay::wire
