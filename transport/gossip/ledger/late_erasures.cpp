// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/late_erasures.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "transport/gossip/roles/rules.hpp"

namespace hearsay::gossip {
namespace {

constexpr std::uint64_t much_newer = 60'000;       // ms
constexpr std::uint64_t write_time_step = 30'000;  // ms; times are rounded up, so few writes change them
constexpr duration recent_time = std::chrono::minutes(1);

}  // namespace

void late_erasures::on_own_write(const object_key& key) {
  object_table::row* const written = watched(key);
  if (written == nullptr) return;
  write_times times = written->second.times;
  // The writes of a continued writer outlive no erasure.
  if (caught_up_ || with_.identity.is_continued()) {
    times.until = extended(times.until);
    recent_.erase(key);
  } else {
    times.offline_until = extended(times.offline_until);
    // An earlier write of this process either outlives an erasure, or is not much newer.
    if (times.offline_since == 0 && with_.identity.wall() > started_ + much_newer)
      times.offline_since = started_;
  }
  set(*written, times);
}

void late_erasures::on_peer_write(const object_key& key, dot batch, instant now) {
  object_table::row* const written = watched(key);
  if (written == nullptr) return;
  if (now >= forget_recent_at_) {
    recent_.clear();
    forget_recent_at_ = now + recent_time;
  }
  write_times times = written->second.times;
  if (batch == dot()) {
    recent_.erase(key);  // nobody can tell which writes a copy has
  } else {
    arrivals& recent = recent_.try_emplace(key, arrivals{times.until}).first->second;
    recent.batches.insert(batch.by, {1, batch.counter});
  }
  times.until = extended(times.until);
  set(*written, times);
}

void late_erasures::on_caught_up() {
  caught_up_ = true;
  bool changed = false;
  // The next process will not know which writes were made offline, so they can no longer outlive an erasure.
  for (const auto& [key, each] : with_.objects.all()) {
    if (each.times.offline_until == 0) continue;
    set(*with_.objects.locate(key), {.until = std::max(each.times.until, each.times.offline_until)});
    recent_.erase(key);
    changed = true;
  }
  if (changed) with_.recorder->write_notes();  // no batch may follow
}

void late_erasures::before_erasure(const object_table::row& ended, const erasure& cause, bool loses_own,
                                   bool undoes_restore) {
  if (watched(ended.first) == nullptr) return;
  const write_times& times = ended.second.times;
  std::uint64_t latest = times.until;
  if (const auto recent = recent_.extract(ended.first)) {
    const bool seen = cause.seen && version_vector::batches(*cause.seen).covers(recent.mapped().batches);
    if (seen || !caught_up_) latest = recent.mapped().until;
  }
  // Offline writes outlive an erasure from before the start of their process.
  if (loses_own || (times.offline_since != 0 && times.offline_since <= cause.made))
    latest = std::max(latest, times.offline_until);
  // A job that erases before it has caught up means all that exists, and its erasure arrives at once.
  const std::uint64_t wall = with_.identity.wall();
  const bool is_prompt = cause.made <= wall + wall_clock::tolerance && wall <= cause.made + much_newer;
  undoes_restore &= cause.caught_up || !is_prompt;
  // No write is from the future, although the clock may have been ahead.
  if (undoes_restore || std::min(latest, wall) > cause.made + much_newer)
    with_.recorder->roll_back(ended.first);
}

object_table::row* late_erasures::watched(const object_key& key) const {
  const bool exports = with_.recorder && role_rules(with_.options).keeps_rollback_files;
  return exports && key.type != 0 && !key.name.starts_with(reserved_names) ? with_.objects.locate(key)
                                                                           : nullptr;
}

std::uint64_t late_erasures::extended(std::uint64_t until) const {
  const std::uint64_t wall = with_.identity.wall();
  return wall <= until ? until : wall + write_time_step;
}

void late_erasures::set(object_table::row& of, const write_times& times) const {
  if (std::exchange(of.second.times, times) != times) with_.recorder->note_times(of.first);
}

}  // namespace hearsay::gossip
