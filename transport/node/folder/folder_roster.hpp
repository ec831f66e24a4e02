// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <atomic>
#include <chrono>
#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include <hearsay/gossip/options.hpp>

#include "transport/system/locked_file.hpp"

namespace hearsay::transport {

/// The list of the processes that use a shared folder. Each one locks a file there, and writes the time into
/// it. So the others know at once when it has ended, and soon when it is stopped.
class folder_roster {
 public:
  /// A process that has not written the time for so long counts as stopped.
  static constexpr gossip::duration stopped_after = std::chrono::seconds(5);

  explicit folder_roster(std::filesystem::path folder);

  /// The name of this process among the members.
  const std::string& name() const { return name_; }
  /// A place for temporary files of this process, which goes when the process has ended.
  std::filesystem::path scratch() const;

  /// Lists this process, or shows that it still runs. Only for one thread.
  void beat();
  /// For that thread: when it has last written the time.
  gossip::instant last_beat() const { return last_beat_.value_or(gossip::instant{0}); }
  /// Likewise: true once if a `beat` has found that this process was missing, or counted as stopped.
  bool take_lapse() { return std::exchange(lapsed_, false); }
  /// For any thread: true if the entry of this process has been missing since the last call, as it is after
  /// somebody has removed the folder.
  bool take_replacement() const;
  /// Removes this process. Requires that no thread calls `beat` any more.
  void leave() const noexcept;
  /// The names of the other processes that run. Removes the files of those that have ended.
  std::set<std::string> others() const;

 private:
  std::filesystem::path entry() const;
  bool runs(const std::filesystem::path& file, const std::string& name) const;

  const std::filesystem::path folder_;
  const std::string name_;
  std::optional<locked_file> own_;
  std::optional<gossip::instant> last_beat_;
  bool lapsed_ = false;
  mutable std::atomic<bool> replaced_ = false;
};

}  // namespace hearsay::transport
