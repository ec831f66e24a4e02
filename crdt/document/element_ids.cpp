// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <cstdint>
#include <string>
#include <utility>

#include <hearsay/document/detail/element_ids.hpp>

#include "list_plan.hpp"
#include "route.hpp"
#include "values.hpp"

namespace hearsay::detail {

nlohmann::json ids_within(const path_store& store, slot_number x) {
  constexpr std::uint64_t exact = std::uint64_t{1} << 53;  // in JavaScript
  nlohmann::json all;
  const json_kind kind = store.kind_of(x);
  if (kind == json_kind::list) {
    all = nlohmann::json::array();
    dot last;
    for (const slot_number each : elements_of(store, x)) {
      const dot id = store[each].step().id(), before = std::exchange(last, id);
      nlohmann::json name = before.counter != 0 && before.by == id.by && (before.counter | id.counter) < exact
                                ? nlohmann::json(static_cast<std::int64_t>(id.counter - before.counter))
                                : nlohmann::json(fmt::format("{}", id));
      nlohmann::json inner = ids_within(store, each);
      all.push_back(inner.is_null() ? std::move(name)
                                    : nlohmann::json::array({std::move(name), std::move(inner)}));
    }
  }
  for (auto each = kind == json_kind::map ? store[x].first : no_slot; each != no_slot;
       each = store[each].next) {
    if (!store[each].shown || store[each].is_element) continue;
    if (auto inner = ids_within(store, each); !inner.is_null())
      all[std::string(view_of(store[each].name))] = std::move(inner);
  }
  return all;
}

nlohmann::json ids_within(const document_contents& state, const json_path& path) {
  const path_store& store = causal_access::store(state);
  return ids_within(store, route(path).require(store));
}

}  // namespace hearsay::detail
