// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <mutex>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/gossip/message.hpp>
#include <hearsay/gossip/status.hpp>

#include "transport/files/file_folder.hpp"
#include "transport/sqlite/record_file.hpp"

namespace hearsay::transport {

/// The exports of objects that late erasures have ended, in DATA/rollback; see `gossip::late_erasures`.
///
/// > A file with the final name is whole, and stays until it is too old. No new file displaces it.
class rollback_files {
 public:
  static constexpr std::uint64_t most_bytes = 1 << 30;  ///< of all files together
  static constexpr std::chrono::days longest_age{30};

  /// `report` receives an event for each file, and for each failure.
  rollback_files(const std::string& data_dir, std::function<void(const gossip::event&)> report)
      : data_dir_(data_dir), files_(data_dir), report_(std::move(report)) {}

  /// Exports the `rollbacks` of the `waiting` writes, and deletes old files. One thread at a time may call
  /// it.
  void before_writes(const record_file& saved, std::span<const gossip::storage_write* const> waiting);

  /// Adds a problem if an export has failed within the last day. For any thread.
  void add_failure(gossip::engine_status& to) const;
  /// Adds a problem for each file in a data folder.
  static void add_files(const std::string& data_dir, gossip::engine_status& to);

 private:
  std::uint64_t sweep();
  std::string write(std::vector<gossip::object_delta> parts, std::uint64_t& room) const;
  void report_failure(const std::string& name, const std::string& why);

  const std::string data_dir_;
  const file_folder files_;
  const std::function<void(const gossip::event&)> report_;
  gossip::instant next_sweep_ = gossip::instant::min();

  mutable std::mutex mutex_;  // guards the last failure
  gossip::problem failure_{};
  gossip::instant failure_ends_ = gossip::instant::min();
};

}  // namespace hearsay::transport
