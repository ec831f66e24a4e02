// SPDX-License-Identifier: BSL-1.0
// expect: has to list each member once.*hearsay::field
#include <string>

#include <hearsay/crdt.hpp>

#ifdef WITHOUT_MISTAKE
using added = hearsay::named_fields;
#else
using added = hearsay::lww_field<int>;
#endif

struct todo {
  hearsay::text title;
  added more;
  using crdt_stored = hearsay::stored<&todo::title>;
};

hearsay::record<todo> task;
