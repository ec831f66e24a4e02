// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <optional>
#include <string>

#include "transport/server/server_thread.hpp"

namespace hearsay::transport {

/// @name See the functions of `sync_server`.
/// @{
std::optional<nlohmann::json> contents_of(server_thread& server, const std::string& space);
void erase_space(server_thread& server, const std::string& space);
void erase_moved_space(server_thread& server, const std::string& space);
void revoke_user(server_thread& server, const std::string& user);
server_status status_of(server_thread& server);
/// @}

}  // namespace hearsay::transport
