// SPDX-License-Identifier: BSL-1.0
#include "node_state.hpp"

#include <fmt/format.h>

#include <array>
#include <cstddef>

#include "border.hpp"

namespace hearsay::c {
namespace {

// The enumerators of `gossip::event_kind`. A test compares them with the header.
constexpr std::array event_names{
    "peer_joined",      "unopened_object",   "type_conflict",   "refused",      "future_stamp",
    "unreadable",       "incomplete",        "repaired",        "updates_lost", "erased",
    "no_room",          "stamps_refused",    "too_large",       "id_in_use",    "listener_failed",
    "id_collision",     "other_cluster",     "seed_silent",     "key_refused",  "key_shared",
    "storage_failed",   "storage_recovered", "storage_damaged", "storage_old",  "member_joined",
    "member_suspected", "member_cleared",    "member_changed",  "member_died",  "member_left",
    "member_refused",   "other_version",     "clock_corrected", "clock_behind", "update_split",
    "partial_copy",     "nearly_full",       "server_joined",   "server_lost",  "server_refuses",
    "space_deleted",    "rolled_back"};

}  // namespace

void node_state::add_object(const any_object& handle) {
  const std::lock_guard lock(objects_mutex_);
  objects_.insert(&handle);
}

void node_state::remove_object(const any_object& handle) noexcept {
  const std::lock_guard lock(objects_mutex_);
  objects_.erase(&handle);
}

// A stopped node would keep a write to itself. Each write checks the state under the lock of its object, so
// none succeeds after this has had all locks.
void node_state::end_writes() {
  stopping_ = true;
  const std::lock_guard lock(objects_mutex_);
  for (const any_object* each : objects_) each->is_bottom();
}

void node_state::end_queues() noexcept {
  const std::lock_guard lock(mutex_);
  ended_ = true;
  for (const reader& each : readers_) {
    if (const auto queue = each.queue.lock()) queue->end();
  }
}

std::shared_ptr<item_queue> node_state::new_queue(bool for_events) {
  require_own_process();
  auto made = std::make_shared<item_queue>();
  const std::lock_guard lock(mutex_);
  if (ended_) made->end();
  std::erase_if(readers_, [](const reader& each) { return each.queue.expired(); });
  readers_.push_back({made, for_events});
  return made;
}

void node_state::publish(const gossip::event& happened) {
  const json item{{"kind", event_names.at(static_cast<std::size_t>(happened.kind))},
                  {"peer", happened.peer == replica_id() ? "" : fmt::format("{}", happened.peer)},
                  {"name", happened.object},
                  {"text", happened.text}};
  const std::lock_guard lock(mutex_);
  for (const reader& each : readers_) {
    if (const auto queue = each.queue.lock(); queue && each.for_events) queue->add(item);
  }
}

void node_state::refuse_stopped() {
  throw failure(HEARSAY_STOPPED, "the node has stopped: its objects can only be read");
}

void node_state::refuse_forked() {
  throw failure(HEARSAY_FORKED, "the node runs in the parent of this process: open another one here");
}

}  // namespace hearsay::c
