// SPDX-License-Identifier: BSL-1.0
// expect: a C array, such as
#include <hearsay/crdt.hpp>

#ifdef WITHOUT_MISTAKE
using code = std::array<char, 3>;
#else
using code = char[3];
#endif

hearsay::or_map<code, hearsay::ew_flag> airports;
