// SPDX-License-Identifier: BSL-1.0
// expect: a C array cannot be a field
#include <hearsay/crdt.hpp>

struct user {
#ifdef WITHOUT_MISTAKE
  hearsay::lww_field<std::string> name;
#else
  char name[16];
#endif
};

hearsay::record<user> ann;
