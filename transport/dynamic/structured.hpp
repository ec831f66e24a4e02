// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <nlohmann/json.hpp>

#include <functional>

#include <hearsay/dynamic/any_object.hpp>

/// The operations and the questions of documents and trees; see `any_object::apply` and `any_object::query`.
namespace hearsay::dynamic {

any_object::outcome carry_out(document& state, replica& me, const nlohmann::json& operation);
any_object::outcome carry_out(tree<document>& state, replica& me, const nlohmann::json& operation);

nlohmann::json answer(const document& state, const nlohmann::json& question);
nlohmann::json answer(const tree<document>& state, const nlohmann::json& question);

/// Merges changes into a copy of a tree, and returns the "values" of `any_object::watch_items`.
nlohmann::json merge_items(tree<document>& copy, const tree<document>& changes);

/// Calls `listen(changes, false)` with what has changed in a document, or `listen(state, true)` if a copy has
/// to begin again, as in the first call. The listener runs like one of `shared::watch`.
[[nodiscard]] subscription follow(shared<document>& object,
                                  std::function<void(document& changes, bool again)> listen);

/// The items below a parent, each before its children.
nlohmann::json items_below(const tree<document>& state, dot parent);

}  // namespace hearsay::dynamic
