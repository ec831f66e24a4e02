// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <atomic>
#include <chrono>

#include "transport/node/folder/folder_roster.hpp"
#include "transport/node/runner.hpp"

namespace hearsay::transport {

/// Knows whether a process shows all that the writers of its folder have confirmed. They wait for it until
/// its entry in the roster is old. After such a lapse, it has to catch up with the keeper.
class folder_lease {
 public:
  /// If `holds` is true, the process stays current for this time. The cache for Django relies on that.
  static constexpr gossip::duration notice = std::chrono::seconds(1);

  /// For the thread that calls `beat`. The process will stay in the roster at least until `listed_until`.
  void renew(folder_roster& roster, runner& mirror, gossip::instant listed_until) {
    if (roster.take_lapse()) {
      until_ = gossip::instant{0};
      behind_ = true;
      mirror.run([](gossip::engine& engine) { engine.reconnect(steady_now()); });
    }
    if (behind_) mirror.run([this](const gossip::engine& engine) { behind_ = !engine.has_joined(); });
    if (!behind_) until_ = std::min(roster.last_beat() + folder_roster::stopped_after, listed_until);
  }
  /// For the same thread, while the folder is gone. Its keeper can confirm no write then.
  void extend() {
    if (holds()) until_ = steady_now() + folder_roster::stopped_after;
  }

  bool holds() const { return steady_now() + notice < until_.load(); }

 private:
  std::atomic<gossip::instant> until_{};
  bool behind_ = false;
};

}  // namespace hearsay::transport
