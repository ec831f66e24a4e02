// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cereal/cereal.hpp>
#include <cereal/types/array.hpp>

#include <array>
#include <charconv>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>

#include <hearsay/crdt/detail/print.hpp>
#include <hearsay/crdt/errors.hpp>
#include <hearsay/crdt/type_name.hpp>

namespace hearsay {

/// The id of one writer: 64 random bits that no other writer ever uses. It prints as 16 hexadecimal digits.
/// Text archives store this string, and all others 8 bytes in big-endian order.
struct replica_id {
  std::uint64_t value = 0;  ///< the 64 bits

  /// A new id from the system's entropy source; never 0. Throws what std::random_device throws.
  static replica_id random();

  /// Orders by the number.
  friend auto operator<=>(const replica_id&, const replica_id&) = default;
  /// The hash for hash tables: the id itself, because it is random.
  friend std::size_t hash_value(replica_id id) noexcept { return static_cast<std::size_t>(id.value); }

  /// Prints 16 hexadecimal digits.
  fmt::appender print(fmt::appender out) const { return detail::print_text(out, printed()); }

  /// Encodes the id for a text archive.
  template <class Archive>
  requires(cereal::traits::is_text_archive<Archive>::value) std::string save_minimal(const Archive&)
  const { return fmt::vformat("{:016x}", fmt::make_format_args(value)); }

  /// Decodes the id from a text archive. Throws decode_error if it is not 16 hexadecimal digits.
  template <class Archive>
  requires(cereal::traits::is_text_archive<Archive>::value) void load_minimal(const Archive&,
                                                                              const std::string& text) {
    std::uint64_t read = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), read, 16);
    if (error != std::errc{} || end != text.data() + text.size() || text.size() != 16) {
      throw decode_error("replica id: expected 16 hexadecimal digits");
    }
    value = read;
  }

  /// Encodes the id for a binary archive.
  template <class Archive>
  requires(!cereal::traits::is_text_archive<Archive>::value) void save(Archive& archive) const {
    std::array<std::uint8_t, 8> raw{};
    for (std::size_t i = 0; i < raw.size(); ++i) raw[i] = static_cast<std::uint8_t>(value >> (56 - 8 * i));
    archive(raw);
  }

  /// Decodes the id from a binary archive.
  template <class Archive>
  requires(!cereal::traits::is_text_archive<Archive>::value) void load(Archive& archive) {
    std::array<std::uint8_t, 8> raw{};
    archive(raw);
    value = 0;
    for (const auto byte : raw) value = value << 8 | byte;
  }

 private:
  std::string printed() const;
};

template <>
struct name_of<replica_id> {
  static std::string get() { return "replica_id"; }
};

}  // namespace hearsay

/// Hashes a replica id for the standard containers.
template <>
struct std::hash<hearsay::replica_id> {
  /// The same as hash_value.
  std::size_t operator()(hearsay::replica_id id) const noexcept { return hash_value(id); }
};
