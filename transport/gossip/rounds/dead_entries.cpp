// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/rounds/dead_entries.hpp"

namespace hearsay::gossip {

std::optional<instant> dead_entries::wait(const peer& source, instant now) {
  if (!with_.comparison.has_missed_tombstones() || with_.identity.reads_only()) return std::nullopt;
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
