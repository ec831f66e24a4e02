// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/gossip/detail/ledger/gaps.hpp>

#include "transport/gossip/comparison/comparison.hpp"
#include "transport/gossip/delivery/inquiries.hpp"
#include "transport/gossip/delivery/mark_waits.hpp"
#include "transport/gossip/delivery/member_view.hpp"
#include "transport/gossip/delivery/verdicts.hpp"
#include "transport/gossip/ledger/origins.hpp"
#include "transport/gossip/peers/outbox.hpp"

namespace hearsay::gossip {

/// Ends a node with `leave`, `stop` and `close`. The first two wait until a function of verdicts.hpp finds
/// that peers have the updates of this node, and the batches of which it may have the only copy.
///
/// > A member announces that it has left only after the others have confirmed its data.
class ending {
 public:
  struct needs {
    const gossip::options& options;
    const gossip::identity& identity;
    const gossip::origins& origins;
    const version_vector& versions;
    const gossip::gaps& gaps;
    const flush_queue& flushes;
    own_writes& written;
    gossip::discards& discards;
    const own_batches& own;
    gossip::durability& durability;
    copy_intake& copied;
    peer_table& peers;
    outbox& out;
    const seed_list& seeds;
    const gossip::standings& standings;
    gossip::comparison& comparison;
    const gossip::joining& joining;
    gossip::holders& holders;
    const gossip::inquiries& inquiries;
    const std::unique_ptr<gossip::group>& group;
    gossip::succession& succession;
    const member_view& members;
    mark_waits& waits;
  };

  /// Without a timeout, `stop` gives up after this time without progress, if the program's updates are at
  /// stake.
  static constexpr duration stop_patience = std::chrono::seconds(2);
  /// The same if they are safe.
  static constexpr duration stop_courtesy = std::chrono::milliseconds(200);
  /// Without a timeout, `stop` ends after this time in any case.
  static constexpr duration stop_limit = std::chrono::minutes(5);
  /// `leave` waits so long for the disk of a member that has the data, and confirms nothing meanwhile.
  static constexpr duration saving_patience = std::chrono::minutes(1);

  explicit ending(const needs& with) : with_(with) {}

  /// True once `stop` was called.
  bool is_stopping() const { return stop_.has_value(); }

  /// @name See the functions of `engine` with the same names.
  /// @{
  void leave(instant now);
  bool handed_over() const;
  bool left(instant now) const { return leave_ && (leave_->over || leave_->deadline() <= now); }
  void stop(std::optional<duration> timeout, bool for_good, instant now);
  bool stopped() const { return stop_ && stop_->over; }
  std::string close(instant now);
  /// @}

  /// True if this node goes on keeping its data, so that it counts as a copy.
  bool stays() const;
  /// True if this node leaves for good.
  bool retires() const { return leave_ && !with_.group->plans_return(); }
  bool is_waiting() const { return (leave_ && !leave_->over) || (stop_ && !stop_->over); }

  /// Takes the sequences after which a peer requests batches.
  void on_request(peer& from, std::span<const version_vector::entry> missing, instant now);
  /// Notes that a peer has answered an inquiry.
  void on_answer(instant now) { answered_at_ = now; }
  /// Notes that a peer has got more of this node's data, so that `leave` and `stop` go on.
  void progressed(instant now);
  /// Looks at both waits.
  void proceed(instant now);

 private:
  struct last_wait : mark_waits::wait {
    mark relayed{};        // the batches of other nodes, of which this one may have the only copy
    instant moved{0};      // the last progress
    duration patience{0};  // without progress
    instant limit{0};
    std::pair<bool, std::uint64_t> copy{};  // what `relayed` includes; see `include_copy`
    bool handed_over = false;
    bool over = false;
    std::map<replica_id, version_vector> requested{};  // how far each peer has come with `relayed`

    instant deadline() const { return std::min(moved + patience, limit); }
  };

  mark received() const;
  last_wait begin_last(duration patience, duration limit, instant now);
  bool all_kept(const mark& relayed, const std::vector<replica_id>& by) const;
  bool is_last_member(instant now);
  void include_copy(last_wait& my, instant now);
  void end_silent_copy(instant now);
  leave_facts facts_of_leave(const std::vector<replica_id>& heirs, bool last, instant now) const;
  void proceed_leave(instant now);
  void announce_leave(last_wait& my, instant now);
  stop_facts facts_of_stop(const std::vector<replica_id>& heirs, instant now) const;
  void proceed_stop(instant now);
  void say_farewell();

  const needs with_;
  std::optional<last_wait> leave_, stop_;
  wait_start leave_start_;
  bool was_last_ = false;     // whether it has announced its leave as the last member
  duration slowest_step_{0};  // between two calls of `progressed` during `stop`
  bool stop_has_timeout_ = false;
  bool stop_leaves_ = false;  // true until `stop` has announced that
  instant answered_at_ = instant::min();
};

}  // namespace hearsay::gossip
