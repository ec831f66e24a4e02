// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

#include <hearsay/node/keys.hpp>

namespace hearsay::transport {

/// The most lines of `node_options::secret`.
inline constexpr std::size_t most_secrets = 4;

/// The key pairs in the text of `node_options::secret`: at least one. Throws `std::invalid_argument` for
/// anything but random bytes in base64. The message does not quote the text.
std::vector<key_pair> keys_in_secret(std::string_view text);

}  // namespace hearsay::transport
