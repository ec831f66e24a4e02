// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include <hearsay/crdt/or_counter.hpp>
#include <hearsay/laws/mutate.hpp>

namespace hearsay::laws {

/// @cond

namespace detail {

/// One operation on counters by key: a change by `amount`, or an erase of a key or of all.
template <class K>
struct counting {
  std::optional<K> key;  // nothing: all keys
  std::int64_t amount = 0;
  bool erases = false;
};

/// The naive model of counters that can be erased. For each key and replica, a delta says up to which change
/// the replica has counted, and up to which one this was erased. A change also tells of all earlier ones of
/// its replica, and an erase of all that it erases.
template <class K>
std::map<K, std::int64_t> counted(std::span<const issued<counting<K>>> all, const operation_set& seen) {
  struct reach {
    std::size_t counted = 0, erased = 0;  // operations before this index
  };
  using known = std::map<std::pair<K, std::size_t>, reach>;
  std::vector<known> told(all.size());
  const auto joined = [&](const operation_set& some) {
    known sum;
    for (std::size_t i = 0; i < all.size(); ++i) {
      if (!some.test(i)) continue;
      for (const auto& [where, each] : told[i]) {
        reach& mine = sum[where];
        mine = {(std::max)(mine.counted, each.counted), (std::max)(mine.erased, each.erased)};
      }
    }
    return sum;
  };
  for (std::size_t i = 0; i < all.size(); ++i) {
    const counting<K>& what = all[i].what;
    const known before = joined(all[i].saw);
    if (what.erases) {
      for (const auto& [where, each] : before) {
        if ((!what.key || *what.key == where.first) && each.counted != each.erased)
          told[i][where] = {each.counted, each.counted};
      }
    } else if (what.amount != 0) {
      const std::pair where(*what.key, all[i].replica);
      const auto found = before.find(where);
      told[i][where] = {i + 1, found == before.end() ? 0 : found->second.erased};
    }
  }
  std::map<K, std::int64_t> values;
  for (const auto& [where, each] : joined(seen)) {
    if (each.counted == each.erased) continue;
    std::int64_t& value = values[where.first];
    for (std::size_t i = each.erased; i < each.counted; ++i) {
      if (!all[i].what.erases && all[i].what.key == where.first && all[i].replica == where.second)
        value += all[i].what.amount;
    }
  }
  return values;
}

inline std::int64_t draw_amount(source& c) {
  constexpr std::array<std::int64_t, 5> amounts{1, -1, 1'000'000'000'000, 0, -70};
  return amounts[c.below(
      static_cast<std::size_t>(std::min<std::uint64_t>(2 * c.elements(), amounts.size())))];
}

}  // namespace detail

template <>
struct model<or_counter> {
  using op = detail::counting<bool>;  // with a single key

  static op draw(source& c) {
    if (c.weighted(std::array<std::uint64_t, 2>{6, 1}) != 0) return {true, 0, true};
    return {true, detail::draw_amount(c), false};
  }
  static std::int64_t expected(std::span<const issued<op>> all, const operation_set& seen) {
    return detail::counted<bool>(all, seen)[true];
  }
  static std::int64_t value(const or_counter_contents& x) { return x.value(); }
};

template <>
struct mutate<or_counter> {
  static or_counter apply(or_counter& x, replica& me, source& c) {
    const auto op = model<or_counter>::draw(c);
    if (op.erases) {
      c.note("reset()");
      return x.reset(me);
    }
    c.note("count({})", op.amount);
    return op.amount < 0 ? x.decrement(me, -op.amount) : x.increment(me, op.amount);
  }
};

/// @endcond
}  // namespace hearsay::laws
