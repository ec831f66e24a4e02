// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cereal/cereal.hpp>
#include <cereal/types/vector.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <functional>
#include <iterator>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include <hearsay/crdt/causal.hpp>
#include <hearsay/crdt/detail/print.hpp>
#include <hearsay/crdt/detail/stores/dot_map.hpp>
#include <hearsay/crdt/detail/stores/dot_pair.hpp>
#include <hearsay/crdt/detail/stores/dot_values.hpp>
#include <hearsay/crdt/detail/stores/list_order.hpp>
#include <hearsay/crdt/dot.hpp>
#include <hearsay/crdt/errors.hpp>
#include <hearsay/crdt/optional_copy.hpp>
#include <hearsay/crdt/replica.hpp>
#include <hearsay/crdt/report.hpp>
#include <hearsay/crdt/total_order.hpp>
#include <hearsay/crdt/type_name.hpp>

namespace hearsay {
namespace detail {

/// What one write says about an element of a list: its place and its value, and how often each was changed.
template <class T>
struct list_item {
  std::string place{};
  std::uint64_t moves = 0;
  T value{};
  std::uint64_t edits = 0;

  using own_equality = void;
  friend bool operator==(const list_item& a, const list_item& b) {
    return a.place == b.place && a.moves == b.moves && a.edits == b.edits && detail::same(a.value, b.value);
  }
  template <class Archive>
  void save(Archive& archive) const {
    archive(cereal::make_nvp("place", digits_of(place)), CEREAL_NVP(moves), CEREAL_NVP(value),
            CEREAL_NVP(edits));
  }
  template <class Archive>
  void load(Archive& archive) {
    std::vector<std::uint64_t> digits;
    archive(cereal::make_nvp("place", digits), CEREAL_NVP(moves), CEREAL_NVP(value), CEREAL_NVP(edits));
    if (!is_place(digits)) throw decode_error("list: a place is not canonical");
    place = place_with(digits);
  }
};

/// The item that was changed most often, or null. Of two with the same number, the one with the later dot.
template <class T>
const list_item<T>* latest(const dot_values<list_item<T>>& all,
                           std::uint64_t list_item<T>::*changes) noexcept {
  const list_item<T>* found = nullptr;
  all.for_each([&](dot, const list_item<T>& each) {
    if (found == nullptr || found->*changes <= each.*changes) found = &each;
  });
  return found;
}

/// An element of a list: the concurrent writes to it. Its place comes from one of them, and its value perhaps
/// from another one.
template <class T>
class list_element : public dot_values<list_item<T>> {
 public:
  using item = list_item<T>;

  const dot_values<item>& writes() const noexcept { return *this; }
  dot_values<item>& writes() noexcept { return *this; }
  const std::string* place() const noexcept {
    return only_shifts(writes()) ? nullptr : &latest(*this, &item::moves)->place;
  }
  const T& shown() const noexcept { return latest(*this, &item::edits)->value; }
  /// The place and the value as one write.
  item joined() const {
    const auto *const placed = latest(*this, &item::moves), *const written = latest(*this, &item::edits);
    return {placed->place, placed->moves, written->value, written->edits};
  }
};

/// An element that is a causal type. Each update also writes the place, so that both survive a concurrent
/// erase.
template <causal_type T>
class list_element<T> : public dot_pair<dot_values<list_item<nothing>>, T> {
 public:
  using item = list_item<nothing>;

  const dot_values<item>& writes() const noexcept { return this->first; }
  dot_values<item>& writes() noexcept { return this->first; }
  const std::string* place() const noexcept {
    if constexpr (has_required<T>) {
      if (!causal_access::store(this->second).complete()) return nullptr;
    }
    const auto* const placed = latest(this->first, &item::moves);
    return placed == nullptr || only_shifts(writes()) ? nullptr : &placed->place;
  }
  const typename T::contents& shown() const noexcept { return this->second; }
  item joined() const { return *latest(this->first, &item::moves); }
};

}  // namespace detail

/// One step from an old list to a new one: `removed` elements at `position` are replaced by `inserted` ones.
struct list_edit {
  std::size_t position = 0;  ///< the number of elements before the change
  std::size_t removed = 0;   ///< the number of elements that are removed there
  std::size_t inserted = 0;  ///< the number of elements that are inserted there

  /// Whether both are the same step.
  friend bool operator==(const list_edit&, const list_edit&) = default;
};

namespace detail {
/// The steps that remove the elements at some old positions, and insert elements at some new ones.
std::vector<list_edit> list_steps(std::vector<std::size_t> removed, std::vector<std::size_t> inserted);
}  // namespace detail

/// The readable part of a list. Below, n is the number of elements.
template <class T>
class list_contents {
 protected:
  /// An element with its place.
  using element = detail::list_element<T>;
  /// The store.
  using elements = detail::dot_map<dot, element, detail::list_order>;

 public:
  /// What can be read of an element: a `T`, or its `contents` if `T` is a causal type.
  using value_type = std::remove_cvref_t<decltype(std::declval<const element&>().shown())>;
  /// Iterates over the elements in the order of the list. Valid until the list changes.
  class const_iterator {
   public:
    using iterator_category = std::forward_iterator_tag;    ///< for algorithms
    using value_type = typename list_contents::value_type;  ///< see list_contents
    using difference_type = std::ptrdiff_t;                 ///< for algorithms
    using pointer = const value_type*;                      ///< a pointer to an element
    using reference = const value_type&;                    ///< a reference to an element

    const_iterator() = default;
    reference operator*() const { return (*all_)[slot_].cell.shown(); }
    pointer operator->() const { return &**this; }
    const_iterator& operator++() {
      slot_ = all_->order().next(slot_);
      return *this;
    }
    const_iterator operator++(int) { return std::exchange(*this, std::next(*this)); }
    friend bool operator==(const const_iterator& a, const const_iterator& b) { return a.slot_ == b.slot_; }

   private:
    friend list_contents;
    const_iterator(const elements& all, detail::slot_number slot) : all_(&all), slot_(slot) {}

    const elements* all_ = nullptr;
    detail::slot_number slot_ = detail::no_slot;
  };
  /// The same as const_iterator, because elements cannot be changed in place.
  using iterator = const_iterator;

  /// The number of elements. O(1).
  std::size_t size() const noexcept { return store_.order().size(); }
  /// Whether there are no elements. O(1).
  bool empty() const noexcept { return size() == 0; }
  /// The element at a position, which must be less than `size()`. O(log n).
  const value_type& operator[](std::size_t position) const HEARSAY_LIFETIME_BOUND {
    return store_[store_.order().at(position)].cell.shown();
  }

  /// An iterator to the first element.
  const_iterator begin() const { return {store_, store_.order().next(detail::no_slot)}; }
  /// The end of the range.
  const_iterator end() const { return {store_, detail::no_slot}; }

  /// The id of an element, which stays the same wherever it is moved. `position` must be less than `size()`.
  /// O(log n).
  dot id(std::size_t position) const { return store_[store_.order().at(position)].key; }
  /// The position of the element with an id, or nothing if it was erased. O(log n).
  std::optional<std::size_t> position(dot id) const {
    const auto slot = store_.find(id);
    return store_.order().contains(slot) ? std::optional(store_.order().position(slot)) : std::nullopt;
  }

  /// Whether the content can be printed.
  static constexpr bool prints = detail::can_print<value_type>;
  /// Prints the elements in brackets.
  fmt::appender print(fmt::appender out) const requires prints {
    *out++ = '[';
    const char* comma = "";
    for (const auto& each : *this)
      out = detail::print_value(detail::format_to(out, "{}", std::exchange(comma, ", ")), each);
    *out++ = ']';
    return out;
  }

 protected:
  elements store_;
};

/// A list that several people change at once. Elements can be inserted, changed, moved and erased. An element
/// that two people move at once is at one of the two places, and never at both. A change and a move of one
/// element both count, and both survive a concurrent erase. If the element is a causal type, it then lacks
/// the erased content, as in an or_map. A `record` with `required` members stays erased instead.
///
///     hearsay::replica alice, bob;
///     hearsay::list<std::string> here, there;
///     here.push_back(alice, "milk");
///     here.push_back(alice, "bread");
///     there.merge(here);
///     here.move(alice, 1, 0);
///     there.set(bob, 1, "rye bread");
///     here.merge(there);  // "rye bread", "milk"
///
/// Each element has a place, which is a fraction between 0 and 1 (Logoot, by Weiss, Urso and Molli, 2009). So
/// erased elements leave nothing. Elements that two people insert concurrently at one position hardly ever
/// interleave, since each run begins at a random place. Places get longer where many elements are inserted
/// between the same two. After some thousands of them, one insertion gives them shorter places; see
/// docs/internals/places.md. For characters, use `text`.
///
/// The elements are values or causal types, such as `text` or an or_map. A value must be a register_value
/// (total_order.hpp), be serializable with cereal, and move without throwing. Mutators return the delta and
/// give the strong exception guarantee. Below, n is the number of elements.
template <class T>
class list : public causal<list<T>, list_contents<T>> {
  static constexpr bool nested = detail::causal_type<T>;
  static_assert(detail::require_value < T, nested || register_value < T >> ());
  using typename list_contents<T>::element;
  using item = typename element::item;

 public:
  /// See hearsay::reports_changes.
  using reports_changes = list;

  /// Inserts an element before the one at `position`, or at the end. Throws std::out_of_range if the position
  /// is after the end. O(log n).
  list insert(replica& by, std::size_t position, T value) requires(!nested) {
    return insert_item(by, position, std::move(value));
  }
  /// Inserts an empty element. `update` fills it.
  list insert(replica& by, std::size_t position) requires nested {
    static_assert(!detail::has_required<T>,
                  "hearsay: a record with required members cannot be empty. Pass a function that sets them");
    return insert_item(by, position, nothing());
  }
  /// Inserts an element and changes it by `f`; see `update`. A record has to get its `required` members, or
  /// it is not inserted.
  template <class F>
  list insert(replica& by, std::size_t position, F&& f) requires(nested&& std::invocable<F&, T&>) {
    const dot id{by.author(), this->context_.next(by.author())};
    auto delta = insert_item(by, position, nothing());
    try {
      delta.merge(edit(by, id, f, true));
      if (!this->position(id)) std::rethrow_exception(detail::incomplete_record());
    } catch (...) {
      if constexpr (detail::has_required<T>) {
        list undone;
        this->store_.erase(id, undone.context_, undone.store_);
        report(*this, std::move(undone));
      }
      throw;
    }
    return delta;
  }
  /// Inserts an element at the end. O(log n).
  list push_back(replica& by, T value) requires(!nested) {
    return insert(by, this->size(), std::move(value));
  }

  /// The same at the end.
  template <class F>
  list push_back(replica& by, F&& f) requires(nested&& std::invocable<F&, T&>) {
    return insert(by, this->size(), f);
  }

  /// Changes the element at a position. Throws std::out_of_range if there is none. O(log n).
  list set(replica& by, std::size_t position, T value) requires(!nested) {
    require(position < this->size(), position);
    const auto& at = this->store_[this->store_.order().at(position)];
    auto changed = at.cell.joined();
    changed.value = std::move(value);
    ++changed.edits;
    return write(by, at.key, std::move(changed));
  }

  /// Changes the element at a position. `f(element)` calls mutators of `T`. The rules are those of
  /// or_map::update. Throws std::out_of_range if there is no element. O(log n) plus the time of `f`.
  template <class F>
  list update(replica& by, std::size_t position, F&& f) requires nested {
    require(position < this->size(), position);
    return edit(by, this->id(position), f);
  }

  /// Moves an element, which is then at position `to`. Throws std::out_of_range if one of the positions does
  /// not exist. O(log n).
  list move(replica& by, std::size_t from, std::size_t to) {
    require(from < this->size(), from);
    require(to < this->size(), to);
    if (from == to) return {};
    auto moved = this->store_[this->store_.order().at(from)].cell.joined();
    moved.moves += detail::move_rank(moved.place);
    return put(by, this->id(from), from < to ? to + 1 : to, std::move(moved));
  }

  /// Erases `count` elements from a position on. Throws std::out_of_range if there are fewer. O(log n) for
  /// each.
  list erase(replica&, std::size_t position, std::size_t count = 1) {
    require(position <= this->size() && count <= this->size() - position, position);
    list delta;
    std::vector<dot> gone;
    for (std::size_t i = 0; i < count; ++i) {
      gone.push_back(this->id(position + i));
      if constexpr (detail::lasting<element>) continue;
      this->store_.get(gone.back())->for_each_dot([&](replica_id by, interval run) {
        delta.context_.insert(by, run);
      });
    }
    for (const dot id : gone) this->store_.erase(id, delta.context_, delta.store_);
    remove_strays(delta);
    return report(*this, std::move(delta));
  }

  /// Erases all elements. O(n log n).
  list clear(replica&) {
    this->require_context();
    list delta;
    this->store_.clear(delta.context_, delta.store_);  // also the remains of records that were erased
    return report(*this, std::move(delta));
  }

  /// Merges a delta and returns what it changes: steps to apply one after the other. The elements that a
  /// step inserts are in this list, at its position. O(log n) for each element in the delta.
  std::vector<list_edit> apply(const list& delta) {
    std::map<dot, std::pair<std::size_t, item>> before;
    const auto note = [&](dot id) {
      if (const auto position = this->position(id))
        before.try_emplace(id, *position, this->store_.get(id)->joined());
    };
    std::vector<dot> written(delta.store_.begin(), delta.store_.end());
    std::ranges::for_each(written, note);
    delta.context_.for_each_interval([&](replica_id by, interval seen) {
      this->store_.for_each(by, seen, [&](interval, const auto& leaf) {
        note(leaf.at->key);
        return true;
      });
    });
    this->merge(delta);

    std::vector<std::size_t> removed, inserted;
    for (const auto& [id, old] : before) {
      const auto position = this->position(id);
      if (!nested && position && this->store_.get(id)->joined() == old.second) continue;
      removed.push_back(old.first);
      if (position) inserted.push_back(*position);
    }
    for (const dot id : written) {
      const auto position = this->position(id);
      if (position && !before.contains(id)) inserted.push_back(*position);
    }
    return detail::list_steps(std::move(removed), std::move(inserted));
  }

 private:
  void require(bool exists, std::size_t position) const {
    this->require_context();
    if (!exists) throw std::out_of_range(fmt::format("list: no element at position {}", position));
  }

  // Writes an element with a place before the one at `position`.
  list put(replica& by, dot id, std::size_t position, item what) {
    const auto at = [&](std::size_t i) {
      const auto& entry = this->store_[this->store_.order().at(i)];
      const std::string* const place = entry.cell.place();
      detail::neighbour found{*place, entry.key, entry.key};
      entry.cell.writes().for_each([&](dot event, const item& each) {
        if (&each.place == place && each.moves != 0) found.placed = event;
      });
      return found;
    };
    const auto is_recent = [&](dot inserted) {
      return detail::is_recent(this->store_, inserted, [](const auto& leaf) { return leaf.at->key; });
    };
    detail::placement found = detail::find_place({this->size(), at, is_recent}, position,
                                                 {by.author(), this->context_.next(by.author())});
    what.place = std::move(found.place);
    if (found.shifts.empty()) return write(by, id, std::move(what));
    detail::journal::require_sendable<nested ? 4 : 3>(this, what);
    list delta = shift(by, found.shifts);
    detail::causal_access::join(delta, write(by, id, std::move(what)));
    return delta;
  }

  [[gnu::cold]] list shift(replica& by, const std::vector<detail::shift>& all) {
    std::vector<dot> ids;
    for (const detail::shift& each : all) ids.push_back(this->id(each.position));
    list delta;
    for (std::size_t i = 0; i < all.size(); ++i) {
      list one;
      this->store_.edit(ids[i], one.context_, one.store_, [&](element& at, element& news) {
        item made = at.joined();
        made.place = all[i].place;
        ++made.moves;
        detail::write_shift(at.writes(), this->context_, by.author(), std::move(made), one.context_,
                            news.writes());
      });
      detail::report_in_place(*this, one);
      detail::causal_access::join(delta, one);
    }
    return delta;
  }

  // Removes the shifts of elements that another replica has erased. Versions before 0.4 take them for
  // elements.
  void remove_strays(list& delta) {
    for (const detail::slot_number slot : this->store_.order().strays()) {
      const dot id = this->store_[slot].key;
      if (this->context_.contains(id)) this->store_.erase(id, delta.context_, delta.store_);
    }
  }

  template <class F>
  list edit(replica& by, dot id, F& f, bool is_new = false) {
    const auto name = [id] { return std::optional(detail::stable_hash(id)); };
    const auto most = detail::journal::limits_of(this).within(2, sizeof(dot));
    list delta;
    std::exception_ptr failure;
    this->store_.edit(id, delta.context_, delta.store_, [&](element& at, element& news) {
      failure = detail::causal_access::change(at.second, *this, news.second, f, most, {name, is_new});
      delta.context_ = std::move(detail::causal_access::context(news.second));
      if (delta.context_.empty()) return;
      at.writes().write(this->context_, by.author(), at.joined(), delta.context_, news.writes());
    });
    if (!delta.is_bottom()) remove_strays(delta);
    if (!failure) return report(*this, std::move(delta));
    report(*this, std::move(delta));
    std::rethrow_exception(failure);
  }

  list insert_item(replica& by, std::size_t position, decltype(item::value) value) {
    require(position <= this->size(), position);
    const dot fresh{by.author(), this->context_.next(by.author())};
    return put(by, fresh, position, {{}, 0, std::move(value), 0});
  }
  list write(replica& by, dot id, item what) {
    detail::journal::require_sendable<nested ? 4 : 3>(this, what);
    list delta;
    this->store_.edit(id, delta.context_, delta.store_, [&](element& at, element& news) {
      at.writes().write(this->context_, by.author(), std::move(what), delta.context_, news.writes());
    });
    remove_strays(delta);
    return report(*this, std::move(delta));
  }
};

template <class T>
struct name_of<list<T>> {
  static std::string get() { return "list<" + type_name<T>() + ">"; }
};

}  // namespace hearsay
