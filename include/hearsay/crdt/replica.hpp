// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <optional>
#include <utility>

#include <hearsay/crdt/clock.hpp>
#include <hearsay/crdt/replica_id.hpp>

namespace hearsay {

/// One writer: an id and a clock. Every mutator takes the replica that writes. The only exceptions are the
/// mutators of `product` and `lexicographic`, which call mutators of their components.
///
/// A replica can be moved, but not copied, because two live copies would issue the same dots for different
/// events. For the same reason, a replica may only continue to write to an object from the latest state that
/// it has written. After a restart from older data, create a new replica.
class replica {
 public:
  /// A new writer with a random id and the system clock.
  replica() : replica(replica_id::random()) {}
  /// A writer with this id and clock. No other live replica may have the same id.
  explicit replica(replica_id id, class clock ticks = clock())
      : id_(id), author_(id), clock_(std::move(ticks)) {}
  /// The same writer with another `author`. It uses the clock of `writer`, which has to outlive it.
  replica(replica& writer, replica_id author) : id_(writer.id_), author_(author), borrowed_(&writer.time()) {}

  /// The id, which never changes.
  replica_id id() const noexcept { return id_; }
  /// The id under which data types number the events of this writer, and keep its counts. It is `id()`,
  /// except in two kinds of updates of a node. A node can continue the writer of a process that has ended.
  /// And the numbers of an erased object begin again, while an import can bring back the earlier ones.
  replica_id author() const noexcept { return author_; }
  /// The clock that stamps the writes.
  class clock& time() noexcept {
    return borrowed_ != nullptr ? *borrowed_ : *clock_;
  }

 private:
  replica_id id_;
  replica_id author_;
  std::optional<class clock> clock_;
  class clock* borrowed_ = nullptr;
};

}  // namespace hearsay
