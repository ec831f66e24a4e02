// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <string>

#include <hearsay/gossip/status.hpp>

namespace hearsay::gossip {

/// From this lag on, a live member is a problem.
inline constexpr duration long_lag = std::chrono::seconds(30);

/// That problem.
inline diagnosis long_lag_of(const std::string& member, duration lag) {
  const std::string text = "it lacks the updates of " + std::to_string(lag / std::chrono::seconds(1)) + " s";
  return {{problem::subject::member, member, text}, problem_kind::member_behind};
}

}  // namespace hearsay::gossip
