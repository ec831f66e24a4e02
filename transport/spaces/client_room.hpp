// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <optional>

#include <hearsay/gossip/engine.hpp>

namespace hearsay::spaces {

/// Watches the size of a client whose updates have not fitted into its space.
///
/// > The client asks the server to copy its objects only while they fit. It would otherwise use up the
/// > overdraft, which its removals need.
class client_room {
 public:
  using instant = gossip::instant;

  explicit client_room(gossip::engine& engine) : engine_(engine) {}

  /// Notes a refusal of the server.
  void on_no_room(std::uint64_t allowed);
  /// Measures the objects. Returns true if `asks` has changed.
  bool look(instant now);
  /// When `look` must be called next.
  instant next() const;

  /// True if the server should copy the objects.
  bool asks() const { return asks_; }
  /// The size that the space may have.
  std::uint64_t allowed() const { return allowed_; }

 private:
  gossip::engine& engine_;
  std::uint64_t allowed_ = 0;
  std::uint64_t size_ = UINT64_MAX, growth_ = 0, vector_ = 0;  // of the engine at the last look
  std::uint64_t spare_ = 0;                                    // by how much the objects could grow then
  instant looked_at_{0};
  bool asks_ = false;
};

}  // namespace hearsay::spaces
