// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <tuple>
#include <type_traits>
#include <utility>

#include <hearsay/crdt/bytes.hpp>
#include <hearsay/crdt/causal.hpp>
#include <hearsay/crdt/lww_field.hpp>
#include <hearsay/crdt/or_counter.hpp>
#include <hearsay/crdt/or_map.hpp>
#include <hearsay/crdt/or_set.hpp>
#include <hearsay/crdt/record.hpp>
#include <hearsay/crdt/text.hpp>

namespace hearsay {
namespace detail {

/// All fields of one kind, by name. Values are kept as their bytes.
template <class Stored>
using fields_by_name = or_map<std::string, Stored>;

/// What `named_fields` consist of. The order is part of the format.
using named_maps = std::tuple<fields_by_name<lww_field<bytes>>, fields_by_name<or_set<bytes>>,
                              fields_by_name<or_counter>, fields_by_name<text>>;

}  // namespace detail

/// The readable part of `named_fields`.
class named_fields_contents {
 public:
  /// What can be read of a field; see `field`.
  template <class T>
  decltype(auto) get(const field<T>& which) const& {
    static const auto& none = *new typename field<T>::stored_type{};
    const auto* const all = store_.get<field<T>::kind>();
    const auto* const found = all != nullptr ? all->get(which.key()) : nullptr;
    return field<T>::read(found != nullptr ? *found : none);
  }
  /// A reference would outlive a temporary.
  template <class T>
  void get(const field<T>&) const&& = delete;

  /// Whether no field has content.
  bool empty() const noexcept;

  /// Prints the fields as `{name: value}`. The values of registers and sets are hexadecimal bytes, because
  /// their types may be unknown to this program.
  fmt::appender print(fmt::appender out) const { return detail::print_text(out, printed()); }

 protected:
  /// The maps that are not empty.
  detail::dot_fields<detail::named_maps> store_;

 private:
  std::string printed() const;
};

/// Any number of fields that have names instead of places. As the last member of the struct of a `record` or
/// a `product`, it holds the fields that later versions of a program add. See `field` for an example. It can
/// also be a record by itself, such as the value of an or_map.
///
/// All versions of the program have the same type. So each of them stores, merges, repairs and erases also
/// the fields that it does not know. While the member is empty, it changes neither the name nor the bytes nor
/// the hashes of its record, so it can be added to a struct whose data exist already. A program that lacks
/// the member cannot read an update of a named field. Its node sets the update aside, relays it, and merges
/// it after the upgrade.
class named_fields : public causal<named_fields, named_fields_contents> {
 public:
  /// See hearsay::reports_changes.
  using reports_changes = named_fields;

  /// Changes one field with `change(field)`, which calls its mutators. Returns the delta. The rules are those
  /// of record::update.
  template <class T, class Change>
  named_fields update(replica& by, const field<T>& which, Change&& change) {
    auto in_map = [&](auto& all) {
      all.update(by, which.key(), [&](auto& stored) { field<T>::change(stored, change); });
    };
    named_fields delta;
    detail::edit_field<field<T>::kind>(*this, in_map, delta, [](auto&) { return nullptr; });
    return delta;
  }
};

template <>
struct name_of<named_fields> {
  static std::string get() { return "named_fields"; }
};

}  // namespace hearsay
