// SPDX-License-Identifier: BSL-1.0
#include <algorithm>

#include <hearsay/gossip/detail/ledger/gaps.hpp>

namespace hearsay::gossip {
namespace {

// No replica has the id 0, so nodes of version 0.2 ignore this batch.
constexpr dot doubt_mark{replica_id{}, 1};

}  // namespace

std::string_view to_string(gap_cause cause) noexcept {
  switch (cause) {
    case gap_cause::no_room:
      return "updates are missing because there was no room for them, and peers are asked for them. Until "
             "then, this node confirms no later updates of their writers. Open the object, or in C++, raise "
             "the "
             "option set_aside_bytes";
    case gap_cause::too_many_objects:
      return "updates are missing because there were more objects than the option max_objects allows. This "
             "node confirms no later updates of their writers. Erase some objects, or in C++, raise the "
             "option";
    case gap_cause::unreadable:
      return "updates are missing because they could not be merged, and peers are asked for them. Check that "
             "all nodes agree on the type";
    case gap_cause::locked:
      return "updates are missing because a program kept the object locked for long, and peers are asked for "
             "them";
    case gap_cause::expired_early:
      return "entries may be missing because a wrong clock has ended them, and peers are asked for them";
    case gap_cause::early:
      return "another node has erased or restored it, and that update has not arrived yet. Peers are asked "
             "for it";
    case gap_cause::inherited:
      return "updates are missing because the peer or the disk from which the object came lacked them, and "
             "peers are asked for them";
  }
  return {};
}

std::uint64_t gap::awaited_era() const {
  const std::uint64_t era = batches.max(doubt_mark.by);
  return era_start(era) != 0 ? era : 0;
}

const gap& gaps::of(const object_key& key) const {
  static const auto& none = *new gap();
  const auto found = gaps_.find(key);
  return found == gaps_.end() ? none : found->second;
}

std::uint64_t gaps::complete_up_to(replica_id origin, std::uint64_t known) const {
  if (!in_any_) {
    in_any_.emplace();
    for (const auto& [key, each] : gaps_) in_any_->merge(each.batches);
  }
  const auto first = in_any_->next_interval({origin, 1});
  return first && first->by == origin ? std::min(known, first->counters.lo - 1) : known;
}

gap& gaps::open(const object_key& key, gap_cause why, instant now) {
  const auto [at, fresh] = gaps_.try_emplace(key, gap{.since = now});
  if (fresh && why != gap_cause::early) {  // which usually ends within a round
    events_.add(key == unlisted() ? event_kind::no_room : event_kind::incomplete, {}, key.name,
                std::string(to_string(why)));
  }
  if (why != gap_cause::inherited) at->second.cause = why;  // the operator can mend a cause on this node
  changed_(key, {});
  return at->second;
}

void gaps::add(const object_key& key, const causal_context& batches, gap_cause why, instant now) {
  if (batches.empty()) return;
  gap& lacks = open(key, why, now);
  lacks.batches.merge(batches);
  lacks.shared_by_peer = false;
  if (in_any_) in_any_->merge(batches);
}

void gaps::add(const object_key& key, dot batch, gap_cause why, instant now) {
  // Exact gaps let two incomplete nodes repair each other. But a node can stay at a limit for any time.
  const causal_context& before = of(key).batches;
  const std::uint64_t last = before.max(batch.by);
  const bool widens = last != 0 && before.intervals() >= before.replicas() + most_intervals;
  causal_context added;
  added.insert(batch.by, {widens ? std::min(last, batch.counter) : batch.counter, batch.counter});
  add(key, added, why, now);
}

void gaps::await(const object_key& key, std::uint64_t era, instant now) {
  if (era > of(key).awaited_era()) open(key, gap_cause::early, now).batches.insert({doubt_mark.by, era});
  if (era != 0 || of(key).awaited_era() == 0) return;
  causal_context marks;
  marks.insert(doubt_mark.by, {1, of(key).awaited_era()});
  gaps_.at(key).batches = of(key).batches.minus(marks);
  shrunk(key, {});
}

std::optional<instant> gaps::awaits_erasure() const {
  std::optional<instant> since;
  for (const auto& [key, each] : gaps_) {
    if (each.awaited_era() != 0) since = std::min(each.since, since.value_or(each.since));
  }
  return since;
}

void gaps::close(const object_key& key, const causal_context& batches) {
  const causal_context closed = of(key).batches.intersection(batches);
  if (closed.empty()) return;
  gaps_.at(key).batches = of(key).batches.minus(closed);
  shrunk(key, closed);
}

void gaps::inherit(const causal_context& from, const causal_context& to, instant now) {
  for (auto& [key, each] : gaps_) {
    if (each.doubt && !each.doubt->intersection(from).empty()) each.doubt->merge(to);
    if (each.batches.intersection(from).empty()) continue;
    const bool shared = each.shared_by_peer;
    add(key, to, gap_cause::inherited, now);
    each.shared_by_peer = shared;
  }
}

void gaps::drop(const causal_context& batches) {
  in_any_.reset();
  for (auto& [key, each] : gaps_) {
    if (each.doubt) each.doubt = each.doubt->minus(batches);
    if (each.batches.intersection(batches).empty()) continue;
    each.batches = each.batches.minus(batches);
    changed_(key, {});
  }
}

void gaps::compared(const object_key& key) {
  if (const auto found = gaps_.find(key); found != gaps_.end()) found->second.shared_by_peer = true;
}

void gaps::doubt(const object_key& key, causal_context all_batches, gap_cause why, instant now) {
  gap& lacks = open(key, why, now);
  if (!lacks.doubt) lacks.since = now;
  lacks.doubt = std::move(all_batches);
}

void gaps::end_doubt(const object_key& key) {
  if (!of(key).doubt) return;
  gaps_.at(key).doubt.reset();
  shrunk(key, {});
}

void gaps::shrunk(const object_key& key, const causal_context& closed) {
  in_any_.reset();
  changed_(key, closed);
  if (!of(key).batches.empty() || of(key).doubt) return;
  if (of(key).cause != gap_cause::early)
    events_.add(event_kind::repaired, {}, key.name, "the node no longer waits for missing updates");
  gaps_.erase(key);
}

void gaps::erase(const object_key& key) {
  if (gaps_.erase(key) != 0) in_any_.reset();
}

causal_context gaps::encode(causal_context batches, bool doubt) {
  if (doubt) batches.insert(doubt_mark);
  return batches;
}

gap gaps::decode(const causal_context& lacks) {
  if (!lacks.contains(doubt_mark)) return {.batches = lacks};
  return {.batches = lacks.minus(encode({}, true)), .doubt = causal_context()};
}

}  // namespace hearsay::gossip
