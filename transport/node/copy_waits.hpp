// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <condition_variable>
#include <cstddef>
#include <memory>
#include <mutex>
#include <optional>
#include <vector>

#include <hearsay/gossip/engine.hpp>
#include <hearsay/node/stats.hpp>

#include "transport/node/mailbox.hpp"

namespace hearsay::transport {

/// The threads that wait in `node::sync` for copies of their updates. The node's thread begins all new waits
/// with one flush, and wakes each thread only once.
class copy_waits {
 public:
  explicit copy_waits(mailbox& mail) : mail_(mail) {}

  /// Waits until there are enough copies, or until `end`. Returns nothing if the node has not begun the wait,
  /// or has given it up; the caller then has to find out why.
  std::optional<saved_copies> wait(std::size_t copies, gossip::instant end);

  /// @name For the node's thread
  /// @{

  /// Passes new waits to the engine.
  void begin(gossip::engine& engine, gossip::instant now);
  /// Wakes the threads that have enough copies. Gives up all waits if updates cannot be saved.
  void report(const gossip::engine& engine);
  /// Gives up all waits, and refuses more.
  void close();
  /// @}

 private:
  struct waiter {
    explicit waiter(std::size_t wanted) : copies(wanted) {}

    const std::size_t copies;
    std::shared_ptr<const gossip::copy_count> count;  // for the node's thread
    std::optional<saved_copies> found;
    bool over = false;
    std::condition_variable ended;
  };

  mailbox& mail_;
  std::vector<std::shared_ptr<waiter>> begun_;  // for the node's thread
  std::mutex mutex_;                            // guards everything below, and `found` and `over`
  std::vector<std::shared_ptr<waiter>> new_;
  bool closed_ = false;
};

}  // namespace hearsay::transport
