// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include <hearsay/gossip/detail/identity.hpp>
#include <hearsay/gossip/detail/ledger/object_table.hpp>

#include "transport/gossip/ledger/erasure.hpp"
#include "transport/gossip/ledger/recorder.hpp"

namespace hearsay::gossip {

/// Decides whether an erasure removes writes that are much newer than it, and then asks the storage to export
/// the object; see `storage_write::rollbacks`. It keeps the `write_times` of all objects.
///
/// A batch has no time, so the time of its arrival stands in. But a node that was away gets old writes just
/// before their erasure. So recent arrivals do not count if the erasure has seen them all, or if the node has
/// not caught up since its start.
///
/// > The storage gets the time of a write no later than the write, and the request before the erasure.
class late_erasures {
 public:
  struct needs {
    const gossip::options& options;
    const gossip::identity& identity;
    object_table& objects;
    std::optional<gossip::recorder>& recorder;
  };

  explicit late_erasures(const needs& with) : with_(with) {}

  /// Notes a write of this node.
  void on_own_write(const object_key& key);
  /// Notes a write that a peer has sent. `batch` is (0, 0) for a copy.
  void on_peer_write(const object_key& key, dot batch, instant now);
  /// Notes that this node has caught up.
  void on_caught_up();
  /// Call it before a peer's erasure ends an object. `loses_own` is true if it has added to the `discards`.
  /// An erasure that `undoes_restore` without knowing of it may be the later one only by a wrong clock.
  void before_erasure(const object_table::row& ended, const erasure& cause, bool loses_own,
                      bool undoes_restore);

 private:
  struct arrivals {
    std::uint64_t until = 0;  // of the object before them
    causal_context batches{};
  };

  object_table::row* watched(const object_key& key) const;
  std::uint64_t extended(std::uint64_t until) const;
  void set(object_table::row& of, const write_times& times) const;

  const needs with_;
  const std::uint64_t started_ = with_.identity.wall();
  bool caught_up_ = false;
  std::map<object_key, arrivals> recent_;
  instant forget_recent_at_ = instant::min();
};

}  // namespace hearsay::gossip
