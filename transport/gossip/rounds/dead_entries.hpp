// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

#include "transport/gossip/comparison/copies.hpp"
#include "transport/gossip/ledger/durability.hpp"
#include "transport/gossip/peers/outbox.hpp"
#include "transport/gossip/peers/standings.hpp"
#include "transport/gossip/rounds/goals.hpp"

namespace hearsay::gossip {

/// A node that was away for hours can hold entries whose tombstones are gone everywhere. Only a peer that
/// sees such an entry can tell, and erases it again. This class asks one peer for that, the *judge*, and
/// waits for the result. Unless another one is chosen, that is the peer whose receipts this node has lacked.
/// A peer without a disk is the judge only while none with a disk answers.
///
/// > Until the result is on the disk, this node is no copy for the machine of the judge, which could
/// > otherwise be switched off.
class dead_entries {
 public:
  struct needs {
    const gossip::options& options;
    const gossip::identity& identity;
    const copy_intake& copied;
    gossip::durability& durability;
    peer_table& peers;
    outbox& out;
    gossip::standings& standings;
    const gossip::copies& copies;
    const gossip::goals& goals;
  };

  /// A peer may refuse all data of this node. So the node gives up after so many requests, a second apart.
  /// Those during an outage do not count, nor those while the judge compares with another node.
  static constexpr unsigned most_requests = 15;
  /// But a judge can claim the latter only so often.
  static constexpr unsigned most_delays = 600;

  explicit dead_entries(const needs& with) : with_(with) {}

  /// True while this node waits for a peer that is not silent.
  bool has_judge(instant now) const { return judge(now) != nullptr; }
  /// The last judge, if it has fallen silent before its result, and no other one has taken its place.
  /// Otherwise 0.
  replica_id silent_judge(instant now) const;
  /// Makes a peer the judge, if this node needs one. Returns true until the wait is over.
  bool wait_for(const peer& source, instant now);
  /// Chooses a judge if this node has restarted, or its judge is gone or silent.
  void replace_judge(instant now);
  /// Call it when a node asks whether this one keeps its data. Returns true if the answer has to be no.
  bool withholds_from(replica_id asker, instant now);
  /// Notes that a peer fetches a part of an object of this node.
  void on_fetch(const peer& from, instant now);
  /// Rises while a wait makes progress.
  std::uint64_t steps() const { return steps_; }
  void on_offer(const peer& from, const offer& body);

  /// Asks the judge if that is due, or ends the wait. Call it after each frame, too.
  void tick(instant now);
  instant next() const { return next_; }

 private:
  static constexpr duration pause = std::chrono::seconds(1);

  struct wait {
    std::optional<replica_id> chosen{};
    unsigned requests = 0;
    unsigned delays = 0;
    instant due{0};
    std::optional<goal> tombstones{};  // the batches that the judge had afterwards
  };

  const peer* judge(instant now) const;
  const peer* peer_with_disk(instant now) const;
  bool is_outranked(const peer& who, instant now) const;
  bool may_be_beside_judge(replica_id asker) const;
  // It differs from that of an earlier wait or process, whose answer may still arrive.
  std::uint32_t number() const {
    return (static_cast<std::uint32_t>(~with_.identity.id().value) + 2 * ended_) | 1;
  }

  const needs with_;
  wait wait_;
  std::uint32_t ended_ = 0;  // waits
  replica_id asked_{};       // the last judge
  std::uint64_t steps_ = 0;
  instant next_ = instant::max();
};

}  // namespace hearsay::gossip
