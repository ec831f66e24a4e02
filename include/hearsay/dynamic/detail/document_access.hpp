// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <nlohmann/json.hpp>

#include <functional>

#include <hearsay/dynamic/any_object.hpp>

/// For a program that keeps its own copy of a document, as the server for pages does.
namespace hearsay::dynamic {

/// What `any_object::apply` does within its update.
any_object::outcome carry_out(document& state, replica& me, const nlohmann::json& operation);

/// Calls `listen(changes, false)` with what has changed in a document, or `listen(state, true)` if a copy has
/// to begin again, as in the first call. The listener runs like one of `shared::watch`.
[[nodiscard]] subscription follow(shared<document>& object,
                                  std::function<void(document& changes, bool again)> listen);

}  // namespace hearsay::dynamic
