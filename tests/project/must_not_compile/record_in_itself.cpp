// SPDX-License-Identifier: BSL-1.0
// expect: cannot contain itself
#include <string>

#include <hearsay/crdt.hpp>

#ifdef WITHOUT_MISTAKE
struct folder {
  hearsay::lww_field<std::string> parent;
};
#else
struct folder {
  hearsay::or_map<std::string, hearsay::record<folder>> below;
};
#endif
