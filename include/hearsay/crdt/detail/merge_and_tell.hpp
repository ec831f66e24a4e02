// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <hearsay/crdt/concepts.hpp>

namespace hearsay::detail {

/// Merges `delta` into `state`, and returns true if that has changed the state. May take entries from
/// `delta`. A type with the function `merge_news` answers without building the result of `absorb`.
template <crdt T>
bool merge_and_tell(T& state, T& delta) {
  if constexpr (requires { merge_news(state, delta); }) {
    return merge_news(state, delta);
  } else {
    return !hearsay::is_bottom(hearsay::absorb(state, delta));
  }
}

}  // namespace hearsay::detail
