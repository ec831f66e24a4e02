// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include <hearsay/gossip/detail/identity.hpp>
#include <hearsay/gossip/detail/ledger/set_aside.hpp>
#include <hearsay/gossip/event.hpp>
#include <hearsay/gossip/options.hpp>

namespace hearsay::gossip {

/// Keeps writes from the future out of the objects.
///
/// > A stamp that is ahead by more than `options::max_clock_lead` neither decides a conflict nor moves the
/// > clock of this node, unless the node has accepted such a stamp before.
class stamp_check {
 public:
  struct needs {
    const gossip::options& options;
    const gossip::identity& identity;
  };

  explicit stamp_check(const needs& with) : with_(with) {}

  /// Removes from a delta what has to wait for its time, and lets the clock witness the rest. `writer` is
  /// warned of its clock, unless it is 0. See `set_aside_delta` for `merged_before`.
  std::optional<refusal> check(const object& type, delta_parts& delta, replica_id writer, bool merged_before,
                               instant now);
  /// Accepts stamps up to this one from now on, even if they are in the future.
  void accept(timestamp stamp) { accepted_ = std::max(accepted_, stamp); }
  /// Call it at the keeper and the processes of a shared folder. They share one clock, but follow its jumps
  /// at different times. So each of them goes on accepting the stamps that it would have accepted before a
  /// jump back.
  void share_clock() { shares_clock_ = true; }
  bool shares_clock() const { return shares_clock_; }
  /// Lets such a node note the time. Call it with each frame and tick.
  void read_clock();
  /// Call it for a delta of an object that is not open. A server cannot read its stamps, and so notes the
  /// latest one that a client with the server's time can have made.
  void on_unread_delta();
  /// The latest of the accepted stamps.
  timestamp accepted() const { return accepted_; }
  /// Removes and returns the origins whose deltas were set aside because their stamps are too far ahead, and
  /// by how many milliseconds.
  std::map<replica_id, std::uint64_t> take_clock_leads() { return std::exchange(clock_leads_, {}); }

 private:
  const needs with_;
  std::map<replica_id, std::uint64_t> clock_leads_;
  bool shares_clock_ = false;
  timestamp accepted_;  // the latest stamp that was merged although it was in the future
};

/// Reports that the wall clock is right again, after this node has made stamps up to `last`.
void report_corrected_clock(event_list& events, timestamp last, std::uint64_t wall);

}  // namespace hearsay::gossip
