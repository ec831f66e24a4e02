// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <string>
#include <vector>

#include <hearsay/crdt.hpp>
#include <hearsay/sim.hpp>

namespace away {

using namespace hearsay;
using namespace std::chrono_literals;
using gossip::event_kind;
using prices = lww_map<std::string, int>;
using sales = counter_map<std::string>;

/// Nodes with disks and one object of type `T`. They have no log by default, as if it had moved on.
template <class T>
struct nodes : sim::cluster {
  explicit nodes(std::size_t count, gossip::options chosen = {.log_bytes = 0})
      : cluster(1), options(std::move(chosen)) {
    use_disks(1ms);
    if (options.seeds.empty()) {
      for (std::size_t i = 0; i < count; ++i) options.seeds.push_back(name(i));
    }
    for (std::size_t i = 0; i < count; ++i) add(options), open(i);
    run_for(2s);
  }

  auto open(std::size_t i) { return (*this)[i].template open<T>("it", now()); }
  void change(std::size_t i, auto how) {
    (*this)[i].update(open(i), how, now());
    run_for(3s);
  }
  T state(std::size_t i) {
    return open(i)->read([](const T& all) { return all; });
  }
  /// What all running nodes show, if that is the same.
  std::string shown() {
    std::vector<std::string> all;
    for (std::size_t i = 0; i < size(); ++i) {
      if (alive(i)) all.push_back(fmt::format("{}", state(i)));
    }
    all.erase(std::unique(all.begin(), all.end()), all.end());
    return fmt::format("{}", fmt::join(all, " or "));
  }
  /// Lets a long time pass, after which the running nodes remove what is due.
  void wait(gossip::duration span) { sleep_for(span), run_for(3min); }
  /// Starts the next process of a node.
  void start(std::size_t i) { restart_with_data(i, options), open(i), run_for(3s); }
  /// Stops a node in good order.
  void stop(std::size_t i) { (*this)[i].retire(now()), run_for(3s), crash(i); }
  /// The number of events of one kind since the last call.
  std::size_t events(std::size_t i, event_kind kind) {
    return static_cast<std::size_t>(std::ranges::count((*this)[i].take_events(), kind, &gossip::event::kind));
  }

  gossip::options options;
};

inline auto put(const std::string& key, int value = 1) {
  return [=](prices& map, replica& me) { map.put(me, key, value); };
}
inline auto count(const std::string& key, int amount) {
  return [=](sales& map, replica& me) { map.increment(me, key, amount); };
}
inline auto erase(const std::string& key) {
  return [=](auto& map, replica& me) { map.erase(me, key); };
}

}  // namespace away
