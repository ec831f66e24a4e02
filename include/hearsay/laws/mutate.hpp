// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cereal/cereal.hpp>

#include <bitset>
#include <chrono>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <span>

#include <hearsay/crdt/causal_context.hpp>
#include <hearsay/crdt/concepts.hpp>
#include <hearsay/crdt/replica.hpp>
#include <hearsay/laws/source.hpp>
#include <hearsay/wire/codec.hpp>

namespace hearsay::laws {

/// One random mutation of a T. This is all that you have to write to test a type of your own:
///
///     template <>
///     struct hearsay::laws::mutate<my::shopping_cart> {
///       static my::shopping_cart apply(my::shopping_cart& cart, replica& me, source& c) {
///         const auto article = c.item<std::string>();
///         if (c.flip()) return cart.remove(me, article);
///         return cart.put(me, article, c.below(3) + 1);
///       }
///     };
///
/// `apply` changes the state and returns the delta. All its decisions must come from `c`.
template <class T>
struct mutate;

/// A data type for which `mutate` is specialized.
template <class T>
concept mutable_type = crdt<T> && requires(T& x, replica& me, source& c) {
  { mutate<T>::apply(x, me, c) } -> std::same_as<T>;
};

namespace detail {

/// The same, with a message for a type that is no CRDT.
template <class T>
concept checked_type = hearsay::detail::checked_crdt<T> && mutable_type<T>;

}  // namespace detail

/// The most time that passes in a history or a run of a type that reads the clock: ten years. Specialize it
/// if the type or its model is meant to be right only for a shorter time. With zero, there are no pauses.
///
///     template <>
///     inline constexpr std::chrono::milliseconds hearsay::laws::time_span<my::bans> = std::chrono::days(6);
template <class T>
inline constexpr std::chrono::milliseconds time_span = std::chrono::days(3650);

/// The largest number of mutations in a history.
inline constexpr std::size_t most_operations = 64;

/// A set of operations, by their indices in the history.
using operation_set = std::bitset<most_operations>;

/// One operation of a history, as a model sees it.
template <class Op>
struct issued {
  Op what;                  ///< the operation itself
  std::size_t replica = 0;  ///< index of the writing replica; larger indices have a larger replica_id
  std::uint64_t wall = 0;   ///< wall clock of the replica, in milliseconds
  operation_set saw = {};   ///< earlier operations whose effects the replica had seen
};

/// The expected value of a state: a pure function of the operations that the state has seen, written
/// independently of the type. It is optional, and needed only for the law `model`.
///
///     template <>
///     struct hearsay::laws::model<my::shopping_cart> {
///       struct op { std::string article; bool removes; std::uint64_t count; };
///       static op draw(source& c);  // draws the same choices as mutate<my::shopping_cart>::apply
///       using totals = std::map<std::string, std::uint64_t>;
///       static totals expected(std::span<const issued<op>> all, const operation_set& seen);
///       static totals value(const my::shopping_cart& cart);
///     };
///
/// `all` holds every operation of the history in the order of issue. `seen` selects those that the state has
/// received. Each delta travels alone, so a state can receive an operation before others that its writer had
/// seen.
template <class T>
struct model;

/// A data type for which `model` is specialized.
template <class T>
concept modelled = requires(source& c, const T& x, std::span<const issued<typename model<T>::op>> all,
                            const operation_set& seen) {
  { model<T>::draw(c) } -> std::same_as<typename model<T>::op>;
  { model<T>::expected(all, seen) == model<T>::value(x) } -> std::convertible_to<bool>;
};

/// @name Optional features of a type
/// If a type lacks the feature that a law needs, the law is not checked, and the report says so.
/// @{

/// Has a member `absorb`.
template <class T>
concept absorbing = requires(T& x, const T& delta) {
  { x.absorb(delta) } -> std::same_as<T>;
};
/// Has a member `part`.
template <class T>
concept divisible = requires(const T& x, cursor& at, std::size_t max_bytes) {
  { x.part(at, max_bytes) } -> std::same_as<T>;
};
/// Has a member `summary`, and a member `part` for a range.
template <class T>
concept summarized = divisible<T> && requires(const T& x, const range& within, const summary_key& key) {
  { x.summary(within, key) } -> std::same_as<summary>;
  { x.part(within, key) } -> std::same_as<T>;
};
/// Has cereal functions.
template <class T>
concept encodable = cereal::traits::is_output_serializable<T, wire::writer>::value &&
    cereal::traits::is_input_serializable<T, wire::reader>::value;
/// Has a member `context` that returns its causal context.
template <class T>
concept has_context = requires(const T& x) {
  { x.context() } -> std::convertible_to<const causal_context&>;
};
/// @}

}  // namespace hearsay::laws
