// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <vector>

namespace hearsay::spaces {

/// How far the clock of each server was ahead of a client's, in milliseconds. A client cannot tell a fast
/// server from its own slow clock. So it tries each server once, and then stays with one of the least lead.
class server_leads {
 public:
  /// Right clocks differ by less.
  static constexpr std::uint64_t tolerance = 60'000;

  explicit server_leads(std::size_t servers) : leads_(servers) {}

  void note(std::size_t server, std::uint64_t lead) { leads_.at(server) = lead; }
  /// True if another server may have less of a lead.
  bool has_better_than(std::size_t server) const {
    return leads_.at(server) - std::ranges::min(leads_) > tolerance;
  }
  /// At a server with the client's time, all earlier knowledge ends: it may be old when the client needs it.
  void on_admitted(std::uint64_t lead) {
    if (lead < tolerance / 2) std::ranges::fill(leads_, 0);
  }
  /// The client does not return to this server for its clock.
  void on_failure(std::size_t server) { note(server, std::numeric_limits<std::uint64_t>::max()); }

 private:
  std::vector<std::uint64_t> leads_;  // 0 until the client knows better
};

}  // namespace hearsay::spaces
