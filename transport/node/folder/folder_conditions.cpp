// SPDX-License-Identifier: BSL-1.0
#include "transport/node/folder/folder_conditions.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <string>

namespace hearsay::transport {
namespace {

constexpr gossip::duration seed_pause = std::chrono::milliseconds(50);  // between two looks at added seeds

}  // namespace

condition::progress in_folder::look(gossip::engine& engine, instant now, bool stopped) {
  if (stopped && !call_.has_begun()) {
    engine.require_sent();
    // Another thread may have made an update after `stop` had asked the keeper.
    const bool saved = folder_.was_saved_by_stop() && engine.is_confirmed();
    return {.found = {saved ? 1U : 0U, saved}};
  }
  // A new seed can bring an earlier erasure. Only this process can let its updates outlive that, and it may
  // end after this wait.
  if (!seed_end_)
    seed_end_ =
        now + std::min((first_end - now) / 2, folder_keeper::seed_patience - folder_.since_new_seed());
  if (!call_.has_begun() && now < *seed_end_ && !folder_.shows_added_seeds(engine))
    return {.next = std::min(now + seed_pause, *seed_end_)};
  // The keeper may have confirmed the updates in a folder that is gone. It notices that at its next commit.
  if (!call_.has_begun() && folder_.roster().take_replacement()) engine.seal_empty(now);
  // A job that is repeated after a failure may change nothing, since it sees the keeper's unsaved updates.
  if (!call_.has_begun() && call_.asks_all() && engine.is_confirmed() && !folder_.is_gone())
    check_failure(engine);
  const auto keeper = [&] {
    // A failure in the keeper's note may be over, so the keeper gets one chance to answer.
    if (call_.has_begun()) {
      check_failure(engine);
      folder_.look_for_keeper();
    }
    const auto note = keeper_note::read(folder_.path());
    return note ? note->name : std::string();
  };
  const bool complete = call_.look(engine, now, keeper, [&] { return folder_.roster().others(); });
  return {.found = {call_.is_saved() ? 1U : 0U, complete}, .next = call_.next()};
}

void in_folder::check_failure(const gossip::engine& engine) const {
  if (call_.is_saved()) return;
  engine.require_sent();
  if (const std::string why = folder_.failure(); !why.empty()) throw gossip::storage_error(why);
}

condition::progress folder_synced::look(gossip::engine& engine, instant now, bool stopped) {
  if (reports_discards) folder_.restore();  // only for a wait of the program, and not at its end
  const progress so_far = shown_.look(engine, now, stopped);
  if (so_far.found.enough || (!stopped && now < end_)) return {so_far.found, std::min(so_far.next, end_)};
  if (so_far.found.members == 0)
    throw gossip::storage_error(stopped ? "updates are not saved: the node has stopped"
                                        : "updates are not saved yet: " + folder_.about_keeper());
  throw gossip::storage_error(
      fmt::format("the updates are saved, but another process of the folder {} does not show them. {}",
                  folder_.path(), stopped ? "This node has stopped" : "It may keep an object locked"));
}

condition::progress folder_caught_up::look(gossip::engine& engine, instant now, bool stopped) {
  const progress so_far = mirror_.look(engine, now, stopped);
  if (!so_far.found.enough || folder_.shows_added_seeds(engine)) return so_far;
  return {.next = std::min(so_far.next, now + seed_pause), .gives_up = so_far.gives_up};
}

folder_copies::folder_copies(shared_folder& folder, std::size_t copies)
    : condition({copies}), shown_(folder, in_folder::reach::all_processes) {
  // A keeper that knows no member yet must not pass for the whole cluster.
  if (copies == gossip::copy_count::majority && folder.has_seeds())
    second_.emplace(*folder.mirror(), 2, sync_scope::without_files);
  if (copies != 1) wanted_.emplace(*folder.mirror(), copies, sync_scope::without_files);
}

condition::progress folder_copies::look(gossip::engine& engine, instant now, bool stopped) {
  shown_.first_end = first_end;
  progress so_far = shown_.look(engine, now, stopped);
  for (auto* const step : {&second_, &wanted_}) {
    if (!*step || !so_far.found.enough) continue;
    if (stopped) return {.found = {so_far.found.members, false}};
    so_far = (*step)->look(engine, now, stopped);
  }
  return so_far;
}

}  // namespace hearsay::transport
