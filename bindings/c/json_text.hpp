// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <nlohmann/json.hpp>

#include <string>

namespace hearsay::c {

using json = nlohmann::json;

/// Like `json::dump`, but loses no byte: one that is not UTF-8 becomes an escape from \udc80 to \udcff.
/// The result is for `hearsay_free`.
char* text_of(const json& value);

/// Throws `std::invalid_argument` unless the text is a JSON object. The message does not quote the text,
/// which may have a secret.
json parse_object(const char* text, const char* name);
/// The same for any JSON value.
json parse_value(const char* text);

}  // namespace hearsay::c
