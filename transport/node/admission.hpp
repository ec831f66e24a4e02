// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <atomic>
#include <memory>
#include <set>
#include <span>

#include <hearsay/gossip/engine.hpp>
#include <hearsay/node/detail/core.hpp>
#include <hearsay/node/options.hpp>

#include "transport/discovery/seed_sources.hpp"
#include "transport/zmq/security.hpp"

namespace hearsay::transport {

/// Lets the shared list of keys decide which nodes may connect. All functions need the node's thread.
class admission {
 public:
  using instant = gossip::instant;
  using list_object = detail::node_object<key_list>;

  /// Opens the list and adds the one of `options`, which has a `cluster_key`. If the node has a new key, ends
  /// the old one.
  admission(gossip::engine& engine, security& keys, const node_options& options, instant now);
  admission(const admission&) = delete;
  admission& operator=(const admission&) = delete;
  ~admission() { list_->ignore(listener_); }

  const std::shared_ptr<list_object>& list() const { return list_; }
  /// Applies changes of the list, and ends invitations. Returns whether a node is not trusted any more.
  bool update(instant now);
  const seed_sources::rotations& rotated_seeds() const { return rotated_seeds_; }
  /// When an invitation ends.
  instant next() const { return next_; }
  /// Adds the key that an invited node has sent. Returns false if the frame is anything else.
  bool enrol(std::span<const std::byte> frame, const public_key& invited, instant now);

 private:
  gossip::engine& engine_;
  security& keys_;
  const public_key cluster_;
  std::set<public_key> seeds_;    // the keys that are trusted while the list is empty
  std::set<public_key> sources_;  // those of them from which the first copy of the list may still arrive
  seed_sources::rotations rotated_seeds_;
  std::shared_ptr<list_object> list_;
  std::atomic<bool> changed_ = true;
  decltype(list_->on_change({})) listener_;
  instant next_{0};
};

}  // namespace hearsay::transport
