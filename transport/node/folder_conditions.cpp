// SPDX-License-Identifier: BSL-1.0
#include "transport/node/folder_conditions.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>

namespace hearsay::transport {

// Nothing wakes the node when the keeper changes or a process ends, so a wait reads the folder again and
// again. It does so less often as it gets older, since many waits pile up behind a stopped process.
void in_folder::call_roll(gossip::engine& engine, std::set<std::string> names, instant now) {
  using namespace std::chrono_literals;
  if (!begun_) begun_ = now;
  next_call_ = now + std::clamp<gossip::duration>((now - *begun_) / 16, 10ms, 500ms);
  call_->names = std::move(names);
  call_->complete = call_->names.empty();
  if (!call_->complete) engine.call_roll(call_, now);
}

condition::progress in_folder::look(gossip::engine& engine, instant now, bool stopped) {
  if (stopped && !begun_) {
    engine.require_sent();
    // Another thread may have made an update after `stop` had asked the keeper.
    const bool saved = folder_.was_saved_by_stop() && engine.is_confirmed();
    return {.found = {saved ? 1U : 0U, saved}};
  }
  const auto is_due = [&] { return !call_->complete && next_call_ <= now; };
  if (!saved_ && is_due()) {
    if (begun_) {  // a failure in the keeper's note may be over, so the keeper gets one chance to answer
      check_failure(engine);
      folder_.look_for_keeper();
    }
    const auto note = keeper_note::read(folder_.path());
    call_roll(engine, {note ? note->name : std::string()}, now);
  }
  if (!saved_ && !call_->complete) return {.next = next_call_};
  if (wanted_ == reach::all_processes && (!saved_ || is_due()))
    call_roll(engine, folder_.roster().others(), now);
  saved_ = true;
  return {.found = {1, call_->complete}, .next = next_call_};
}

void in_folder::check_failure(const gossip::engine& engine) const {
  if (saved_) return;
  engine.require_sent();
  if (const std::string why = folder_.failure(); !why.empty()) throw gossip::storage_error(why);
}

condition::progress folder_synced::look(gossip::engine& engine, instant now, bool stopped) {
  const progress so_far = shown_.look(engine, now, stopped);
  if (so_far.found.enough || (!stopped && now < end_)) return {so_far.found, std::min(so_far.next, end_)};
  if (so_far.found.members == 0)
    throw gossip::storage_error(stopped ? "updates are not saved: the node has stopped"
                                        : "updates are not saved yet: " + folder_.about_keeper());
  throw gossip::storage_error(
      fmt::format("the updates are saved, but another process of the folder {} does not show them. {}",
                  folder_.path(), stopped ? "This node has stopped" : "It may keep an object locked"));
}

folder_copies::folder_copies(shared_folder& folder, std::size_t copies)
    : condition({copies}), shown_(folder, in_folder::reach::all_processes) {
  // A keeper that knows no member yet must not pass for the whole cluster.
  if (copies == gossip::copy_count::majority && folder.has_seeds())
    second_.emplace(*folder.mirror(), 2, sync_scope::without_files);
  if (copies != 1) wanted_.emplace(*folder.mirror(), copies, sync_scope::without_files);
}

condition::progress folder_copies::look(gossip::engine& engine, instant now, bool stopped) {
  progress so_far = shown_.look(engine, now, stopped);
  for (auto* const step : {&second_, &wanted_}) {
    if (!*step || !so_far.found.enough) continue;
    if (stopped) return {.found = {so_far.found.members, false}};
    so_far = (*step)->look(engine, now, stopped);
  }
  return so_far;
}

}  // namespace hearsay::transport
