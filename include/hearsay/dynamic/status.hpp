// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <nlohmann/json.hpp>

#include <string>

#include <hearsay/document/detail/json_version.hpp>
#include <hearsay/node/status.hpp>

namespace hearsay {

/// The status as `hearsay status --json` prints it, and as C and Python get it; see
/// docs/operating/monitoring.md. Names can contain bytes that are not UTF-8.
nlohmann::json status_json(const node_status& of);

namespace detail {
/// The kind of the objects of a type, or "files". Null for any other type.
nlohmann::json kind_name(const std::string& type);
}  // namespace detail

}  // namespace hearsay
