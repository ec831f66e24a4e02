// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "transport/spaces/registry.hpp"

namespace hearsay::spaces {

/// Takes the place of the registry for a partner that shares only the spaces with a prefix.
///
/// An engine cannot keep a part of an object from a peer. So this partner talks to another engine, which
/// lives in memory for as long as the connection. The partner cannot tell the difference, and may run version
/// 0.4, which has no filter.
///
/// > Only revocations, and the deletions within the prefix, pass between this engine and the registry.
class registry_filter {
 public:
  struct needs {
    const server_options& options;
    post& out;
    spaces::registry& registry;
  };

  registry_filter(const needs& with, link partner, std::string prefix, std::uint64_t seed, instant now);

  /// Takes a frame that the partner has sent for the registry.
  void receive(std::span<const std::byte> frame, instant now);
  /// Takes entries of the registry.
  void pass_on(const registry_entries& some, instant now);
  /// True once the partner and the filter are equal, with the entries that the registry had at first.
  bool has_delivered() const { return delivered_; }
  void tick(instant now);
  instant next() const { return engine_.next_tick(); }

 private:
  void serve(instant now);

  const needs with_;
  const link partner_;
  const std::string prefix_;
  gossip::engine engine_;
  registry_lists lists_;
  replica_id partner_id_{};
  bool caught_up_ = false;  // with the partner
  bool delivered_ = false;
};

}  // namespace hearsay::spaces
