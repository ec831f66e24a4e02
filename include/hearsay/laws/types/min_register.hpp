// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <functional>
#include <utility>

#include <hearsay/crdt/min_register.hpp>
#include <hearsay/laws/print.hpp>
#include <hearsay/laws/types/extreme.hpp>

namespace hearsay::laws {

/// @cond

template <class T>
struct model<min_register<T>> : detail::extreme_model<T, std::greater<>> {};

template <class T>
struct mutate<min_register<T>> {
  static min_register<T> apply(min_register<T>& x, replica& me, source& c) {
    auto op = model<min_register<T>>::draw(c);
    if (c.verbose()) c.note("lower({})", print(op.value));
    return x.lower(me, std::move(op.value));
  }
};

/// @endcond
}  // namespace hearsay::laws
