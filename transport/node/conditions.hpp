// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>

#include "transport/node/condition.hpp"
#include "transport/node/file_waits.hpp"

/// The conditions that a node can wait for. folder/ has those for a shared folder.
namespace hearsay::transport {

/// The updates are on the node's disk; see `node::sync()`. Without a disk, they are in batches.
class on_disk final : public condition {
 public:
  on_disk(database* disk, mailbox& mail) : disk_(disk), mail_(mail) {}

  progress look(gossip::engine& engine, instant now, bool stopped) override;
  /// The first step of a look: puts the updates into batches. Returns the number of the write that has the
  /// last of them, or nothing while one of them is still running. Try again after `update_pause` then.
  std::optional<std::uint64_t> flush(gossip::engine& engine, instant now);
  static constexpr gossip::duration update_pause = std::chrono::milliseconds(1);

 private:
  database* const disk_;
  mailbox& mail_;
  std::optional<std::uint64_t> touches_, last_write_;
};

/// Enough members have the updates; see `node::sync(copies, timeout)`.
class enough_copies final : public condition {
 public:
  enough_copies(runner& here, std::size_t copies, sync_scope scope);

  progress look(gossip::engine& engine, instant now, bool stopped) override;

 private:
  const std::size_t copies_;
  file_service* const service_;  // null if files do not count
  on_disk own_copy_;
  uplink& link_;
  instant began_{0};
  std::shared_ptr<const gossip::copy_count> count_;
  std::optional<file_census> files_;
};

/// The node has the data of its first peer; see `node::catch_up`.
class caught_up final : public condition {
 public:
  explicit caught_up(gossip::duration quiet)
      : condition({static_cast<std::uint64_t>(quiet.count())}), quiet_(quiet) {}

  progress look(gossip::engine& engine, instant now, bool stopped) override;

 private:
  const gossip::duration quiet_;
  std::optional<std::uint64_t> received_;
  instant quiet_until_{0};
};

/// A number that rises while data arrives.
std::uint64_t received_by(const gossip::engine& engine);

}  // namespace hearsay::transport
