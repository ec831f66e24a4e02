// SPDX-License-Identifier: BSL-1.0
// expect: a C array, such as
#include <hearsay/crdt.hpp>

struct pose {
#ifdef WITHOUT_MISTAKE
  std::array<std::array<double, 3>, 3> turn;
#else
  double turn[3][3];
#endif
};
struct route {
  std::vector<pose> poses;
};

hearsay::or_set<route> routes;
