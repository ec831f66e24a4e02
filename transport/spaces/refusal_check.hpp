// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include <hearsay/gossip/options.hpp>

namespace hearsay::spaces {

/// Finds out whether a refusal still holds for a wait that has begun later; see `client::refuses`. A new
/// token may allow more, and the server may have taken the updates of that wait before it refused others.
///
/// > A check counts only tokens that were requested after its start, and only the confirmations after these.
class refusal_check {
 public:
  using instant = gossip::instant;

  explicit refusal_check(instant now) : began_(now) {}

  instant began() const { return began_; }

  /// Notes that the client requests a token.
  void on_request() { has_new_token_ = true; }
  /// Notes that the server has answered that token, or that the client keeps the old one for lack of another.
  /// `confirmations` counts those that the engine has got. Returns false for an earlier token.
  bool on_terms(std::uint64_t confirmations) {
    if (has_new_token_ && !confirmations_) confirmations_ = confirmations;
    return has_new_token_;
  }
  /// Notes that a server has refused the token.
  void on_refused_token() { refused_tokens_ += has_new_token_ ? 1 : 0; }
  /// Notes that a connection has ended for any other reason.
  void on_failure() { refused_tokens_ = 0; }

  /// True if a wait has had the time to succeed. The first confirmation may answer an older inquiry, and the
  /// third one shows that the wait has seen the second.
  bool has_answers(std::uint64_t confirmations) const {
    return confirmations_ && confirmations >= *confirmations_ + 3;
  }
  /// True if each server has refused a new token, and one has done so twice.
  bool is_locked_out(std::size_t servers) const { return refused_tokens_ > servers; }

 private:
  instant began_;
  bool has_new_token_ = false;
  std::optional<std::uint64_t> confirmations_;
  std::size_t refused_tokens_ = 0;
};

}  // namespace hearsay::spaces
