// SPDX-License-Identifier: BSL-1.0
// expect: Use a counter_map or an or_counter
#include <string>

#include <hearsay/crdt.hpp>

#ifdef WITHOUT_MISTAKE
hearsay::counter_map<std::string> stock;
#else
hearsay::or_map<std::string, hearsay::pn_counter> stock;
#endif
