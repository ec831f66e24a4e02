// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <cstddef>
#include <memory>
#include <optional>
#include <vector>

#include <hearsay/gossip/copy_count.hpp>

#include "transport/gossip/delivery/ending.hpp"
#include "transport/gossip/delivery/inquiries.hpp"
#include "transport/gossip/delivery/mark_waits.hpp"
#include "transport/gossip/delivery/member_view.hpp"
#include "transport/gossip/delivery/verdicts.hpp"
#include "transport/gossip/ledger/surviving_writes.hpp"

namespace hearsay::gossip {

/// Runs the waits of `sync` and of roll calls, and takes the confirmations of peers. A wait asks the
/// `holders` until a function of verdicts.hpp finds that enough of them have its mark.
///
/// > A copy counts only if its holder has said that it keeps the updates. No decision rests on statistics.
class delivery {
 public:
  struct needs {
    const gossip::options& options;
    const gossip::identity& identity;
    const gossip::gaps& gaps;
    const own_writes& written;
    gossip::discards& discards;
    const own_batches& own;
    surviving_writes& survivors;
    peer_table& peers;
    const gossip::standings& standings;
    const gossip::joining& joining;
    gossip::rounds& rounds;
    gossip::holders& holders;
    gossip::inquiries& inquiries;
    const std::unique_ptr<gossip::group>& group;
    const member_view& members;
    mark_waits& waits;
    gossip::ending& ending;
  };

  /// So long, the only voter waits for the copy of a member that abstains.
  static constexpr duration second_copy_patience = std::chrono::seconds(2);

  struct sync_terms {
    std::size_t copies = copy_count::majority;
    bool reports_discards = false;
    bool counts_paused = false;  ///< see `engine::count_all_voters`
  };

  explicit delivery(const needs& with) : with_(with) {}

  /// @name See the functions of `engine` with the same names.
  /// @{
  std::shared_ptr<const copy_count> sync(const sync_terms& terms, instant now);
  void call_roll(const std::shared_ptr<roll_call>& call, instant now);
  /// @}

  /// Adds to a confirmation of this node how it counts as a copy.
  void describe(confirmation& answer) const;
  /// Asks a peer for the eras of this node's writes, if the node must know them before it takes batches.
  /// Returns true until the peer has answered.
  bool awaits_eras(const peer& from, instant now);

  /// Takes a confirmation, or passes it on. Throws `decode_error`.
  void on_confirmation(replica_id sender, const confirmation& body, instant now);
  /// See `holders::on_hello`.
  void on_hello(replica_id sender, const hello& body) { with_.holders.on_hello(sender, body); }
  /// Looks at the waits with the next `tick`, because something has happened. Answers the inquiries that have
  /// waited for it.
  void wake();

  /// Decides, also for the waits of `ending`, and asks the nodes that still lack updates.
  void tick(instant now);
  /// When `tick` must be called next.
  instant next() const { return with_.waits.next(); }

 private:
  struct sync_wait : mark_waits::wait {
    sync_terms terms;
    std::weak_ptr<copy_count> result{};
    std::optional<wait_start> start{};  // if it reports `discards`
  };
  struct roll_wait : mark_waits::wait {
    std::weak_ptr<roll_call> result{};
  };

  sync_facts facts_of_sync(const sync_terms& terms, const mark* own) const;
  void count_copies(sync_wait& of, copy_count& result, instant now);
  void proceed_roll(roll_wait& of, roll_call& call, instant now);

  const needs with_;
  std::vector<sync_wait> syncs_;
  std::vector<roll_wait> rolls_;
  bool knows_eras_ = false;  // see `awaits_eras`
};

}  // namespace hearsay::gossip
