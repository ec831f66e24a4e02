// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <optional>

#include "transport/node/conditions.hpp"
#include "transport/node/folder/folder_roll_call.hpp"
#include "transport/node/folder/shared_folder.hpp"

/// The conditions that a process of a shared folder can wait for. `shared_folder` explains their order.
namespace hearsay::transport {

/// The keeper has saved the updates, which makes one copy.
class in_folder final : public condition {
 public:
  using reach = folder_roll_call::reach;

  /// First waits for the data of a seed that was just added, at most for half of the timeout.
  in_folder(shared_folder& folder, reach wanted)
      : condition({static_cast<std::uint64_t>(wanted)}), folder_(folder), call_(wanted) {}

  progress look(gossip::engine& engine, instant now, bool stopped) override;
  void check_failure(const gossip::engine& engine) const override;

 private:
  shared_folder& folder_;
  folder_roll_call call_;
  std::optional<instant> seed_end_;  // of that wait
};

/// `node::sync()`: all processes show the updates. It throws if that takes too long.
class folder_synced final : public condition {
 public:
  explicit folder_synced(shared_folder& folder) : folder_(folder) {}

  progress look(gossip::engine& engine, instant now, bool stopped) override;

 private:
  shared_folder& folder_;
  in_folder shown_{folder_, in_folder::reach::all_processes};
  const instant end_ = steady_now() + shared_folder::patience;
};

/// `node::catch_up`. The process may have caught up with its keeper before that got the added seeds.
class folder_caught_up final : public condition {
 public:
  folder_caught_up(const shared_folder& folder, gossip::duration quiet)
      : condition({static_cast<std::uint64_t>(quiet.count())}), folder_(folder), mirror_(quiet) {}

  progress look(gossip::engine& engine, instant now, bool stopped) override;

 private:
  const shared_folder& folder_;
  caught_up mirror_;
};

/// `node::sync(copies, timeout)`. The folder counts as one member, and its processes do not count.
class folder_copies final : public condition {
 public:
  folder_copies(shared_folder& folder, std::size_t copies);

  progress look(gossip::engine& engine, instant now, bool stopped) override;
  void check_failure(const gossip::engine& engine) const override { shown_.check_failure(engine); }

 private:
  in_folder shown_;
  std::optional<enough_copies> second_, wanted_;
};

}  // namespace hearsay::transport
