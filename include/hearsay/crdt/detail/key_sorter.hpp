// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <tuple>
#include <utility>
#include <vector>

#include <hearsay/crdt/detail/function_ref.hpp>
#include <hearsay/crdt/detail/key_order.hpp>
#include <hearsay/crdt/sorted_keys.hpp>

namespace hearsay::detail {

/// Gives a large map the order of its keys, without keeping other threads from it for the time of a sort.
struct key_sorter {
  /// A map of fewer keys is sorted in a few milliseconds. This is also the number that one step copies.
  static constexpr std::size_t step = 16'384;

  /// `locked(f)` calls `f()` under the lock of the map. If the map is replaced between two calls, or changes
  /// a million times, it gets no order.
  template <class Map, class Key>
  static void sort(const sorted_keys<Map, Key>& map, function_ref<void(function_ref<void()>)> locked) {
    key_order::changes noted;
    slot_number end = 0;
    locked([&] {
      const auto& body = map.sorted_slots().many_;
      if (body && body->entries.size() > step) noted = body->order.note_changes(), end = body->entries.end();
    });
    if (!noted) return;
    bool valid = true;
    const auto with_table = [&](const auto& use) {
      locked([&] {
        const auto& body = map.sorted_slots().many_;
        valid = body && body->order.notes(noted);
        if (valid) use(*body);
      });
    };
    std::vector<std::tuple<Key>> copies;  // a std::vector<bool> has no addresses
    std::vector<std::pair<const Key*, std::size_t>> all;
    copies.reserve(end), all.reserve(end);
    for (std::size_t first = 0; valid && first < end; first += step) {
      with_table([&](const auto& table) {
        for (auto next = static_cast<slot_number>(first); next < end && next < first + step; ++next) {
          if (table.entries.alive(next))
            all.emplace_back(&std::get<0>(copies.emplace_back(table.entries[next].key)), next);
        }
      });
    }
    if (!valid) return;
    key_order::tree sorted = key_order::sort(all, end);
    with_table([&](const auto& table) { table.order.adopt(table.entries, std::move(sorted)); });
  }
};

}  // namespace hearsay::detail
