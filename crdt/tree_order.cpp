// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <tuple>

#include <hearsay/crdt/detail/stores/tree_order.hpp>

namespace hearsay::detail {

void tree_order::reserve(slot_number slot) {
  auto& [views, order, first_listed] = body_.make();
  order.reserve(slot);
  if (slot < views.size()) return;
  if (slot >= views.capacity()) views.reserve(slot + slot / 4 + std::size_t{1});
  views.resize(slot + std::size_t{1});
}

std::size_t tree_order::heap() const noexcept {
  return body_ ? sizeof(body) + body_->views.capacity() * sizeof(view) + body_->order.heap() : 0;
}

std::string_view tree_order::place(slot_number slot, const tree_edge& of) const noexcept {
  return body_->views[slot].yields == 1 && !of.former_place.empty() ? of.former_place : of.place;
}

std::vector<slot_number> tree_order::yielded() const {
  std::vector<slot_number> all;
  for (auto x = body_ ? body_->first_listed : no_slot; x != no_slot; x = body_->views[x].next_listed)
    all.push_back(x);
  return all;
}

std::pair<std::size_t, std::size_t> tree_order::children(dot parent) const {
  if (!body_) return {};
  const auto count = [&](const auto& holds) -> std::size_t {
    const auto [last, before] =
        body_->order.last([&](slot_number x, std::uint32_t) { return holds(body_->views[x].parent); });
    return last == no_slot ? 0 : before + 1;
  };
  const std::size_t first = count([&](dot each) { return each < parent; });
  return {first, count([&](dot each) { return each <= parent; }) - first};
}

slot_number tree_order::at(std::size_t rank) const {
  return body_->order.last([&](slot_number, std::uint32_t before) { return before <= rank; }).first;
}

void tree_order::link(slot_number slot, const items& all) noexcept {
  view& own = body_->views[slot];
  const tree_edge& latest = *all.edge(slot);
  const std::string_view own_place = place(slot, latest);
  own.parent = own.yields == 0 ? latest.parent : own.yields == 1 ? latest.former_parent : dot();
  own.first_digit = 0;
  for (const char each : own_place.substr(0, 8))
    own.first_digit = own.first_digit << 8 | static_cast<unsigned char>(each);
  const auto is_before = [&](slot_number x, std::uint32_t) {
    const view& other = body_->views[x];
    if (other.parent != own.parent) return other.parent < own.parent;
    if (other.first_digit != own.first_digit) return other.first_digit < own.first_digit;
    return std::pair(place(x, *all.edge(x)), all.id(x)) < std::pair(own_place, all.id(slot));
  };
  body_->order.paste(body_->order.last(is_before).first, body_->order.part(slot, 1));
}

void tree_order::set_yields(slot_number slot, std::uint8_t yields, const items& all) noexcept {
  view& own = body_->views[slot];
  if (own.yields == yields) return;
  body_->order.cut(slot, slot);
  own.yields = yields;
  link(slot, all);
  if (!std::exchange(own.listed, true)) own.next_listed = std::exchange(body_->first_listed, slot);
}

slot_number tree_order::above(slot_number slot, const items& all) const noexcept {
  const slot_number found = parent(slot).counter == 0 ? no_slot : all.find(parent(slot));
  return contains(found) ? found : no_slot;
}

// An item of the cycle that the parents of an item lead into, or no_slot (Brent's algorithm). It may miss a
// cycle that does not contain this item.
slot_number tree_order::cycle_from(slot_number slot, const items& all) const noexcept {
  constexpr std::size_t deep =
      32;  // from here on, it pays to look for children; so a long chain loads quickly
  slot_number mark = slot, at = above(slot, all);
  for (std::size_t steps = 1; at != no_slot && at != mark; at = above(at, all), ++steps) {
    if (steps == deep && children(all.id(slot)).second == 0) return no_slot;
    if ((steps & (steps - 1)) == 0) mark = at;
  }
  return at;
}

void tree_order::break_cycles(slot_number slot, const items& all) noexcept {
  const auto rank_of = [&](slot_number x) {
    return std::tuple(-body_->views[x].yields, all.edge(x)->written, all.id(x));
  };
  for (slot_number first = cycle_from(slot, all); first != no_slot; first = cycle_from(slot, all)) {
    slot = first;
    for (auto x = above(first, all); x != first; x = above(x, all)) {
      if (rank_of(slot) < rank_of(x)) slot = x;
    }
    set_yields(slot, static_cast<std::uint8_t>(body_->views[slot].yields + 1), all);
  }
}

// A new edge can end any cycle, so all items take their yields back. Each cycle then contains the changed
// item, or one that had yielded.
void tree_order::replace_edge(slot_number slot, dot latest, const items& all) noexcept {
  if (all.id(slot).counter == 0) return;  // from a faulty peer; the root would be its own child
  auto& [views, order, first_listed] = *body_;
  if (contains(slot)) order.cut(slot, slot);
  views[slot].edge = latest;
  views[slot].yields = 0;
  const slot_number earlier = first_listed;
  for (auto x = earlier; x != no_slot; x = views[x].next_listed) set_yields(x, 0, all);
  if (contains(slot)) link(slot, all), break_cycles(slot, all);
  for (auto x = earlier; x != no_slot; x = views[x].next_listed) {
    if (contains(x)) break_cycles(x, all);
  }
  for (slot_number* to = &first_listed; *to != no_slot;) {
    view& each = views[*to];
    each.listed = each.yields != 0;
    each.listed ? void(to = &each.next_listed) : void(*to = each.next_listed);
  }
}

}  // namespace hearsay::detail
