// SPDX-License-Identifier: BSL-1.0
#include "transport/files/file_server.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <vector>

#include "transport/gossip/peers/download.hpp"

namespace hearsay::transport {
namespace {

// After its last request, a reader keeps the device for this time. By then, the others find the file there.
constexpr gossip::duration reader_time = std::chrono::seconds(3);
constexpr std::size_t check_bytes = 4 * file_folder::block_bytes;
constexpr std::size_t least_check = 4096;  // what a small file costs of these

}  // namespace

gossip::fragment file_server::answer(replica_id from, const gossip::next_fragment& asked, bool device,
                                     instant now) {
  gossip::fragment made{.of = asked.of, .offset = asked.offset, .answers = asked.time};
  try {
    asked.size == 0 ? tell_states(asked, made) : send_bytes(from, asked, device, now, made);
  } catch (const std::filesystem::filesystem_error& error) {
    made.data.clear();
    node_.report(fmt::format("a peer does not get a file: {}", error.what()));
  }
  return made;
}

void file_server::send_bytes(replica_id from, const gossip::next_fragment& asked, bool device, instant now,
                             gossip::fragment& answer) {
  const file_id id = *file_id::decode(asked.of.id);
  const auto file = open_file::existing(folder_.path(id));
  if (!file) return node_.absent(id);
  if (device && !asked.insists) {
    std::erase_if(readers_, [now](const auto& each) { return each.second.until <= now; });
    reader& current = readers_.try_emplace(id.key.object, reader{from, now}).first->second;
    if (current.who != from) return void(answer.serving = current.who);
    current.until = now + reader_time;
  }
  const std::uint64_t total = file->size();
  const std::size_t most = std::min<std::size_t>(asked.size, gossip::download::largest_fragment(most_));
  answer.data.resize(
      static_cast<std::size_t>(std::min<std::uint64_t>(most, total - std::min(total, asked.offset))));
  answer.data.resize(file->read(asked.offset, answer.data).size());
  answer.total = total;
}

void file_server::tell_states(const gossip::next_fragment& asked, gossip::fragment& answer) {
  using gossip::file_state;
  constexpr std::size_t size = gossip::next_fragment::id_bytes;
  std::vector<file_id> all{*file_id::decode(asked.of.id)};
  for (std::size_t at = 0; at + size <= asked.more.size(); at += size)
    all.push_back(*file_id::decode(std::span(asked.more).subspan(at, size)));
  std::vector<file_state> states;
  for (const file_id& id : all) {
    states.push_back(state_of(id));
    if (states.back() == file_state::checking) unchecked_.insert(id);
  }
  check_some();
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (states[i] == file_state::checking && !unchecked_.contains(all[i]))
      states[i] = folder_.is_intact(all[i]) ? file_state::intact : file_state::missing;
    answer.states.push_back(static_cast<std::uint8_t>(states[i]));
  }
  if (states.front() == file_state::intact) answer.total = folder_.size(all.front()).value_or(0);
}

gossip::file_state file_server::state_of(const file_id& id) const {
  using gossip::file_state;
  if (folder_.is_intact(id)) return file_state::intact;
  if (folder_.size(id)) return file_state::checking;
  if (!node_.keeps(id.key.object)) return file_state::not_kept;
  node_.absent(id);
  // A member that is leaving waits as long as the bytes move, also if another one sends them.
  return node_.fetches() ? file_state::fetching : file_state::missing;
}

bool file_server::check_some() {
  if (unchecked_.empty()) return false;
  bytes buffer(file_folder::block_bytes);
  for (std::size_t spent = 0; spent < check_bytes && !unchecked_.empty();) {
    if (!hash_) checked_ = *unchecked_.begin(), hash_ = std::make_unique<content_hasher>();
    try {
      if (hash_block(checked_, buffer, spent)) continue;
    } catch (const std::filesystem::filesystem_error& error) {
      node_.report(fmt::format("a file cannot be checked, so it counts as no copy: {}", error.what()));
    }
    unchecked_.erase(checked_);
    hash_.reset();
  }
  return true;
}

// Returns true if the file has further blocks.
bool file_server::hash_block(const file_id& id, std::span<std::byte> buffer, std::size_t& spent) {
  spent += least_check;
  const auto file = open_file::existing(folder_.path(id));
  if (!file) return false;
  const auto block = file->read(hash_->size(), buffer);
  hash_->add(block);
  spent += block.size();
  if (block.size() == buffer.size()) return true;
  if (hash_->value() == id.content) return folder_.note_intact(id), false;
  node_.report(fmt::format("the file {} is damaged on this node's disk, and is fetched again",
                           hexadecimal(id.content)));
  folder_.set_damaged(id);
  node_.lost(id);
  return false;
}

}  // namespace hearsay::transport
