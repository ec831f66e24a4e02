// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>

namespace hearsay::spaces {

/// Estimates the time of the backend's clock from its tokens. A revocation has to use that clock. Times are
/// in milliseconds.
///
/// > That the tokens of a single user are ahead of the server counts only for that user, unless it is an
/// > administrator, who could revoke anyone.
class backend_clock {
 public:
  static constexpr std::uint64_t most_lead = 60'000;

  void on_token(const std::string& user, bool is_admin, std::uint64_t issued, std::uint64_t now) {
    passed_ = std::max(passed_, std::min(issued, now));
    if (issued <= now) return;
    if (first_.at(now) < second_.at(now)) std::swap(first_, second_);
    sample& of_users = user == first_.user ? first_ : second_;
    sample& known = is_admin ? admin_ : of_users;
    if (issued - now >= known.at(now)) known = {user, std::min(issued - now, most_lead), now + memory};
  }

  /// By how much the backend is ahead of the server, according to the tokens of the last hour.
  std::uint64_t lead_for(const std::string& user, std::uint64_t now) const {
    std::uint64_t lead = std::min(first_.at(now), second_.at(now));
    if (user == first_.user) lead = first_.at(now);
    if (user == second_.user) lead = second_.at(now);
    return std::max(lead, admin_.at(now));
  }

  /// A time that no token of this user is known to be after, even if the server's clock has been set back.
  std::uint64_t latest_for(const std::string& user, std::uint64_t now) const {
    return std::max(now, passed_) + lead_for(user, now);
  }

 private:
  static constexpr std::uint64_t memory = 3'600'000;

  struct sample {
    std::string user{};
    std::uint64_t lead = 0, until = 0;

    std::uint64_t at(std::uint64_t now) const { return now < until ? lead : 0; }
  };

  sample first_, second_;  // of the two users with the largest leads
  sample admin_;
  std::uint64_t passed_ = 0;  // the latest time that both clocks have reached
};

}  // namespace hearsay::spaces
