// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <optional>

#include <hearsay/crdt/detail/function_ref.hpp>
#include <hearsay/crdt/replica_id.hpp>

/// The facts about a type that matter when one process continues the writer id of another.
namespace hearsay::detail {

/// Gets a *total*: a number to which a writer only adds, and which its deltas contain in full. `name` tells
/// the totals of one writer apart. The function may lower the total.
using total_visitor = function_ref<void(std::uint64_t name, std::uint64_t& total)>;

/// A type that shows the totals of a writer, if it has any. So a process can tell its own counts from those
/// of earlier processes with the same id.
template <class T>
concept continuable = requires(T& x, replica_id writer, total_visitor visit) {
  x.for_each_total(writer, visit);
};

/// Visits the totals of a `component` that has this `shift`.
template <continuable T>
void for_each_total(T& x, replica_id writer, total_visitor visit, std::uint64_t shift) {
  const auto shifted = [&](std::uint64_t name, std::uint64_t& total) { visit(name + shift, total); };
  x.for_each_total(writer, total_visitor(shifted));
}

/// The sum of the highest dots of a writer in all parts of `x` whose entries can have deadlines. Nothing if
/// the type cannot tell.
template <class T>
std::optional<std::uint64_t> last_dots(const T& x, replica_id writer) {
  if constexpr (!requires(T & any) { any.expire(std::uint64_t{0}); }) {
    return 0;
  } else if constexpr (requires { x.last_dots(writer); }) {
    return x.last_dots(writer);
  } else if constexpr (requires { (x.context().max)(writer); }) {
    return (x.context().max)(writer);
  } else {
    return std::nullopt;
  }
}

}  // namespace hearsay::detail
