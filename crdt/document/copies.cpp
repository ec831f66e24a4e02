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

bool is_live_sum(const path_store::leaf& leaf) {
  const auto* const sum = std::get_if<const tally*>(&leaf.inner);
  return sum != nullptr && !(*sum)->erased();
}

bool has_copy_of_sum(const path_store& store, slot_number counter, dot sum) {
  if (std::ranges::none_of(store.markers_of(counter, json_kind::counter).bases, is_seal)) return false;
  bool found = false;
  store[counter].more->sums.for_each(
      [&](dot each, const tally&) { found |= is_copy(each.by) && each.counter == sum.counter; });
  return found;
}

causal_context copies_at(const path_store& store, slot_number x, json_kind kind) {
  causal_context all, found;
  path_store ignored;
  if (x != no_slot) store.describe_removal(x, path_store::kinds::only(kind), all, ignored);
  all.for_each_interval([&](replica_id by, interval run) {
    if (is_copy(by)) found.insert(by, run);
  });
  return found;
}

std::set<std::pair<slot_number, json_kind>> copied_containers(const path_store& store,
                                                              const causal_context& among) {
  std::set<std::pair<slot_number, json_kind>> found;
  for_each_copy(store, among, [&](dot event, const path_store::leaf& each) {
    json_kind kind = is_seal(event) ? kept_kind(each) : json_kind::absent;
    if (std::holds_alternative<path_store::birth>(each.inner)) kind = json_kind::list;
    if (std::holds_alternative<dot_text::leaf>(each.inner)) kind = json_kind::text;
    if (is_live_sum(each)) kind = json_kind::counter;
    if (kind != json_kind::absent) found.emplace(container_of(each), kind);
  });
  return found;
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
