// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/rounds/batch_sender.hpp"

#include <algorithm>
#include <cassert>
#include <chrono>
#include <utility>

#include "transport/gossip/roles/rules.hpp"

namespace hearsay::gossip {
namespace {

constexpr duration time_per_byte = std::chrono::microseconds(16);  // on a slow link

// The most bytes that an exchange adds to each run and to each batch.
constexpr std::size_t run_overhead = 24;
constexpr std::size_t batch_overhead = 8;
constexpr std::size_t announcement_bytes = 64;  // of a frame that announces a large batch
constexpr std::size_t most_unasked = 4096;      // bytes; half of the smallest demand

}  // namespace

// Data that the peer cannot use is no reason to wait: a sketch of a request is misread if this node has made
// hundreds of batches since its digest.
bool batch_sender::takes_more(const peer& to, const std::vector<version_vector::entry>& theirs,
                              instant now) const {
  const bool arriving = to.sent.until > now && std::ranges::any_of(theirs, [&](const auto& each) {
                          return each.origin == to.sent.origin && each.sequence >= to.sent.after &&
                                 each.sequence < to.sent.sequence;
                        });
  return !arriving && with_.peers.may_answer(to, now);
}

std::size_t batch_sender::room_for(const demand& demand) const {
  // Leaves room for the request and the envelope. A batch always fits into the rest.
  const std::size_t taken = wire::frame_overhead + 16 * with_.versions.entries().size() + 64;
  const std::size_t frame = with_.options.wire.frame_bytes;
  return std::min(frame - std::min(taken, frame / 2), demand.bytes());
}

bool batch_sender::add_run(exchange& body, const peer& to, const demand& demand, version_vector::entry has,
                           std::size_t& left) {
  const auto [origin, known] = has;
  if (with_.folds.send_list(to, origin)) return true;
  if (!with_.log.shows(origin, known + 1, to.hidden_batches)) return false;
  origin_run run{origin, known + 1, {}};
  if (const bytes* const first = with_.log.find(origin, run.first)) {
    // A large batch travels beside the exchange, so that it holds up no other origin.
    const fragments::way way = with_.fragments.way_to(to, first->size(), demand);
    if (way == fragments::way::pulled && left >= announcement_bytes) {
      with_.fragments.announce(to, {origin, run.first}, first->size());
      left -= announcement_bytes;
    }
    if (way != fragments::way::whole) return way != fragments::way::never;
  }
  while (const bytes* next = with_.log.find(origin, run.first + run.batches.size())) {
    const std::size_t size = next->size() + batch_overhead + (run.batches.empty() ? run_overhead : 0);
    if (size > left && !(body.runs.empty() && run.batches.empty())) {
      ++with_.stats.partial_answers;
      break;
    }
    left -= std::min(size, left);
    run.batches.push_back(*next);
  }
  assert((run.batches.empty() || known + run.batches.size() <= with_.origins.reached(origin)) &&
         "a peer never gets a batch that the disk has not confirmed");
  if (run.batches.empty()) return true;
  body.runs.push_back(std::move(run));
  return true;
}

void batch_sender::send(peer& to, const exchange& body, instant now) {
  note_sent(to, body, now);
  with_.out.send(to.endpoint, body);
}

void batch_sender::note_sent(peer& to, const exchange& body, instant now) {
  const std::size_t size = payload(body);
  with_.stats.payload_out += size;
  with_.peers.count_sent(to, size, now);
  if (!body.runs.empty()) {
    to.served_first = body.runs.front().origin;
    const origin_run& run = body.runs.back();
    const instant arrived = now + with_.peers.wait_for(to) + size * time_per_byte;
    to.sent = {run.origin, run.first + run.batches.size() - 1, arrived, run.first - 1};
  }
  for (const origin_run& run : body.runs) {
    if (run.origin != with_.identity.id()) continue;
    to.own_sent = {run.origin, run.first + run.batches.size() - 1};
    own_sent_ = {run.origin, std::max(own_sent(), to.own_sent.counter)};
  }
}

// This saves the round trip of a digest, and no other node has these batches. A peer gets the next ones only
// when the last ones have arrived even on a slow link. Writers that are faster than that depend on the
// rounds, which have flow control.
bool batch_sender::send_unasked(instant now) {
  if (!with_.peers.knows_trip()) return false;  // only the answer to a digest measures it
  const std::uint64_t before = hash_up_to(own_sent());
  const auto is_ready = [&](const peer& each) { return each.agreed == before && each.sent.until <= now; };
  const std::uint64_t known = own_sent();
  bool sent = false;
  for (const peer* last = nullptr; (last = with_.peers.latest(is_ready)) != nullptr;) {
    if (!send_own(*with_.peers.find(last->id), known, now)) break;
    sent = true;
    if (!role_rules(with_.options).sends_to_all_peers || is_ready(*last)) break;
  }
  return sent;
}

bool batch_sender::send_own(peer& to, std::uint64_t known, instant now) {
  const replica_id self = with_.identity.id();
  if (to.own_sent.by == self) known = std::max(known, to.own_sent.counter);
  const std::uint64_t last = with_.versions.at(self);
  if (with_.options.mode == mode::pull || known >= last || to.agreed == with_.versions.hash()) return false;
  if (!with_.log.shows(self, known + 1, to.hidden_batches)) return false;
  const std::size_t room = std::min(most_unasked, room_for(peer_table::demand_for(to, now)));
  exchange unasked;
  origin_run& run = unasked.runs.emplace_back(origin_run{self, known + 1, {}});
  for (std::size_t size = run_overhead; known + run.batches.size() < last;) {
    const bytes* const next = with_.log.find(self, run.first + run.batches.size());
    if (next == nullptr || (size += next->size() + batch_overhead) > room) return false;
    run.batches.push_back(*next);
  }
  note_sent(to, unasked, now);
  own_arrived_ = to.sent.until;
  if (to.takes_updates) {
    with_.out.send(to.endpoint, update{run.first, std::move(run.batches)});
  } else {
    with_.out.send(to.endpoint, unasked);
  }
  if (to.agreed == hash_up_to(known)) to.agreed = with_.versions.hash();
  return true;
}

bool batch_sender::send_since(peer& to, const version_vector& known, instant now) {
  exchange unasked;
  std::size_t size = 0;
  for (const version_vector::entry& own : with_.versions.entries()) {
    const std::uint64_t first = known.at(own.origin) + 1;
    if (own.sequence < first || own.origin == to.id) continue;
    if (own.is_fold() || !with_.log.shows(own.origin, first, to.hidden_batches)) return false;
    origin_run& run = unasked.runs.emplace_back(origin_run{own.origin, first, {}});
    for (size += run_overhead; first + run.batches.size() <= own.sequence;) {
      const bytes* const next = with_.log.find(own.origin, first + run.batches.size());
      if (next == nullptr || (size += next->size() + batch_overhead) > most_unasked) return false;
      run.batches.push_back(*next);
    }
  }
  if (unasked.runs.empty()) return false;
  send(to, unasked, now);
  to.agreed = with_.versions.hash();
  return true;
}

// The hash of the version vector without this node's later batches.
std::uint64_t batch_sender::hash_up_to(std::uint64_t own) const {
  const replica_id self = with_.identity.id();
  return with_.versions.hash() - version_vector::hash_of(self, with_.versions.at(self)) +
         version_vector::hash_of(self, own);
}

std::size_t payload(const exchange& body) {
  std::size_t sum = 0;
  for (const origin_run& run : body.runs) {
    for (const bytes& each : run.batches) sum += each.size();
  }
  return sum;
}

}  // namespace hearsay::gossip
