// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include <hearsay/gossip/churn.hpp>

#include "transport/gossip/ledger/flush_queue.hpp"
#include "transport/gossip/ledger/origins.hpp"

namespace hearsay::gossip {

/// Owns the tickets that this node has. They are never saved, so no copy of a disk has one.
///
/// > A ticket is *ready* once the version vector has all batches that its last holder had. Only then may the
/// > node use it, pass it on, or remove its erased sums.
class ticket_pool {
 public:
  struct needs {
    const gossip::origins& origins;
    const flush_queue& flushes;
  };

  /// The most spare tickets.
  static constexpr std::size_t capacity = 256;
  /// The most traces in a ticket.
  static constexpr std::size_t most_traces = 64;
  /// A ticket is dropped if its batches do not arrive within this time.
  static constexpr duration patience = std::chrono::minutes(1);

  /// A ticket, with its state on this node.
  struct held : ticket {
    std::vector<version_vector::entry> lacking{};  ///< empty if it is ready
    instant since{0};                              ///< when it arrived
    bool was_own = false;                          ///< true if this process has written under it
  };

  explicit ticket_pool(const needs& with) : with_(with) {}

  /// The ticket of this process, which no peer can get.
  std::optional<held>& own() { return own_; }

  /// Adds a spare ticket, if there is room.
  void add(held spare);

  /// How many more spare tickets fit.
  std::size_t room() const { return capacity - spares_.size(); }

  /// Looks which tickets have become ready.
  void update(instant now);

  /// True if `take` would find a ticket.
  bool has_spare() const;

  /// Removes and returns the spare ticket that is ready and has arrived last, so that few ids are in use.
  std::optional<held> take();

  /// True once `take` has returned the ticket under which this process has written.
  bool has_handed_on_own() const { return handed_on_own_; }

  /// The ids of all tickets that are ready.
  std::vector<replica_id> ready() const;

  /// Notes that an update which waits for a flush may have removed sums of these ids.
  void on_sweep() { swept_ = with_.flushes.touches(); }

  /// True if all such updates are in batches, so that the next holder can wait for them.
  bool is_flushed() const { return swept_ == 0 || with_.flushes.has_flushed(swept_); }

  /// Drops all tickets.
  void clear() { own_.reset(), spares_.clear(); }
  void drop_spares() { spares_.clear(); }

 private:
  const needs with_;
  std::optional<held> own_;
  std::vector<held> spares_;
  bool handed_on_own_ = false;
  std::uint64_t swept_ = 0;  // see `flush_queue::touches`
};

}  // namespace hearsay::gossip
