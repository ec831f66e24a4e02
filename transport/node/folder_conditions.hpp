// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "transport/node/conditions.hpp"
#include "transport/node/shared_folder.hpp"

/// The conditions that a process of a shared folder can wait for. `shared_folder` explains their order.
namespace hearsay::transport {

/// The keeper has saved the updates, which makes one copy.
class in_folder final : public condition {
 public:
  /// Says whether only the keeper must confirm the updates, or every process of the folder.
  enum class reach { keeper, all_processes };

  in_folder(shared_folder& folder, reach wanted)
      : condition({static_cast<std::uint64_t>(wanted)}), folder_(folder), wanted_(wanted) {}

  progress look(gossip::engine& engine, instant now, bool stopped) override;
  void check_failure(const gossip::engine& engine) const override;

 private:
  void call_roll(gossip::engine& engine, std::set<std::string> names, instant now);

  shared_folder& folder_;
  const reach wanted_;
  const std::shared_ptr<gossip::roll_call> call_ = std::make_shared<gossip::roll_call>();
  bool saved_ = false;  // by the keeper; the call is for the other processes then
  std::optional<instant> begun_;
  instant next_call_ = instant::min();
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
