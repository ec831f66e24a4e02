// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <vector>

#include <hearsay/crdt/causal_context.hpp>
#include <hearsay/gossip/object_key.hpp>

namespace hearsay::gossip {

/// Which objects the program has written to, and in which batches. A peer that knows a later era of such an
/// object drops these writes. So the node asks for the eras before it counts a copy, and sends the writes
/// again if they were made after the erasure.
struct own_writes {
  /// A node remembers this many of its ids.
  static constexpr std::size_t most_origins = 256;

  /// The writes to one object.
  struct to_object {
    std::uint64_t last = 1;    ///< the `number` after the latest one
    causal_context batches{};  ///< from the first one to the latest one; empty for those of earlier processes
    causal_context imports{};  ///< those of them that have `own_updates::imports`
    bool imported = false;     ///< see `own_updates`
    bool has_inherited = false;  ///< true if they contain the events of the earlier holders of a ticket
  };

  std::map<object_key, to_object> objects;  ///< in their current eras
  std::vector<replica_id>
      origins;                ///< under which this process and earlier ones have written, the latest last
  std::uint64_t number = 1;   ///< rises with each write; 1 stands for those of earlier processes
  dot last_batch{};           ///< the last one of the latest write
  std::uint64_t repeats = 0;  ///< counts the times that writes had to be sent again

  /// Notes a write or an erasure in a new batch, or in the train that begins with it.
  void add(const object_key& key, dot batch) {
    ++number;
    last_batch = batch;
    if (key.type == 0) return;
    to_object& known = objects[key];
    const std::uint64_t before = known.batches.max(batch.by);
    known.batches.insert(batch.by, {before == 0 ? batch.counter : before, batch.counter});
    known.last = number;
  }
  /// Notes that this id writes. Returns false if that is known.
  bool add_origin(replica_id id) {
    if (!origins.empty() && origins.back() == id) return false;
    if (origins.size() >= most_origins) origins.erase(origins.begin());
    origins.push_back(id);
    return true;
  }
};

}  // namespace hearsay::gossip
