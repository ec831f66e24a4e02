// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <unordered_map>
#include <utility>

#include <hearsay/crdt/counter_map.hpp>
#include <hearsay/node.hpp>

/// Allows a number of requests of each user in each window of time. The windows of all processes begin at the
/// same times. Any thread may call.
///
/// What a process allows reaches the others after some milliseconds. So each one assumes that the others have
/// just allowed as many requests of a user as itself. Then all of them together keep the limit, however fast
/// the requests come.
class limiter {
 public:
  limiter(hearsay::node& node, std::size_t processes, std::int64_t limit, std::chrono::milliseconds window)
      : requests_(node.open<requests>("requests")),
        others_(static_cast<std::int64_t>(processes) - 1),
        limit_(limit),
        window_(static_cast<std::uint64_t>(window.count())) {}

  bool allow(const std::string& user) {
    bool allowed = false;
    requests_.update([&](requests& all, hearsay::replica& me) {
      const std::uint64_t now = me.time().wall();
      const std::int64_t unheard = others_ * recent(now, user);
      allowed = all.value(user) + unheard < limit_;
      if (!allowed) return;
      // The counter ends with the window, and nobody has to reset it.
      all.increment(me, user, 1, hearsay::deadline::from_milliseconds((now / window_ + 1) * window_));
      ++now_[user];
    });
    return allowed;
  }

 private:
  using requests = hearsay::counter_map<std::string>;
  using counts = std::unordered_map<std::string, std::int64_t>;
  static constexpr std::uint64_t news = 50;  // ms, longer than an update takes

  // How many requests of a user this process has allowed in the last 50 to 100 ms.
  std::int64_t recent(std::uint64_t now, const std::string& user) {
    if (now / news != time_) {
      before_ = now / news == time_ + 1 ? std::move(now_) : counts();
      now_ = {};
      time_ = now / news;
    }
    const auto in = [&](const counts& some) {
      const auto found = some.find(user);
      return found == some.end() ? 0 : found->second;
    };
    return in(now_) + in(before_);
  }

  hearsay::shared<requests> requests_;
  std::int64_t others_, limit_;
  std::uint64_t window_;
  std::uint64_t time_ = 0;  // in steps of `news`; changed in updates only, as the next two
  counts now_, before_;
};
