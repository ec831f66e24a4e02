// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <bit>
#include <compare>
#include <concepts>
#include <cstddef>
#include <optional>
#include <tuple>
#include <type_traits>
#include <utility>
#include <variant>

#include <hearsay/crdt/detail/char_order.hpp>
#include <hearsay/crdt/detail/plain_values.hpp>

/// How hearsay compares keys, elements and values; see total_order.hpp.
namespace hearsay::detail {

/// A type whose own operators are used. Those of floating-point numbers are not: NaN is not equal to itself,
/// and 0.0 equals -0.0, which has other bytes.
template <class T>
concept self_ordered = std::three_way_comparable<T, std::weak_ordering>;

/// A type whose own operators give the order that hearsay needs; see char_order.hpp.
template <class T>
concept ordered_alike = self_ordered<T> && without_reordered_char<T>::value;

/// `test<T>::value` says whether `compare` takes a type, and its order is at least of this category.
template <class Category>
struct ordered_as {
  template <class T, class... Outer>
  struct test {
    static constexpr bool value = [] {
      if constexpr (self_ordered<T>) {
        return std::three_way_comparable<T, Category>;
      } else if constexpr (composite<T>) {
        return all_parts<ordered_as::test, T, Outer...>();
      } else {
        return real<T> || standard_value<T>;
      }
    }();
  };
};

/// Compares two values.
template <class T>
std::weak_ordering compare(const T& a, const T& b) {
  if constexpr (ordered_alike<T>) {
    return a <=> b;
  } else if constexpr (reordered_char<T>) {
    return static_cast<signed char>(a) <=> static_cast<signed char>(b);
  } else if constexpr (real<T>) {  // totalOrder of IEEE 754
    const auto rank = [](T number) {
      constexpr auto sign = bits_of<T>{1} << (8 * sizeof(T) - 1);
      const auto bits = std::bit_cast<bits_of<T>>(number);
      return (bits & sign) != 0 ? ~bits : bits | sign;
    };
    return rank(a) <=> rank(b);
  } else if constexpr (standard_value<T>) {
    return detail::compare(standard_form<T>::stored(a), standard_form<T>::stored(b));
  } else if constexpr (is_a<T, std::optional>) {
    return a && b ? detail::compare(*a, *b) : std::weak_ordering(a.has_value() <=> b.has_value());
  } else if constexpr (is_a<T, std::variant>) {
    std::weak_ordering order = a.index() <=> b.index();
    [&]<std::size_t... I>(std::index_sequence<I...>) {
      ((a.index() == I && b.index() == I ? void(order = detail::compare(std::get<I>(a), std::get<I>(b)))
                                         : void()),
       ...);
    }
    (std::make_index_sequence<std::variant_size_v<T>>());
    return order;
  } else if constexpr (standard_container<T>) {
    signed_walk first(a), second(b);
    for (auto left = (std::min)(a.size(), b.size()); left != 0; --left) {
      if (const auto order = detail::compare(first.next(), second.next()); std::is_neq(order)) return order;
    }
    return a.size() <=> b.size();
  } else {
    const auto &first = members_of(a), &second = members_of(b);
    std::weak_ordering order = std::weak_ordering::equivalent;
    [&]<std::size_t... I>(std::index_sequence<I...>) {
      (void)(std::is_eq(order = detail::compare(std::get<I>(first), std::get<I>(second))) && ...);
    }
    (std::make_index_sequence<std::tuple_size_v<std::remove_cvref_t<decltype(first)>>>());
    return order;
  }
}

/// Whether two values are equal. `B` is `A`, or text for a std::string. A struct of the library that has a
/// better `==` than that of its members declares `own_equality`.
template <class A, class B>
bool same(const A& a, const B& b) {
  if constexpr (!std::same_as<A, B> || self_ordered<A> || requires { typename A::own_equality; }) {
    return a == b;
  } else {
    return std::is_eq(detail::compare(a, b));
  }
}

/// Orders values, in place of std::less.
struct ascending {
  template <class T>
  bool operator()(const T& a, const T& b) const {
    if constexpr (ordered_alike<T>) {
      return a < b;
    } else {
      return std::is_lt(detail::compare(a, b));
    }
  }
};

/// The opposite order.
struct descending {
  template <class T>
  bool operator()(const T& a, const T& b) const {
    return ascending()(b, a);
  }
};

}  // namespace hearsay::detail
