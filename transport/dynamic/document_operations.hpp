// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <nlohmann/json.hpp>

#include <string>

#include <hearsay/dynamic/any_object.hpp>

#include "operation_reader.hpp"

/// The operations and the questions of a document, also within a tree. `what` is the member "do" or "ask".
namespace hearsay::dynamic {

any_object::outcome change_document(document& state, replica& me, operation_reader& in,
                                    const std::string& what);
nlohmann::json ask_document(const document_contents& state, operation_reader& in, const std::string& what);

/// Reads a member, and wraps the parts that the member `kinds` names. Returns it, or a changed copy in
/// `spare`.
const nlohmann::json& value_in(operation_reader& in, nlohmann::json& spare, const char* name = "value",
                               const char* kinds = "as");

}  // namespace hearsay::dynamic
