// SPDX-License-Identifier: BSL-1.0
#include <cstdint>
#include <string>

#include <hearsay/laws.hpp>
#include <hearsay/laws/catch2.hpp>

using namespace hearsay;

namespace {

struct tagged {
  or_set<std::uint64_t> tags;
  resettable_counter votes;
};
struct note {
  text words;
  or_counter votes;
};

}  // namespace

HEARSAY_CHECK_LAWS(record<note>);
HEARSAY_CHECK_LAWS(or_map<std::uint64_t, record<tagged>>);
HEARSAY_CHECK_LAWS(or_map<std::uint64_t, or_counter>);
HEARSAY_CHECK_LAWS(or_map<std::uint64_t, lww_field<std::uint64_t>>);
HEARSAY_CHECK_LAWS(list<record<tagged>>);
