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
/// > The tokens of a single user count only for that user, except for the lead of an `admin` token.
class backend_clock {
 public:
  static constexpr std::uint64_t most_lead = 60'000;

  void on_token(const std::string& user, bool is_admin, std::uint64_t issued, std::uint64_t now) {
    dated& slot = user == newest_.user ? newest_ : second_newest_;
    if (issued > slot.issued) slot = {user, issued};
    if (newest_.issued < second_newest_.issued) std::swap(newest_, second_newest_);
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

  /// The time of the backend, but at least the date of each token that this user has shown. The server's
  /// clock may have been set back since.
  std::uint64_t latest_for(const std::string& user, std::uint64_t now) const {
    return std::max(now + lead_for(user, now), (user == newest_.user ? newest_ : second_newest_).issued);
  }

 private:
  static constexpr std::uint64_t memory = 3'600'000;

  struct sample {
    std::string user{};
    std::uint64_t lead = 0, until = 0;

    std::uint64_t at(std::uint64_t now) const { return now < until ? lead : 0; }
  };

  struct dated {
    std::string user{};
    std::uint64_t issued = 0;
  };

  sample first_, second_;  // of the two users with the largest leads
  sample admin_;
  dated newest_, second_newest_;  // the newest tokens of two users
};

}  // namespace hearsay::spaces
