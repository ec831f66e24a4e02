// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>

#include <hearsay/gossip/detail/ledger/object_table.hpp>
#include <hearsay/gossip/options.hpp>

namespace hearsay::gossip {

/// True if an open object has receipts of writes so old that their tombstones may be gone, or if the program
/// uses it. `wall` is the time in milliseconds.
bool has_old_receipts(const object_table::entry& mine, std::uint64_t wall, const options& settings);

/// What the receipts of a peer say about an object with content. While the program uses the object, this
/// assumes the worst.
struct missed_receipts {
  missed_receipts() = default;
  /// `wall` is the time in milliseconds.
  missed_receipts(const object_table::entry& mine, const causal_context& theirs, std::uint64_t wall,
                  const options& settings);

  bool any = false;                ///< the object lacks some of these writes
  bool old = false;                ///< some are so old that their tombstones may be gone
  bool beside_old_writes = false;  ///< and it has receipts of that age itself
};

}  // namespace hearsay::gossip
