// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

#include "imports.hpp"
#include "record_log.hpp"
#include "transport/spaces/client_time.hpp"

namespace hearsay::js {

/// Estimates the time of the server, in milliseconds, from two clocks that can both be behind it: the wall
/// clock without its known lead, and the last time of the server plus `performance.now()`, which stops during
/// sleep.
///
/// It adds no known lag to the wall clock. Once somebody has corrected that clock, writes would then have
/// stamps in the future, and others would hold them back.
class server_clock {
 public:
  explicit server_clock(record_log::notes& noted) : noted_(noted) {
    if (noted.server_time != 0) began_ = noted.server_time - steady();
  }

  std::uint64_t now() const {
    return static_cast<std::uint64_t>(std::max(wall() - noted_.clock_lead, at_least()));
  }

  /// Takes the time in a message of the server.
  void set(std::int64_t server) {
    constexpr auto tolerance =
        static_cast<std::int64_t>(wall_clock::tolerance);  // for the way of the message
    const std::int64_t lead = wall() - server;
    if (std::abs(lead - noted_.clock_lead) > tolerance) noted_.clock_lead = lead > tolerance ? lead : 0;
    began_ = server - steady();
  }
  /// Takes a later time of the server only if the device agrees with it: somebody has corrected the server.
  void on_pulse(std::uint64_t time) {
    const auto server = static_cast<std::int64_t>(std::min(time, std::uint64_t{1} << 48));
    if (spaces::shows_corrected_server(server - static_cast<std::int64_t>(now()), server - wall()))
      set(server);
  }
  /// Takes what another copy on this device knows, unless this one knows the time of the server.
  void learn(const server_clock& other) {
    if (!began_) began_ = other.began_, noted_.clock_lead = other.noted_.clock_lead;
  }
  /// Has to precede each entry of the log.
  void note() { noted_.server_time = at_least(); }

 private:
  static std::int64_t wall() { return static_cast<std::int64_t>(wall_ms()); }
  static std::int64_t steady() { return static_cast<std::int64_t>(steady_ms()); }
  std::int64_t at_least() const { return began_ ? *began_ + steady() : 0; }

  record_log::notes& noted_;
  std::optional<std::int64_t>
      began_;  // the time of the server when the steady clock was 0, or an earlier one
};

}  // namespace hearsay::js
