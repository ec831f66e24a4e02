// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/own_writes.hpp"

#include <algorithm>
#include <utility>

namespace hearsay::gossip {

void own_writes::to_object::add(dot batch, std::uint64_t wall, bool by_this_process) {
  const auto found = std::ranges::find_if(runs, [&](const records::run& each) {
    return each.origin == batch.by && each.current == by_this_process && !each.repeated;
  });
  if (found == runs.end())
    return runs.push_back({batch.by, batch.counter, batch.counter, wall, false, by_this_process});
  found->first = std::min(found->first, batch.counter);
  found->last = std::max(found->last, batch.counter);
  found->wall = std::max(found->wall, wall);
}

void own_writes::note_write(const object_key& key, dot batch, std::uint64_t wall) {
  with_.objects.changed(key);
  if (key.name.starts_with(reserved_names))
    return;  // nobody erases these, and the program does not write them
  if (origins.empty() || origins.back() != batch.by) add_origin(batch.by);
  ++number;
  if (wall != 0) by_program = number;
  last_batch = batch;
  const object_table::entry* const entry = with_.objects.find(key);
  if (entry == nullptr) return;  // an erasure that another one has followed
  to_object& known = objects[key];
  if (with_.recorder && !has_peer_data_ && entry->own_since != 0 && known.last == 1)
    with_.recorder->note_own_since(key, entry->own_since);
  known.last = number;
  known.last_batch = batch;
  if (wall == 0) {
    if (with_.recorder) with_.recorder->note_tidying(batch, key);
    return;
  }
  known.add(batch, wall, true);
  // This write may have to outlive an erasure.
  if (started != 0 && !knows_all_eras_) with_.recorder->note_offline(batch.by, {started, batch.counter});
  if (!knows_all_eras_) with_.log.spare(batch.by);
  if (key.type == 0) erasures_.push_back(key);
  for (; erasures_.size() > most_erasures; erasures_.pop_front()) objects.erase(erasures_.front());
}

void own_writes::add_origin(replica_id id) {
  if (origins.size() >= most_origins) {
    delivered.drop(origins.front());
    origins.erase(origins.begin());
  }
  origins.push_back(id);
  if (with_.recorder) with_.recorder->note(records::kind::own_origins, wire::encode(origins));
}

void own_writes::adopt(const own_writes& other, replica_id self) {
  for (const replica_id each : other.origins) {
    if (std::ranges::count(origins, each) == 0) add_origin(each);
    note_delivered({each, other.delivered.at(each)});
  }
  for (const auto& [key, theirs] : other.objects) {
    if (with_.objects.find(key) == nullptr) continue;
    to_object& known = objects[key];
    for (const records::run& each : theirs.runs) {
      // A repeated run has a successor, and the other engine may have adopted the runs of this one.
      if (each.repeated || each.origin == self) continue;
      known.add({each.origin, each.first}, each.wall, false);
      known.add({each.origin, each.last}, each.wall, false);
      if (delivered.at(each.origin) < each.last) known.last = ++number;  // the next inquiry asks for the era
    }
    // A checkpoint keeps only the last runs.
    std::stable_partition(known.runs.begin(), known.runs.end(), delivered_runs());
    with_.objects.changed(key);
  }
}

void own_writes::note_repeat() {
  ++repeats;
  repeat_touches_ = with_.flushes.touches();
}

void own_writes::note_delivered(const version_vector::entry& batches) {
  if (batches.sequence > delivered.at(batches.origin) && std::ranges::count(origins, batches.origin) != 0)
    delivered_more_ |= delivered.raise(batches.origin, batches.sequence);
}

bool own_writes::is_delivered(const object_key& key) const {
  return std::ranges::all_of(runs_of(key), delivered_runs());
}

void own_writes::save_delivered(std::uint64_t wall) {
  if (!with_.recorder || !std::exchange(delivered_more_, false)) return;
  const auto all = delivered.entries();
  with_.recorder->note(records::kind::delivered,
                       wire::encode(std::pair(std::vector(all.begin(), all.end()), wall)));
  with_.recorder->write_notes();
}

std::vector<records::run> own_writes::runs_of(const object_key& key) const {
  const auto found = objects.find(key);
  if (found == objects.end()) return {};
  const std::vector<records::run>& all = found->second.runs;
  // The first run that no peer has is the most likely to be discarded.
  const auto end = all.end() - static_cast<std::ptrdiff_t>(std::min(all.size(), most_runs));
  const auto first = std::find_if_not(all.begin(), end, delivered_runs());
  std::vector<records::run> kept(first, first == end ? end : first + 1);
  kept.insert(kept.end(), end, all.end());
  return kept;
}

void own_writes::on_peer_write(const object_key& key) {
  const auto found = objects.find(key);
  if (found == objects.end() || found->second.runs.empty()) return;
  const records::run& last = found->second.runs.back();
  found->second.mixed |= last.current || delivered.at(last.origin) < last.last;
}

// From now on, the next process cannot tell this node's writes from those of others.
void own_writes::on_peer_data() {
  if (!std::exchange(has_peer_data_, true) && with_.recorder) with_.recorder->forget_own_since();
}

void own_writes::eras_known(bool of_all) {
  knows_all_eras_ |= of_all;
  if (of_all) with_.log.spare({});
  if (with_.recorder && with_.flushes.has_flushed(repeat_touches_)) with_.recorder->forget_offline();
}

}  // namespace hearsay::gossip
