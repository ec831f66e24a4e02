// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>

#include <hearsay/crdt/bytes.hpp>

namespace hearsay::transport {

/// The datagram with which a node makes itself known on a local network. Anybody can forge it, so it has no
/// address, and only suggests whom to dial. docs/internals/wire.md has its bytes.
struct beacon {
  std::uint32_t cluster = 0;      ///< see `wire::cluster_tag`
  std::uint16_t port = 0;         ///< at which the node listens
  std::uint64_t fingerprint = 0;  ///< of its key; 0 without one

  bool operator==(const beacon&) const = default;

  bytes encode() const;
  /// Empty unless the data begin with a beacon. A later version may append fields.
  static std::optional<beacon> decode(std::span<const std::byte> data);
};

}  // namespace hearsay::transport
