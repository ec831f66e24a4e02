// SPDX-License-Identifier: BSL-1.0
#include "transport/files/file_fetcher.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <chrono>
#include <random>

namespace hearsay::transport {
namespace {

constexpr gossip::duration turn_time = std::chrono::seconds(1);
// The pause after no peer had a file. It doubles each time. A relay may need long for its own copy.
constexpr gossip::duration first_search_pause = std::chrono::milliseconds(50);
constexpr gossip::duration hurried_search_pause = std::chrono::milliseconds(250);
constexpr gossip::duration longest_search_pause = std::chrono::seconds(30);
constexpr gossip::duration hurried_lead = std::chrono::hours(24 * 365);
constexpr gossip::duration disk_pause = std::chrono::seconds(5);  // after an error of the disk
constexpr unsigned vain_passes = 7;                               // until a file counts as unavailable
constexpr std::size_t looks_at_once = 256;                        // at files that may be here already

}  // namespace

void file_fetcher::want(const file_key& key, const std::optional<file_info>& file, instant now) {
  if (const auto known = wanted_.find(key); known != wanted_.end()) {
    if (file && file->hash == known->second.file.hash && file->size == known->second.file.size) return;
    if (current_ && current_->id.key == key) current_.reset();
    queue_.erase({known->second.due, key});
    wanted_.erase(known);
    without_room_.erase(key);
    unavailable_.erase(key);
  }
  if (!file) return;
  wanted_.emplace(key, wanted{*file});
  schedule(key, now);
}

void file_fetcher::hurry(const file_key& key, instant end, instant now) {
  const auto known = wanted_.find(key);
  if (known == wanted_.end()) return;
  const bool hurried = known->second.hurry_until > now;
  known->second.hurry_until = std::max(known->second.hurry_until, end);
  if (!hurried && !(current_ && current_->id.key == key)) schedule(key, now - hurried_lead);
}

void file_fetcher::schedule(const file_key& key, instant due) {
  queue_.erase({std::exchange(wanted_.at(key).due, due), key});
  queue_.emplace(due, key);
}

// After an error of the disk, the file is tried again later.
void file_fetcher::guard(file_key key, instant now, const std::function<void()>& work) {
  try {
    work();
  } catch (const std::filesystem::filesystem_error& error) {
    node_.report(fmt::format("a file cannot be saved, and will be fetched later: {}", error.what()));
    current_.reset();
    // The bytes may not have reached the disk, and no later call would say so.
    std::error_code ignored;
    std::filesystem::remove(folder_.path({key, wanted_.at(key).file.hash}, file_folder::state::partial),
                            ignored);
    wanted_.at(key).hash.reset();
    schedule(key, now + disk_pause);
  }
}

void file_fetcher::tick(instant now) {
  if (current_) {
    const bool others_wait = !queue_.empty() && queue_.begin()->first <= now;
    if (current_->pulled.failed(now) ||
        (others_wait && current_->turn_ends <= now && current_->pulled.moving(now)))
      end_turn(now);
  }
  for (std::size_t left = looks_at_once; !current_ && left > 0 && next() <= now; --left) {
    const file_key key = queue_.extract(queue_.begin()).value().second;
    guard(key, now, [&] { begin(key, now); });
  }
  ask(now);
}

void file_fetcher::ask(instant now) {
  if (!current_) return;
  while (auto request = current_->pulled.request(now)) {
    request->insists = wanted_.at(current_->id.key).insists;
    node_.ask(current_->from, std::move(*request));
  }
}

file_fetcher::instant file_fetcher::next() const {
  return current_ ? current_->pulled.next() : queue_.empty() ? instant::max() : queue_.begin()->first;
}

void file_fetcher::begin(const file_key& key, instant now) {
  wanted& next = wanted_.at(key);
  const file_id id{key, next.file.hash};
  without_room_.erase(key);
  if (folder_.size(id)) return done(id);
  const std::uint64_t begun = folder_.size(id, file_folder::state::partial).value_or(0);
  if (begun < next.file.size && !folder_.has_room(next.file.size - begun)) {
    folder_.remove({id, file_folder::state::partial});  // it would keep smaller files out
    next.hash.reset();
    without_room_.insert(key);
    return schedule(key, now + disk_pause);
  }
  open_file partial = folder_.begin(id, file_folder::state::partial);
  if (!next.hash) next.hash = std::make_unique<content_hasher>();
  next.hash->catch_up(partial);
  if (next.hash->size() >= next.file.size) return finish(partial, id, now);

  const auto peers = node_.peers();
  if (next.sources.empty()) choose_sources(next, peers);
  std::erase_if(next.sources, [&](replica_id each) { return !peers.contains(each); });
  if (next.sources.empty()) {
    if (++next.lonely_turns >= vain_passes) unavailable_.insert(key);
    return schedule(key, now + turn_time);
  }
  const replica_id from = next.sources.back();
  gossip::link_pace pace{.shortest = peers.at(from).trip};
  if (from == good_source_) pace = good_pace_;
  current_.emplace(transfer{id, from, std::move(partial),
                            gossip::download({gossip::large_item::sort::file, id.encoded()}, next.file.size,
                                             next.hash->size(), pace, most_, now),
                            now + turn_time});
}

// The writer has the file for certain. A random peer comes before it, so that not all nodes ask the writer.
void file_fetcher::choose_sources(wanted& file, const std::map<replica_id, source>& peers) const {
  const auto connected_first = [&] {
    std::stable_partition(file.sources.begin(), file.sources.end(),
                          [&](replica_id each) { return !peers.at(each).connected; });
  };
  for (const auto& each : peers) file.sources.push_back(each.first);
  std::ranges::shuffle(file.sources, std::mt19937_64(replica_id::random().value));
  connected_first();
  const replica_id any = file.sources.empty() ? replica_id{} : file.sources.back();
  for (const replica_id first : {file.file.writer, any, good_source_}) {
    if (std::erase(file.sources, first) != 0) file.sources.push_back(first);
  }
  connected_first();
}

void file_fetcher::end_turn(instant now) {
  const file_key key = current_->id.key;
  const bool failed = current_->pulled.failed(now);
  current_.reset();
  wanted& last = wanted_.at(key);
  const bool hurried = last.hurry_until > now;
  if (failed) last.sources.pop_back();
  // Hurried files come before all others, and take turns with each other.
  if (!last.sources.empty()) return schedule(key, hurried ? now - hurried_lead : now);
  if (last.passes >= vain_passes) unavailable_.insert(key);
  const gossip::duration pause = first_search_pause * (1 << std::min(last.passes++, 10U));
  schedule(key, now + std::min(pause, hurried ? hurried_search_pause : longest_search_pause));
}

// A device sends its files to one node at a time, since its link is probably slow. That node passes them on.
void file_fetcher::step_back(replica_id served, instant now) {
  const file_key key = current_->id.key;
  current_.reset();
  wanted& file = wanted_.at(key);
  file.insists = !node_.peers().contains(served);
  file.sources.clear();
  good_source_ = served;
  good_pace_ = {};
  file.passes = std::min(file.passes + 1, 4U);
  unavailable_.erase(key);
  schedule(key, now + first_search_pause * (1 << file.passes));
}

void file_fetcher::take(replica_id from, gossip::fragment answer, instant now) {
  if (!current_ || current_->from != from) return;
  const file_id id = current_->id;
  if (answer.serving != replica_id{} && answer.of.id == id.encoded()) return step_back(answer.serving, now);
  current_->pulled.take(std::move(answer), now);
  guard(id.key, now, [&] {
    wanted& file = wanted_.at(id.key);
    for (bytes next; !(next = current_->pulled.pop()).empty();) {
      folder_.append(current_->partial, *file.hash, next);
      file.passes = 0;
      unavailable_.erase(id.key);
      good_source_ = from;
      good_pace_ = current_->pulled.pace();
    }
    if (!current_->pulled.complete()) return;
    const open_file partial = std::move(current_->partial);
    current_.reset();
    finish(partial, id, now);
  });
}

void file_fetcher::finish(const open_file& partial, const file_id& id, instant now) {
  assert(!current_);
  wanted& file = wanted_.at(id.key);
  if (file.hash->size() == file.file.size && file.hash->value() == id.content) {
    folder_.commit(partial, id);
    return done(id);
  }
  // A power failure has damaged the beginning, or the disk of a peer the rest. Another peer comes first now.
  node_.report(fmt::format("the bytes of the file {} do not match this hash, and are fetched again",
                           hexadecimal(id.content)));
  std::filesystem::remove(partial.path());
  file.hash.reset();
  good_source_ = {};
  if (!file.sources.empty()) file.sources.pop_back();
  schedule(id.key, now + longest_search_pause * std::min(file.mismatches++, 120U));
}

void file_fetcher::done(const file_id& id) {
  wanted_.erase(id.key);
  unavailable_.erase(id.key);
  node_.arrived(id);
}

}  // namespace hearsay::transport
