// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cereal/cereal.hpp>

#include <array>
#include <chrono>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <typeinfo>
#include <utility>
#include <variant>
#include <vector>

#include <hearsay/crdt/detail/byte_archive.hpp>
#include <hearsay/crdt/detail/process.hpp>

namespace hearsay {

/// The stable name of a type. It is the same in every build and on every machine, because peers compare names
/// to find out whether they mean the same type.
///
/// A type of your own has a member `static constexpr std::string_view crdt_name`. Its stable name also lists
/// the fields that it saves, such as `account{balance:u64,owner:string}`. Peers whose fields differ therefore
/// have two objects of two types, and never misread each other. With `unknown_fields`, a struct can grow
/// under one name. A plain struct needs no `crdt_name`: its name lists the types of its members, such as
/// `{f64,f64}`.
///
/// Specialize this template to choose the whole name yourself. Nothing is added to it.
template <class T>
struct name_of;

namespace detail {

/// A type with a stable name.
template <class T>
concept has_name = requires {
  name_of<T>::get();
};

/// Marks a type whose fields are being listed, for as long as this object exists. Lives on the stack.
class listing_scope {
 public:
  explicit listing_scope(const std::type_info& type)
      : type_(type), outer_(std::exchange(innermost(), this)) {}
  ~listing_scope() { innermost() = outer_; }
  listing_scope(const listing_scope&) = delete;
  listing_scope& operator=(const listing_scope&) = delete;

  /// Whether this thread is listing the fields of any type.
  static bool any() noexcept { return innermost() != nullptr; }
  /// The nesting level of `type`: 1 for the innermost of these types, 2 for the next one, and so on; 0 if it
  /// is none of them.
  static std::size_t level(const std::type_info& type) noexcept;

 private:
  static const listing_scope*& innermost() noexcept { return this_thread_state().innermost_listing; }

  const std::type_info& type_;
  const listing_scope* outer_;
};

/// Shortens a name to at most 256 bytes, the longest that nodes accept by default. A hash of the whole name
/// replaces the end.
std::string shorten_name(std::string name);

/// While a `listing_scope` of this type exists, names include the units of times. Elsewhere, a time within
/// another type has the name that it has in stored data, which lacks the unit.
struct with_units {};

/// A time of the system clock that does not count nanoseconds, as it does with libstdc++. Its name always
/// includes the unit. Otherwise a Mac would read the nanoseconds of a Linux machine as microseconds.
template <class T>
concept coarse_time = !std::same_as<std::chrono::system_clock::period, std::nano> &&
                      std::same_as<T, std::chrono::system_clock::time_point>;

/// The name of a type, with units.
template <class T>
std::string exact_name();

}  // namespace detail

/// The stable name of `T`, for example `lww_map<string,u64>`.
template <class T>
[[gnu::cold]] std::string type_name() {
  constexpr bool described = detail::plain_value<T> && !detail::has_name<T>;
  static_assert(
      detail::has_name<T> || described,
      "hearsay: this type has no stable name, by which peers recognize it. Give it a member `static "
      "constexpr std::string_view crdt_name`. (A time point needs the system clock, which all machines "
      "share.)");
  const auto whole = [] {
    if constexpr (described) {
      return detail::exact_name<T>();
    } else if constexpr (detail::has_name<T>) {
      return name_of<T>::get();
    } else {
      return std::string();
    }
  };
  if (detail::listing_scope::any()) return whole();  // can differ inside a recursive type
  // It is never destroyed, since the destructor of a global object may still open an object.
  static const auto& name = *new std::string(detail::shorten_name(whole()));
  return name;
}

namespace detail {

/// The name of a component of another type. A struct without a name is described by its fields.
template <class T>
std::string part_name(const T& part = T{});

/// The names of the components of another type, separated by commas.
template <class... Ts>
std::string part_names() {
  std::string names;
  ((names += (names.empty() ? "" : ",") + part_name<Ts>()), ...);
  return names;
}

/// Stands for the fields that newer versions append.
inline constexpr std::string_view more_fields = "...";

/// A cereal archive that lists the types of fields, and their names if cereal has them.
class field_list : public byte_archive<field_list> {
 public:
  /// The fields that `value` saves.
  template <class T>
  static std::string of(const T& value) {
    if (const auto level = listing_scope::level(typeid(T))) return "{^" + std::to_string(level) + '}';
    const listing_scope here(typeid(T));
    std::optional<listing_scope> exact;
    if (plain_struct<T> && saved_plainly<T, field_list>) exact.emplace(typeid(with_units));
    field_list fields;
    fields.byte_archive::operator()(value);
    return '{' + fields.text_ + '}';
  }

  template <class... Ts>
  field_list& operator()(const Ts&... fields) {
    (add(fields), ...);
    return *this;
  }
  void take_version(std::uint32_t version) { text_ += 'v' + std::to_string(version); }

 private:
  template <class T>
  void add(const cereal::NameValuePair<T>& field) {
    add(field.value, field.name);
  }
  template <class T>
  void add(const T& field, std::string_view name = {}) {
    const auto type = part_name(field);
    if (!text_.empty()) text_ += ',';
    if (!name.empty() && type != more_fields) text_.append(name) += ':';
    text_ += type;
  }

  std::string text_;
};

template <class T>
std::string part_name(const T& part) {
  if constexpr (has_name<T>) {
    return type_name<T>();
  } else {
    if constexpr (standard_value<T>) {
      if (coarse_time<T> || listing_scope::level(typeid(with_units)) != 0) return standard_form<T>::name();
    }
    return field_list::of(part);
  }
}

template <class T>
std::string exact_name() {
  const listing_scope exact(typeid(with_units));
  return part_name<T>();
}

/// The name and the fields that `T` saves. If cereal cannot save `T`, the fields are left out, and `T` is
/// never sent.
template <class T>
std::string name_with_fields(std::string_view name) {
  std::string out(name);
  if constexpr (cereal::traits::is_output_serializable<T, field_list>::value || plain_struct<T>)
    out += field_list::of(T{});
  return out;
}

}  // namespace detail

template <class T>
requires std::convertible_to<decltype(T::crdt_name), std::string_view>
struct name_of<T> {
  static std::string get() { return detail::name_with_fields<T>(T::crdt_name); }
};

template <std::integral T>
struct name_of<T> {
  static std::string get() { return (std::is_signed_v<T> ? "i" : "u") + std::to_string(8 * sizeof(T)); }
};

template <detail::real T>
struct name_of<T> {
  static std::string get() { return "f" + std::to_string(8 * sizeof(T)); }
};

template <>
struct name_of<bool> {
  static std::string get() { return "bool"; }
};

/// `char` is signed on some machines only, so it is neither `i8` nor `u8`.
template <>
struct name_of<char> {
  static std::string get() { return "char"; }
};

template <class T>
requires std::is_enum_v<T>
struct name_of<T> : name_of<std::underlying_type_t<T>> {
};

template <class Char>
requires(sizeof(Char) == 1) struct name_of<std::basic_string<Char>> {
  static std::string get() { return "string"; }
};

template <class A, class B>
struct name_of<std::pair<A, B>> {
  static std::string get() { return "pair<" + detail::part_names<A, B>() + ">"; }
};

template <class... Ts>
struct name_of<std::tuple<Ts...>> {
  static std::string get() { return "tuple<" + detail::part_names<Ts...>() + ">"; }
};

template <class... Ts>
struct name_of<std::variant<Ts...>> {
  static std::string get() { return "variant<" + detail::part_names<Ts...>() + ">"; }
};

template <class T>
struct name_of<std::optional<T>> {
  static std::string get() { return "optional<" + detail::part_name<T>() + ">"; }
};

template <class T>
struct name_of<std::vector<T>> {
  static std::string get() { return "vector<" + detail::part_name<T>() + ">"; }
};

template <class T, class Compare>
struct name_of<std::set<T, Compare>> {
  static std::string get() { return "set<" + detail::part_name<T>() + ">"; }
};

template <class K, class V, class Compare>
struct name_of<std::map<K, V, Compare>> {
  static std::string get() { return "map<" + detail::part_names<K, V>() + ">"; }
};

template <class T, std::size_t N>
struct name_of<std::array<T, N>> {
  static std::string get() { return "array<" + detail::part_name<T>() + "," + std::to_string(N) + ">"; }
};

template <class T, std::size_t N>
struct name_of<T[N]> : name_of<std::array<T, N>> {};

/// The size of a container that `save` writes element by element. The name does not include the element type,
/// because the container is empty when its fields are listed.
template <class T>
struct name_of<cereal::SizeTag<T>> {
  static std::string get() { return "size"; }
};

}  // namespace hearsay
