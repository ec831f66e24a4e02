// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/comparison/compaction.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace hearsay::gossip {
namespace {

constexpr duration compaction_min = std::chrono::milliseconds(100);  // between two jobs
constexpr duration compaction_max = std::chrono::seconds(30);
constexpr duration merge_wait = std::chrono::seconds(1);  // for the peer; earlier versions never answer
// An object that exceeds the limit is fetched in vain. That may take 100 kB a second on average.
constexpr duration rest_per_byte = std::chrono::microseconds(10);

}  // namespace

instant compaction::next() const {
  const bool needed =
      with_.objects.set_aside_bytes() > with_.postponed.unopened_limit() / 2 || !with_.gaps.all().empty();
  return needed ? std::max(next_, rest_until_) : instant::max();
}

// The incomplete objects, and the largest ones, which make room for them.
std::vector<object_key> compaction::choose_objects() const {
  std::vector<object_key> chosen;
  std::size_t room = std::min<std::size_t>(with_.options.wire.frame_bytes / 4, 16'384);
  const auto choose = [&](const object_key& key) {
    const object_table::entry* const entry = with_.objects.find(key);
    if (room == 0 || entry == nullptr || entry->state || std::ranges::count(chosen, key) != 0) return;
    room -= std::min(room, key.name.size() + 16);
    chosen.push_back(key);
  };
  for (const auto& each : with_.gaps.all()) choose(each.first);
  const bool urgent = !chosen.empty();
  if (!urgent && with_.objects.set_aside_bytes() <= with_.postponed.unopened_limit() / 2) return {};
  room = std::max<std::size_t>(room, 1);
  for (auto each = with_.objects.by_size().rbegin(); each != with_.objects.by_size().rend() && room != 0;
       ++each) {
    const object_table::entry& entry = *with_.objects.find(each->second);
    // Half as many new bytes as the last snapshot had pay for the next one.
    const std::size_t due_at = entry.compacted + (urgent ? 0 : entry.compacted / 2);
    if (each->first > due_at) choose(each->second);
  }
  return chosen;
}

// A writer has opened the object. After jobs that have not helped, other peers get their turn.
const peer* compaction::choose_peer(const object_key& key, instant now) const {
  const auto& deltas = with_.objects.find(key)->waiting.all();
  const auto wrote = [&](const peer& each) {
    return with_.gaps.of(key).batches.max(each.id) != 0 ||
           (!deltas.empty() && deltas.back().batch.by == each.id);
  };
  const peer* const writer =
      pause_ == compaction_min || with_.random() % 2 == 0 ? with_.peers.latest(wrote) : nullptr;
  return writer != nullptr ? writer : with_.peers.random_peer(with_.random, now);
}

bool compaction::ask_to_merge(const peer& to, const std::vector<object_key>& objects) {
  const auto unproven = [&](const set_aside_delta& each) {
    return each.holder != to.id && !each.is_named_in(with_.versions);
  };
  offer body{.vector = {}};
  for (const object_key& key : objects) {
    if (std::ranges::any_of(with_.objects.find(key)->waiting.all(), unproven)) body.objects.push_back(key);
  }
  if (body.objects.empty()) return false;
  // A peer that is still merging answers with the earlier number.
  if (!asked_ || asked_->peer != to.id)
    asked_ = {to.id, static_cast<std::uint32_t>(with_.random()) | 1, with_.postponed.last_number()};
  body.number = asked_->number;
  with_.out.send(to.endpoint, body);
  return true;
}

std::optional<compaction::job> compaction::take_job(instant now) {
  if (next() > now) return std::nullopt;
  const peer* with = with_.peers.find(std::exchange(chosen_, {}));
  std::vector<object_key> objects = choose_objects();
  next_ = now + merge_wait;
  if (objects.empty()) return std::nullopt;
  if (with == nullptr) {
    pause_ = std::clamp(2 * pause_, compaction_min, compaction_max);
    with = choose_peer(objects[with_.random() % objects.size()], now);
    if (with == nullptr) return std::nullopt;
    if (ask_to_merge(*with, objects)) {
      chosen_ = with->id;
      return std::nullopt;
    }
  }
  next_ = now + pause_;
  bytes_before_ = with_.objects.set_aside_bytes();
  gaps_before_ = with_.gaps.all().size();
  return job{with->id, std::move(objects)};
}

void compaction::finished(std::size_t wasted, instant now) {
  if (with_.objects.set_aside_bytes() < bytes_before_ || with_.gaps.all().size() < gaps_before_) {
    pause_ = {};
    next_ = std::min(next_, now + compaction_min);
  } else {
    rest_until_ = now + static_cast<std::int64_t>(wasted) * rest_per_byte;
  }
}

void compaction::on_merged(const peer& from, const offer& answer, instant now) {
  if (!asked_ || asked_->peer != from.id || asked_->number != answer.number) return;
  for (const object_key& key : answer.objects) with_.postponed.set_holder(key, from.id, asked_->last_delta);
  asked_.reset();
  chosen_ = from.id;
  next_ = now;
  if (!answer.objects.empty()) rest_until_ = {};
}

void compaction::on_new_peer(instant now) {
  pause_ = {};
  next_ = std::min(next_, now + compaction_min);
}

}  // namespace hearsay::gossip
