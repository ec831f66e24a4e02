// SPDX-License-Identifier: BSL-1.0
#include "copies.hpp"

#include <algorithm>
#include <set>
#include <variant>

namespace hearsay::detail {
namespace {

// Whether a node is at or below an element whose id `matches`.
bool is_within_element(const path_store& store, slot_number x, const auto& matches) {
  for (; x != 0; x = store[x].parent) {
    if (store[x].is_element && matches(store[x].step().id())) return true;
  }
  return false;
}

slot_number container_of(const path_store::leaf& leaf) {
  return std::holds_alternative<path_store::birth>(leaf.inner) ? (*leaf.in)[leaf.at].parent : leaf.at;
}

void for_each_copy(const path_store& store, const causal_context& among,
                   function_ref<void(dot, const path_store::leaf&)> f) {
  among.for_each_interval([&](replica_id by, interval within) {
    if (!is_copy(by)) return;
    store.for_each(by, within, [&](interval run, const path_store::leaf& each) {
      return f({by, run.lo}, each), true;
    });
  });
}

}  // namespace

json_kind kept_kind(const path_store::leaf& leaf) {
  const auto* const item = std::get_if<const json_item*>(&leaf.inner);
  if (item == nullptr || (*item)->what() != json_item::marker) return json_kind::absent;
  const auto kind = static_cast<json_kind>((*item)->number());
  return kind == json_kind::map ? json_kind::absent : kind;
}

causal_context copies_at(const path_store& store, slot_number x, json_kind kind) {
  causal_context all, found;
  path_store ignored;
  store.describe_removal(x, path_store::kinds::only(kind), all, ignored);
  all.for_each_interval([&](replica_id by, interval run) {
    if (is_copy(by)) found.insert(by, run);
  });
  return found;
}

void drop_unclaimed(const path_store& store, dot event, const path_store::leaf& arrived,
                    causal_context& removed) {
  if (!is_copy(event.by) || removed.contains(event)) return;
  const slot_number x = container_of(arrived);
  json_kind kind = is_seal(event) ? kept_kind(arrived) : json_kind::absent;
  if (std::holds_alternative<path_store::birth>(arrived.inner)) kind = json_kind::list;
  if (std::holds_alternative<dot_text::leaf>(arrived.inner)) kind = json_kind::text;
  if (const auto* const sum = std::get_if<const tally*>(&arrived.inner); sum != nullptr && !(*sum)->erased())
    kind = json_kind::counter;
  if (kind == json_kind::absent || store.has_long_strings(x)) return;
  const path_store::markers marked = store.markers_of(x, kind);
  if (!marked.claims.empty() || !std::ranges::all_of(marked.bases, is_seal)) return;
  // Within a copied element, a container without any marker is the copy of a remnant.
  if (marked.bases.empty() && is_within_element(store, x, [](dot id) { return is_copy(id.by); })) return;
  removed.merge(copies_at(store, x, kind));
}

void add_dead_seals(const path_store& store, const causal_context& among, causal_context& removed) {
  std::set<std::uint64_t> containers;
  for_each_copy(store, removed, [&](dot, const path_store::leaf& each) {
    containers.insert(before_seals(store, container_of(each)));
  });
  if (containers.empty()) return;
  among.for_each_interval([&](replica_id by, interval run) {
    const dot first{by, run.lo};
    if (is_seal(first) && containers.contains(before_seals(first)) &&
        store.for_each(by, run, [](interval, const path_store::leaf&) { return false; }))
      removed.insert(by, run);
  });
}

void keep_copied_sums(const path_store& store, const causal_context& removed, path_store& delta) {
  for_each_copy(store, removed, [&](dot which, const path_store::leaf& each) {
    const auto* const sum = std::get_if<const tally*>(&each.inner);
    if (sum == nullptr || is_within_element(store, each.at, [&](dot id) { return removed.contains(id); }))
      return;
    dot_sums erased, news;
    causal_context ignored;
    erased.insert(which, **sum);
    erased.cancel(ignored, news);
    delta.put(delta.reach(store, each.at), erased);
  });
}

}  // namespace hearsay::detail
