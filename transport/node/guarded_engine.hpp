// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <memory>
#include <mutex>
#include <utility>

#include <hearsay/gossip/engine.hpp>

#include "transport/gossip/ledger/opening.hpp"
#include "transport/node/mailbox.hpp"
#include "transport/system/system.hpp"

namespace hearsay::transport {

/// The way of all threads to the engine of a node. Owns the engine's lock, which the node's thread holds
/// except while it sleeps. No thread may use this class while it holds the lock of an object.
class guarded_engine {
 public:
  guarded_engine(gossip::engine& engine, mailbox& mail) : engine_(engine), mail_(mail) {}

  /// Does some work with the engine on the node's thread, and waits for it. Does it on the calling thread if
  /// the node's thread has ended. Rethrows what it throws.
  void run(const mailbox::work& what) {
    if (mail_.run(what)) return;
    const auto alone = lock();
    mail_.take_updates(engine_);
    what(engine_);
  }

  /// See `gossip::engine::open`. The calling thread decodes and merges what the node has kept for the object.
  std::shared_ptr<gossip::object> open(std::shared_ptr<gossip::object> fresh) {
    return gossip::opening::run(std::move(fresh), [this](gossip::opening& steps) {
      std::shared_ptr<gossip::object> found;
      run([&](gossip::engine& engine) { found = engine.open(steps, steady_now()); });
      return found;
    });
  }

  [[nodiscard]] std::unique_lock<std::mutex> lock() { return std::unique_lock(mutex_); }
  /// The engine, for a caller that holds the result of `lock`.
  gossip::engine& get(const std::unique_lock<std::mutex>&) { return engine_; }

 private:
  gossip::engine& engine_;
  mailbox& mail_;
  std::mutex mutex_;
};

}  // namespace hearsay::transport
