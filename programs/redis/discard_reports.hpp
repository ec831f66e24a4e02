// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <cstdint>
#include <mutex>
#include <unordered_map>
#include <utility>

namespace redis {

/// Knows which connections have not heard of discarded writes yet. The node reports a discard only once, but
/// each connection that is open then may have made these writes. Any thread may call.
class discard_reports {
 public:
  void connected(std::uint64_t client) {
    const std::lock_guard lock(mutex_);
    heard_[client] = latest_;
  }
  void disconnected(std::uint64_t client) {
    const std::lock_guard lock(mutex_);
    heard_.erase(client);
  }
  /// Takes the current `hearsay::detail::discard_mark`. Returns true if it is new to this connection.
  bool report(std::uint64_t client, std::uint64_t mark) {
    const std::lock_guard lock(mutex_);
    latest_ = std::max(latest_, mark);
    const auto found = heard_.find(client);
    return found != heard_.end() && std::exchange(found->second, latest_) != latest_;
  }

 private:
  std::mutex mutex_;
  std::unordered_map<std::uint64_t, std::uint64_t> heard_;
  std::uint64_t latest_ = 0;
};

}  // namespace redis
