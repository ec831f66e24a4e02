// SPDX-License-Identifier: BSL-1.0
// expect: char is unsigned on this machine
// options: -funsigned-char
// This operator would sort the seats in one order on x86, and in another on ARM.
#include <compare>

#include <hearsay/crdt/g_set.hpp>

struct seat {
#ifdef WITHOUT_MISTAKE
  signed char row = 0;
#else
  char row = 0;
#endif
  int number = 0;
  auto operator<=>(const seat&) const = default;
};

int main() { hearsay::g_set<seat> taken; }
