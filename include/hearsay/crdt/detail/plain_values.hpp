// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <hearsay/crdt/detail/library_versions.hpp>
// That comes first, since an old Boost lacks the next header.
#include <boost/pfr/core.hpp>
#include <cereal/cereal.hpp>
#include <cereal/types/array.hpp>
#include <cereal/types/map.hpp>
#include <cereal/types/optional.hpp>
#include <cereal/types/set.hpp>
#include <cereal/types/string.hpp>
#include <cereal/types/tuple.hpp>
#include <cereal/types/utility.hpp>
#include <cereal/types/variant.hpp>
#include <cereal/types/vector.hpp>

#include <chrono>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <tuple>
#include <type_traits>
#include <utility>

#include <hearsay/crdt/errors.hpp>

/// The values that hearsay takes apart by itself, so that a program need not say how to save, compare or
/// print them. Functions that the program or cereal has for such a type always come first.
namespace hearsay::detail {

template <class T, template <class...> class Template>
inline constexpr bool is_a = false;
template <class... Args, template <class...> class Template>
inline constexpr bool is_a<Template<Args...>, Template> = true;

/// The floating-point types that have the same bits on every machine.
template <class T>
concept real = std::same_as<T, float> || std::same_as<T, double>;

/// The unsigned integer with the size of such a type.
template <real T>
using bits_of = std::conditional_t<sizeof(T) == 4, std::uint32_t, std::uint64_t>;

/// An enum that can hold every value of its underlying type, as all scoped enums can.
template <class E>
concept open_enum = std::is_enum_v<E> && requires(std::underlying_type_t<E> number) {
  E{number};
};

/// A std::tuple, a std::pair, a std::array.
template <class T>
concept tuple_like = requires {
  std::tuple_size<T>::value;
};

template <class Derived>
struct any_base_of {
  template <class Base>
  requires(std::is_base_of_v<Base, Derived> && !std::same_as<Base, Derived>) operator Base() const;
};

/// A struct without constructors, private members and base classes. A CRDT is none.
template <class T>
concept plain_struct = std::is_class_v<T> && std::is_aggregate_v<T> && !tuple_like<T> && !requires(T & x) {
  x.merge(x);
}
&&!requires { T{any_base_of<T>()}; };

/// Initializes one member of a struct, or one element of a C array in it.
struct any_member {
  std::size_t place;
  template <class T>
  operator T&() const&& noexcept {
    std::abort();  // never called, but a type without linkage needs a definition
  }
};

/// Whether a C array begins behind the initializers `Before`. A pair of braces initializes the whole array,
/// so some of the initializers `After` are then left over.
template <class T, std::size_t... Before, std::size_t... After>
constexpr bool c_array_between(std::index_sequence<Before...>, std::index_sequence<After...>) {
  if constexpr (requires { T{any_member{Before}..., {}, any_member{After}...}; }) {
    return false;
  } else {
    return requires {
      T{any_member{Before}..., {}};
      T{any_member{Before}..., any_member{0}, any_member{After}...};
    };
  }
}

/// Whether an aggregate has a C array of several elements. Boost.PFR counts each of them as a member, and
/// then fails to take the struct apart.
template <class T, std::size_t I = 0>
constexpr bool has_c_array() {
  constexpr std::size_t count = boost::pfr::tuple_size_v<T>;
  if constexpr (I + 1 >= count) {
    return false;
  } else if constexpr (c_array_between<T>(std::make_index_sequence<I>(),
                                          std::make_index_sequence<count - I - 1>())) {
    return true;
  } else {
    return has_c_array<T, I + 1>();
  }
}

/// Does not compile. `T` is a C array, or a struct with one.
template <class T>
constexpr void refuse_c_array() {
  static_assert(sizeof(T) == 0,
                "hearsay: a C array, such as `char name[16]`, cannot be a key, an element, a value or a "
                "member of a plain struct. Use a std::string for text, and a std::array for other elements");
}

/// The members of a plain struct, as a std::tuple of references. A tuple is returned as it is.
template <class T>
constexpr decltype(auto) members_of(T& all) noexcept {
  if constexpr (tuple_like<std::remove_const_t<T>>) {
    return (all);
  } else if constexpr (has_c_array<std::remove_const_t<T>>()) {
    refuse_c_array<std::remove_const_t<T>>();
    return std::tuple();  // so that no other error follows
  } else {
    return boost::pfr::structure_tie(all);
  }
}

/// A type of the standard library that is stored as a simpler value. A specialization has `name()`, the
/// `label` of the simpler value in archives, and the conversions `stored` and `loaded`. The forms of
/// durations and time points are those of cereal/types/chrono.hpp, which earlier data may have.
template <class T>
struct standard_form;

template <class T>
concept standard_value = requires {
  standard_form<T>::name();
};

template <class Rep, class Period>
requires(std::integral<Rep> || real<Rep>) struct standard_form<std::chrono::duration<Rep, Period>> {
  using type = std::chrono::duration<Rep, Period>;
  static constexpr const char* label = "count";
  // The width of an integer is left out, since it differs between standard libraries.
  static std::string name() {
    const std::string count = real<Rep>               ? 'f' + std::to_string(8 * sizeof(Rep))
                              : std::is_signed_v<Rep> ? "i"
                                                      : "u";
    return "duration<" + count + ',' + std::to_string(Period::num) + '/' + std::to_string(Period::den) + '>';
  }
  static Rep stored(type value) { return value.count(); }
  static type loaded(Rep count) { return type(count); }
};

/// A duration of the standard library that has 64 bits in libstdc++, and fewer in this one. Hashes and names
/// treat it as having 64.
template <class T>
concept narrow_duration = sizeof(T) < 8 &&
                          (std::same_as<T, std::chrono::minutes> || std::same_as<T, std::chrono::hours> ||
                           std::same_as<T, std::chrono::days> || std::same_as<T, std::chrono::weeks> ||
                           std::same_as<T, std::chrono::months> || std::same_as<T, std::chrono::years>);

/// Other clocks begin at another moment on each machine.
template <class Clock, standard_value Duration>
requires(std::same_as<Clock, std::chrono::system_clock> ||
         std::same_as<Clock,
                      std::chrono::local_t>) struct standard_form<std::chrono::time_point<Clock, Duration>> {
  using type = std::chrono::time_point<Clock, Duration>;
  static constexpr const char* label = "time_since_epoch";
  static std::string name() {
    const std::string clock = std::same_as<Clock, std::chrono::local_t> ? "local_time<" : "time<";
    return clock + standard_form<Duration>::name() + '>';
  }
  static Duration stored(type value) { return value.time_since_epoch(); }
  static type loaded(Duration since_epoch) { return type(since_epoch); }
};

template <class T>
requires(std::same_as<T, std::chrono::year> || std::same_as<T, std::chrono::month> ||
         std::same_as<T, std::chrono::day>) struct standard_form<T> {
  static constexpr bool year = std::same_as<T, std::chrono::year>;
  using number = std::conditional_t<year, std::int16_t, std::uint8_t>;
  static constexpr const char* label = year ? "year" : std::same_as<T, std::chrono::month> ? "month" : "day";
  static std::string name() { return label; }
  static number stored(T value) {
    return static_cast<number>(static_cast<std::conditional_t<year, int, unsigned>>(value));
  }
  static T loaded(number value) { return T(value); }
};

template <std::same_as<std::chrono::year_month_day> T>
struct standard_form<T> {
  static constexpr const char* label = "date";
  static std::string name() { return label; }
  static auto stored(T value) { return std::tuple(value.year(), value.month(), value.day()); }
  static T loaded(const auto& parts) { return std::make_from_tuple<T>(parts); }
};

/// A std::filesystem::path, whose header takes long to compile.
template <class T>
requires requires(const T& path) {
  { path.lexically_normal() } -> std::same_as<T>;
  path.generic_u8string();
}
struct standard_form<T> {
  static constexpr const char* label = "path";
  static std::string name() { return label; }
  // "a//b" equals "a/b", so both need the same bytes.
  static std::string stored(const T& value) {
    T joined;
    for (const T& element : value) joined /= element;
    const std::u8string text = (joined == value ? joined : value).generic_u8string();
    return {text.begin(), text.end()};
  }
  static T loaded(const std::string& text) {
    T value(std::u8string(text.begin(), text.end()));
    if (stored(value) != text) throw decode_error("a path is not canonical");
    return value;
  }
};

/// A value that `save_plain` and `load_plain` take.
template <class T>
concept plain_value = standard_value<T> || plain_struct<T>;

template <class Archive, plain_value T>
void save_plain(Archive& archive, const T& value) {
  if constexpr (standard_value<T>) {
    const auto stored = standard_form<T>::stored(value);
    archive(cereal::make_nvp(standard_form<T>::label, stored));
  } else {
    std::apply([&](const auto&... member) { (archive(member), ...); }, members_of(value));
  }
}

template <class Archive, plain_value T>
void load_plain(Archive& archive, T& value) {
  if constexpr (standard_value<T>) {
    decltype(standard_form<T>::stored(value)) stored{};
    archive(stored);
    value = standard_form<T>::loaded(stored);
  } else {
    std::apply([&](auto&... member) { (archive(member), ...); }, members_of(value));
  }
}

/// A std::vector, a std::set or a std::map.
template <class T>
concept standard_container = is_a<T, std::vector> || is_a<T, std::set> || is_a<T, std::map>;

/// A value that consists of others.
template <class T>
concept composite = is_a<T, std::optional> || is_a<T, std::variant> || standard_container<T> ||
    tuple_like<T> || plain_struct<T>;

/// Whether `Test<Part, T, Outer...>::value` is true for the type of each part of a composite value. `Outer`
/// are the types around `T`. A type that contains itself is looked at once.
template <template <class...> class Test, composite T, class... Outer>
constexpr bool all_parts() {
  if constexpr ((std::same_as<T, Outer> || ...)) {
    return true;
  } else if constexpr (is_a<T, std::optional> || standard_container<T>) {
    return Test<typename T::value_type, T, Outer...>::value;
  } else if constexpr (is_a<T, std::variant>) {
    return []<class... Part>(std::variant<Part...>*) {
      return (Test<Part, T, Outer...>::value && ...);
    }(static_cast<T*>(nullptr));
  } else {
    using members = std::remove_cvref_t<decltype(members_of(std::declval<T&>()))>;
    return []<std::size_t... I>(std::index_sequence<I...>) {
      return (Test<std::remove_cvref_t<std::tuple_element_t<I, members>>, T, Outer...>::value && ...);
    }
    (std::make_index_sequence<std::tuple_size_v<members>>());
  }
}

}  // namespace hearsay::detail
