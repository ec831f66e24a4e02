// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <chrono>
#include <list>
#include <optional>
#include <utility>

#include "transport/spaces/message.hpp"

namespace hearsay::spaces {

/// Decides when a client probes its server. A machine that loses its power closes no connection, a router
/// forgets one without a word, and a browser hides the pings of the server.
///
/// > The wait for an answer begins when the probe leaves. So a page whose timers were slow blames no server.
class heartbeat {
 public:
  using instant = gossip::instant;
  using duration = gossip::duration;

  /// Shorter than the silence after which a server sends a ping, so that a probe replaces that ping.
  static constexpr duration idle_pause = std::chrono::seconds(24);
  /// While the client writes, or waits for a confirmation.
  static constexpr duration busy_pause = std::chrono::seconds(1);
  /// While the server cannot save.
  static constexpr duration failing_pause = std::chrono::seconds(5);
  /// Version 0.4 ignores a `probe`. But it refuses a channel without a space at once, and counts nothing.
  static constexpr std::uint32_t refused_channel = UINT32_MAX;

  /// Notes that the server has accepted a token. That does not say whether it saves.
  void on_joined(const joined& body, instant now) {
    knows_probes_ = body.release >= 5'000;
    probe_by(now + idle_pause);
  }
  /// Notes how long the first token took, when the link had nothing else to carry.
  void on_first_trip(duration time) { shortest_trip_ = time; }
  /// Any message is a sign of life. On a slow link, it can be far ahead of the answer.
  void on_message() { asked_at_ = instant::max(); }
  /// Returns true if the answer has come within `busy_pause`.
  bool on_pulse(const pulse& body, instant now) {
    saves_ = body.saves;
    if (!saves_) probe_by(now + failing_pause);
    if (unanswered_.empty()) return false;
    passed_ = unanswered_.front();
    unanswered_.pop_front();
    trip_ = now - passed_;
    shortest_trip_ = std::min(shortest_trip_, trip_);
    return trip_ < busy_pause;
  }

  /// Notes an inquiry. The server has to answer that, too, but does so even if it cannot save.
  void on_inquiry(instant now) {
    asked_at_ = std::min(asked_at_, now);
    probe_by(now + busy_pause);
  }
  /// Brings the next probe forward.
  void probe_by(instant time) { next_ = std::min(next_, time); }
  /// Lets a probe follow what the client sends now, unless one is on its way.
  void probe_behind(instant now) {
    if (unanswered_.empty()) probe_by(now + queue_time / 3);
  }
  /// Returns the message to send, if one is due.
  std::optional<message> poll(instant now) {
    if (now < next_) return std::nullopt;
    next_ = now + idle_pause;
    asked_at_ = std::min(asked_at_, now);
    if (unanswered_.size() == most_unanswered) return std::nullopt;
    unanswered_.push_back(now);
    return knows_probes_ ? message(probe()) : message(join{refused_channel});
  }
  /// When `poll` must be called next.
  instant next() const { return next_; }

  /// When the oldest question was sent since the last message of the server. `instant::max()` without one.
  instant asked_at() const { return asked_at_; }
  /// True if the current probe, or the last one, has waited behind other messages.
  bool is_congested(instant now) const {
    const duration waited = unanswered_.empty() ? duration{0} : now - unanswered_.front();
    return std::max(waited, trip_) - queue_time > shortest_trip_;
  }
  /// True if the server has read what the client has sent at this time.
  bool has_passed(instant sent) const { return sent < passed_; }
  /// False if the server has said that it cannot save updates.
  bool saves() const { return saves_; }

 private:
  static constexpr duration queue_time = std::chrono::milliseconds(150);
  static constexpr std::size_t most_unanswered = 16;

  instant next_ = instant::max(), asked_at_ = instant::max();
  std::list<instant> unanswered_;  // when these probes were sent
  instant passed_{0};              // the same for the last one that was answered
  duration trip_{0}, shortest_trip_ = duration::max();
  bool knows_probes_ = false, saves_ = true;
};

}  // namespace hearsay::spaces
