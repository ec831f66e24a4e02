// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <optional>
#include <utility>

#include <hearsay/dynamic/any_object.hpp>

namespace hearsay::dynamic {

/// The kind of an object that `merge_all_kinds` has made, and its `any_object::value`. Nothing for another
/// type.
std::optional<std::pair<kind, any_object::json>> whole_value(const gossip::object& of);

}  // namespace hearsay::dynamic
