// SPDX-License-Identifier: BSL-1.0
#pragma once

// The compiled library takes and returns values of nlohmann::json, which is another type in each version.

#include <nlohmann/json.hpp>

#include <string_view>

#include <hearsay/crdt/detail/library_versions.hpp>

#ifdef HEARSAY_BUILT_WITH_JSON
#define HEARSAY_QUOTED(a, b, c) #a "." #b "." #c
#define HEARSAY_DOTTED(a, b, c) HEARSAY_QUOTED(a, b, c)
#define HEARSAY_INCLUDED_JSON \
  HEARSAY_DOTTED(NLOHMANN_JSON_VERSION_MAJOR, NLOHMANN_JSON_VERSION_MINOR, NLOHMANN_JSON_VERSION_PATCH)
static_assert(std::string_view(HEARSAY_INCLUDED_JSON) == HEARSAY_BUILT_WITH_JSON,
              "hearsay was built with nlohmann json " HEARSAY_BUILT_WITH_JSON
              ", but this file includes nlohmann json " HEARSAY_INCLUDED_JSON
              ". Use the same version, or build hearsay with yours, for example through FetchContent");
#undef HEARSAY_INCLUDED_JSON
#undef HEARSAY_DOTTED
#undef HEARSAY_QUOTED
#endif
