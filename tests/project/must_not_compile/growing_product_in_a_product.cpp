// SPDX-License-Identifier: BSL-1.0
// expect: a product with named_fields cannot be a part
#include <string>

#include <hearsay/crdt.hpp>

struct todo {
  hearsay::text title;
  hearsay::named_fields more;
};

#ifdef WITHOUT_MISTAKE
hearsay::product<std::tuple<hearsay::record<todo>, hearsay::text>> both;
#else
hearsay::product<std::tuple<hearsay::product<todo>, hearsay::text>> both;
#endif
