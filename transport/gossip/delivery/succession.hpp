// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include <hearsay/gossip/detail/identity.hpp>
#include <hearsay/gossip/detail/ledger/object_table.hpp>
#include <hearsay/gossip/detail/peers/peers.hpp>
#include <hearsay/gossip/event.hpp>

#include "transport/gossip/delivery/ticket_exchange.hpp"
#include "transport/gossip/ledger/own_batches.hpp"
#include "transport/gossip/ledger/retention.hpp"
#include "transport/gossip/ledger/ticket_pool.hpp"
#include "transport/gossip/rounds/joining.hpp"

namespace hearsay::gossip {

/// Decides under which id the program writes, and what becomes of this id when the process ends. It owns the
/// phase of the process. docs/internals/churn.md describes the steps.
///
/// > The program updates an object under a ticket only if the object has all events of the earlier holders.
/// > A ticket leaves only when all updates under its id are in batches.
class succession {
 public:
  struct needs {
    const gossip::options& options;
    counters& stats;
    gossip::identity& identity;
    const peer_table& peers;
    const object_table& objects;
    flush_queue& flushes;
    ticket_pool& pool;
    const own_writes& written;
    own_batches& own;
    gossip::retention& retention;
    const gossip::joining& joining;
    ticket_exchange& exchange;
  };

  /// The longest wait for the batches of a ticket, for a running update, or for the delivery of the last
  /// updates.
  static constexpr duration patience = std::chrono::seconds(2);

  explicit succession(const needs& with) : with_(with) {}

  /// True once the process has a ticket, or knows that it gets none.
  bool has_chosen() const { return phase_ >= phase::running; }

  /// True while the process hands its tickets on.
  bool is_ending() const { return phase_ == phase::closing || phase_ == phase::bequeathing; }

  /// True if another process may continue the id of this node, so that only `end` may call its sums final.
  bool hands_on_own_id() const { return hands_on_own_; }

  /// Makes the program write under the id of the node from now on, and keeps that id from other processes.
  void keep_own_id();

  /// Checks an object that the program opens for the first time, before its first update.
  void check_opened(const std::shared_ptr<object>& state, instant now);

  /// Drops all tickets. Call it when the node takes a new id, because it may be a copy of another process, or
  /// may have forgotten events.
  void drop_tickets();
  /// The same for the spare ones.
  void drop_spares() { with_.pool.drop_spares(); }

  /// Hands the spare tickets on. With `retired`, also the one of this process: the program must have got
  /// another writer.
  void end(bool retired, instant now);
  /// Calls `retire`, which calls that, and returns the tickets in place of offering them.
  grant end_at_once(const std::function<void()>& retire, instant now);

  /// Calls `write` for each open object, and flushes those for which it returns true. It must only retire
  /// ids; see `last_update`.
  void write_receipts(const std::function<bool(object&)>& write, instant now);

  /// Notes that peers have the updates of this process, so that its ticket may leave.
  void on_delivered(instant now);

  /// Does what is due. Call it after each frame, too.
  void tick(instant now);

  /// When `tick` must be called next.
  instant next() const { return next_; }
  /// The `own_writes::number` of the last write, without the receipts at the end. Losing those loses no data.
  std::uint64_t last_update() const;

 private:
  enum class phase : std::uint8_t {
    joining,      // the node catches up
    asking,       // for a ticket
    waiting,      // for the batches of the ticket
    running,      // the writer is chosen
    closing,      // the node waits for the last updates under its ticket, and for their delivery
    bequeathing,  // it offers its tickets to peers
    ended,
  };
  enum class fit : std::uint8_t { yes, not_now, never };

  void enter(phase next, instant now);
  void choose(instant now);
  bool has_earlier_events(const object_key& key, instant now) const;
  fit resume(const std::shared_ptr<object>& state, instant now);
  void give_up_ticket();
  void close_ticket(instant now);
  void bequeath(instant now);

  const needs with_;
  std::uint64_t before_receipts_ = 0, after_receipts_ = 0;  // see `last_update`
  phase phase_ = phase::joining;
  instant since_{0};  // of the phase
  instant next_ = instant::max();
  bool wants_ticket_ = true;
  bool uses_ticket_ = false;
  bool hands_on_own_ = false;
  bool delivered_ = false;
  bool at_once_ = false;                           // during `end_at_once`
  std::vector<std::shared_ptr<object>> unclosed_;  // while closing
};

}  // namespace hearsay::gossip
