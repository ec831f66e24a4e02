// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <functional>
#include <string>
#include <vector>

#include <hearsay/gossip/message.hpp>

#include "transport/sqlite/record_file.hpp"

namespace hearsay::transport {

/// Reads the deltas of all objects in the data of a node, as far as the file can be read. Calls `on_damage`
/// if that is not all. A file with a damaged page stays under another name; see `record_file::rebuild`.
std::vector<gossip::object_delta> read_rest(const std::string& file, const std::function<void()>& on_damage);
/// Reads the deltas of all objects in an open file, and those in the batches that are `waiting` for it.
std::vector<gossip::object_delta> read_deltas(const record_file& saved,
                                              std::span<const gossip::storage_write* const> waiting);

}  // namespace hearsay::transport
