// SPDX-License-Identifier: BSL-1.0
#include <algorithm>

#include <hearsay/gossip/detail/comparison/compaction.hpp>

namespace hearsay::gossip {
namespace {

constexpr duration compaction_min = std::chrono::milliseconds(100);  // between two jobs
constexpr duration compaction_max = std::chrono::seconds(30);
constexpr duration merge_wait = std::chrono::seconds(1);  // for the peer; earlier versions never answer
// An object that exceeds the limit is fetched in vain. That may take 100 kB a second on average.
constexpr duration rest_per_byte = std::chrono::microseconds(10);

}  // namespace

instant compaction::next() const {
  const object_table& objects = shared_.ledger.objects();
  const bool needed =
      objects.set_aside_bytes() > objects.unopened_limit() / 2 || !objects.incomplete().empty();
  return needed ? std::max(next_, rest_until_) : instant::max();
}

// The incomplete objects, and the largest ones, which make room for them.
std::vector<object_key> compaction::choose_objects() const {
  const object_table& objects = shared_.ledger.objects();
  std::vector<object_key> chosen;
  std::size_t room = std::min<std::size_t>(shared_.options.wire.frame_bytes / 4, 16'384);
  const auto choose = [&](const object_key& key) {
    const object_table::entry* const entry = objects.find(key);
    if (room == 0 || entry == nullptr || entry->state || std::ranges::count(chosen, key) != 0) return;
    room -= std::min(room, key.name.size() + 16);
    chosen.push_back(key);
  };
  for (const auto& each : objects.incomplete()) choose(each.first);
  const bool urgent = !chosen.empty();
  if (!urgent && objects.set_aside_bytes() <= objects.unopened_limit() / 2) return {};
  room = std::max<std::size_t>(room, 1);
  for (auto each = objects.by_size().rbegin(); each != objects.by_size().rend() && room != 0; ++each) {
    const object_table::entry& entry = *objects.find(each->second);
    // Half as many new bytes as the last snapshot had pay for the next one.
    const std::size_t due_at = entry.compacted + (urgent ? 0 : entry.compacted / 2);
    if (each->first > due_at) choose(each->second);
  }
  return chosen;
}

// A writer has opened the object. After jobs that have not helped, other peers get their turn.
const peer* compaction::choose_peer(const object_key& key, instant now) const {
  const object_table& objects = shared_.ledger.objects();
  const auto& deltas = objects.find(key)->waiting.all();
  const auto wrote = [&](const peer& each) {
    return objects.gaps().of(key).batches.max(each.id) != 0 ||
           (!deltas.empty() && deltas.back().batch.by == each.id);
  };
  const peer* const writer =
      pause_ == compaction_min || shared_.random() % 2 == 0 ? shared_.peers.latest(wrote) : nullptr;
  return writer != nullptr ? writer : shared_.peers.random_peer(shared_.random, now);
}

bool compaction::ask_to_merge(const peer& to, const std::vector<object_key>& objects) {
  const auto unproven = [&](const set_aside_delta& each) {
    return each.holder != to.id && !each.is_named_in(shared_.ledger.versions());
  };
  offer body{.vector = {}};
  for (const object_key& key : objects) {
    if (std::ranges::any_of(shared_.ledger.objects().find(key)->waiting.all(), unproven))
      body.objects.push_back(key);
  }
  if (body.objects.empty()) return false;
  // A peer that is still merging answers with the earlier number.
  if (!asked_ || asked_->peer != to.id)
    asked_ = {to.id, static_cast<std::uint32_t>(shared_.random()) | 1,
              shared_.ledger.objects().last_set_aside()};
  body.number = asked_->number;
  shared_.out.send(to.endpoint, body);
  return true;
}

std::optional<compaction::job> compaction::take_job(instant now) {
  if (next() > now) return std::nullopt;
  const peer* with = shared_.peers.find(std::exchange(chosen_, {}));
  std::vector<object_key> objects = choose_objects();
  next_ = now + merge_wait;
  if (objects.empty()) return std::nullopt;
  if (with == nullptr) {
    pause_ = std::clamp(2 * pause_, compaction_min, compaction_max);
    with = choose_peer(objects[shared_.random() % objects.size()], now);
    if (with == nullptr) return std::nullopt;
    if (ask_to_merge(*with, objects)) {
      chosen_ = with->id;
      return std::nullopt;
    }
  }
  next_ = now + pause_;
  bytes_before_ = shared_.ledger.objects().set_aside_bytes();
  gaps_before_ = shared_.ledger.objects().incomplete().size();
  return job{with->id, std::move(objects)};
}

void compaction::finished(std::size_t wasted, instant now) {
  const object_table& objects = shared_.ledger.objects();
  if (objects.set_aside_bytes() < bytes_before_ || objects.incomplete().size() < gaps_before_) {
    pause_ = {};
    next_ = std::min(next_, now + compaction_min);
  } else {
    rest_until_ = now + static_cast<std::int64_t>(wasted) * rest_per_byte;
  }
}

void compaction::on_merged(const peer& from, const offer& answer, instant now) {
  if (!asked_ || asked_->peer != from.id || asked_->number != answer.number) return;
  for (const object_key& key : answer.objects) shared_.ledger.set_holder(key, from.id, asked_->last_delta);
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
