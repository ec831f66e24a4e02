// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <string>
#include <vector>

#include <hearsay/gossip/message.hpp>

namespace hearsay::transport {

/// Reads the deltas of all objects in an exported file, or in the data of another node. Leaves the file as it
/// is. Throws `std::runtime_error` if it is damaged or something else.
std::vector<gossip::object_delta> read_export(const std::string& file);
/// The same, as far as the file can be read. If it is damaged, it stays under another name; see
/// `record_file::rebuild`.
std::vector<gossip::object_delta> read_rest(const std::string& file);

}  // namespace hearsay::transport
