// SPDX-License-Identifier: BSL-1.0
// expect: long double is not the same on every machine
#include <vector>

#include <hearsay/wire.hpp>

int main() {
#ifdef WITHOUT_MISTAKE
  hearsay::wire::encode(std::vector<double>{1});
#else
  hearsay::wire::encode(std::vector<long double>{1});
#endif
}
