// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <memory>
#include <span>
#include <string>

#include <hearsay/gossip/engine.hpp>

#include "handle.hpp"
#include "record_log.hpp"
#include "server_clock.hpp"
#include "transport/spaces/siblings.hpp"

namespace hearsay::js {

/// An engine on the entries of one slot. Its id is new, since a browser can restore or copy a storage.
struct local_copy {
  /// Unless it `stores`, the engine has no storage, and so the memory has no second copy of the objects.
  explicit local_copy(std::span<const std::byte> entries, bool stores = true)
      : log(std::make_shared<record_log>(entries)),
        time(log->noted),
        engine(options(stores), replica(replica_id::random(), clock([this] { return time.now(); })),
               replica_id::random().value, now()) {
    if (!log->noted.may_write) engine.set_ban(gossip::write_ban::reader);
  }

  /// Begins to exchange updates with another engine on this device.
  void greet(const std::string& endpoint, gossip::instant at) {
    spaces::greet_sibling(engine, endpoint, replica_id::random(), at);
  }
  /// Takes a frame of such an engine.
  void receive(const std::string& endpoint, std::span<const std::byte> frame, gossip::instant at) {
    spaces::receive_from_sibling(engine, endpoint, frame, at);
  }
  /// Does the work of the engine that is due.
  void work(gossip::instant at) {
    if (std::exchange(stored_, log->confirmed()) != log->confirmed()) engine.stored(at);
    if (engine.next_tick() <= at) engine.tick(at);
  }
  /// When `work` must be called next.
  gossip::instant next() const {
    return stored_ != log->confirmed() ? gossip::instant{0} : engine.next_tick();
  }

  const std::shared_ptr<record_log> log;
  server_clock time;
  gossip::engine engine;

 private:
  gossip::options options(bool stores) const {
    gossip::options made{.endpoint = "client", .storage = stores ? log : nullptr};
    made.role = gossip::role::writer;
    made.make_object = make_object;
    // Opening replays the batches since the last checkpoint, and half of the log after a time offline.
    made.checkpoint_bytes = 64 << 10;
    made.log_bytes = 256 << 10;
    return made;
  }

  std::uint64_t stored_ = 0;
};

}  // namespace hearsay::js
