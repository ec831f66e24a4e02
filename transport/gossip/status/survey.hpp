// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include <hearsay/gossip/status.hpp>

#include "transport/gossip/comparison/comparison.hpp"
#include "transport/gossip/delivery/group.hpp"
#include "transport/gossip/delivery/holders.hpp"
#include "transport/gossip/peers/seed_list.hpp"
#include "transport/gossip/rounds/catching_up.hpp"

namespace hearsay::gossip {

/// Knows how far behind each peer is, and asks peers for their versions and clocks.
///
/// The lags come from the version vectors that peers show in any case. Only `ask` sends frames, so a node
/// that nobody monitors sends no more than before.
///
/// > A peer has all updates that this node had before `record::complete_until`.
class survey {
 public:
  struct needs {
    const gossip::options& options;
    const gossip::identity& identity;
    const batch_log& log;
    const gossip::origins& origins;
    const version_vector& versions;
    const object_table& objects;
    const own_batches& own;
    const gossip::gaps& gaps;
    gossip::durability& durability;
    peer_table& peers;
    outbox& out;
    const seed_list& seeds;
    gossip::catching_up& catching_up;
    dead_entries& dead;
    gossip::rounds& rounds;
    const gossip::holders& holders;
    const std::unique_ptr<gossip::group>& group;
    const copy_intake& copied;
    const gossip::comparison& comparison;
  };

  static constexpr std::size_t most_asked = 32;  ///< peers in one call of `ask`

  /// What this node knows of a peer.
  struct record {
    std::optional<instant> shown{};           ///< when it has last shown its version vector
    duration lag{0};                          ///< at that time
    bool lacked_beyond_log = false;           ///< at that time, it lacked batches that have left the log
    instant complete_until = instant::min();  ///< see above
    std::optional<instant> asked{};           ///< when `ask` has last chosen it
    std::optional<instant> awaited{};         ///< when it has got the first question that is unanswered
    duration trip{0};                         ///< the time that its last answer has taken
    std::uint32_t release = 0;                ///< see `hello`
    std::optional<duration> clock_offset{};   ///< see `member_status`
    bool cannot_save = false;                 ///< see `hello`; its vector then shows more than it keeps
    bool incomplete = false;                  ///< likewise
    bool has_expired_early = false;           ///< likewise
    bool misses_nodes = false;                ///< see `hello_bits`
    bool awaits_judge = false;                ///< likewise
    bool expects_data = false;                ///< likewise
    bool is_saving = false;                   ///< likewise
  };

  explicit survey(const needs& with) : with_(with) {}

  /// Asks the peers that were asked longest ago.
  void ask(instant now);
  /// True while a peer that `ask` has just chosen has not answered.
  bool awaits_answers() const;
  /// Like `ask`, but prefers voters, and makes no pause. Returns the nodes that it has asked or greeted.
  std::vector<replica_id> ask_voters(instant now);
  /// Asks one more peer.
  void ask(const peer& remote, instant now);
  /// Requires a list of members. True for a peer that is not in it, too, because it may be a hidden member.
  bool may_vote(replica_id who) const;
  /// The seeds that are down and the dead members, if the list of members does not have them, and a judge
  /// that has fallen silent.
  std::set<std::string> missed_nodes(instant now) const;
  /// True if the answers show that the clock of this machine has ended entries too early.
  bool has_expired_early(instant now) const;
  /// Why one of these peers might lose a write when this node adopts an era, or null; see `erasure::adopts`.
  const char* doubt() const;
  /// Takes a hello. Returns the one that answers it.
  hello on_hello(const peer& from, const hello& body, instant now);
  /// Takes the entries in which the version vector of a peer may differ from this node's.
  void on_vector(const peer& from, std::span<const version_vector::entry> theirs);

  /// Returns what is known of a peer, or an empty record.
  const record& of(replica_id who) const;

 private:
  record& record_for(replica_id who);
  void ask(instant asked_before, bool voters_first, instant now);
  void greet_other_machines(std::size_t most_peers, instant now);

  const needs with_;
  std::map<replica_id, record> records_;
  std::vector<replica_id> last_asked_;
  std::vector<replica_id> greeted_;  // members that are asked as soon as they have become peers
};

}  // namespace hearsay::gossip
