// SPDX-License-Identifier: BSL-1.0
// expect: specialize hearsay::wire::enum_range
// Without a range, a byte from a peer could decode to a value that the enum does not have.
#include <hearsay/wire.hpp>

enum color { red, green };
#ifdef WITHOUT_MISTAKE
template <>
struct hearsay::wire::enum_range<color> {
  static constexpr color first = color::red, last = color::green;
};
#endif

int main() { hearsay::wire::encode(color::red); }
