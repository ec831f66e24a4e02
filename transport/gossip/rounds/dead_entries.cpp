// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/rounds/dead_entries.hpp"

namespace hearsay::gossip {

std::optional<instant> dead_entries::wait(const peer& source, instant now) {
  // A disk can have entries without receipts. A new node has old entries only from the log of a peer, which
  // may have a put and lack its erase.
  const missed_receipts& missed = with_.copies.worst_missed();
  const bool may_have_any = with_.durability.had_caught_up() ? missed.old : missed.beside_old_writes;
  if (!may_have_any || with_.identity.reads_only()) return std::nullopt;
  if (tombstones_ && with_.goals.reach(*tombstones_)) return std::nullopt;
  if (now < next_) return next_;
  if (requests_ == most_requests) return std::nullopt;
  ++requests_;
  asked_ = source.id;
  with_.out.send(source.endpoint, offer{.vector = {}, .turn = true, .number = number()});
  return next_ = now + pause;
}

void dead_entries::on_fetch(const peer& from, instant now) {
  if (from.id == asked_) next_ = now + pause;
}

// Version 0.4 takes the request for a compaction of no objects, so its answer has no batches.
void dead_entries::on_offer(const offer& body) {
  if (body.answer && body.number == number()) tombstones_.emplace(body.vector);
}

}  // namespace hearsay::gossip
