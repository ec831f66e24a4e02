// SPDX-License-Identifier: BSL-1.0
// expect: a record instead of a product
// The values of a map share its causal context. A product has a separate context for each field.
#include <utility>

#include <hearsay/crdt/ew_flag.hpp>
#include <hearsay/crdt/or_map.hpp>
#include <hearsay/crdt/product.hpp>

int main() {
#ifdef WITHOUT_MISTAKE
  hearsay::or_map<int, hearsay::ew_flag> map;
#else
  hearsay::or_map<int, hearsay::product<std::pair<hearsay::ew_flag, hearsay::ew_flag>>> map;
#endif
}
