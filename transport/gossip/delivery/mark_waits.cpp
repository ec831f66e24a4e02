// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/delivery/mark_waits.hpp"

#include <functional>
#include <iterator>
#include <utility>

namespace hearsay::gossip {

mark_waits::wait mark_waits::begin(instant now) {
  if (!closed_) {
    with_.own.flush(now);
    with_.durability.publish(now);
    look_by(now);
  }
  return {.begun = now, .touches = with_.flushes.touches(), .repeats = with_.written.repeats};
}

bool mark_waits::take_mark(wait& of) {
  // Peers drop the batches from before an erasure. The writes that outlive it are in later ones.
  const bool repeated = std::exchange(of.repeats, with_.written.repeats) != with_.written.repeats;
  // If no peer has taken its tickets, a process writes their last receipts after its last updates.
  const bool bequeathed = std::exchange(of.bequeathing, with_.succession.is_ending()) && !of.bequeathing;
  if (repeated || (bequeathed && of.own && of.own->writes != with_.written.number)) {
    of.own.reset();
    of.touches = with_.flushes.touches();
  }
  if (!of.own && with_.flushes.has_flushed(of.touches))
    of.own = {with_.own.last_batches(), with_.written.number};
  if (of.own) follow_folds(*of.own);
  return of.own.has_value();
}

// During a long wait, this node may fold and forget an earlier id of its own. If a peer that was away then
// brings back the first batches of that id, only the folds stand for the rest.
void mark_waits::follow_folds(mark& own) const {
  const auto is_back_in_part = [this](const version_vector::entry& each) {
    const std::uint64_t listed = with_.versions.at(each.origin);
    return listed != 0 && listed < each.sequence && with_.own.find({each.origin, each.sequence}) == nullptr;
  };
  if (with_.versions.folds().empty() || std::erase_if(own.batches, is_back_in_part) == 0) return;
  std::ranges::copy(with_.versions.folds(), std::back_inserter(own.batches));
}

bool mark_waits::is_saved(const mark& updates) const {
  return std::ranges::all_of(updates.batches, [this](const version_vector::entry& each) {
    if (with_.durability.stored(each.origin) >= each.sequence) return true;
    // During a long wait, this node may have folded the origin, and forgotten it.
    return with_.holders.is_folded(each) && with_.durability.has_stored(with_.versions.folds());
  });
}

bool mark_waits::has_late_updates() const {
  return closed_ && (with_.flushes.pending() || with_.own.sealed() != *closed_);
}

void mark_waits::ask_for_recount(replica_id who, instant now) {
  if (with_.holders.of(who).next_question + pause <= now) wanted_.try_emplace(who);
}

// Asks few nodes at first, and those that were heard last: their connections are open.
void mark_waits::want(const wait& of, std::vector<replica_id> from, std::size_t count,
                      std::vector<const mark*> marks, instant now) {
  std::erase_if(from, [&](replica_id who) {
    return std::ranges::all_of(marks, [&](const mark* each) { return with_.holders.holds(who, *each); });
  });
  std::ranges::stable_sort(from, std::greater(), [&](replica_id who) {
    const peer* const remote = with_.peers.find(who);
    return remote != nullptr && !remote->closed ? remote->last_heard : instant::min();
  });
  const auto more = static_cast<std::size_t>(1 + (now - of.begun) / pause);
  from.resize(std::min(from.size(), std::min(count, from.size()) + more));
  for (const replica_id who : from) std::ranges::copy(marks, std::back_inserter(wanted_[who]));
}

const peer* mark_waits::way_to(replica_id who) const {
  const peer* const direct = with_.peers.find(who);
  if (direct != nullptr || !with_.group) return direct;
  const std::vector<replica_id> hubs = with_.group->detector().hubs_of(who);
  return with_.peers.latest([&](const peer& each) {
    return each.answers_inquiries != false && (hubs.empty() || std::ranges::count(hubs, each.id) != 0);
  });
}

void mark_waits::ask(replica_id who, std::span<const mark* const> marks, bool retires, instant now) {
  const peer* const via = way_to(who);
  if (via == nullptr) return;
  if (with_.holders.of(who).next_question <= now) {
    // If the holder had to request the batches, it could confirm them only in the answer to a later inquiry.
    if (via->id == who) with_.rounds.send_own(who, with_.holders.of(who).kept.at(with_.identity.id()), now);
    // The answer comes before the confirmation, after which this node's disk may be wiped. A node that keeps
    // its disk does not ask, because a disk that is only slow gives the same answer.
    if (const auto said = with_.standings.of(*via); retires && via->id == who && said && !said->told)
      with_.holders.ask_status(*via);
    with_.holders.ask(who, *via, marks, now);
    if (via->answers_inquiries == false) {
      with_.rounds.offer_to(*via, now);
      with_.rounds.ask_vector(*via, now);
      if (with_.group) with_.group->probe(who, now);
    }
  }
  look_by(with_.holders.of(who).next_question);
}

void mark_waits::ask_wanted(bool retires, instant now) {
  for (const auto& [who, marks] : std::exchange(wanted_, {})) ask(who, marks, retires, now);
}

}  // namespace hearsay::gossip
