// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cereal/cereal.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <concepts>
#include <cstddef>
#include <functional>
#include <stdexcept>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include <hearsay/crdt/clock.hpp>
#include <hearsay/crdt/concepts.hpp>
#include <hearsay/crdt/detail/component.hpp>
#include <hearsay/crdt/detail/encoded_size.hpp>
#include <hearsay/crdt/detail/fields.hpp>
#include <hearsay/crdt/detail/print.hpp>
#include <hearsay/crdt/metrics.hpp>
#include <hearsay/crdt/optional_copy.hpp>
#include <hearsay/crdt/report.hpp>
#include <hearsay/crdt/type_name.hpp>

namespace hearsay {

/// Combines several CRDTs into one. Declare a plain struct of CRDTs and share its product:
///
///     struct profile {
///       hearsay::lww_map<std::string, std::string> facts;
///       hearsay::or_set<std::string> tags;
///       hearsay::g_counter visits;
///     };
///     hearsay::replica alice;
///     hearsay::product<profile> here, there;
///     const auto delta = here.update(alice, &profile::tags, [&](auto& tags) { tags.add(alice, "new"); });
///     there.merge(delta);  // there.get(&profile::tags).contains("new"), or there->tags.contains("new")
///
/// Merge joins the states field by field (the product of Baquero et al., "Composition of State-Based CRDTs",
/// 2015). A delta has the change in its field, and bottom in the others. To change several fields together,
/// merge the deltas of several updates into one, or make them in one `shared::update`. Other replicas then
/// apply them together.
///
/// `Fields` is a struct of up to 100 fields, without base classes, constructors and private members, or a
/// std::tuple, std::pair or std::array. A field can itself be a product. The order of the fields is part of
/// the format; their names are not. Peers identify the type by a name such as
/// `product<or_set<string>,g_counter>`. If the struct has a `static constexpr std::string_view crdt_name`,
/// this replaces `product` in the name (type_name.hpp). Use it to tell apart two structs with the same
/// fields.
///
/// The struct can have a list `stored` and a last member `named_fields`, as that of a `record`. A product
/// with `named_fields` cannot be a part of another type.
template <class Fields>
class product : public detail::assignable<product<Fields>> {
  using fields = detail::fields<Fields>;
  static_assert(fields::count != 0 && fields::crdts,
                "product<Fields>: every field has to be a CRDT: a regular value with merge (concepts.hpp)");
  static_assert(fields::all([](auto i) { return !detail::open_ended<detail::field_type<i, Fields>>; }),
                "hearsay: a product with named_fields cannot be a part of another type. Use a record there");
  static_assert(
      !requires { typename Fields::crdt_required; },
      "hearsay: only a record has required members. No map or list can erase a product");
  template <std::size_t I>
  using field_type = detail::field_type<I, Fields>;
  template <std::size_t I>
  using index = std::integral_constant<std::size_t, I>;

 public:
  /// See hearsay::reports_changes.
  using reports_changes = product;
  /// Whether the struct has `named_fields`.
  static constexpr bool ends_open = fields::grows;

  /// A default-constructed product is bottom.
  product() = default;
  product(const product&) = default;
  product(product&&) = default;
  product& operator=(const product& other) {
    detail::nested_change::require_none(*this);
    return *this = product(other);
  }
  product& operator=(product&& other) noexcept(std::is_nothrow_move_assignable_v<Fields>) {
    if (detail::nested_change::refuses_move(*this) || detail::nested_change::refuses_move(other))
      return *this;
    detail::assignable<product>::operator=(std::move(other));
    fields_ = std::move(other.fields_);
    return *this;
  }
  /// A product with these fields.
  explicit product(Fields all) : fields_(std::move(all)) {}

  /// All fields, for reading.
  const Fields& operator*() const noexcept HEARSAY_LIFETIME_BOUND { return fields_; }
  /// One field, for reading: `x->tags`.
  const Fields* operator->() const noexcept HEARSAY_LIFETIME_BOUND { return &fields_; }
  /// One field, for reading: `x.get(&profile::tags)`.
  template <class Field>
  const Field& get(Field Fields::*which) const& noexcept HEARSAY_LIFETIME_BOUND {
    return fields_.*which;
  }
  /// A copy, because a reference would outlive a temporary product.
  template <class Field>
  Field get(Field Fields::*which) const&& {
    return fields_.*which;
  }
  /// A field that a later version has added; see `field`.
  template <class T>
  decltype(auto) get(const field<T>& which) const& {
    static_assert(fields::grows, "hearsay: this struct needs a last member `hearsay::named_fields more`");
    return get<fields::declared>().get(which);
  }
  /// A copy, because a reference would outlive a temporary product.
  template <class T>
  auto get(const field<T>& which) const&& {
    return get(which);
  }
  /// The same for the field with the index `I`, counted from 0: `x.get<1>()`.
  template <std::size_t I>
  const auto& get() const& noexcept HEARSAY_LIFETIME_BOUND {
    return detail::field<I>(fields_);
  }
  /// A copy, because a reference would outlive a temporary product.
  template <std::size_t I>
  auto get() const&& {
    return detail::field<I>(fields_);
  }

  /// Changes one field with `change(field)`, which calls mutators of the field. Returns the delta of the
  /// product. Has the cost and the exceptions of `change`. What it has changed before an exception stays.
  template <class Field, class Change>
  product update(replica&, Field Fields::*which, Change&& change) {
    return update(which, change);
  }
  /// The same without the writer, which only the mutators of the field need.
  template <class Field, class Change>
  product update(Field Fields::*which, Change&& change) {
    product delta;
    fields::for_each([&]<std::size_t I>(index<I>) {
      if constexpr (std::is_same_v<Field, field_type<I>>) {
        if (&get<I>() == &(fields_.*which)) delta = update<I>(change);
      }
    });
    return delta;
  }
  /// The same for a field that a later version has added; see `field`.
  template <class T, class Change>
  product update(replica& by, const field<T>& which, Change&& change) {
    static_assert(fields::grows, "hearsay: this struct needs a last member `hearsay::named_fields more`");
    return update<fields::declared>([&](auto& more) { more.update(by, which, change); });
  }

  /// The same for the field with the index `I`, counted from 0: `x.update<1>(me, change)`.
  template <std::size_t I, class Change>
  product update(replica&, Change&& change) {
    return update<I>(change);
  }
  /// The same without the writer.
  template <std::size_t I, class Change>
  product update(Change&& change) {
    [[maybe_unused]] const auto tied = detail::begin_change<I, Fields>(detail::field<I>(fields_), *this);
    return detail::change_field(*this, detail::field<I>(fields_), change,
                                field_limits(detail::journal::limits_of(this)), [&](field_type<I> news) {
                                  product delta;
                                  detail::field<I>(delta.fields_) = std::move(news);
                                  return report(*this, std::move(delta));
                                });
  }

  /// Whether all fields are bottom.
  bool is_bottom() const { return next_nonbottom(0) == fields::count; }

  /// Changes whenever the state changes; see fingerprint_of.
  auto fingerprint() const {
    return [&]<std::size_t... I>(std::index_sequence<I...>) {
      return std::tuple(fingerprint_of(get<I>())...);
    }
    (std::make_index_sequence<fields::count>());
  }

  /// The largest timestamp in any field.
  timestamp newest() const requires(fields::stamps != 0) {
    timestamp latest;
    fields::for_each(
        [&]<std::size_t I>(index<I>) { latest = (std::max)(latest, hearsay::newest(get<I>())); });
    return latest;
  }

  /// See hearsay::newest_deciding.
  timestamp newest_deciding() const {
    timestamp latest;
    fields::for_each(
        [&]<std::size_t I>(index<I>) { latest = (std::max)(latest, hearsay::newest_deciding(get<I>())); });
    return latest;
  }

  /// The sum of the metrics of all fields. A replica counts once for each field that records it.
  hearsay::metrics metrics() const {
    hearsay::metrics sum;
    fields::for_each([&]<std::size_t I>(index<I>) { sum += metrics_of(get<I>()); });
    return sum;
  }

  /// Whether all fields are equal.
  friend bool operator==(const product& a, const product& b) {
    return fields::all([&]<std::size_t I>(index<I>) { return a.get<I>() == b.get<I>(); });
  }

  /// Merges each field of `other` into the same field here. If one of them throws, the fields before it have
  /// been merged.
  void merge(const product& other) {
    detail::nested_change::require_no_loan(*this);
    detail::journal::require_mergeable(*this, other);
    fields::for_each([&]<std::size_t I>(index<I>) { detail::field<I>(fields_).merge(other.get<I>()); });
    report_merge(*this, other);
  }

  /// Merges `delta` and returns the part of it that changed this product, field by field.
  product absorb(const product& delta) {
    detail::nested_change::require_no_loan(*this);
    detail::journal::require_mergeable(*this, delta);
    product changes;
    fields::for_each([&]<std::size_t I>(index<I>) {
      detail::field<I>(changes.fields_) = hearsay::absorb(detail::field<I>(fields_), delta.get<I>());
    });
    report_merge(*this, changes);
    return changes;
  }

  /// Returns the next part, field by field; see hearsay::part. A part covers as many fields as fit.
  /// `at.first` and `at.second` are those of the current field's own cursor. `at.field` is the `field` of
  /// that cursor, times the number of fields, plus the index of the current field. So its lowest digit is the
  /// index here, the next digit is the index in a nested product, and so on.
  product part(cursor& at, std::size_t max_bytes, const causal_context& seen = {}) const {
    product out;
    const auto here = static_cast<std::size_t>(at.field % fields::count);
    auto next = next_nonbottom(here);
    cursor inner;
    if (next == here) inner = {at.first, at.second, false, at.field / fields::count};
    bool end = at.end || next == fields::count;
    bool room = true;
    detail::size_counter used;
    while (room && !end) {
      fields::at(next, [&]<std::size_t I>(index<I>) {
        auto& taken = detail::field<I>(out.fields_);
        taken = component<I>().part(inner, max_bytes - (std::min)(max_bytes, used.bytes()), seen);
        room = inner.end;
        if (!inner.end) return;
        used(taken);
        room = used.bytes() < max_bytes;
        inner = {};
        next = next_nonbottom(I + 1);
        end = next == fields::count;
      });
    }
    at = {inner.first, inner.second, end, end ? 0 : inner.field * fields::count + next};
    return out;
  }

  /// See hearsay::comparable. The cursor is that of `part`.
  void add_events(cursor& at, causal_context& to) const {
    step(at, [&]<std::size_t I>(index<I>, cursor& inner) { component<I>().add_events(inner, to); });
  }
  /// See hearsay::comparable.
  void add_sums(cursor& at, const strips& all, std::vector<strips::tally>& to, timestamp tombstones_from,
                const summary_key& key) const {
    step(at, [&]<std::size_t I>(index<I>, cursor& inner) {
      component<I>().add_sums(inner, all, to, tombstones_from, key);
    });
  }
  /// See hearsay::comparable.
  product difference(cursor& at, const strips& all, std::vector<strips::tally>& unequal,
                     timestamp tombstones_from, const summary_key& key) const {
    product out;
    step(at, [&]<std::size_t I>(index<I>, cursor& inner) {
      detail::field<I>(out.fields_) = component<I>().difference(inner, all, unequal, tombstones_from, key);
    });
    return out;
  }
  /// See hearsay::take_removals.
  product take_removals() {
    product removals;
    fields::for_each([&]<std::size_t I>(index<I>) {
      detail::field<I>(removals.fields_) = hearsay::take_removals(detail::field<I>(fields_));
    });
    return removals;
  }

  /// See hearsay::overlap.
  product overlap(const product& other) const {
    product out;
    fields::for_each([&]<std::size_t I>(index<I>) {
      detail::field<I>(out.fields_) = hearsay::overlap(get<I>(), other.get<I>());
    });
    return out;
  }

  /// See hearsay::place_fields.
  static constexpr std::uint64_t place_fields = fields::places;
  /// See hearsay::summary_of. The places of each field come after those of the field before it.
  hearsay::summary summary(const range& within, const summary_key& key) const {
    return detail::summary_of_all_steps(*this, within, key);
  }
  /// The same in steps.
  hearsay::summary summary(cursor& at, const range& within, const summary_key& key) const {
    hearsay::summary sum = 0;
    step(at, [&]<std::size_t I>(index<I>, cursor& inner) {
      sum += (key(fields::first_place(I)) | 1) * summary_of(get<I>(), inner, in_field<I>(within), key);
    });
    return sum;
  }
  /// See hearsay::part.
  product part(const range& within, const summary_key& key) const {
    product out;
    fields::for_each([&]<std::size_t I>(index<I>) {
      detail::field<I>(out.fields_) = hearsay::part(get<I>(), in_field<I>(within), key);
    });
    return out;
  }

  /// See hearsay::for_each_writer.
  template <class F>
  void for_each_writer(F&& f) const {
    fields::for_each([&]<std::size_t I>(index<I>) { hearsay::for_each_writer(get<I>(), f); });
  }
  /// See hearsay::written_by.
  product written_by(replica_id writer) const {
    product out;
    fields::for_each([&]<std::size_t I>(index<I>) {
      detail::field<I>(out.fields_) = hearsay::written_by(get<I>(), writer);
    });
    return out;
  }
  /// See hearsay::detail::last_dots.
  std::optional<std::uint64_t> last_dots(replica_id writer) const {
    std::optional<std::uint64_t> sum = 0;
    fields::for_each([&]<std::size_t I>(index<I>) {
      const auto more = detail::last_dots(get<I>(), writer);
      sum = sum && more ? std::optional(*sum + *more) : std::nullopt;
    });
    return sum;
  }
  /// See hearsay::detail::continuable.
  void for_each_total(replica_id writer, detail::total_visitor visit) requires fields::continuable {
    fields::for_each([&]<std::size_t I>(index<I>) {
      detail::for_each_total(detail::field<I>(fields_), writer, visit, component<I>().shift);
    });
  }
  /// See hearsay::forget_writers.
  template <class Gone>
  void forget_writers(const Gone& gone) {
    fields::for_each(
        [&]<std::size_t I>(index<I>) { hearsay::forget_writers(detail::field<I>(fields_), gone); });
  }
  /// See hearsay::forget_tombstones.
  void forget_tombstones(timestamp before) requires fields::tombstones {
    fields::for_each(
        [&]<std::size_t I>(index<I>) { hearsay::forget_tombstones(detail::field<I>(fields_), before); });
  }
  /// See hearsay::detail::restamped.
  product restamped(const product& delta, detail::restamp_rule rule,
                    std::uint64_t field) const requires fields::restampable {
    product out;
    fields::for_each([&]<std::size_t I>(index<I>) {
      detail::field<I>(out.fields_) =
          detail::restamped(get<I>(), delta.get<I>(), rule, field + fields::first_place(I));
    });
    return out;
  }

  /// See hearsay::transfer_all.
  product transfer_all(replica& by, replica_id to) requires fields::rights {
    product delta;
    fields::for_each([&]<std::size_t I>(index<I>) {
      detail::field<I>(delta.fields_) = hearsay::transfer_all(detail::field<I>(fields_), by, to);
    });
    return report(*this, std::move(delta));
  }

  /// Whether an erase leaves the sums of a counter in a field.
  static constexpr bool has_sums = fields::sums;
  /// See hearsay::collect.
  product collect() {
    detail::collection by_age;
    return collect(by_age);
  }
  /// The same, as a node does it.
  product collect(detail::collection& how) {
    product delta;
    fields::for_each([&]<std::size_t I>(index<I>) {
      constexpr std::size_t J = fields::count - 1 - I;  // marks come before their text
      auto& mine = detail::field<J>(fields_);
      if constexpr (detail::tied_field<J, Fields>) {
        how.shift += component<J>().shift;
        detail::field<J>(delta.fields_) = mine.collect(detail::field<J - 1>(fields_), how);
        how.shift -= component<J>().shift;
      } else {
        detail::field<J>(delta.fields_) = detail::collect(mine, how, component<J>().shift);
      }
    });
    report_merge(*this, delta);
    return delta;
  }

  /// See hearsay::next_deadline.
  deadline next_deadline() const {
    deadline first;
    fields::for_each(
        [&]<std::size_t I>(index<I>) { first = (std::min)(first, hearsay::next_deadline(get<I>())); });
    return first;
  }
  /// See hearsay::expire.
  product expire(std::uint64_t now) {
    product delta;
    fields::for_each([&]<std::size_t I>(index<I>) {
      detail::field<I>(delta.fields_) = hearsay::expire(detail::field<I>(fields_), now);
    });
    report_merge(*this, delta);
    return delta;
  }

  /// See hearsay::forget_removals.
  void forget_removals(const product& removals) {
    fields::for_each([&]<std::size_t I>(index<I>) {
      hearsay::forget_removals(detail::field<I>(fields_), removals.get<I>());
    });
  }

  /// Whether the content can be printed.
  static constexpr bool prints = fields::printable;
  /// Prints the fields in parentheses.
  fmt::appender print(fmt::appender out) const requires prints { return fields::print(out, *this); }

  /// Encodes the fields with cereal, in order. Empty `named_fields` have no bytes in hearsay's own archives,
  /// so that a struct can get them later.
  template <class Archive>
  void save(Archive& archive) const {
    constexpr bool knows_its_end = std::is_base_of_v<detail::byte_archive<Archive>, Archive> || requires {
      archive.finish();
    };
    fields::for_each([&]<std::size_t I>(index<I>) {
      if (I != fields::declared || !knows_its_end || !hearsay::is_bottom(get<I>())) archive(get<I>());
    });
  }

  /// Decodes a product with cereal. If that throws, this product is unchanged.
  template <class Archive>
  void load(Archive& archive) {
    constexpr bool knows_its_end = requires { archive.remaining(); };
    product fresh;
    fields::for_each([&]<std::size_t I>(index<I>) {
      auto& next = detail::field<I>(fresh.fields_);
      if constexpr (I == fields::declared && knows_its_end) {
        if (at_end<I>(archive)) return;
        archive(next);
        if (next.is_bottom()) throw decode_error("product: empty named fields have no bytes");
      } else {
        archive(next);
      }
    });
    *this = std::move(fresh);
  }

 private:
  template <std::size_t>  // so that no compiler looks for `remaining` in a branch that is discarded
  static bool at_end(const auto& archive) {
    return archive.remaining() == 0;
  }

  // A value of one field is sent with the other fields, which take a few bytes each if they are bottom.
  static detail::component_limits field_limits(const detail::component_limits& most) noexcept {
    return most.within(1, 4 * (fields::places - 1));
  }
  friend void check_values(const product& state, const detail::component_limits& most) {
    fields::for_each([&](auto i) { field_limits(most).check_state(detail::field<i>(state.fields_)); });
  }

  template <std::size_t I>
  static range in_field(const range& all) {
    return all.within(fields::first_place(I), hearsay::place_fields<field_type<I>>);
  }
  template <std::size_t I>
  detail::component<field_type<I>> component() const {
    return {get<I>(), fields::first_place(I) * 0x9e3779b97f4a7c15};
  }

  // Calls `f(index, cursor of the field)` for the fields from the cursor on, until one has more to do.
  template <class F>
  static void step(cursor& at, const F& f) {
    for (auto here = static_cast<std::size_t>(at.field % fields::count); here < fields::count;
         ++here, at = {}) {
      cursor inner{at.first, at.second, false, at.field / fields::count};
      fields::at(here, [&](auto which) { f(which, inner); });
      at = {inner.first, inner.second, false, inner.field * fields::count + here};
      if (!inner.end) return;
    }
    at.end = true;
  }

  // The index of the first field from `from` on that is not bottom, or the number of fields.
  std::size_t next_nonbottom(std::size_t from) const {
    auto found = fields::count;
    fields::for_each([&]<std::size_t I>(index<I>) {
      if (I >= from && found == fields::count && !hearsay::is_bottom(get<I>())) found = I;
    });
    return found;
  }

  Fields fields_{};
};

namespace detail {

/// Throws if a product with `named_fields` is saved by a type of the program, which the compiler cannot know.
template <class Fields>
void require_outermost() {
  if (fields<Fields>::grows && listing_scope::any())
    throw std::invalid_argument(
        "hearsay: a product with named_fields cannot be a part of another type. Use a record there");
}

}  // namespace detail

template <class Fields>
requires(detail::has_name<Fields> && !detail::tuple_like<Fields>) struct name_of<product<Fields>> {
  static std::string get() {
    detail::require_outermost<Fields>();
    if constexpr (requires { Fields::crdt_name; }) {
      return detail::name_with_fields<product<Fields>>(Fields::crdt_name);
    } else {
      return type_name<Fields>();
    }
  }
};

template <class Fields>
requires((!detail::has_name<Fields> ||
          detail::tuple_like<Fields>)&&detail::fields<Fields>::named) struct name_of<product<Fields>> {
  static std::string get() {
    detail::require_outermost<Fields>();
    return "product<" + detail::fields<Fields>::names() + ">";
  }
};

}  // namespace hearsay
