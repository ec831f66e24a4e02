// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <optional>

/// Calls that differ between Unix systems, and that the programs need as well as the node.
namespace hearsay::detail {

/// Like `fsync`, but on macOS it also waits until the disk has emptied its own cache.
int sync_to_disk(int file);

/// The user of the process at the other end of a Unix-domain socket. Nothing if the system refuses.
std::optional<std::uint64_t> user_of_peer(int socket);

}  // namespace hearsay::detail
