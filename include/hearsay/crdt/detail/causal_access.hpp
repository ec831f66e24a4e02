// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <concepts>
#include <exception>
#include <optional>
#include <type_traits>
#include <utility>

#include <hearsay/crdt/causal_context.hpp>
#include <hearsay/crdt/detail/dot_store.hpp>
#include <hearsay/crdt/detail/journal.hpp>
#include <hearsay/crdt/detail/nested_change.hpp>

namespace hearsay {

template <class Self, class Contents>
class causal;

namespace detail {

/// Gives types that are composed of causal types access to their contexts and stores.
struct causal_access {
  static auto& context(auto& x) noexcept { return x.context_; }
  /// Lets a bare context be the container of `change`.
  static causal_context& context(causal_context& x) noexcept { return x; }
  static auto& store(auto& x) noexcept { return x.store_; }
  static auto restrict(const auto& x, const causal_context& dots) { return x.restrict(dots); }
  /// Merges without a report.
  static void join(auto& x, const auto& other) { x.join(other, nullptr); }
  static void save_slice(const auto& x, auto& archive, const causal_context& dots) {
    x.save_slice(archive, dots);
  }

  static void require_context(const auto& x) { x.require_context(); }

  /// Calls `f(inner)` while a causal type has the context of its container. Sets `delta` to what
  /// has changed, and returns the exception that ended `f`. `most` are the limits of `inner`.
  template <class T, class Container, class F>
  static std::exception_ptr change(T& inner, Container& outer, T& delta, F& f, const component_limits& most,
                                   const value_name& name, bool replaces = false) {
    detail::require_change<T, F>();
    nested_change loan(outer, context(outer), context(inner), add_alive<Container>);
    loan.replaces = replaces;
    loan.name = &name;
    std::optional<T> changes;
    auto failure = journal_of<T>(inner, changes, false, most, nullptr, &context(inner)).run(f);
    if (changes) delta = std::move(*changes);
    if constexpr (!reports_changes<T>) {  // `f` may have returned the value itself
      causal_context own;
      inner.add_alive(context(delta), own);
      delta = delta.restrict(context(delta).minus(loan.alive(context(delta).minus(own))));
    }
    return loan.result(std::move(failure));
  }

 private:
  template <class T>
  static void add_alive([[maybe_unused]] const void* x, [[maybe_unused]] const causal_context& among,
                        [[maybe_unused]] causal_context& to) {
    if constexpr (!std::same_as<T, causal_context>) static_cast<const T*>(x)->add_alive(among, to);
  }
};

template <class V, class Contents>
void made_of(const causal<V, Contents>&);

/// A type with the base `causal`. A product or a lexicographic pair is none.
template <class V>
concept causal_type = requires(const V& value) {
  made_of<V>(value);
};

/// Stands for a causal type as a field or a value of another store, and saves the memory of its context. It
/// has no mutators, so the type that owns it changes the store.
template <class Store>
struct without_context {
  Store store_;
};

/// The store of a causal type, or of what stands for one.
template <class T>
using store_of = std::remove_cvref_t<decltype(causal_access::store(std::declval<T&>()))>;

/// Whether an erase leaves something in a type.
template <class T>
inline constexpr bool lasts = false;
template <causal_type T>
inline constexpr bool lasts<T> = lasting<store_of<T>>;

/// A record with `required` members.
template <class T>
concept has_required = causal_type<T> && requiring<store_of<T>>;

/// The `std::invalid_argument` for a new record that lacks one of them.
std::exception_ptr incomplete_record();

}  // namespace detail

}  // namespace hearsay
