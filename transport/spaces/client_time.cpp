// SPDX-License-Identifier: BSL-1.0
#include "transport/spaces/client_time.hpp"

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <utility>

namespace hearsay::spaces {
namespace {

constexpr auto tolerance = static_cast<std::int64_t>(wall_clock::tolerance);
constexpr std::int64_t fresh_ms = 60'000;                 // a token of this age shows the time of the backend
constexpr std::uint64_t latest = std::uint64_t{1} << 47;  // half the range of a `timestamp`

std::int64_t signed_time(std::uint64_t ms) { return static_cast<std::int64_t>(std::min(ms, latest)); }

std::int64_t offset_of(const clock& own, gossip::instant now) {
  return signed_time(own.wall()) - now / std::chrono::milliseconds(1);
}

// `lag` is by how much the client is behind the server.
bool backend_sides_with_server(const joined& body, std::int64_t lag) {
  if (-lag > signed_time(body.valid_ms)) return true;  // by the client's clock, the token has expired
  if (body.issued == 0) return false;
  const std::int64_t age = signed_time(body.time) - signed_time(body.issued);
  // By the client's clock, the token is yet to be made. The backend may agree with the client roughly,
  // though.
  if (lag - age > std::min(std::abs(age), fresh_ms)) return true;
  return std::abs(age) <= fresh_ms && std::abs(age) < std::abs(age - lag);
}

}  // namespace

void client_time::on_join(const clock& own) { asked_at_ = std::min(asked_at_, signed_time(own.wall())); }

std::int64_t client_time::on_joined(clock& own, const joined& body, instant now) {
  const std::int64_t wall = signed_time(own.wall()), server = signed_time(body.time);
  const std::int64_t asked_at = std::exchange(asked_at_, none);
  // The server has read its clock at some time between the question and now. So neither a slow link nor a
  // device that has slept meanwhile looks like a wrong clock.
  std::int64_t lag = server - std::clamp(server, std::min(asked_at, wall), wall);
  const bool device_agrees = std::abs(own.correction() + lag - own.ignored_jump()) <= tolerance;
  // The two have agreed before, and the steady clock shows that only the client's has jumped since. A token
  // can be too old to decide this. A new one may show that the jump was a correction.
  const bool has_jumped = agreed_offset_ != none &&
                          std::abs(offset_of(own, now) + lag - agreed_offset_) <= 2 * tolerance &&
                          std::abs(wall - signed_time(body.issued)) > fresh_ms;
  const bool is_answer = asked_at != none && body.time != 0 && body.time < latest;
  const bool agrees = std::abs(lag) <= tolerance;
  if (!is_answer || agrees || !(device_agrees || has_jumped || backend_sides_with_server(body, lag))) lag = 0;
  if (lag != 0) own.correct(lag);
  offset_ = offset_of(own, now);
  if (is_answer && (agrees || lag != 0)) agreed_offset_ = offset_;
  return lag;
}

std::int64_t client_time::on_pulse(clock& own, const pulse& body, instant now) {
  const std::int64_t lag = signed_time(body.time) - signed_time(own.wall());
  // A jump of the device that is still ignored does not count: the server may share that clock.
  if (body.time == 0 || !shows_corrected_server(lag, lag + own.correction())) return 0;
  own.correct(lag);
  offset_ = offset_of(own, now);
  return lag;
}

bool client_time::take_jump(const clock& own, instant now) {
  if (offset_ == none || std::abs(offset_of(own, now) - offset_) <= 2 * tolerance) return false;
  offset_ = none;
  return true;
}

}  // namespace hearsay::spaces
