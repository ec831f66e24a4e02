// SPDX-License-Identifier: BSL-1.0
// expect: has no stable name.*system clock
#include <chrono>
#include <string>

#include <hearsay/crdt.hpp>

#ifdef WITHOUT_MISTAKE
const auto name = hearsay::type_name<std::chrono::system_clock::time_point>();
#else
const auto name = hearsay::type_name<std::chrono::steady_clock::time_point>();
#endif
