// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>

namespace hearsay::spaces {

/// Estimates by how many milliseconds the clock of the backend is ahead of the server's, from the tokens of
/// the last hour. A revocation has to use that clock.
///
/// > The tokens of a single user count only for that user.
class backend_clock {
 public:
  static constexpr std::uint64_t most_lead = 60'000;

  void on_token(const std::string& user, std::uint64_t issued, std::uint64_t now) {
    if (issued <= now) return;
    if (first_.at(now) < second_.at(now)) std::swap(first_, second_);
    sample& known = user == first_.user ? first_ : second_;
    if (issued - now >= known.at(now)) known = {user, std::min(issued - now, most_lead), now + memory};
  }

  std::uint64_t lead_for(const std::string& user, std::uint64_t now) const {
    if (user == first_.user) return first_.at(now);
    return user == second_.user ? second_.at(now) : std::min(first_.at(now), second_.at(now));
  }

 private:
  static constexpr std::uint64_t memory = 3'600'000;

  struct sample {
    std::string user{};
    std::uint64_t lead = 0, until = 0;

    std::uint64_t at(std::uint64_t now) const { return now < until ? lead : 0; }
  };

  sample first_, second_;  // of the two users with the largest leads
};

}  // namespace hearsay::spaces
