// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <optional>

#include <hearsay/crdt/clock.hpp>

#include "transport/spaces/clock_reading.hpp"
#include "transport/spaces/message.hpp"

namespace hearsay::spaces {

/// Sets the clock of a client to that of its server.
///
/// > The clock moves only if the backend, as the maker of the token, sides with the server. A wrong server
/// > would otherwise end the entries with a TTL on all its clients.
class client_time {
 public:
  using instant = gossip::instant;

  /// Notes that the client sends a token.
  void on_join(const clock& own);
  /// True if the token is new by the clock of the client, and the server's is far from both.
  static bool outvotes_server(const clock& own, const joined& body);
  /// Takes the answer. Returns by how many milliseconds it has moved the clock.
  std::int64_t on_joined(clock& own, const joined& body, instant asked, instant now);
  /// Takes the answer to a probe.
  void on_pulse(const pulse& body, instant asked, instant now);
  /// Returns true once if the clock of the client or that of the server has jumped since `on_joined`, so that
  /// the client needs another token.
  bool take_jump(const clock& own, instant now);

 private:
  static constexpr std::int64_t none = INT64_MAX;

  std::int64_t asked_at_ = none;         // by the wall clock, for the oldest token without an answer
  std::int64_t offset_ = none;           // the wall clock minus the steady one, after the last answer
  std::optional<clock_reading> server_;  // in that answer
  bool server_jumped_ = false;
};

}  // namespace hearsay::spaces
