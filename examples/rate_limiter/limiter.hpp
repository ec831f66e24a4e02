// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <stdexcept>
#include <string>

#include <hearsay/crdt/counter_map.hpp>
#include <hearsay/node.hpp>

/// Allows a number of requests of each user in each window of time. The windows of all processes begin at the
/// same times. Any thread may call.
///
/// Each process has an equal share of the limit, and spends only that. So together they never exceed the
/// limit, however fast the requests come and whatever the network does. When a process has spent its share,
/// each of the others gives it half of what they have left.
///
/// **What this costs a burst.** A burst at one process gets only that process's share at once, and is then
/// refused for a round trip of gossip, although the limit is not reached. Requests that keep coming get
/// nearly all of the limit: up to one request for each process stays unused, and so does the remainder of
/// `limit / processes`. The share of a process that is down or cut off stays unused, too.
///
/// A process is known by its endpoint. After a restart, it has to `catch_up` before it decides, and then
/// spends again only what it had allowed in the last milliseconds before a crash.
class limiter {
 public:
  /// `processes` is the most that ever run in one window.
  limiter(hearsay::node& node, std::size_t processes, std::int64_t limit, std::chrono::milliseconds window)
      : spent_(node.open<accounts>("requests")),
        own_(node.endpoint()),
        share_(limit / static_cast<std::int64_t>(processes)),
        window_(static_cast<std::uint64_t>(window.count())) {
    if (share_ < 1) throw std::invalid_argument("the limit must be at least the number of processes");
    giving_ = spent_.watch([this](const auto& news) {
      for (const auto& each : news.entries) {
        if (each.key.process != own_ && each.value >= share_) give(each.key);
      }
    });
  }

  bool allow(const std::string& user) {
    return spent_.update([&](accounts& all, hearsay::replica& me) {
      const account mine{user, me.time().wall() / window_, own_};
      if (all.value(mine) >= share_) return false;
      all.increment(me, mine, 1, end_of(mine));
      return true;
    });
  }

 private:
  struct account {
    std::string user;
    std::uint64_t window;
    std::string process;
  };
  // What each process has allowed or given away, less what it has received. Only the process itself adds to
  // that.
  using accounts = hearsay::counter_map<account>;

  // The counter ends after its window, and nobody has to reset it.
  hearsay::deadline end_of(const account& which) const {
    return hearsay::deadline::from_milliseconds((which.window + 1) * window_ + 1000);
  }

  void give(const account& to) {
    spent_.update([&](accounts& all, hearsay::replica& me) {
      const account mine{to.user, to.window, own_};
      const std::int64_t half = (share_ - all.value(mine)) / 2;
      if (half <= 0 || all.value(to) < share_ || to.window != me.time().wall() / window_) return;
      all.increment(me, mine, half, end_of(mine));
      all.decrement(me, to, half, end_of(to));
    });
  }

  hearsay::shared<accounts> spent_;
  std::string own_;
  std::int64_t share_;
  std::uint64_t window_;
  hearsay::subscription giving_;
};
