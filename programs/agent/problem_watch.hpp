// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <stop_token>
#include <string>
#include <thread>
#include <utility>

#include <hearsay/node.hpp>

#include "agent_log.hpp"

namespace program {

/// Looks at a node every two seconds, on a thread of its own. Logs the problems that it sees twice in a row,
/// and their ends.
class problem_watch {
 public:
  /// Calls `failed`, and ends, if the node has failed.
  problem_watch(const hearsay::node& node, log_format format, std::function<void()> failed);

 private:
  using clock = std::chrono::steady_clock;
  struct sighting {
    clock::time_point since;
    bool logged = false;
  };

  void run(const std::stop_token& stop);
  void look();

  const hearsay::node& node_;
  const log_format format_;
  const std::function<void()> failed_;
  std::map<std::pair<hearsay::gossip::problem_kind, std::string>, sighting> open_;  // by kind and name
  std::jthread thread_;  // last, since it uses everything above
};

}  // namespace program
