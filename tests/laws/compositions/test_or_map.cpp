// SPDX-License-Identifier: BSL-1.0
#include <cstdint>
#include <string>

#include <hearsay/laws.hpp>
#include <hearsay/laws/catch2.hpp>

#include "tests/scaled_laws.hpp"

using namespace hearsay;

CHECK_SCALED_LAWS(or_map<std::string, or_set<std::uint64_t>>);
CHECK_SCALED_LAWS(or_map<std::uint64_t, resettable_counter>);
CHECK_SCALED_LAWS(or_map<std::string, rw_set<std::uint64_t>>);
CHECK_SCALED_LAWS(or_map<std::uint64_t, mv_register<std::string>>);
CHECK_SCALED_LAWS(or_map<std::uint64_t, dw_flag>);
CHECK_SCALED_LAWS(or_map<std::string, or_map<std::uint64_t, or_set<std::string>>>);
CHECK_SCALED_LAWS(or_map<std::uint64_t, or_map<std::uint64_t, resettable_counter>>);
