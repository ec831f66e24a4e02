// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cereal/cereal.hpp>
#include <cereal/types/vector.hpp>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <hearsay/crdt/clock.hpp>
#include <hearsay/crdt/detail/boxed.hpp>
#include <hearsay/crdt/detail/function_ref.hpp>
#include <hearsay/crdt/detail/order_tree.hpp>
#include <hearsay/crdt/detail/places.hpp>
#include <hearsay/crdt/detail/slot_table.hpp>
#include <hearsay/crdt/dot.hpp>
#include <hearsay/crdt/errors.hpp>

namespace hearsay::detail {

/// Where one insertion or move has put an item of a tree, and where the item was before.
struct tree_edge {
  dot parent{};
  std::string place{};
  dot former_parent{};
  std::string former_place{};  ///< empty stands for `place`
  timestamp written{};

  using own_equality = void;
  friend bool operator==(const tree_edge&, const tree_edge&) = default;

  template <class Archive>
  void save(Archive& archive) const {
    archive(CEREAL_NVP(parent), cereal::make_nvp("place", digits_of(place)), CEREAL_NVP(written),
            cereal::make_nvp("former_place", digits_of(former_place)));
    if (!former_place.empty()) archive(CEREAL_NVP(former_parent));
  }
  template <class Archive>
  void load(Archive& archive) {
    std::vector<std::uint64_t> digits, former;
    archive(CEREAL_NVP(parent), cereal::make_nvp("place", digits), CEREAL_NVP(written),
            cereal::make_nvp("former_place", former));
    if (!former.empty()) archive(CEREAL_NVP(former_parent));
    if (!is_place(digits) || (!former.empty() && !is_place(former)))
      throw decode_error("tree: a place is not canonical");
    place = place_with(digits);
    former_place = place_with(former);
  }
};

/// @name Anchors
/// An item shows only while it has an *anchor*: the edge of its insertion, or the *seal* of a rescue. Later
/// edges leave it in place, and say so in their `former_place`. So an item whose content `empty_trash` has
/// destroyed does not show for a concurrent move alone. All edges of version 0.4 count as anchors.
/// @{
bool is_anchor(const tree_edge& edge, dot which) noexcept;
/// Makes the edge with this dot one that is no anchor. It may be a copy of the one with the dot `copied`.
void rest_on_anchor(tree_edge& edge, dot which, dot copied = {});
/// A shift with the timestamp 0, which never decides where its item is.
tree_edge seal_edge(dot which);
bool is_seal(const tree_edge& edge, dot which) noexcept;
/// The dot of the seal that follows the seal `last` of an item, or of its first one.
dot next_seal(dot item, dot last = {}) noexcept;
/// @}

/// The `Order` of a tree in its dot_map: the parent under which each item shows, and the order of the
/// children. `edge()` of a cell returns its latest edge with the dot of that, or null if the item is not in
/// the tree.
///
/// The state knows nothing of cycles. This view breaks each one by letting an item *yield*: it shows under
/// its former parent, or under the root if it has to yield again. That item is the one with the latest edge
/// among those of the cycle that have yielded least. So the view depends only on the edges, and not on their
/// order of arrival. (The idea of a repair in the view is Evan Wallace's, "CRDT: Mutable Tree Hierarchy".)
class tree_order {
 public:
  /// How the view reads the entries of its dot_map.
  struct items {
    function_ref<slot_number(dot)> find;
    function_ref<dot(slot_number)> id;
    function_ref<const tree_edge*(slot_number)> edge;
  };

  void reserve(slot_number slot);
  void changed(slot_number slot, const auto& entries) noexcept {
    update(slot, entries[slot].cell.edge().first, entries);
  }
  void gone(slot_number slot, const auto& entries) noexcept { update(slot, {}, entries); }
  std::size_t slot_count() const noexcept { return body_ ? body_->views.size() : 0; }
  std::size_t heap() const noexcept;

  /// The number of items that have an edge.
  std::size_t size() const noexcept { return body_ ? body_->order.total() : 0; }
  bool contains(slot_number slot) const noexcept {
    return slot != no_slot && body_->views[slot].edge.counter != 0;
  }
  /// The parent under which an item shows.
  dot parent(slot_number slot) const noexcept { return body_->views[slot].parent; }
  /// The dot of the edge that an item has.
  dot edge(slot_number slot) const noexcept { return body_->views[slot].edge; }
  /// Its place there.
  std::string_view place(slot_number slot, const tree_edge& of) const noexcept;
  /// The items that have yielded.
  std::vector<slot_number> yielded() const;

  /// @name All items are in one order, in which the children of a parent are side by side. O(log n).
  /// @{
  /// The rank of the first child, and the number of children.
  std::pair<std::size_t, std::size_t> children(dot parent) const;
  std::size_t rank(slot_number slot) const noexcept { return body_->order.before(slot); }
  slot_number at(std::size_t rank) const;
  /// The slot after another one, or the first one after `no_slot`.
  slot_number next(slot_number slot) const noexcept { return body_ ? body_->order.next(slot) : no_slot; }
  /// @}

 private:
  struct view {
    dot parent{};
    std::uint64_t first_digit = 0;  // of the place, so that most comparisons need not read the entry
    dot edge{};                     // its counter is 0 if the item is not in the tree
    slot_number next_listed = no_slot;
    std::uint8_t yields = 0;
    bool listed = false;
  };
  struct body {
    std::vector<view> views;  // by slot
    order_tree<std::uint32_t> order;
    slot_number first_listed = no_slot;  // the items that have yielded
  };

  void update(slot_number slot, dot latest, const auto& entries) noexcept {
    if (latest == edge(slot)) return;
    const auto find = [&](dot id) { return entries.find(id); };
    const auto id = [&](slot_number of) { return entries[of].key; };
    const auto edge_of = [&](slot_number of) { return entries[of].cell.edge().second; };
    replace_edge(slot, latest, items{find, id, edge_of});
  }
  void replace_edge(slot_number slot, dot latest, const items& all) noexcept;
  void link(slot_number slot, const items& all) noexcept;
  void set_yields(slot_number slot, std::uint8_t yields, const items& all) noexcept;
  slot_number above(slot_number slot, const items& all) const noexcept;
  slot_number cycle_from(slot_number slot, const items& all) const noexcept;
  void break_cycles(slot_number slot, const items& all) noexcept;

  boxed<body> body_;
};

}  // namespace hearsay::detail
