// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <optional>
#include <string>

#include "transport/server/server_thread.hpp"

namespace hearsay::transport {

/// What the disk has of a space.
struct space_reading {
  nlohmann::json objects;
  std::string checksum;
};
/// See `sync_server::contents` and `sync_server::checksum`.
std::optional<space_reading> read_from_disk(server_thread& server, const std::string& space);

/// @name See the functions of `sync_server`.
/// @{
void erase_space(server_thread& server, const std::string& space);
bool erase_moved_space(server_thread& server, const std::string& space, const std::string& checksum);
void revoke_user(server_thread& server, const std::string& user);
server_status status_of(server_thread& server);
/// @}

}  // namespace hearsay::transport
