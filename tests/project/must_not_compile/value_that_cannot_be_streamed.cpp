// SPDX-License-Identifier: BSL-1.0
// expect: cannot be printed: give its type an fmt::formatter
#include <iostream>
#include <string>

#include <hearsay/crdt.hpp>

class code {
 public:
  auto operator<=>(const code&) const = default;

 private:
  int value_ = 0;
};

#ifdef WITHOUT_MISTAKE
void show(const hearsay::lww_map<int, double>& all) { std::cout << all; }
#else
void show(const hearsay::lww_map<int, code>& all) { std::cout << all; }
#endif
