// SPDX-License-Identifier: BSL-1.0
// expect: returns something else than the delta
#include <hearsay/crdt.hpp>
#include <hearsay/node.hpp>

void add(hearsay::or_map<int, hearsay::or_set<int>>& numbers, hearsay::replica& me) {
  numbers.update(me, 1, [&](auto& set) {
    set.add(me, 1);
#ifndef WITHOUT_MISTAKE
    return set.size();
#endif
  });
}
