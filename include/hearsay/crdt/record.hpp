// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fmt/format.h>

#include <cstddef>
#include <exception>
#include <string>
#include <type_traits>
#include <utility>

#include <hearsay/crdt/causal.hpp>
#include <hearsay/crdt/detail/fields.hpp>
#include <hearsay/crdt/detail/print.hpp>
#include <hearsay/crdt/detail/stores/dot_fields.hpp>
#include <hearsay/crdt/optional_copy.hpp>
#include <hearsay/crdt/replica.hpp>
#include <hearsay/crdt/report.hpp>
#include <hearsay/crdt/type_name.hpp>

namespace hearsay {
namespace detail {

/// Calls `change(field)` for the field `I` of a type whose store is a dot_fields, and reports the delta. The
/// result of `begin(field)` exists meanwhile.
template <std::size_t I, class T, class Change>
void edit_field(T& all, Change& change, T& delta, const auto& begin) {
  causal_access::require_context(all);
  const auto failure = causal_access::store(all).template edit<I>([&](auto& field) {
    [[maybe_unused]] const auto scope = begin(field);
    return causal_access::store(delta).template edit<I>([&](auto& news) {
      const auto name = [] { return std::optional<std::uint64_t>(I); };
      auto ended =
          causal_access::change(field, all, news, change, journal::limits_of(&all).within(1, 0), {name});
      causal_access::context(delta) = std::move(causal_access::context(news));
      return ended;
    });
  });
  report_in_place(all, delta);
  if (failure) std::rethrow_exception(failure);
}

}  // namespace detail

/// The readable part of a record.
template <class Fields>
class record_contents {
  static_assert(
      detail::causal_fields<Fields>,
      "hearsay: every field of a record has to be a causal type. Use an or_counter instead of another "
      "counter, and an lww_field<T> instead of an lww_register<T> or a plain T");
  using store = detail::dot_fields<Fields>;

 public:
  /// What can be read of a field: `todo.get(&todo_item::title)`. O(1).
  template <detail::causal_type Field>
  const typename Field::contents& get(Field Fields::*which) const& HEARSAY_LIFETIME_BOUND {
    const typename Field::contents* found = nullptr;
    store::at_member(which, [&](auto i) { found = &this->template get<i>(); });
    return *found;
  }
  /// A field that a later version has added; see `field`.
  template <class T>
  decltype(auto) get(const field<T>& which) const& {
    static_assert(detail::fields<Fields>::grows,
                  "hearsay: this struct needs a last member `hearsay::named_fields more`");
    return get<detail::fields<Fields>::declared>().get(which);
  }
  /// The same for the field with the index `I`, counted from 0: `todo.get<1>()`.
  template <std::size_t I>
  const typename detail::field_type<I, Fields>::contents& get() const& HEARSAY_LIFETIME_BOUND {
    const auto* const found = store_.template get<I>();
    return found ? *found : detail::field<I>(store::bottom());
  }
  /// A reference would outlive a temporary record.
  template <class Which>
  void get(const Which&) const&& = delete;
  /// The same.
  template <std::size_t I>
  void get() const&& = delete;

  /// Whether the content can be printed.
  static constexpr bool prints = detail::fields<Fields>::printable;
  /// Prints the fields in parentheses.
  fmt::appender print(fmt::appender out) const requires prints {
    return detail::fields<Fields>::print(out, *this);
  }

 protected:
  /// The fields that are not empty.
  detail::dot_fields<Fields> store_;
};

/// A record whose fields are causal types. Use it as a value of an or_map, in a list, or alone. Declare a
/// plain struct of causal types:
///
///     struct todo {
///       hearsay::lww_field<std::chrono::sys_seconds> created;
///       hearsay::text title;
///       hearsay::lww_field<bool> done;
///       hearsay::named_fields more;  // for the fields of later versions
///
///       using crdt_stored = hearsay::stored<&todo::created, &todo::title, &todo::done>;
///       using crdt_required = hearsay::required<&todo::created, &todo::done>;
///     };
///     hearsay::replica alice;
///     hearsay::or_map<std::string, hearsay::record<todo>> todos;
///     todos.update(alice, "milk", [&](auto& milk) {
///       milk.update(alice, &todo::created, [&](auto& created) { created.set(alice, now); });
///       milk.update(alice, &todo::title, [&](auto& title) { title.insert(alice, 0, "Buy milk"); });
///       milk.update(alice, &todo::done, [&](auto& done) { done.set(alice, false); });
///     });
///     todos.get("milk")->get(&todo::title).str();  // "Buy milk"
///
/// The last three lines of the struct are optional. With `named_fields` the record can grow, with `stored` it
/// is not misread after its members were sorted, and with `required` an erase takes the whole record.
///
/// All fields share one causal context, and so an erase of the record removes what it has seen of all fields.
/// What it has not seen survives. (The fields of a `product` have a context each, or none. It is no causal
/// type, but can have fields of any type.) An empty field takes 8 bytes of memory and none on the wire.
///
/// `Fields` is a struct of up to 100 fields, without base classes, constructors and private members, or a
/// std::tuple. A field can itself be a record. The order and the types of the fields are part of the format;
/// their names are not. The name of the type lists these types. If the struct has a `crdt_name`, the name has
/// only that, so a field whose type has changed is misread.
template <class Fields>
class record : public causal<record<Fields>, record_contents<Fields>> {
  using fields = detail::fields<Fields>;

 public:
  /// See hearsay::reports_changes.
  using reports_changes = record;

  /// Changes one field with `change(field)`, which calls mutators of the field. Returns the delta of the
  /// record. Has the cost and the exceptions of `change`. What it has changed before an exception stays.
  template <detail::causal_type Field, class Change>
  record update(replica&, Field Fields::*which, Change&& change) {
    return update(which, change);
  }
  /// The same without the writer, which only the mutators of the field need.
  template <detail::causal_type Field, class Change>
  record update(Field Fields::*which, Change&& change) {
    record delta;
    detail::dot_fields<Fields>::at_member(which, [&](auto i) { this->template edit<i>(change, delta); });
    return delta;
  }
  /// The same for a field that a later version has added; see `field`.
  template <class T, class Change>
  record update(replica& by, const field<T>& which, Change&& change) {
    static_assert(fields::grows, "hearsay: this struct needs a last member `hearsay::named_fields more`");
    return update<fields::declared>(by, [&](auto& more) { more.update(by, which, change); });
  }
  /// The same for the field with the index `I`, counted from 0: `x.update<1>(me, change)`.
  template <std::size_t I, class Change>
  record update(replica&, Change&& change) {
    return update<I>(change);
  }
  /// The same without the writer.
  template <std::size_t I, class Change>
  record update(Change&& change) {
    record delta;
    edit<I>(change, delta);
    return delta;
  }

 private:
  template <std::size_t I, class Change>
  void edit(Change& change, record& delta) {
    detail::edit_field<I>(*this, change, delta,
                          [&](auto& field) { return detail::begin_change<I, Fields>(field, *this); });
  }
};

template <class Fields>
requires(detail::has_name<Fields> && !detail::tuple_like<Fields>) struct name_of<record<Fields>> {
  static std::string get() {
    if constexpr (requires { Fields::crdt_name; }) {
      return detail::name_with_fields<record<Fields>>(Fields::crdt_name);
    } else {
      return type_name<Fields>();
    }
  }
};

template <class Fields>
requires((!detail::has_name<Fields> ||
          detail::tuple_like<Fields>)&&detail::fields<Fields>::named) struct name_of<record<Fields>> {
  static std::string get() { return "record<" + detail::fields<Fields>::names() + ">"; }
};

}  // namespace hearsay
