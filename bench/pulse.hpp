// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <mutex>
#include <stop_token>
#include <string>
#include <thread>
#include <vector>

#include <hearsay/crdt/g_counter.hpp>
#include <hearsay/node.hpp>

namespace bench {

/// Times in milliseconds.
struct times {
  std::vector<double> all{};

  /// The time that a share of all stays below.
  double quantile(double share) {
    if (all.empty()) return 0;
    std::ranges::sort(all);
    return all[std::min(all.size() - 1, static_cast<std::size_t>(share * static_cast<double>(all.size())))];
  }
  double most() { return quantile(1); }
};

/// Updates a counter on one node every 10 ms, and measures how long each update needs to reach the other
/// node.
class pulse {
  using stopwatch = std::chrono::steady_clock;
  using counter = hearsay::g_counter;

 public:
  pulse(hearsay::node& from, hearsay::node& to, const std::string& name = "pulse")
      : to_(to.open<counter>(name)),
        subscription_(to_.on_change([this](const counter&) { arrived(); })),
        beat_([this, here = from.open<counter>(name)](const std::stop_token& stop) mutable {
          while (!stop.stop_requested()) {
            {
              const std::lock_guard lock(mutex_);
              sent_.push_back(stopwatch::now());
            }
            here.update([](auto& count, auto& me) { count.increment(me); });
            std::this_thread::sleep_for(std::chrono::milliseconds(10));
          }
        }) {}

  /// Stops, and waits up to a minute for the last update to arrive. An update that has not arrived counts as
  /// a minute.
  times end() {
    beat_.request_stop();
    beat_.join();
    const auto end = stopwatch::now() + std::chrono::minutes(1);
    while (to_.value() < sent_.size() && stopwatch::now() < end)
      std::this_thread::sleep_for(std::chrono::milliseconds(1));
    arrived();
    found_.all.resize(sent_.size(), 60'000);
    return found_;
  }

 private:
  void arrived() {
    const std::uint64_t count = to_.value();
    const std::lock_guard lock(mutex_);
    while (found_.all.size() < count) {
      const std::chrono::duration<double, std::milli> took = stopwatch::now() - sent_[found_.all.size()];
      found_.all.push_back(took.count());
    }
  }

  std::mutex mutex_;
  std::vector<stopwatch::time_point> sent_;
  times found_;
  hearsay::shared<counter> to_;
  hearsay::subscription subscription_;
  std::jthread beat_;
};

}  // namespace bench
