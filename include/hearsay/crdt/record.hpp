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

/// The readable part of a record.
template <class Fields>
class record_contents {
  static_assert(
      detail::causal_fields<Fields>,
      "hearsay: every field of a record has to be a causal type. Use an or_counter instead of another "
      "counter, and an lww_field<T> instead of an lww_register<T> or a plain T");

 public:
  /// What can be read of a field: `todo.get(&todo_item::title)`. O(1).
  template <detail::causal_type Field>
  const typename Field::contents& get(Field Fields::*which) const& HEARSAY_LIFETIME_BOUND {
    const typename Field::contents* found = &(bottom().*which);
    detail::fields<Fields>::for_each([&](auto i) {
      if constexpr (std::is_same_v<Field, detail::field_type<i, Fields>>) {
        if (&detail::field<i>(bottom()) == &(bottom().*which) && store_.template get<i>())
          found = store_.template get<i>();
      }
    });
    return *found;
  }
  /// The same for the field with the index `I`, counted from 0: `todo.get<1>()`.
  template <std::size_t I>
  const typename detail::field_type<I, Fields>::contents& get() const& HEARSAY_LIFETIME_BOUND {
    const auto* const found = store_.template get<I>();
    return found ? *found : detail::field<I>(bottom());
  }
  /// A reference would outlive a temporary record.
  template <class Which>
  void get(Which) const&& = delete;
  /// The same.
  template <std::size_t I>
  void get() const&& = delete;

  /// Prints the fields in parentheses.
  fmt::appender print(fmt::appender out) const requires detail::fields<Fields>::printable {
    *out++ = '(';
    detail::fields<Fields>::for_each(
        [&](auto i) { out = detail::format_to(out, "{}{}", i == 0 ? "" : ", ", this->template get<i>()); });
    *out++ = ')';
    return out;
  }

 protected:
  /// The fields of a record without content.
  static const Fields& bottom() {
    static const Fields all{};
    return all;
  }

  /// The fields that are not empty.
  detail::dot_fields<Fields> store_;
};

/// A record whose fields are causal types. Use it as a value of an or_map, in a list, or alone. Declare a
/// plain struct of causal types:
///
///     struct todo {
///       hearsay::text title;
///       hearsay::lww_field<bool> done;
///       hearsay::or_counter votes;
///       hearsay::or_set<std::string> tags;
///     };
///     hearsay::replica alice;
///     hearsay::or_map<std::string, hearsay::record<todo>> todos;
///     todos.update(alice, "milk", [&](auto& milk) {
///       milk.update(alice, &todo::title, [&](auto& title) { title.insert(alice, 0, "Buy milk"); });
///       milk.update(alice, &todo::done, [&](auto& done) { done.set(alice, false); });
///     });
///     todos.get("milk")->get(&todo::title).str();  // "Buy milk"
///
/// All fields share one causal context, and so an erase of the record removes what it has seen of all fields.
/// What it has not seen survives. (The fields of a `product` have a context each, or none. It is no causal
/// type, but can have fields of any type.) An empty field takes 8 bytes of memory and none on the wire.
///
/// `Fields` is a struct of up to 100 fields, without base classes, constructors and private members, or a
/// std::tuple. A field can itself be a record. The order and the types of the fields are part of the format;
/// their names are not. The name of the type is made as that of a `product`.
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
    record delta;
    const Fields& none = this->bottom();
    fields::for_each([&](auto i) {
      if constexpr (std::is_same_v<Field, detail::field_type<i, Fields>>) {
        if (&detail::field<i>(none) == &(none.*which)) this->template edit<i>(change, delta);
      }
    });
    return delta;
  }
  /// The same for the field with the index `I`, counted from 0: `x.update<1>(me, change)`.
  template <std::size_t I, class Change>
  record update(replica&, Change&& change) {
    record delta;
    edit<I>(change, delta);
    return delta;
  }

 private:
  template <std::size_t I, class Change>
  void edit(Change& change, record& delta) {
    const auto failure = this->store_.template edit<I>([&](auto& field) {
      return delta.store_.template edit<I>([&](auto& news) {
        auto ended = detail::causal_access::change(field, this->context_, news, change,
                                                   detail::journal::limits_of(this).within(1, 0));
        delta.context_ = std::move(detail::causal_access::context(news));
        return ended;
      });
    });
    if (!delta.is_bottom()) detail::journal::tell(*this, delta, false);
    if (failure) std::rethrow_exception(failure);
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
