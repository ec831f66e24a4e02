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
#include <string>
#include <vector>

#include <hearsay/gossip/copy_count.hpp>
#include <hearsay/gossip/detail/identity.hpp>
#include <hearsay/gossip/detail/ledger/gaps.hpp>
#include <hearsay/gossip/detail/peers/peers.hpp>
#include <hearsay/gossip/detail/version_vector.hpp>
#include <hearsay/gossip/options.hpp>

#include "transport/gossip/comparison/comparison.hpp"
#include "transport/gossip/delivery/group.hpp"
#include "transport/gossip/delivery/holders.hpp"
#include "transport/gossip/delivery/inquiries.hpp"
#include "transport/gossip/delivery/succession.hpp"
#include "transport/gossip/delivery/verdicts.hpp"
#include "transport/gossip/ledger/durability.hpp"
#include "transport/gossip/ledger/flush_queue.hpp"
#include "transport/gossip/ledger/origins.hpp"
#include "transport/gossip/ledger/own_batches.hpp"
#include "transport/gossip/ledger/own_writes.hpp"
#include "transport/gossip/ledger/surviving_writes.hpp"
#include "transport/gossip/peers/outbox.hpp"
#include "transport/gossip/peers/seed_list.hpp"
#include "transport/gossip/rounds/joining.hpp"
#include "transport/gossip/rounds/rounds.hpp"

namespace hearsay::gossip {

/// Runs the waits of `sync`, `leave` and `stop`. Each takes a `mark` of the updates so far, and asks the
/// `holders` until a function of verdicts.hpp finds that enough of them have it.
///
/// > A copy counts only if its holder has said that it keeps the updates. No decision rests on statistics.
class delivery {
 public:
  struct needs {
    const gossip::options& options;
    const gossip::identity& identity;
    const gossip::origins& origins;
    const version_vector& versions;
    const gossip::gaps& gaps;
    const postponed_deltas& postponed;
    const flush_queue& flushes;
    own_writes& written;
    gossip::discards& discards;
    own_batches& own;
    surviving_writes& survivors;
    gossip::durability& durability;
    peer_table& peers;
    outbox& out;
    const seed_list& seeds;
    const gossip::standings& standings;
    const gossip::joining& joining;
    gossip::rounds& rounds;
    gossip::holders& holders;
    gossip::inquiries& inquiries;
    const std::unique_ptr<gossip::group>& group;
    gossip::succession& succession;
    copy_intake& copied;
    gossip::comparison& comparison;
  };

  /// Without a timeout, `stop` gives up after this time without progress, if the program's updates are at
  /// stake.
  static constexpr duration stop_patience = std::chrono::seconds(2);
  /// The same if they are safe.
  static constexpr duration stop_courtesy = std::chrono::milliseconds(200);
  /// Without a timeout, `stop` ends after this time in any case.
  static constexpr duration stop_limit = std::chrono::minutes(5);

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
  void leave(instant now);
  bool handed_over() const { return leave_ && leave_->handed_over && !with_.discards.concern(leave_start_); }
  bool left(instant now) const { return leave_ && (leave_->over || leave_->deadline() <= now); }
  void stop(std::optional<duration> timeout, bool for_good, instant now);
  bool stopped() const { return stop_ && stop_->over; }
  std::string close(instant now);
  /// See `engine::is_confirmed`.
  bool is_confirmed() const { return confirmed_ >= with_.written.number; }
  bool knows_members() const;
  /// @}

  /// True if this node goes on keeping its data, so that it counts as a copy.
  bool stays() const;
  /// Adds to a confirmation of this node how it counts as a copy.
  void describe(confirmation& answer) const;
  /// True once the node is closed, if it has updates that came too late.
  bool has_late_updates() const;
  /// True while some call waits.
  bool active() const { return next_ != instant::max(); }
  /// Asks a peer for the eras of this node's writes, if the node must know them before it takes batches.
  /// Returns true until the peer has answered.
  bool awaits_eras(const peer& from, instant now);

  /// Takes a confirmation, or passes it on. Throws `decode_error`.
  void on_confirmation(replica_id sender, const confirmation& body, instant now);
  /// See `holders::on_hello`.
  void on_hello(replica_id sender, const hello& body) { with_.holders.on_hello(sender, body); }
  /// Takes the sequences after which a peer requests batches.
  void on_request(peer& from, std::span<const version_vector::entry> missing, instant now);
  /// Notes that a peer has got more of this node's data, so that `leave` and `stop` go on.
  void progressed(instant now);
  /// Looks at the waits with the next `tick`, because something has happened. Answers the inquiries that have
  /// waited for it.
  void wake();

  /// Decides, and asks the nodes that still lack updates.
  void tick(instant now);
  /// When `tick` must be called next.
  instant next() const { return next_; }

 private:
  struct wait {
    instant begun{0};
    std::uint64_t touches = 0;  // see `flush_queue::has_flushed`
    std::uint64_t repeats = 0;  // see `own_writes`
    std::optional<mark> own{};  // nothing until the updates are in batches
    bool bequeathing = false;   // `succession::is_ending` at the last look
  };
  struct sync_wait : wait {
    sync_terms terms;
    std::weak_ptr<copy_count> result{};
    std::optional<wait_start> start{};  // if it reports `discards`
  };
  struct roll_wait : wait {
    std::weak_ptr<roll_call> result{};
  };
  struct last_wait : wait {  // before the end of the process
    mark relayed{};          // the batches of other nodes, of which this one may have the only copy
    instant moved{0};        // the last progress
    duration patience{0};    // without progress
    instant limit{0};
    std::pair<bool, std::uint64_t> copy{};  // what `relayed` includes; see `include_copy`
    bool handed_over = false;
    bool over = false;
    std::map<replica_id, version_vector> requested{};  // how far each peer has come with `relayed`

    instant deadline() const { return std::min(moved + patience, limit); }
  };

  wait begin(instant now);
  mark received() const;
  void include_copy(last_wait& my, instant now);
  void end_silent_copy(instant now);
  last_wait begin_last(duration patience, duration limit, instant now);
  bool take_mark(wait& of);
  bool is_saved(const mark& updates) const;
  bool all_kept(const mark& relayed, const std::vector<replica_id>& by) const;
  std::vector<replica_id> unlisted_members() const;
  bool is_blind() const;
  std::vector<replica_id> other_members() const;
  bool has_vote() const;
  bool is_transient(replica_id who) const;
  std::size_t least_voters() const;
  void ask_for_recount(replica_id who, instant now);
  bool is_last_member(instant now);
  sync_facts facts_of_sync(const sync_terms& terms, const mark* own) const;
  leave_facts facts_of_leave(const std::vector<replica_id>& heirs, bool last, instant now) const;
  stop_facts facts_of_stop(const std::vector<replica_id>& heirs, instant now) const;
  void count_copies(sync_wait& of, copy_count& result, instant now);
  void proceed_roll(roll_wait& of, roll_call& call, instant now);
  void proceed_leave(instant now);
  void proceed_stop(instant now);
  void announce_leave(last_wait& my, instant now);
  void say_farewell();
  void want(const wait& of, std::vector<replica_id> from, std::size_t count, std::vector<const mark*> marks,
            instant now);
  void ask(replica_id who, std::span<const mark* const> marks, instant now);
  const peer* way_to(replica_id who) const;

  const needs with_;
  std::vector<sync_wait> syncs_;
  std::vector<roll_wait> rolls_;
  std::optional<last_wait> leave_, stop_;
  wait_start leave_start_;
  duration slowest_step_{0};  // between two calls of `progressed` during `stop`
  bool stop_has_timeout_ = false;
  bool stop_leaves_ = false;              // true until `stop` has announced that
  bool knows_eras_ = false;               // see `awaits_eras`
  std::uint64_t confirmed_ = 1;           // some other node keeps the writes up to this `own_writes::number`
  instant answered_at_ = instant::min();  // when a peer has last answered an inquiry
  std::optional<std::uint64_t> closed_;   // `own_batches::sealed` when the node was closed
  std::map<replica_id, std::vector<const mark*>> wanted_;  // during `tick`
  instant next_ = instant::max();
};

}  // namespace hearsay::gossip
