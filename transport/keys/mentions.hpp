// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <hearsay/node/key_list.hpp>

namespace hearsay::transport {

/// Whether any statement is about a key. Unlike `key_list::keys`, this also finds a key that has ended. O(n).
bool mentions(const key_list& list, const public_key& key);

}  // namespace hearsay::transport
