// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <atomic>
#include <cstdint>
#include <list>
#include <utility>

#include <hearsay/crdt/replica.hpp>
#include <hearsay/gossip/role.hpp>

namespace hearsay::gossip {

/// Owns the replicas under which a node writes. Any thread may read them.
///
/// > A replica lives as long as the engine, because a running update may still use an earlier one.
class identity {
 public:
  explicit identity(replica first) { replace(std::move(first)); }

  /// The replica of this node. Its id is the origin of the node's batches.
  replica& self() const { return *self_.load(); }
  /// The replica for the program's updates. It is `self()` until `write_as` or `replace_writer`.
  replica& writer() const { return *writer_.load(); }
  /// The id of `self()`.
  replica_id id() const { return self().id(); }
  /// Its clock.
  clock& time() const { return self().time(); }
  /// Its wall clock, in milliseconds since the Unix epoch.
  std::uint64_t wall() const { return time().wall(); }

  /// Continues as another replica.
  void replace(replica fresh) { self_ = writer_ = &replicas_.emplace_back(std::move(fresh)); }
  /// Gives the program's updates another `replica::author`.
  void write_as(replica_id author) { writer_ = &replicas_.emplace_back(self(), author); }
  /// Gives only the program's updates another id.
  void replace_writer(replica_id next) { writer_ = &replicas_.emplace_back(next, time().successor()); }

  /// Notes that the current id is that of an earlier process.
  void set_continued() { continued_ = id(); }
  /// True while the node has this id.
  bool is_continued() const { return continued_ == id(); }
  /// True if the node has begun with such an id.
  bool has_continued() const { return continued_ != replica_id{}; }

  /// Why this node may not write. Any thread may read it.
  write_ban ban() const { return ban_; }
  /// Changes that.
  void set_ban(write_ban cause) { ban_ = cause; }
  /// True while this node makes no batches.
  bool reads_only() const { return ban_ != write_ban::none; }

 private:
  std::atomic<write_ban> ban_ = write_ban::none;
  std::list<replica> replicas_;
  std::atomic<replica*> self_, writer_;
  replica_id continued_{};
};

}  // namespace hearsay::gossip
