// SPDX-License-Identifier: BSL-1.0
// expect: Use record<T> for a struct
#include <string>

#include <hearsay/crdt.hpp>

struct todo {
  hearsay::text title;
};

#ifdef WITHOUT_MISTAKE
hearsay::or_map<std::string, hearsay::record<todo>> todos;
#else
hearsay::or_map<std::string, todo> todos;
#endif
