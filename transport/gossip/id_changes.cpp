// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/id_changes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <chrono>
#include <cstddef>
#include <memory>
#include <set>

#include "transport/gossip/roles/rules.hpp"

namespace hearsay::gossip {
namespace {

constexpr duration first_identity_pause = std::chrono::seconds(1);
constexpr duration longest_identity_pause = std::chrono::minutes(1);

}  // namespace

// A single peer that knows too many batches may have a bug, so it counts only if there is no other peer.
void id_changes::check_witnesses(instant now) {
  std::set<replica_id>& witnesses = with_.rounds.id_witnesses();
  // Spare tickets are cheap, and the next grant would hide the difference.
  if (std::exchange(witnesses_, witnesses.size()) < witnesses.size()) with_.succession.drop_spares();
  if (witnesses.size() < std::clamp<std::size_t>(with_.peers.known(), 1, 2) || now < next_identity_) return;
  with_.events.add(event_kind::id_in_use, *witnesses.begin(), {},
                   fmt::format("another process uses the id {}: peers know later batches than this node has "
                               "made. This node takes a new id",
                               with_.identity.id()));
  witnesses.clear();
  witnesses_ = 0;
  renew(now);
}

void id_changes::check_clock(instant now) {
  const replica_id before = with_.identity.id();
  with_.stamps.read_clock();  // the clock may have jumped within this tick
  // Peers refuse the stamps of this node while they are in the future.
  if (with_.identity.time().is_future(with_.identity.time().last())) correct_clock(now);
  with_.retention.undo_expiries(
      [&] {
        if (with_.identity.id() == before) rename(now);
        with_.comparison.stop();  // its questions were about entries that the objects no longer have
      },
      now);
  if (with_.identity.id() != before) introduce_(now);
}

void id_changes::renew(instant now) {
  // A peer with a bug can be the cause. Its damage ends soon after it, and costs little while it lasts.
  identity_pause_ = now > next_identity_ + longest_identity_pause
                        ? first_identity_pause
                        : std::clamp(2 * identity_pause_, first_identity_pause, longest_identity_pause);
  next_identity_ = now + identity_pause_;
  with_.written.started = 0;  // whole states must not outlive an erasure
  rename(now);
  for (const std::shared_ptr<object>& each : with_.objects.opened()) {
    if (!each->key().name.starts_with(reserved_names)) with_.written.objects[each->key()].resent = true;
    each->resend();
    with_.flushes.touched(each, now);
  }
  introduce_(now);
}

void id_changes::retire(instant now) {
  // This peer is the most likely to be running.
  const peer* const latest = role_rules(with_.options).bequeaths_rights ? with_.peers.latest() : nullptr;
  const replica_id heir = latest != nullptr ? latest->id : replica_id{};
  const std::set<replica_id> ids{with_.identity.id(), with_.identity.writer().id()};
  const replica_id continued = with_.succession.hands_on_own_id() ? with_.identity.id() : replica_id{};
  // First the new writer: an update that comes after the orders must not use one of these ids.
  // Not `new_id`: no frame has this sender, and a node with a key would take the id for its connections.
  with_.identity.replace_writer(replica_id{with_.random() | 1});
  with_.succession.write_receipts(
      [&](object& each) {
        bool changed = false;
        for (const replica_id id : ids) {
          // No holder of a ticket writes to an object with rights, which this node may have inherited.
          if (id != continued || each.has_rights()) changed |= each.retire(id, heir);
        }
        return changed;
      },
      now);
  with_.succession.end(true, now);
}

bool id_changes::may_reuse_dots(const object_key& key) const {
  if (!with_.identity.is_continued()) return false;
  const object_table::entry* const entry = with_.objects.find(key);
  if (entry == nullptr) return false;
  const auto stored = [this](const set_aside_delta& each) { return each.number <= loaded_deltas_; };
  return with_.gaps.all().contains(key) || std::ranges::any_of(entry->waiting.all(), stored);
}

void id_changes::correct_clock(instant now) {
  const timestamp last = with_.identity.time().last();
  with_.stamps.accept(last);
  become(replica(new_id(with_.options, with_.random), with_.identity.time().anew()), now);
  report_corrected_clock(with_.events, last, with_.identity.wall());
}

void id_changes::become(replica fresh, instant now) {
  assert(fresh.id() != with_.identity.id() && "the numbers of batches begin again, so the id must be new");
  with_.own.flush(now);
  with_.succession.drop_tickets();
  with_.identity.replace(std::move(fresh));
  with_.own.begin_origin();
}

void id_changes::check_opened(const object_key& key, instant now) {
  if (!may_reuse_dots(key)) return;
  with_.events.add(
      event_kind::id_in_use, {}, key.name,
      fmt::format("an earlier process with the id {} may have written to this object, and this node "
                  "lacks those updates. It takes a new id",
                  with_.identity.id()));
  rename(now);
  introduce_(now);
}

replica_id new_id(const options& settings, peer_table::generator& random) {
  const std::uint64_t drawn = random() | 1;
  return settings.make_id ? settings.make_id(drawn) : replica_id{drawn};
}

}  // namespace hearsay::gossip
