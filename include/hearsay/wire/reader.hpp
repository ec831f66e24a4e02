// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cereal/cereal.hpp>

#include <algorithm>
#include <bit>
#include <cstdint>
#include <limits>
#include <span>
#include <string>
#include <type_traits>
#include <utility>

#include <hearsay/crdt/errors.hpp>
#include <hearsay/crdt/unknown_fields.hpp>
#include <hearsay/wire/detail/types.hpp>
#include <hearsay/wire/limits.hpp>
#include <hearsay/wire/varint.hpp>
#include <hearsay/wire/writer.hpp>

namespace hearsay::wire {

/// A cereal archive that reads the format of `docs/internals/wire.md` from untrusted bytes. It accepts only
/// what `writer` writes: shortest varints, `bool` as 0 or 1, enums within their `enum_range`, ascending keys.
///
/// Throws `decode_error` at the first invalid byte, and when a value exceeds the limits, before it allocates
/// memory for that value. It allocates at most eight times the size of the input ahead of the elements that
/// fill the memory. After an exception, neither the reader nor the values that it was reading can be used.
/// Exceptions of a type's own `load` pass through. `decode` turns them into `decode_error`.
class reader : public cereal::InputArchive<reader> {
  using base = cereal::InputArchive<reader>;

 public:
  /// Reads from `in`, which must outlive the reader.
  explicit reader(std::span<const std::byte> in, const limits& most = {});
  ~reader() noexcept override;

  /// Reads the values, one after the other.
  template <class... Ts>
  reader& operator()(Ts&&... values) {
    (get(values), ...);
    return *this;
  }
  /// Reads one value.
  template <class T>
  reader& operator>>(T&& value) {
    get(value);
    return *this;
  }
  /// Reads one value.
  template <class T>
  reader& operator&(T&& value) {
    get(value);
    return *this;
  }

  /// Reads a value in which a std::vector of bytes may have any size, because it holds encoded values.
  template <class T>
  void read_encoded(T& value) {
    const bool before = std::exchange(any_bytes_, true);
    get(value);
    any_bytes_ = before;
  }

  /// The number of unread bytes.
  std::size_t remaining() const { return static_cast<std::size_t>(end_ - at_); }

  /// Throws `decode_error` unless all bytes have been read.
  void finish() const {
    if (at_ != end_) fail("more bytes than belong to the value");
  }

 private:
  /// Reads the next `size` bytes of `outer`.
  reader(const reader& outer, std::size_t size)
      : base(this),
        limits_(outer.limits_),
        begin_(outer.begin_),
        at_(outer.at_),
        end_(outer.at_ + size),
        reservable_(outer.reservable_),
        depth_(outer.depth_) {}

  [[noreturn]] void fail(const char* what) const {
    throw decode_error(std::string(what) + ", at byte " + std::to_string(at_ - begin_));
  }

  template <class T>
  void get(T& value) {
    static_assert(!std::is_const_v<T>, "hearsay::wire: cannot read into something const");
    if constexpr (detail::refused<T>) {
      detail::explain_refusal<T>();
    } else if constexpr (detail::byte_like<T>) {
      value = get_byte<T>();
    } else if constexpr (detail::integer<T>) {
      value = get_integer<T>();
    } else if constexpr (detail::real<T>) {
      hearsay::detail::bits_of<T> bits = 0;
      for (std::size_t i = 0; i < sizeof bits; ++i)
        bits |= hearsay::detail::bits_of<T>{get_byte<std::uint8_t>()} << 8 * i;
      value = std::bit_cast<T>(bits);
    } else if constexpr (std::is_enum_v<T>) {
      std::underlying_type_t<T> number{};
      get(number);
      if constexpr (detail::ranged_enum<T>) {
        if (!detail::in_enum_range<T>(number)) fail("an enum value outside its range");
      }
      value = static_cast<T>(number);
    } else if constexpr (detail::is_a<T, cereal::SizeTag>) {
      value.size = narrow<std::remove_reference_t<decltype(value.size)>>(get_size(limits_.elements));
    } else if constexpr (detail::wrapper<T>) {
      get(detail::unwrap(value));
    } else if constexpr (detail::byte_string<T>) {
      const std::size_t size = get_size(limits_.string_bytes);
      value.assign(reinterpret_cast<const typename T::value_type*>(at_), size);
      at_ += size;
    } else {
      if (depth_ == limits_.depth) fail("values nested too deep");
      ++depth_;
      get_nested(value);
      --depth_;
    }
  }

  template <class T>
  void get_nested(T& value) {
    if constexpr (detail::byte_vector<T>) {
      value.resize(get_size(any_bytes_ ? remaining() : limits_.elements));
      get_raw(value.data(), value.size());
    } else if constexpr (detail::is_byte_array<T>) {
      if (remaining() < value.size()) fail("too few bytes");
      get_raw(value.data(), value.size());
    } else if constexpr (detail::is_a<T, std::vector>) {
      get_vector(value);
    } else if constexpr (detail::ordered<T>) {
      get_ordered(value);
    } else if constexpr (detail::is_a<T, hearsay::detail::appended_fields>) {
      get_appended(value);
    } else if constexpr (detail::is_a<T, hearsay::detail::loaded_sequence>) {  // cereal's checks take long
      value.load(*this);
    } else if constexpr (detail::is_a<T, hearsay::detail::with_fields>) {
      value.fields(*this);
    } else if constexpr (detail::member_loaded<T, reader>) {
      cereal::access::member_load(*this, value);
    } else if constexpr (cereal::traits::is_input_serializable<T, reader>::value) {
      base::operator()(value);
    } else if constexpr (hearsay::detail::plain_value<T> &&
                         !cereal::traits::is_output_serializable<T, writer>::value &&
                         cereal::traits::detail::count_input_serializers<T, reader>::value == 0) {
      hearsay::detail::load_plain(*this, value);
    } else {
      detail::explain_missing_functions<T>();
    }
  }

  template <class T, class A>
  void get_vector(std::vector<T, A>& out) {
    const std::size_t size = get_size(limits_.elements);
    out.clear();
    if constexpr (detail::scalar<T>) {
      out.resize(size);
      for (std::size_t i = 0; i < size; ++i) {
        T value{};
        get(value);
        out[i] = value;
      }
    } else {
      // The budget covers the whole input, so nested vectors that all claim a false size share it.
      const std::size_t ahead = (std::min)(size, reservable_ / sizeof(T));
      reservable_ -= ahead * sizeof(T);
      out.reserve(ahead);
      for (std::size_t i = 0; i < size; ++i) get(out.emplace_back());
    }
  }

  template <detail::ordered T>
  void get_ordered(T& out) {
    const std::size_t size = get_size(limits_.elements);
    out.clear();
    const typename T::key_type* last = nullptr;
    for (std::size_t i = 0; i < size; ++i) {
      typename T::key_type key{};
      get(key);
      if (last != nullptr && !ascend(out, *last, key)) fail("keys that do not ascend");
      if constexpr (detail::is_a<T, std::map>) {
        const auto added = out.try_emplace(out.end(), std::move(key));
        last = &added->first;
        get(added->second);
      } else {
        last = &*out.insert(out.end(), std::move(key));
      }
    }
  }
  template <detail::ordered T, class Key>
  static bool ascend(const T& in, const Key& first, const Key& second) {
    if constexpr (hearsay::detail::rotated<T>) {
      return hearsay::detail::ascending()(first, second);
    } else {
      return in.key_comp()(first, second);
    }
  }

  /// Reads what `writer::put_appended` writes.
  template <class T>
  void get_appended(T& appended) {
    reader from(*this, get_size(limits_.elements));
    bool plain = false;  // whether the last field that was read equals Field{}
    appended.for_each([&]<class Field>(Field& field) {
      field = Field{};
      if (from.remaining() == 0) return;
      from.get(field);
      plain = field == Field{};
    });
    if (plain && from.remaining() == 0) from.fail("an appended field that should have been left out");
    appended.unknown.assign(from.at_, from.end_);
    at_ = from.end_;
    reservable_ = from.reservable_;
  }

  template <detail::byte_like T>
  T get_byte() {
    if (at_ == end_) fail("too few bytes");
    if constexpr (std::same_as<T, bool>) {
      if (*at_ > std::byte{1}) fail("a bool that is neither 0 nor 1");
      return *at_++ == std::byte{1};
    } else {
      return static_cast<T>(*at_++);
    }
  }

  template <detail::integer T>
  T get_integer() {
    std::uint64_t value = 0;
    const std::byte* const next = get_varint(at_, end_, value);
    if (next == nullptr) fail("a varint that is cut off, too long, or not the shortest");
    if constexpr (std::is_signed_v<T>) {
      const std::int64_t number = unzigzag(value);
      if (number < (std::numeric_limits<T>::min)() || number > (std::numeric_limits<T>::max)()) {
        fail("a number too large for its type");
      }
      at_ = next;
      return static_cast<T>(number);
    } else {
      const T number = narrow<T>(value);
      at_ = next;
      return number;
    }
  }

  template <class T>
  T narrow(std::uint64_t value) const {
    if (value > (std::numeric_limits<T>::max)()) fail("a number too large for its type");
    return static_cast<T>(value);
  }

  /// Reads a size. Each element takes at least one byte, so a size beyond the rest of the input is an error.
  std::size_t get_size(std::size_t most) {
    const auto size = get_integer<std::uint64_t>();
    if (size > most) fail("a size beyond the limit");
    if (size > remaining()) fail("a size beyond the end of the bytes");
    return static_cast<std::size_t>(size);
  }

  void get_raw(void* to, std::size_t size) {
    std::copy_n(at_, size, static_cast<std::byte*>(to));
    at_ += size;
  }

  limits limits_;
  const std::byte* begin_;
  const std::byte* at_;
  const std::byte* end_;
  std::size_t reservable_;  // bytes that may still be allocated ahead of the elements that fill them
  std::size_t depth_ = 0;
  bool any_bytes_ = false;  // see `read_encoded`
};

/// cereal calls these for the values that it reads itself: class versions, `load_minimal`, name-value pairs.
template <detail::minimal T>
void load(reader& from, T& value) {
  from(value);
}
/// Reads the value of a name-value pair.
template <class T>
void load(reader& from, cereal::NameValuePair<T>& pair) {
  from(pair.value);
}

}  // namespace hearsay::wire

// cereal deduces the type that `load_minimal` takes from the `save_minimal` for this writer.
CEREAL_SETUP_ARCHIVE_TRAITS(hearsay::wire::reader, hearsay::wire::writer)
