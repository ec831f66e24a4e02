// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <array>
#include <concepts>
#include <cstdint>
#include <string_view>

#include <hearsay/crdt/replica.hpp>
#include <hearsay/laws/alphabet.hpp>
#include <hearsay/laws/print.hpp>
#include <hearsay/laws/source.hpp>

namespace hearsay::laws {

/// The simplest model of a type: a plain container that gets the same mutations. The law `long_run` compares
/// the two. Unlike a `model`, it says nothing about concurrent mutations.
///
///     template <>
///     struct hearsay::laws::plain<my::shopping_cart> {
///       using type = std::map<std::string, std::uint64_t>;
///       static my::shopping_cart apply(my::shopping_cart& cart, type& totals, replica& me, source& c) {
///         const auto article = c.item<std::string>();
///         ++totals[article];
///         return cart.put(me, article, 1);
///       }
///       static type value(const my::shopping_cart& cart) { return cart.totals(); }
///     };
///
/// `type()` stands for the empty state. hearsay provides it for its own types, nested to any depth.
template <class T>
struct plain {};

/// A data type for which `plain` is specialized.
template <class T>
concept has_plain = requires {
  typename plain<T>::type;
};

/// Its plain container.
template <has_plain T>
using plain_type = typename plain<T>::type;

namespace detail {

/// What a plain container can hold.
template <class T>
concept plain_item = has_alphabet<T> && std::equality_comparable<T>;

/// Draws an index into the weights.
template <std::uint64_t... Weights>
std::size_t pick(source& c) {
  return c.weighted(std::array{Weights...});
}

/// Describes a call for the report.
template <class... Args>
void note_call(source& c, std::string_view name, const Args&... args) {
  if (c.verbose())
    c.note("{}({}) ", name, fmt::join(std::array<std::string, sizeof...(Args)>{print(args)...}, ", "));
}

}  // namespace detail
}  // namespace hearsay::laws
