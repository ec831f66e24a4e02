// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include <hearsay/crdt/lww_field.hpp>
#include <hearsay/laws/alphabet.hpp>
#include <hearsay/laws/mutate.hpp>
#include <hearsay/laws/print.hpp>
#include <hearsay/laws/types/observed.hpp>

namespace hearsay::laws {

/// @cond

/// A vector with the value of the latest write that is left; empty if there is none. Each operation removes
/// the writes that its writer saw. A write is later than these, than earlier writes of its writer, and than
/// writes at an older wall clock. Of two writes at the same time, the one of the larger replica id counts.
template <class T>
struct model<lww_field<T>> {
  struct op {
    std::optional<T> value;  // nothing: clear
  };

  static op draw(source& c) {
    if (c.weighted(std::array<std::uint64_t, 2>{5, 1}) != 0) return {};
    return {c.item<T>()};
  }

  static std::vector<T> expected(std::span<const issued<op>> all, const operation_set& seen) {
    const auto left = [&](std::size_t count, const operation_set& some) {
      return surviving(all.first(count), some, [](const op&, const op&) { return true; });
    };
    std::vector<std::uint64_t> times;
    for (std::size_t i = 0; i < all.size(); ++i) {
      auto time = all[i].wall << 16;
      const auto there = left(i, all[i].saw);
      for (std::size_t j = 0; j < i; ++j) {
        const bool known = there.test(j) || all[j].replica == all[i].replica;
        if (all[j].what.value && known) time = (std::max)(time, times[j] + 1);
      }
      times.push_back(time);
    }
    auto latest = all.size();
    const auto when = [&](std::size_t i) { return std::pair(times[i], all[i].replica); };
    const auto there = left(all.size(), seen);
    for (std::size_t i = 0; i < all.size(); ++i) {
      if (there.test(i) && all[i].what.value && (latest == all.size() || when(latest) < when(i))) latest = i;
    }
    if (latest == all.size()) return {};
    return {*all[latest].what.value};
  }

  static std::vector<T> value(const lww_field_contents<T>& x) {
    if (x.get() == nullptr) return {};
    return {*x.get()};
  }
};

template <class T>
struct mutate<lww_field<T>> {
  static lww_field<T> apply(lww_field<T>& x, replica& me, source& c) {
    auto op = model<lww_field<T>>::draw(c);
    if (!op.value) {
      c.note("clear()");
      return x.clear(me);
    }
    if (c.verbose()) c.note("set({})", print(*op.value));
    return x.set(me, std::move(*op.value));
  }
};

/// @endcond
}  // namespace hearsay::laws
