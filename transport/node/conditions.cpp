// SPDX-License-Identifier: BSL-1.0
#include "transport/node/conditions.hpp"

#include <algorithm>
#include <utility>

namespace hearsay::transport {

std::optional<std::uint64_t> on_disk::flush(gossip::engine& engine, instant now) {
  if (last_write_) return last_write_;
  if (!touches_) touches_ = engine.touches();
  if (!engine.flush(now) && !engine.has_flushed(*touches_)) return std::nullopt;
  mail_.notify();  // updates may be waiting for this flush
  return last_write_ = disk_ != nullptr ? disk_->written() : 0;
}

condition::progress on_disk::look(gossip::engine& engine, instant now, bool stopped) {
  const auto last = flush(engine, now);
  // This wait has no other way to report a failure than by an exception.
  if (!last && stopped) throw gossip::storage_error("updates are not saved: the node has stopped");
  if (!last) return {.next = now + update_pause};
  if (disk_ != nullptr && !disk_->try_sync(*last)) return {};  // the disk wakes the node's thread
  engine.require_sent();
  return {.found = {1, true}};
}

enough_copies::enough_copies(runner& here, std::size_t copies, sync_scope scope)
    : condition({copies, static_cast<std::uint64_t>(scope)}),
      copies_(copies),
      service_(scope == sync_scope::everything ? here.files() : nullptr),
      own_copy_(here.disk(), here.mail()),
      link_(here.link()) {}

condition::progress enough_copies::look(gossip::engine& engine, instant now, bool stopped) {
  if (!count_) {
    began_ = now;
    if (copies_ != 1 && engine.ban() == gossip::write_ban::deleted)
      throw gossip::access_error(gossip::write_ban::deleted);
    if (service_ != nullptr) files_ = {service_->own(), {}};
  }
  // An engine that has stopped keeps no count current, and the disk may have saved the updates since.
  if (!count_ || (stopped && !count_->enough)) count_ = engine.count_copies(copies_, now);
  if (!stopped && !engine.can_save()) {
    const progress own = own_copy_.look(engine, now, stopped);  // throws the reason
    if (!own.found.enough) return own;
  }
  const std::size_t others = count_->others.size();
  if (files_ && !files_->left.empty()) {
    const std::size_t holders = sync_files(*service_, *files_, engine, copies_, *count_);
    if (!files_->left.empty())
      return {.found = {count_->own + std::min(others, holders), false}, .next = now + file_question_pause};
  }
  // The program may rely on the copy in its folder after a refusal.
  const bool refused = !stopped && !count_->enough && count_->own != 0 && link_.refuses(began_, now);
  return {.found = {count_->own + others, count_->enough}, .gives_up = refused};
}

condition::progress caught_up::look(gossip::engine& engine, instant now, bool) {
  if (engine.ban() == gossip::write_ban::deleted) return {.gives_up = true};
  // Otherwise the writes of a busy peer would keep a wait going that cannot succeed.
  const bool counts_bytes = !received_ || !engine.cannot_catch_up();
  if (const std::uint64_t bytes = received_by(engine);
      std::exchange(received_, bytes) != bytes && counts_bytes)
    quiet_until_ = now + quiet_;
  return {.found = {.enough = engine.caught_up()}, .next = quiet_until_, .gives_up = now >= quiet_until_};
}

std::uint64_t received_by(const gossip::engine& engine) {
  return engine.stats().payload_in +
         engine.stats().bytes_in[static_cast<std::size_t>(gossip::kind::fragment)];
}

}  // namespace hearsay::transport
