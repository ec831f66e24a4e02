// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <string>

#include <hearsay/crdt/counter_map.hpp>
#include <hearsay/crdt/lww_field.hpp>
#include <hearsay/crdt/lww_map.hpp>
#include <hearsay/crdt/marks.hpp>
#include <hearsay/crdt/or_map.hpp>
#include <hearsay/crdt/or_set.hpp>
#include <hearsay/crdt/pn_counter.hpp>
#include <hearsay/crdt/product.hpp>
#include <hearsay/crdt/text.hpp>

/// The types that C++ programs have in common with the command `hearsay` and with web pages. An object of one
/// of these types is the same object for all of them (docs/guide/kinds.md):
///
///     auto visits = node.open<hearsay::common::counter>("visits");  // hearsay incr visits
namespace hearsay::common {

/// A number that goes up and down.
using counter = pn_counter;
/// Counters by key, each with an optional deadline.
using counters = counter_map<std::string>;
/// A set of strings.
using set = or_set<std::string>;
/// Strings by key. The last write to a key wins.
using map = lww_map<std::string, std::string>;

/// The fields of a `common::text`.
struct text_fields {
  hearsay::text text;    ///< the characters
  hearsay::marks marks;  ///< their formats and comments
};
/// A text with marks. A plain `hearsay::text` of the same name is another object.
using text = product<text_fields>;

/// Strings by key, each with an optional deadline.
using expiring_map = or_map<std::string, lww_field<std::string>>;

}  // namespace hearsay::common
