// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include <hearsay/gossip/options.hpp>

namespace hearsay::spaces {

/// How far the clock of each server was ahead of a client's, in milliseconds. A client cannot tell a fast
/// server from its own slow clock. So it tries each server, and then stays with one of the least lead.
class server_leads {
 public:
  using instant = gossip::instant;

  /// Right clocks differ by less.
  static constexpr std::uint64_t tolerance = 60'000;
  /// A client does not move to a server that has just failed. The pause doubles with each move that
  /// fails, since a move interrupts its transfers.
  static constexpr gossip::duration least_pause = std::chrono::seconds(10),
                                    most_pause = std::chrono::hours(1);

  explicit server_leads(std::size_t servers) : all_(servers) {}

  void note(std::size_t server, std::uint64_t lead) { all_.at(server).lead = lead; }
  /// True if another server may have less of a lead, and may work.
  bool has_better_than(std::size_t server, instant now) const {
    const std::uint64_t lead = all_.at(server).lead;
    return std::ranges::any_of(all_, [&](const record& each) {
      return each.avoided_until <= now && each.lead < lead && lead - each.lead > tolerance;
    });
  }
  /// At a server with the client's time, the client forgets all leads: they may be old when it needs them.
  void on_admitted(std::uint64_t lead) {
    if (lead >= tolerance / 2) return;
    for (record& each : all_) each.lead = 0;
  }
  void on_failure(std::size_t server, instant now) {
    record& of = all_.at(server);
    if (now - most_pause > of.avoided_until) of.pause = {};
    of.pause =
        std::clamp(std::exchange(of.follows_move, false) ? 2 * of.pause : of.pause, least_pause, most_pause);
    of.avoided_until = now + of.pause;
  }
  /// Takes a failure back: the client has left this server only for its lead.
  void forgive(std::size_t server) {
    for (record& each : all_) each.follows_move = true;
    all_.at(server) = {.lead = all_.at(server).lead};
  }

 private:
  struct record {
    std::uint64_t lead = 0;  // until the client knows better
    gossip::duration pause{0};
    instant avoided_until = instant::min();
    bool follows_move = false;  // the client has left another server since this one has last failed
  };
  std::vector<record> all_;
};

}  // namespace hearsay::spaces
