// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <map>
#include <utility>

#include "transport/spaces/heartbeat.hpp"

namespace hearsay::spaces {

/// Keeps a client from filling a slow link with repetitions. An engine asks again after half a second at the
/// latest, and each question has its own answer. But a connection keeps its order: if an answer comes at all,
/// it comes before the pulse for a later probe.
///
/// > A frame is dropped only while a probe is due or on its way, and its pulse lets the next one pass.
class repeat_filter {
 public:
  using instant = gossip::instant;

  /// Returns true if a frame like this one, or its answer, is probably still on its way.
  bool drops(const wire::frame& frame, heartbeat& beat, instant now) {
    using gossip::kind;
    const auto is = static_cast<kind>(frame.kind);
    const bool is_large = is == kind::fetch || is == kind::chunk || is == kind::vector;  // it or its answer
    if (!is_large && is != kind::digest && is != kind::inquiry) return false;
    // A client that copies objects sends two vectors with different wishes, which come first.
    sent& last = last_[{is, is == kind::vector ? frame.body.front() : std::byte{0}}];
    const std::uint32_t number = number_in(frame);
    const bool repeats = last.number == number && beat.is_congested(now) && !beat.has_passed(last.at);
    if (repeats || is_large) beat.probe_behind(now);
    if (!repeats) last = {number, now};
    return repeats;
  }

 private:
  struct sent {
    std::uint32_t number = 0;
    instant at = instant::min();
  };

  // The number of the question, which a chunk has behind its checksum.
  static std::uint32_t number_in(const wire::frame& frame) {
    using gossip::kind;
    const auto is = static_cast<kind>(frame.kind);
    if (is == kind::chunk)
      return wire::decode<std::pair<std::uint32_t, std::uint32_t>>(frame.body, {}, wire::rest::ignored)
          .second;
    return is == kind::fetch || is == kind::inquiry
               ? wire::decode<std::uint32_t>(frame.body, {}, wire::rest::ignored)
               : 0;
  }

  std::map<std::pair<gossip::kind, std::byte>, sent> last_;
};

}  // namespace hearsay::spaces
