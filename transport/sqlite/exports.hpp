// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <string>
#include <vector>

#include <hearsay/gossip/message.hpp>

namespace hearsay::transport {

/// Reads the deltas of all objects in the data of a node, as far as the file can be read. If it is damaged,
/// it stays under another name; see `record_file::rebuild`.
std::vector<gossip::object_delta> read_rest(const std::string& file);

}  // namespace hearsay::transport
