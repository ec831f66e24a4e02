// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <hearsay/dynamic/any_object.hpp>

namespace hearsay::dynamic {

/// The "kind" of an object that `merge_all_kinds` has made, its "value" as in `any_object::value`, and the
/// "marks" of a text. For another type, the result has no members.
any_object::json whole_value(const gossip::object& of);

}  // namespace hearsay::dynamic
