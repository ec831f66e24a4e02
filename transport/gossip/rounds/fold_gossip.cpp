// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/rounds/fold_gossip.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace hearsay::gossip {

std::size_t fold_gossip::most_entries() const {
  constexpr std::size_t entry_bytes = 20;
  return std::max<std::size_t>(
      2, std::min(with_.options.wire.frame_bytes / 4 / entry_bytes, with_.options.wire.elements));
}

duration fold_gossip::held_for(instant now) const {
  const auto is_older = [](const auto& each) {
    return each.second.id != replica_id{} && each.second.handles_churn == false;
  };
  return std::ranges::any_of(with_.peers.all(), is_older) ? hold_time : held_until_ - now;
}

// A comparison closes the gaps that the peer's first claims name. A fold meanwhile would rename them.
bool fold_gossip::must_wait() const {
  return with_.comparison.active() && (!with_.origins.ahead().empty() || !with_.gaps.all().empty());
}

void fold_gossip::forget_old(instant now) const {
  // A comparison waits for the entries that the peer has named since it began.
  if (!with_.comparison.active() || with_.origins.all_folded().size() > with_.options.max_origins)
    with_.folds.forget_old(now);
}

void fold_gossip::send(const peer& to, fold body) {
  // A member may have sent no hello yet. An older one ignores the fold, and its answer shows that.
  if (!to.handles_churn) with_.out.send(to.endpoint, hello{with_.options.endpoint, false});
  with_.out.send_checked(to.endpoint, std::move(body));
}

bool fold_gossip::send_list(const peer& to, replica_id name) {
  const folds::list* const entries = with_.folds.find(name);
  if (entries == nullptr || to.handles_churn == false) return false;
  send(to, {.by = {{name, version_vector::fold_sequence}}, .entries = *entries});
  return true;
}

void fold_gossip::send_cover(const peer& to, folds::list entries) {
  if (entries.empty()) return;
  std::ranges::sort(entries, {}, &version_vector::entry::origin);
  entries.erase(std::unique(entries.begin(), entries.end()), entries.end());
  entries.resize(std::min(entries.size(), most_entries()));
  send(to, {.by = with_.versions.folds(), .entries = std::move(entries)});
}

folds::list fold_gossip::folded_among(std::span<const version_vector::entry> theirs) const {
  folds::list stale;
  for (const auto& [origin, known] : theirs) {
    const auto found =
        known == 0 ? with_.origins.all_folded().end() : with_.origins.all_folded().find(origin);
    if (found != with_.origins.all_folded().end()) stale.push_back({origin, found->second.sequence});
  }
  return stale;
}

void fold_gossip::on_vector(const peer& from, std::span<const version_vector::entry> theirs, instant now) {
  folds::list stale = folded_among(theirs);
  if (stale.empty()) return;
  if (!is_held(now)) return send_cover(from, std::move(stale));
  for (const version_vector::entry& each : stale) with_.origins.unfold(each.origin, now);
}

folds::list fold_gossip::on_fold(const peer& from, fold body, instant now) {
  version_vector::check(body.by);
  version_vector::check(body.entries);
  const auto replaces_itself = [&](const version_vector::entry& each) {
    return std::ranges::binary_search(body.entries, each.origin, {}, &version_vector::entry::origin);
  };
  if (body.by.empty() || !std::ranges::all_of(body.by, &version_vector::entry::is_fold) ||
      std::ranges::any_of(body.by, replaces_itself))
    throw decode_error("a fold names no other entry that stands for its batches");

  const duration held = held_for(now);
  if (held > duration{0}) {
    const auto ms = std::chrono::floor<std::chrono::milliseconds>(held).count();
    with_.out.send(from.endpoint, unfold{static_cast<std::uint32_t>(ms)});
  }
  const auto here = [this](const auto& each) { return with_.origins.reached(each.origin) >= each.sequence; };
  if (std::ranges::all_of(body.by, here)) {
    if (held > duration{0}) return {};
    if (must_wait())
      std::erase_if(body.entries, [this](const auto& each) { return with_.versions.at(each.origin) != 0; });
    with_.folds.cover(body.entries, now);
    forget_old(now);
    return {};
  }
  const version_vector::entry name = fold_name(body.entries);
  std::size_t size = 0;
  for (const auto& each : waiting_) size += each.second.entries.size();
  if (body.by != std::vector{name} || size > with_.options.max_origins) return {};
  folds::list lacking;
  for (const version_vector::entry& each : body.entries) {
    if (with_.origins.received(each.origin) < each.sequence && !waiting_.contains(each.origin))
      lacking.push_back(each);
  }
  waiting_.try_emplace(name.origin, waiting{std::move(body.entries), from.id, now + patience});
  tick(now);
  return lacking;
}

void fold_gossip::on_unfold(const unfold& body, instant now) {
  // Two nodes must not prolong the time for each other by the delay of their frames.
  if (held_until_ <= now)
    held_until_ = now + std::min<duration>(std::chrono::milliseconds(body.for_ms), hold_time);
}

bool fold_gossip::proceed(replica_id name, waiting& fold, instant now) {
  const bool waits = must_wait();
  if (waits && with_.origins.is_promised(name)) return false;
  const auto here = [&](const version_vector::entry& each) {
    return (waits ? with_.origins.merged(each.origin) : with_.origins.reached(each.origin)) >= each.sequence;
  };
  if (!std::ranges::all_of(fold.entries, here)) return false;
  if (waits) {
    with_.origins.promise(name, fold.entries);
    return true;
  }
  const bool replace = !is_held(now);
  const auto leaves = [&](const auto& each) {
    return replace && with_.versions.at(each.origin) == each.sequence;
  };
  if (!with_.origins.has_room(name) && std::ranges::none_of(fold.entries, leaves)) return false;
  with_.folds.add(std::move(fold.entries), replace, now);
  forget_old(now);
  return true;
}

void fold_gossip::tick(instant now) {
  if (waiting_.empty()) return;
  if (!must_wait()) with_.origins.end_promises();
  // One fold can be in the list of another.
  for (bool again = true; std::exchange(again, false);) {
    for (auto each = waiting_.begin(); each != waiting_.end();) {
      auto& [name, fold] = *each;
      if (with_.origins.reached(name) == 0) again |= proceed(name, fold, now);
      each = with_.origins.reached(name) != 0 ? waiting_.erase(each) : std::next(each);
    }
  }
  for (auto each = waiting_.begin(); each != waiting_.end();) {
    auto& [name, fold] = *each;
    if (fold.until <= now && with_.comparison.active()) fold.until = now + patience;
    const peer* const from = fold.until <= now ? with_.peers.find(fold.from) : nullptr;
    if (from != nullptr) with_.comparison.catch_up_with(*from, now);
    each = fold.until <= now ? waiting_.erase(each) : std::next(each);
  }
}

instant fold_gossip::next() const {
  instant first = instant::max();
  for (const auto& each : waiting_) first = std::min(first, each.second.until);
  return first;
}

}  // namespace hearsay::gossip
