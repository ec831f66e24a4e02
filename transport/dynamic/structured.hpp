// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <nlohmann/json.hpp>

#include <hearsay/dynamic/any_object.hpp>
#include <hearsay/dynamic/detail/document_access.hpp>

/// The operations and the questions of documents and trees; see `any_object::apply` and `any_object::query`.
namespace hearsay::dynamic {

any_object::outcome carry_out(tree<document>& state, replica& me, const nlohmann::json& operation);

nlohmann::json answer(const document& state, const nlohmann::json& question);
nlohmann::json answer(const tree<document>& state, const nlohmann::json& question);

/// Merges changes into a copy of a tree, and returns the "values" of `any_object::watch_items`.
nlohmann::json merge_items(tree<document>& copy, const tree<document>& changes);

/// The items below a parent, each before its children.
nlohmann::json items_below(const tree<document>& state, dot parent);

}  // namespace hearsay::dynamic
