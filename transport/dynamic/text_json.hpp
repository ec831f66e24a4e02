// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <nlohmann/json.hpp>

#include <hearsay/dynamic/any_object.hpp>

/// The operations, the questions and the versions of a text; see `any_object::apply` and `any_object::query`.
namespace hearsay::dynamic {

any_object::outcome carry_out(common::text& state, replica& me, const nlohmann::json& operation);
nlohmann::json answer(const common::text& state, const nlohmann::json& question);

nlohmann::json json_of(const common::text_snapshot& version);
/// Ignores further members, such as the name that a program has given to the version. Throws
/// `std::invalid_argument` if `given` is no version.
common::text_snapshot version_in(const nlohmann::json& given);

}  // namespace hearsay::dynamic
