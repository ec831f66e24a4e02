// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include <hearsay/gossip/detail/identity.hpp>
#include <hearsay/gossip/detail/peers/peers.hpp>
#include <hearsay/gossip/detail/version_vector.hpp>
#include <hearsay/gossip/options.hpp>

#include "transport/gossip/delivery/group.hpp"
#include "transport/gossip/delivery/holders.hpp"
#include "transport/gossip/delivery/succession.hpp"
#include "transport/gossip/ledger/durability.hpp"
#include "transport/gossip/ledger/flush_queue.hpp"
#include "transport/gossip/ledger/own_batches.hpp"
#include "transport/gossip/ledger/own_writes.hpp"
#include "transport/gossip/rounds/rounds.hpp"

namespace hearsay::gossip {

/// What the waits of `delivery` and `ending` have in common. Each takes a `mark` of the updates so far, and
/// names the peers that it wants to hold that mark. This class asks each of them once for all waits, and
/// knows when the waits need their next look.
class mark_waits {
 public:
  struct needs {
    const gossip::identity& identity;
    const version_vector& versions;
    const flush_queue& flushes;
    const own_writes& written;
    own_batches& own;
    gossip::durability& durability;
    peer_table& peers;
    const gossip::standings& standings;
    gossip::rounds& rounds;
    gossip::holders& holders;
    const std::unique_ptr<gossip::group>& group;
    const gossip::succession& succession;
  };

  struct wait {
    instant begun{0};
    std::uint64_t touches = 0;  ///< see `flush_queue::has_flushed`
    std::uint64_t repeats = 0;  ///< see `own_writes`
    std::optional<mark> own{};  ///< nothing until the updates are in batches
    bool bequeathing = false;   ///< `succession::is_ending` at the last look
  };

  /// The longest time between two looks at a wait.
  static constexpr duration pause = std::chrono::milliseconds(25);

  explicit mark_waits(const needs& with) : with_(with) {}

  /// @name The marks
  /// @{
  wait begin(instant now);
  /// Returns false while the updates are in no batch yet.
  bool take_mark(wait& of);
  bool is_saved(const mark& updates) const;
  /// Notes that some other node keeps the writes up to this `own_writes::number`.
  void confirm(std::uint64_t writes) { confirmed_ = std::max(confirmed_, writes); }
  std::uint64_t confirmed() const { return confirmed_; }
  /// From now on, no update gets into a mark.
  void close() { closed_ = with_.own.sealed(); }
  bool is_closed() const { return closed_.has_value(); }
  /// True once the node is closed, if it has updates that came too late.
  bool has_late_updates() const;
  /// @}

  /// @name The questions
  /// @{
  /// Notes that a wait needs `count` more of these nodes to hold the marks. They must live until the end of
  /// the look.
  void want(const wait& of, std::vector<replica_id> from, std::size_t count, std::vector<const mark*> marks,
            instant now);
  /// For a member that has counted more voters than this node: a confirmation can overtake the news that
  /// members have joined. Its count may also include members that have left since. Or it was adrift.
  void ask_for_recount(replica_id who, instant now);
  /// Ends a look. If this node `retires`, its disk may be wiped after the answers.
  void ask_wanted(bool retires, instant now);
  /// Ends a look without questions.
  void forget_wanted() { wanted_.clear(); }
  /// The peer that gets the questions for a node, or null.
  const peer* way_to(replica_id who) const;
  /// @}

  /// @name The time of the next look
  /// @{
  instant next() const { return next_; }
  /// True while some call waits.
  bool active() const { return next_ != instant::max(); }
  /// Returns false unless a look is due.
  bool begin_look(instant now) {
    if (next_ > now || closed_) return false;
    next_ = now + pause;
    return true;
  }
  void look_by(instant latest) { next_ = std::min(next_, latest); }
  /// Notes that all waits are over.
  void rest() { next_ = instant::max(); }
  /// @}

 private:
  void follow_folds(mark& own) const;
  void ask(replica_id who, std::span<const mark* const> marks, bool retires, instant now);

  const needs with_;
  std::uint64_t confirmed_ = 1;
  std::optional<std::uint64_t> closed_;                    // `own_batches::sealed` when the node was closed
  std::map<replica_id, std::vector<const mark*>> wanted_;  // during a look
  instant next_ = instant::max();
};

}  // namespace hearsay::gossip
