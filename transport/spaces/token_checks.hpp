// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "transport/spaces/outages.hpp"
#include "transport/spaces/registry.hpp"

namespace hearsay::spaces {

/// Checks tokens on other threads.
class token_checks {
 public:
  struct needs {
    const server_options& options;
    store& disk;
    server::host& host;
    const spaces::registry& registry;
    spaces::outages& outages;
  };
  /// What a check has found.
  struct verdict {
    std::optional<refusal> refused;
    grant allowed;
    bool creates = false;  ///< true if the user may write, and the store lacks the space
  };

  /// Beyond so many checks that wait, the server is busy.
  static constexpr std::size_t most_waiting = 16'384;

  explicit token_checks(const needs& with) : with_(with) {}

  /// Calls `done` later. `space` may be a pattern.
  void check(std::string token, std::string space, std::function<void(verdict, instant)> done);
  /// When a grant ends, on the monotonic clock.
  instant end_of(const grant& allowed, instant now) const;

 private:
  const needs with_;
  std::size_t waiting_ = 0;
};

}  // namespace hearsay::spaces
