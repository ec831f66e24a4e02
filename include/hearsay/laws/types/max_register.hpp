// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <functional>
#include <utility>

#include <hearsay/crdt/max_register.hpp>
#include <hearsay/laws/print.hpp>
#include <hearsay/laws/types/extreme.hpp>

namespace hearsay::laws {

/// @cond

template <class T>
struct model<max_register<T>> : detail::extreme_model<T, std::less<>> {};

template <class T>
struct mutate<max_register<T>> {
  static max_register<T> apply(max_register<T>& x, replica& me, source& c) {
    auto op = model<max_register<T>>::draw(c);
    if (c.verbose()) c.note("raise({})", print(op.value));
    return x.raise(me, std::move(op.value));
  }
};

/// @endcond
}  // namespace hearsay::laws
