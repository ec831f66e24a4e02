// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <concepts>

#include <hearsay/crdt/causal_context.hpp>

namespace hearsay {
namespace detail {

/// A type whose replicas answer some merges with a write of their own. The answers have no writer, and
/// several replicas may give the same one.
///
/// - `x.rescue(delta)` returns the answer to a whole delta that `x` has not merged yet.
/// - `x.may_need_rescue(part)` is false if a part of that delta gives no cause for one.
/// - `x.resolve(dots)` returns the answer to the events that `x` has just merged.
template <class T>
concept repairing = requires(const T& x, const causal_context& dots) {
  { x.may_need_rescue(x) } -> std::same_as<bool>;
  { x.rescue(x) } -> std::same_as<T>;
  { x.resolve(dots) } -> std::same_as<T>;
};

}  // namespace detail

/// Merges a delta into a `document` or a `tree`, and repairs what that has damaged; see
/// docs/guide/documents.md. Returns the delta of the repair, which is usually bottom. Send it to the other
/// replicas like any other. A node does this by itself.
template <detail::repairing T>
T merge_and_repair(T& state, const T& delta) {
  T answer = state.rescue(delta);
  state.merge(delta);
  answer.merge(state.resolve(delta.context()));
  state.merge(answer);
  return answer;
}

}  // namespace hearsay
