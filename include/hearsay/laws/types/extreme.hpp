// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <cstddef>
#include <span>
#include <vector>

#include <hearsay/laws/alphabet.hpp>
#include <hearsay/laws/mutate.hpp>

namespace hearsay::laws::detail {

/// The model of max_register and min_register: a vector with the last value in an order that the state has
/// seen; empty if there was none.
template <class T, class Order>
struct extreme_model {
  struct op {
    T value;
  };

  static op draw(source& c) { return {c.item<T>()}; }

  static std::vector<T> expected(std::span<const issued<op>> all, const operation_set& seen) {
    std::vector<T> values;
    for (std::size_t i = 0; i < all.size(); ++i) {
      if (seen.test(i)) values.push_back(all[i].what.value);
    }
    if (values.empty()) return {};
    return {*std::ranges::max_element(values, Order())};
  }

  static std::vector<T> value(const auto& x) {
    if (x.get() == nullptr) return {};
    return {*x.get()};
  }
};

}  // namespace hearsay::laws::detail
