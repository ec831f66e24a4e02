// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include <hearsay/gossip/detail/ledger/object_table.hpp>

#include "transport/gossip/ledger/records.hpp"

namespace hearsay::gossip {

/// Writes the objects that have changed to new places in the storage, part by part, while they are in use. It
/// owns its position, and the records that make these places valid.
///
/// > Until the `recorder` has written the `headers`, a restart ignores all that a checkpoint has written.
class checkpoint {
 public:
  /// Locks an object that has no updates which are in no batch; see `own_batches::sealed_turn`.
  using locker = std::function<object::turn(const std::shared_ptr<object>&)>;

  /// Writes the objects `changed`, in steps of about `step_bytes`. `next_number` is that of the layout.
  checkpoint(const object_table& objects, std::set<object_key> changed, std::size_t step_bytes,
             std::uint64_t& next_number)
      : objects_(objects), step_bytes_(step_bytes), next_number_(next_number), left_(std::move(changed)) {}

  /// The next write, which can have a part of an object or several objects. Empty while the program uses
  /// them.
  storage_write step(const locker& lock);
  /// True after the last step.
  bool done() const { return left_.empty(); }

  /// The new places. An object that is gone has the number 0.
  const std::map<object_key, records::place>& written() const { return written_; }
  /// The records that describe these objects.
  std::vector<storage_write::record>& headers() { return headers_; }

 private:
  std::size_t write_start(const object_table::entry& entry, object_state* state, storage_write& changes);
  std::size_t write_part(std::uint64_t at, bytes body, dot batch, storage_write& changes);

  const object_table& objects_;
  const std::size_t step_bytes_;
  std::uint64_t& next_number_;
  std::set<object_key> left_;  // objects that have changed
  std::set<object_key> busy_;  // those of them that the program was using
  cursor at_;                  // in the first one of them
  std::uint32_t parts_ = 0;    // of it that are written
  std::uint32_t waiting_ = 0;  // and parts of the deltas that are set aside for it
  records::place current_;
  std::map<object_key, records::place> written_;
  std::vector<storage_write::record> headers_;
};

}  // namespace hearsay::gossip
