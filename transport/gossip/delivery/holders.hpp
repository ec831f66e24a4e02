// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <vector>

#include <hearsay/gossip/detail/identity.hpp>
#include <hearsay/gossip/detail/ledger/object_table.hpp>
#include <hearsay/gossip/detail/peers/peers.hpp>
#include <hearsay/gossip/detail/version_vector.hpp>
#include <hearsay/gossip/inquiry.hpp>
#include <hearsay/gossip/options.hpp>

#include "transport/gossip/ledger/direct_writes.hpp"
#include "transport/gossip/ledger/durability.hpp"
#include "transport/gossip/ledger/origins.hpp"
#include "transport/gossip/ledger/own_writes.hpp"
#include "transport/gossip/ledger/ttl_timer.hpp"
#include "transport/gossip/peers/outbox.hpp"
#include "transport/gossip/peers/standing.hpp"

namespace hearsay::gossip {

/// Some updates, named by their batches.
struct mark {
  std::vector<version_vector::entry> batches{};  ///< all batches up to these
  std::uint64_t writes = 0;  ///< see `own_writes::number`; 0 if the batches are those of other nodes
};

/// Knows which other nodes keep which batches, and asks them.
///
/// > A node holds a mark if it keeps the batches, and knew no later era of an object that they write to.
///
/// Without the second condition, a peer would confirm deltas that it has dropped as erased. Nodes before
/// version 0.4 answer no inquiry. Their acks and version vectors count once this node has joined, because it
/// knows the eras then.
///
/// A node whose clock is ahead keeps a batch, but not the entries in it that have a TTL. So it does not hold
/// a mark either if it has removed entries of these objects that are still alive here.
class holders {
 public:
  struct needs {
    const gossip::options& options;
    const gossip::identity& identity;
    const gossip::origins& origins;
    const version_vector& versions;
    object_table& objects;
    own_writes& written;
    const own_batches& own;
    direct_writes& direct;
    gossip::durability& durability;
    const ttl_timer& ttls;
    peer_table& peers;
    outbox& out;
  };

  /// What this node knows of another one.
  struct holder {
    version_vector kept{};            ///< the batches that it keeps
    std::uint64_t acked = 0;          ///< the batches of this node's id that it has acknowledged in any way
    std::uint64_t checked = 0;        ///< it knew no later era for the writes up to this `own_writes::number`
    std::optional<bool> leaving{};    ///< see `confirmation`; nothing without an answer since `forget_plans`
    std::uint32_t voters = 0;         ///< see `confirmation`
    standing said{};                  ///< likewise
    std::uint64_t expired_until = 0;  ///< likewise
    bool cannot_save = false;         ///< its storage fails, so it may have lost what it has kept
    instant silent_since = instant::max();  ///< when the first question without an answer was sent
    instant next_question{0};               ///< the earliest time for it
    /// Since then, its answers have had `hello_bits::is_saving`, and no further batches.
    instant saving_since = instant::max();
  };

  explicit holders(const needs& with) : with_(with) {}

  /// Returns what this node knows of another one, or an empty record.
  const holder& of(replica_id who) const;
  /// Whether a node holds a mark.
  bool holds(replica_id who, const mark& updates) const;
  /// True if a node has removed entries of any object whose deadlines are far ahead of this node's clock.
  bool has_expired_early(replica_id who) const {
    return with_.peers.is_ahead(of(who).expired_until, with_.identity.wall());
  }
  /// See `ttl_timer::expired_until`.
  std::uint64_t expired_until() const { return with_.ttls.expired_until(); }
  /// True if this node has removed such entries, by the clocks of most machines.
  bool has_expired_early(instant now) const {
    return with_.peers.is_ahead(expired_until(), with_.peers.trusted_time(with_.identity.wall(), now));
  }
  /// Whether a node keeps these batches. If this node has folded their origin, its folds count, too.
  bool keeps(replica_id who, const version_vector::entry& batches) const;
  /// True if the folds of this node stand for these batches of a mark.
  bool is_folded(const version_vector::entry& batches) const;
  /// The writes up to this `own_writes::number` were in the version vector of some peer.
  std::uint64_t shown() const { return shown_; }
  /// At a client: the batches of others that its server has lacked when they met. Empty while the client may
  /// not write, since it could wait for ever.
  const mark& missed() const;

  /// Sends the next inquiry to `who` through the peer `via`, or repeats the last one.
  void ask(replica_id who, const peer& via, std::span<const mark* const> marks, instant now);
  /// Asks a node of version 0.4 for its status. Only that says if its storage has failed since it has saved.
  void ask_status(const peer& old);
  /// Takes the answer to that.
  void on_hello(replica_id who, const hello& body);
  /// Answers an inquiry. The caller adds what concerns the members.
  confirmation answer(const inquiry& asked, instant now);
  /// Takes an answer, and enters its eras. Returns true if the holder has more than before. Throws
  /// `decode_error`.
  bool on_confirmation(const confirmation& body, instant now);
  /// Takes the ack of a probe.
  void on_ack(replica_id who, std::uint64_t sequence);
  /// Takes the entries in which the version vector of a peer may differ from this node's.
  void on_vector(const peer& from, std::span<const version_vector::entry> theirs, bool caught_up);

  /// Forgets who stays. A leaving node must not rely on an earlier answer, since that member may rely on it.
  void forget_plans();
  /// Forgets the acks, because this node has a new id.
  void forget_acks();
  /// Forgets the nodes for which `gone` returns true.
  void forget(const writer_test& gone);

  /// Notes which origins no member remembers. An older member drops these after two calls, so it cannot
  /// confirm them any more, and counts as keeping them.
  void note_forgotten(const writer_test& forgotten);

 private:
  struct era_check {  // takes several inquiries if this node has written to many objects
    std::uint64_t writes;
    object_key after{};
    bool ends = false;  // with the last inquiry
  };
  struct record : holder {
    std::optional<inquiry> asked{};
    std::optional<era_check> check{};
    std::size_t next_origin = 0;  // to ask about, if they exceed an inquiry
    duration pause{0};            // doubles while the answers bring nothing new
    bool has_shown_vector = false;
    std::optional<bool> status_fails{};  // nothing without `ask_status`
  };

  bool awaits_entries() const;
  bool lacks_own_entries(replica_id who) const;
  inquiry compose(replica_id who, const peer& via, std::span<const mark* const> marks);
  bytes describe(const object_key& erased) const;
  bool follow_era(const object_key& key, const bytes& told, replica_id from, instant now);
  void note_delivered(std::span<const version_vector::entry> theirs);
  void note_misses(replica_id server, std::span<const version_vector::entry> theirs);
  void note_shown(std::span<const version_vector::entry> theirs, bool others_equal);

  const needs with_;
  std::map<replica_id, record> records_;
  std::uint32_t number_ = 0;  // of the last inquiry
  std::uint64_t shown_ = 1;
  mark missed_{.writes = 1};
  std::set<replica_id> newly_forgotten_,
      forgotten_;  // at the last call of `note_forgotten`, and the last two
};

}  // namespace hearsay::gossip
