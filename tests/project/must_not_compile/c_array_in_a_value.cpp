// SPDX-License-Identifier: BSL-1.0
// expect: a C array, such as
#include <hearsay/crdt.hpp>
#include <hearsay/node.hpp>

struct user {
  int id;
#ifdef WITHOUT_MISTAKE
  std::string name;
#else
  char name[16];
#endif
};

void open(hearsay::node& node) { node.open<hearsay::lww_map<int, user>>("users"); }
