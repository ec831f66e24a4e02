// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <hearsay/crdt/causal.hpp>
#include <hearsay/crdt/detail/print.hpp>
#include <hearsay/crdt/detail/stores/dot_map.hpp>
#include <hearsay/crdt/detail/stores/dot_pair.hpp>
#include <hearsay/crdt/detail/stores/dot_values.hpp>
#include <hearsay/crdt/detail/stores/tree_order.hpp>
#include <hearsay/crdt/detail/tree_rescue.hpp>
#include <hearsay/crdt/dot.hpp>
#include <hearsay/crdt/optional_copy.hpp>
#include <hearsay/crdt/repair.hpp>
#include <hearsay/crdt/replica.hpp>
#include <hearsay/crdt/report.hpp>
#include <hearsay/crdt/type_name.hpp>

namespace hearsay {

/// The parent of the topmost items of a tree. It is no item itself.
inline constexpr dot tree_root{};
/// The parent of the items that were erased. It is no item itself.
inline constexpr dot tree_trash{{1}, 0};

namespace detail {

/// An item of a tree: its concurrent edges, and its content.
template <class T>
struct tree_cell : dot_pair<dot_values<tree_edge>, T> {
  /// The latest edge, with its dot. Null if the item has no anchor, or if a record lacks its required
  /// members.
  std::pair<dot, const tree_edge*> edge() const noexcept {
    std::pair<dot, const tree_edge*> latest{};
    if (only_shifts(this->first) || !has_anchor(this->first)) return latest;
    if constexpr (has_required<T>) {
      if (!causal_access::store(this->second).complete()) return latest;
    }
    this->first.for_each([&](dot which, const tree_edge& each) {
      if (latest.second == nullptr || latest.second->written <= each.written) latest = {which, &each};
    });
    return latest;
  }
  timestamp newest() const noexcept {
    timestamp latest;
    if constexpr (stamped<store_of<T>>) latest = causal_access::store(this->second).newest();
    this->first.for_each([&](dot, const tree_edge& each) { latest = (std::max)(latest, each.written); });
    return latest;
  }
};

/// The most levels at which a mutator puts an item.
inline constexpr std::size_t most_tree_levels = 1000;

/// @name The errors of a tree
/// @{
[[noreturn]] void refuse_missing_item(dot id);
[[noreturn]] void refuse_child_position(std::size_t position, std::size_t children);
[[noreturn]] void refuse_cycle(dot item);
[[noreturn]] void refuse_tree_depth();
/// @}

}  // namespace detail

/// The readable part of a tree. An item is named by its id, which is a `dot`. Functions that take an item
/// throw std::out_of_range if it is neither in the tree nor in the trash. Below, n is the number of items.
template <class T>
class tree_contents {
  static_assert(detail::causal_type<T>,
                "hearsay: the items of a tree have to be causal types, such as a record or a document. Use "
                "lww_field<T> for a plain value");

 public:
  /// The number of items, those in the trash included. O(1).
  std::size_t size() const noexcept { return store_.order().size(); }
  /// Whether there are none. O(1).
  bool empty() const noexcept { return size() == 0; }
  /// Whether an item is below the root, and not in the trash. O(d) at depth d.
  bool contains(dot item) const { return item.counter != 0 && is_within(item, tree_root); }
  /// Whether `item` is `ancestor`, or anywhere below it. O(d) at depth d.
  bool is_within(dot item, dot ancestor) const {
    for (auto slot = find(item); item != ancestor && slot != detail::no_slot; slot = find(item))
      item = order().parent(slot);
    return item == ancestor;
  }

  /// The content of an item, also of one in the trash, or null. Valid until the tree changes. O(1).
  const typename T::contents* get(dot item) const& HEARSAY_LIFETIME_BOUND {
    const auto slot = find(item);
    return slot == detail::no_slot ? nullptr : &store_[slot].cell.second;
  }
  /// A copy, because a pointer would outlive a temporary tree.
  optional_copy<typename T::contents> get(dot item) const&& {
    return optional_copy<typename T::contents>(std::as_const(*this).get(item));
  }

  /// The parent of an item: another one, `tree_root` or `tree_trash`. O(1).
  dot parent(dot item) const { return order().parent(require(item)); }
  /// The number of siblings before an item. O(log n).
  std::size_t position(dot item) const {
    return order().rank(require(item)) - order().children(parent(item)).first;
  }
  /// The number of children. O(log n).
  std::size_t count(dot parent = tree_root) const { return order().children(parent).second; }
  /// The child at a position. Throws std::out_of_range if there is none. O(log n).
  dot child(dot parent, std::size_t position) const {
    const auto [first, all] = order().children(parent);
    if (position >= all) detail::refuse_child_position(position, all);
    return store_[order().at(first + position)].key;
  }
  /// The children in their order. O(log n) plus their number.
  std::vector<dot> children(dot parent = tree_root) const {
    const auto [first, all] = order().children(parent);
    std::vector<dot> ids;
    for (auto slot = all == 0 ? detail::no_slot : order().at(first); ids.size() < all;
         slot = order().next(slot))
      ids.push_back(store_[slot].key);
    return ids;
  }
  /// Calls `f(item, depth)` for all items below a parent, each before its children. Those of the parent have
  /// the depth 0. O(log n) for each.
  template <class F>
  void walk(dot parent, F&& f) const {
    std::vector<std::pair<dot, std::size_t>> left;
    const auto add_children = [&](dot of, std::size_t depth) {
      const std::vector<dot> all = children(of);
      for (auto each = all.rbegin(); each != all.rend(); ++each) left.emplace_back(*each, depth);
    };
    for (add_children(parent, 0); !left.empty();) {
      const auto [item, depth] = left.back();
      left.pop_back();
      f(item, depth);
      add_children(item, depth + 1);
    }
  }
  /// The items whose parent is not there: it has not arrived yet, or another replica has emptied it out of
  /// the trash while they were put into it. `move` takes them back into the tree. O(n).
  std::vector<dot> orphans() const {
    std::vector<dot> ids;
    for (auto slot = order().next(detail::no_slot); slot != detail::no_slot; slot = order().next(slot)) {
      const dot above = order().parent(slot);
      if (above != tree_root && above != tree_trash && find(above) == detail::no_slot)
        ids.push_back(store_[slot].key);
    }
    return ids;
  }

  /// Whether the content can be printed.
  static constexpr bool prints = detail::can_print<typename T::contents>;
  /// Prints the items below the root in brackets, each followed by its children.
  fmt::appender print(fmt::appender out) const requires prints {
    std::size_t open = 0;
    walk(tree_root, [&](dot item, std::size_t depth) {
      const bool first = open == depth;
      for (; open > depth + 1; --open) *out++ = ']';
      out = detail::format_to(out, "{}", !first ? ", " : depth == 0 ? "[" : " [");
      out = detail::print_value(out, *get(item));
      open = depth + 1;
    });
    return detail::format_to(out, "{}", open == 0 ? std::string("[]") : std::string(open, ']'));
  }

 protected:
  /// The view of the store.
  const detail::tree_order& order() const noexcept { return store_.order(); }
  /// The slot of an item, or no_slot.
  detail::slot_number find(dot item) const {
    const auto slot = item.counter == 0 ? detail::no_slot : store_.find(item);
    return order().contains(slot) ? slot : detail::no_slot;
  }
  /// The same for an item that has to be there.
  detail::slot_number require(dot item) const {
    const auto slot = find(item);
    if (slot == detail::no_slot) detail::refuse_missing_item(item);
    return slot;
  }

  detail::dot_map<dot, detail::tree_cell<T>, detail::tree_order> store_;
};

/// Items with ordered children, which several people move at once: folders, an outline, the layers of a
/// drawing. Concurrent moves never make a cycle, and never double or lose an item.
///
///     hearsay::replica alice;
///     hearsay::tree<hearsay::lww_field<std::string>> folders;
///     folders.push_back(alice, hearsay::tree_root, [&](auto& name) { name.set(alice, "home"); });
///     folders.push_back(alice, hearsay::tree_root, [&](auto& name) { name.set(alice, "garden"); });
///     const auto top = folders.children();
///     folders.move(alice, top[1], top[0]);  // ["home" ["garden"]]
///
/// Of concurrent moves of one item, the latest one counts. If moves of different items would form a cycle,
/// the latest of them has no effect. A change of the content and a move both count. An erase is a move to the
/// trash, so an item that another replica moves out of an erased folder stays. Only `empty_trash` destroys
/// anything.
///
/// `T` is a causal type, such as a `record` or a `document`. The tree keeps no log: its state is an or_map
/// with up to two edges for each item. Mutators return the delta. They throw std::out_of_range for an item or
/// a position that is not there, and std::length_error if the item would be more than 1000 levels deep.
/// Nothing has changed then. They take O(log n + d) at depth d.
template <class T>
class tree : public causal<tree<T>, tree_contents<T>> {
  using cell = detail::tree_cell<T>;

 public:
  /// See hearsay::reports_changes.
  using reports_changes = tree;

  /// The id that the next item of this replica gets, unless the replica makes another change first.
  dot next_id(const replica& by) const {
    return {by.author(), detail::nested_change::follow(this->context_).next(by.author())};
  }

  /// Inserts an item before the child at `position`, or after the last one, and changes it by `f`; see
  /// `update`. If `f` throws, or leaves a record without its `required` members, the item is not inserted.
  template <std::invocable<T&> F>
  tree insert(replica& by, dot parent, std::size_t position, F&& f) {
    const dot id = next_id(by);
    require_room(id, parent);
    const auto [first, all] = this->order().children(parent);
    if (position > all) detail::refuse_child_position(position, all);
    auto [place, shifts] = find_place(by, parent, first, all, position);
    tree delta = write(by, id, {.parent = parent, .place = std::move(place), .written = by.time().now()});
    try {
      detail::causal_access::join(delta, edit(id, f, true));
      if (this->find(id) == detail::no_slot) std::rethrow_exception(detail::incomplete_record());
    } catch (...) {
      destroy({id});
      throw;
    }
    if (!shifts.empty()) shift(by, shifts, delta);  // only now, since an exception leaves the caller no delta
    return delta;
  }
  /// The same after the last child.
  template <std::invocable<T&> F>
  tree push_back(replica& by, dot parent, F&& f) {
    return insert(by, parent, this->count(parent), f);
  }

  /// Changes the content of an item. `f(content)` calls mutators of `T`. The rules are those of
  /// or_map::update.
  template <std::invocable<T&> F>
  tree update(replica&, dot item, F&& f) {
    this->require(item);
    return edit(item, f);
  }

  /// Moves an item with all below it, also out of the trash. It then has this position among the children of
  /// `parent`, or else is the last one. Throws std::invalid_argument if `parent` is within the item.
  tree move(replica& by, dot item, dot parent, std::optional<std::size_t> position = {}) {
    const detail::slot_number slot = this->require(item);
    require_room(item, parent);
    const dot former = this->order().parent(slot);
    const auto [first, all] = this->order().children(parent);
    const std::size_t others = all - (former == parent ? 1 : 0), to = position.value_or(others);
    if (to > others) detail::refuse_child_position(to, others);
    const bool backwards = former == parent && this->order().rank(slot) - first < to;

    // The edge replaces the others whatever its stamp is, so it need not follow a wrong clock.
    const detail::tree_edge& old = *this->store_[slot].cell.edge().second;
    const timestamp floor = by.time().is_future(old.written)
                                ? timestamp()
                                : timestamp{old.written.value + detail::move_rank(old.place) - 1};
    auto [place, shifts] = find_place(by, parent, first, all, backwards ? to + 1 : to);
    detail::tree_edge moved{parent, std::move(place), former, std::string(this->order().place(slot, old)),
                            by.time().now(floor)};
    tree pinned = pin(by);
    if (!shifts.empty()) shift(by, shifts, pinned);
    tree delta = write(by, item, std::move(moved));
    if (!pinned.is_bottom()) detail::causal_access::join(delta, pinned);
    return delta;
  }

  /// Moves an item with all below it to the end of the trash.
  tree erase(replica& by, dot item) { return move(by, item, tree_trash); }

  /// Destroys all items in the trash, and the `orphans` whose parent was destroyed. Nothing of them remains.
  /// If another replica takes one of them out meanwhile, a node or `merge_and_repair` brings back its content
  /// and the items below it. Until then, it does not show. O(n), plus O(log n) for each destroyed item.
  tree empty_trash(replica& by) {
    this->require_context();
    std::vector<dot> gone;
    const auto add = [&](dot item, std::size_t) { gone.push_back(item); };
    this->walk(tree_trash, add);
    for (const dot item : this->orphans()) {
      const dot above = this->parent(item);
      if (above.counter == 0 || this->context_.contains(above)) add(item, 0), this->walk(item, add);
    }
    this->store_.entry_table().for_each(
        [&](const auto& each) {  // what others have written to destroyed items
          if ((!detail::has_anchor(each.cell.first) || detail::only_shifts(each.cell.first)) &&
              this->context_.contains(each.key))
            add(each.key, 0);
        });
    if (gone.empty()) return {};
    tree delta = pin(by);
    detail::causal_access::join(delta, destroy(gone));
    return delta;
  }

  /// @name See hearsay::detail::repairing
  /// @{
  /// Whether a part removes any leaf, or has copies within an item.
  bool may_need_rescue(const tree& part) const {
    return detail::count_derived(part.context_, detail::derivation::rescue, false) != 0 ||
           !detail::tree_rescue(*this, part).touched([](const auto&) { return true; }).empty();
  }
  /// Copies the destroyed items that another replica has moved to safety.
  tree rescue(const tree& delta) const {
    tree answer;
    detail::tree_rescue<tree> finder(*this, delta);
    [[maybe_unused]] const std::set<dot> done = finder.answer(answer);
    if constexpr (detail::repairing<T>) {
      std::set<dot> items = finder.touched([](const auto&) { return true; });
      items.merge(finder.with_inner_copies());
      for (const dot item : items) {
        if (done.contains(item)) continue;
        const detail::slot_number theirs = delta.store_.find(item);
        const detail::store_of<T> none;
        add_answer(
            item,
            content(item).rescue(this->context_, theirs != detail::no_slot ? delta.content(item) : none,
                                 delta.context_, detail::stable_hash(item)),
            answer);
      }
    }
    return answer;
  }
  /// Resolves the conflicts within items, and seals the copies that version 0.4 has made.
  tree resolve(const causal_context& arrived) const {
    tree answer;
    std::map<dot, causal_context> by_item;
    arrived.for_each_interval([&](replica_id by, interval within) {
      const bool copied = by == detail::derived_writer(detail::derivation::rescue, true, by.value);
      if (!copied && !detail::repairing<T>) return;
      this->store_.for_each(by, within, [&](interval run, const auto& leaf) {
        const dot item = leaf.at->key;
        if (leaf.inner.index() == 1) by_item[item].insert(by, run);
        if (copied && !detail::has_anchor(leaf.at->cell.first))
          detail::add_seal(*this, item, detail::next_seal(item), answer);
        return true;
      });
    });
    if constexpr (detail::repairing<T>) {
      for (const auto& [item, dots] : by_item)
        add_answer(item, content(item).resolve(this->context_, dots), answer);
    }
    return answer;
  }
  /// @}

 private:
  const auto& content(dot item) const {
    return detail::causal_access::store(this->store_[this->store_.find(item)].cell.second);
  }

  static void add_answer(dot item, auto made, tree& to) {
    if (made.context.empty()) return;
    tree one;
    one.context_ = std::move(made.context);
    tree ignored;
    one.store_.edit(item, one.context_, ignored.store_, [&](cell& at, cell& news) {
      detail::causal_access::store(at.second) = detail::causal_access::store(news.second) =
          std::move(made.store);
    });
    detail::causal_access::join(to, one);
  }

  void require_room(dot item, dot parent) const {
    this->require_context();
    if (parent != tree_root && parent != tree_trash) this->require(parent);
    std::size_t levels = 1;
    for (auto slot = this->find(parent); slot != detail::no_slot; slot = this->find(parent)) {
      if (parent == item) detail::refuse_cycle(item);
      if (++levels > detail::most_tree_levels) detail::refuse_tree_depth();
      parent = this->order().parent(slot);
    }
  }

  using new_places = std::vector<std::pair<dot, std::string>>;

  // A place before the child at `position`, and the shifts that it needs. The `all` children begin at the
  // rank `first`.
  std::pair<std::string, new_places> find_place(const replica& by, dot parent, std::size_t first,
                                                std::size_t all, std::size_t position) const {
    const auto at = [&](std::size_t i) {
      const detail::slot_number slot = this->order().at(first + i);
      const auto [which, latest] = this->store_[slot].cell.edge();
      return detail::neighbour{this->order().place(slot, *latest), which, which};
    };
    // Items below a sibling are its content.
    const auto sibling_of = [&](const auto& leaf) {
      return this->order().parent(leaf.slot) == parent ? this->order().edge(leaf.slot) : dot();
    };
    const auto is_recent = [&](dot placed) { return detail::is_recent(this->store_, placed, sibling_of); };
    detail::placement found = detail::find_place({all, at, is_recent}, position, next_id(by));
    new_places shifts;
    for (detail::shift& each : found.shifts)
      shifts.emplace_back(this->child(parent, each.position), std::move(each.place));
    return {std::move(found.place), std::move(shifts)};
  }

  // The stamp of a shift is just after that of the edge, so it undoes no move that is still on its way.
  [[gnu::cold]] void shift(replica& by, const new_places& all, tree& delta) {
    detail::causal_access::join(delta, pin(by));
    for (const auto& [item, place] : all) {
      const auto [latest, old] = this->store_[this->store_.find(item)].cell.edge();
      detail::tree_edge made = *old;
      made.place = detail::as_shift(place, next_id(by));
      ++made.written.value;
      detail::causal_access::join(delta, write(by, item, std::move(made), latest));
    }
  }

  // Writes the edges of the items that have yielded as they show. Otherwise such an item would jump when
  // another change ends its cycle. The edges keep their stamps, so they undo no move that is still on its
  // way.
  tree pin(replica& by) {
    std::vector<std::pair<dot, detail::tree_edge>> all;
    for (const detail::slot_number slot : this->order().yielded()) {
      const auto [which, old] = this->store_[slot].cell.edge();
      all.push_back({this->store_[slot].key,
                     {.parent = this->order().parent(slot),
                      .place = std::string(this->order().place(slot, *old)),
                      .written = {old->written.value + (detail::is_anchor(*old, which) ? 1 : 0)}}});
    }
    std::ranges::sort(all, {}, [](const auto& each) { return each.first; });
    tree delta;
    for (auto& [item, edge] : all) detail::causal_access::join(delta, write(by, item, std::move(edge)));
    return delta;
  }

  // Replaces the edges of an item, except for the anchors that lose against the new one. A shift of the edge
  // `shifted` replaces only shifts.
  tree write(replica& by, dot item, detail::tree_edge edge, dot shifted = {}) {
    detail::journal::require_sendable<4>(this, edge);
    tree delta;
    this->store_.edit(item, delta.context_, delta.store_, [&](cell& at, cell& news) {
      const dot fresh{by.author(), this->context_.next(by.author())};
      detail::dot_values<detail::tree_edge> next;
      at.first.for_each([&](dot which, const detail::tree_edge& each) {
        const bool stays = (detail::is_anchor(each, which) && each.written < edge.written) ||
                           (shifted.counter != 0 && !detail::is_shift(each.place, which));
        stays ? void(next.insert(which, each)) : delta.context_.insert(which);
      });
      if (detail::has_anchor(next)) detail::rest_on_anchor(edge, fresh, shifted);
      next.insert(fresh, edge);
      news.first.insert(fresh, std::move(edge));
      delta.context_.insert(fresh);
      this->context_.insert(fresh);
      at.first = std::move(next);
    });
    detail::report_in_place(*this, delta);
    return delta;
  }

  template <class F>
  tree edit(dot item, F& f, bool is_new = false) {
    const auto name = [item] { return std::optional(detail::stable_hash(item)); };
    this->require_context();
    const auto most = detail::journal::limits_of(this).within(2, sizeof(dot));
    tree delta;
    std::exception_ptr failure;
    this->store_.edit(item, delta.context_, delta.store_, [&](cell& at, cell& news) {
      failure = detail::causal_access::change(at.second, *this, news.second, f, most, {name, is_new});
      delta.context_ = std::move(detail::causal_access::context(news.second));
    });
    detail::report_in_place(*this, delta);
    if (failure) std::rethrow_exception(failure);
    return delta;
  }

  // Removes all dots of these items, also the sums of their counters.
  tree destroy(const std::vector<dot>& items) {
    tree delta;
    for (const dot item : items) {
      this->store_[this->store_.find(item)].cell.for_each_dot(
          [&](replica_id writer, interval run) { delta.context_.insert(writer, run); });
      // This may overtake an earlier `empty_trash`, and a replica that can rescue the item needs all its
      // content.
      for (dot anchor = item, seal; this->context_.contains(anchor);
           anchor = seal = detail::next_seal(item, seal))
        delta.context_.insert(anchor);
    }
    detail::report_in_place(*this, delta);
    detail::causal_access::join(*this, delta);
    return delta;
  }
};

template <class T>
struct name_of<tree<T>> {
  static std::string get() { return "tree<" + type_name<T>() + ">"; }
};

}  // namespace hearsay
