// SPDX-License-Identifier: BSL-1.0
// expect: cannot merge a CRDT within it.*or_map
#include <string>

#include <hearsay/crdt.hpp>

#ifdef WITHOUT_MISTAKE
hearsay::or_map<std::string, hearsay::or_set<int>> groups;
#else
hearsay::lww_map<std::string, hearsay::or_set<int>> groups;
#endif
