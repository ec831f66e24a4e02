// SPDX-License-Identifier: BSL-1.0
#include <cstdint>
#include <string>
#include <utility>

#include <hearsay/laws.hpp>
#include <hearsay/laws/catch2.hpp>

using namespace hearsay;

HEARSAY_CHECK_LAWS(or_map<std::string, text>);
HEARSAY_CHECK_LAWS(list<text>);
HEARSAY_CHECK_LAWS(list<or_set<std::uint64_t>>);
HEARSAY_CHECK_LAWS(or_map<std::string, list<text>>);
HEARSAY_CHECK_LAWS(product<std::pair<text, list<std::uint64_t>>>);
