// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <thread>
#include <type_traits>
#include <vector>

#include "transport/server/space_file.hpp"
#include "transport/sqlite/data_folder.hpp"

namespace hearsay::transport {

/// The spaces of a server in its data folder. A thread of its own commits all writes that wait at once, and
/// tries again while the disk fails.
class disk_store final : public spaces::store {
 public:
  /// Beyond so many bytes that wait, the store is `full`.
  static constexpr std::size_t most_waiting = std::size_t{16} << 20;

  /// The thread calls `changed` when `confirmed`, `failure` or `is_gone` has another result. Throws
  /// `std::runtime_error` if the folder cannot be used.
  disk_store(const std::string& folder, std::function<void()> changed);
  /// Tries once more to write what waits.
  ~disk_store() override;

  std::optional<spaces::stored_space> find(const std::string& space) override {
    return read([&](space_file& file) { return file.find(space); });
  }
  std::vector<spaces::stored_space> list(const std::string& prefix, const std::string& after,
                                         std::size_t most) override {
    return read([&](space_file& file) { return file.list(prefix, after, most); });
  }
  void load(const std::string& space, const gossip::storage::reader& take) override {
    read([&](space_file& file) { file.load(space, take); });
  }
  std::uint64_t write(spaces::space_write change) override;
  void hurry() override;
  std::uint64_t confirmed() const override { return confirmed_; }
  bool full() const override { return waiting_bytes_ > most_waiting; }
  std::string failure() const override;

  /// A connection for this thread alone.
  std::shared_ptr<space_file> reader();
  const std::string& path() const { return path_; }
  /// True for good once the file was removed or replaced. Nothing is confirmed from then on.
  bool is_gone() const { return gone_; }
  /// True for good once a read has met a damaged page.
  bool is_damaged() const { return damaged_; }

 private:
  using clock = std::chrono::steady_clock;

  template <class Reading>
  std::invoke_result_t<Reading, space_file&> read(const Reading& how) try {
    return how(*reader());
  } catch (const sqlite_error& error) {
    if (error.damage()) damaged_ = true;
    throw;
  }
  void run();
  std::string commit(std::span<const spaces::space_write> changes);

  const data_folder folder_;
  const std::string path_;
  const std::function<void()> changed_;
  space_file file_;
  bool log_has_keys_ = true;  // of deleted spaces, perhaps from before a crash
  std::atomic<std::uint64_t> confirmed_ = 0;
  std::atomic<std::size_t> waiting_bytes_ = 0;
  std::atomic<bool> gone_ = false, damaged_ = false;

  mutable std::mutex mutex_;  // guards everything below
  std::vector<std::unique_ptr<space_file>> readers_;
  std::vector<spaces::space_write> waiting_;
  std::uint64_t written_ = 0;
  clock::time_point due_ = clock::time_point::max();
  clock::time_point busy_since_ = clock::time_point::max();
  std::string failure_;
  bool ends_ = false;
  std::condition_variable wake_;
  std::thread thread_;
};

}  // namespace hearsay::transport
