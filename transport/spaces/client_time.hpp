// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <cstdlib>

#include <hearsay/crdt/clock.hpp>

#include "transport/spaces/message.hpp"

namespace hearsay::spaces {

/// Whether a client should take the time in a pulse, which is so many milliseconds ahead of the client's
/// time, and of the clock of its device. A smaller difference from the client may be the time for which the
/// pulse was on its way.
inline bool shows_corrected_server(std::int64_t over_client, std::int64_t over_device) {
  return std::abs(over_client) > 120'000 && std::abs(over_device) <= 60'000;
}

/// Sets the clock of a client to that of its server.
///
/// > The clock moves only if the backend, as the maker of the token, sides with the server, or if that
/// > clock has jumped. A wrong server would otherwise end the entries with a TTL on all its clients.
class client_time {
 public:
  using instant = gossip::instant;

  /// Notes that the client sends a token.
  void on_join(const clock& own);
  /// Takes the answer. Returns by how many milliseconds it has moved the clock.
  std::int64_t on_joined(clock& own, const joined& body, instant now);
  /// The same for the answer to a probe. A client that has followed a wrong server goes back to the
  /// clock of its device once that server agrees with it.
  std::int64_t on_pulse(clock& own, const pulse& body, instant now);
  /// Returns true once if the clock has jumped since that answer, so that the client needs another one.
  bool take_jump(const clock& own, instant now);

 private:
  static constexpr std::int64_t none = INT64_MAX;

  std::int64_t asked_at_ = none;       // by the wall clock, for the oldest token without an answer
  std::int64_t offset_ = none;         // the wall clock minus the steady one, after the last answer
  std::int64_t agreed_offset_ = none;  // the same, when the client has last had the time of its server
};

}  // namespace hearsay::spaces
