// SPDX-License-Identifier: BSL-1.0
#pragma once
/// A JSON value that merges at every depth (CMake target hearsay::document). It needs nlohmann json.
#include <hearsay/document/document.hpp>
#include <hearsay/document/document_history.hpp>
#include <hearsay/document/json_kind.hpp>
#include <hearsay/document/json_path.hpp>
