// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <future>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <hearsay/gossip/storage.hpp>

#include "transport/sqlite/data_folder.hpp"
#include "transport/system/file.hpp"
#include "transport/sqlite/record_file.hpp"
#include "transport/sqlite/writer_ticket.hpp"

namespace hearsay::transport {

/// A storage in a folder: one SQLite database in WAL mode.
///
/// A thread of its own writes everything that waits in one transaction, unless a caller of `sync` does so
/// first. So one fsync serves all writes that were made during the last one. If a transaction fails, it is
/// repeated until it succeeds. The thread delays the records of `write_later` for `collect_time`, or until
/// they fill `most_collected`.
///
/// The thread also notices within half a second that somebody has removed or changed the file. As soon as the
/// folder is back, it begins a new file, and the engine writes everything again. What lies there by then is
/// kept in `found`.
class database final : public gossip::storage {
 public:
  using time_point = std::chrono::steady_clock::time_point;
  static constexpr const char* file_name = database_name;  ///< in the folder

  /// A transaction writes at least two pages, so one for each small batch would write a hundred times its
  /// size.
  static constexpr std::chrono::milliseconds collect_time{200};
  static constexpr std::size_t most_collected = 256 * 1024;  ///< bytes

  /// Runs before each transaction with its writes, and twice a second without any. It gets each of their
  /// `rollbacks` only once.
  using preparation = std::function<void(const record_file&, std::span<const gossip::storage_write* const>)>;

  /// Opens or creates the database. Throws `std::runtime_error` if that fails, if another process uses the
  /// folder, or if a later version of hearsay wrote it. More than `most_waiting` bytes of writes make it
  /// `full`. See `data_folder` for `closed`.
  database(const std::string& folder, std::size_t most_waiting, bool closed = false,
           preparation prepare = {});
  ~database() override;

  /// From now on, `changed` is called on another thread when writes are confirmed, when they begin or cease
  /// to fail, and after a loss.
  void notify(std::function<void()> changed);
  /// Writes what waits, unless that fails, and releases the folder. Later writes are ignored. Leaves the
  /// `ticket` for the next process if everything was written.
  void close(const std::optional<writer_ticket>& ticket = {});
  /// The ticket that was in the folder. It is gone from there.
  const found_ticket& ticket() const { return ticket_; }

  /// Returns when the first `last` writes are confirmed, and after a loss, everything else is saved again.
  /// The calling thread writes itself, unless another one does so at the moment. Throws
  /// `gossip::storage_error` while writes fail, and after `close`.
  void sync(std::uint64_t last);
  /// The same without waiting. Returns false, and hurries the writes, if `sync` would have to wait.
  bool try_sync(std::uint64_t last);
  /// Waits until the storage is not `full`. Throws `gossip::storage_error` if writes fail.
  void wait_for_room();
  /// Returns all records as they are stored at one moment. Other writes wait meanwhile. Throws
  /// `gossip::storage_error`.
  std::vector<std::pair<bytes, bytes>> snapshot();
  /// Files in the folder that had to make room for a new one: earlier ones of this node that were damaged,
  /// and what has lain there when the folder was back. Whoever has taken over their records removes them.
  std::vector<std::string> found() const;

  void load(const reader& take) override;
  void write(gossip::storage_write changes) override;
  void write_later(gossip::storage_write changes) override;
  void hurry() override;
  std::uint64_t confirmed() const override { return confirmed_; }
  std::uint64_t losses() const override { return losses_; }
  /// The number of writes since `load`.
  std::uint64_t written() const { return written_; }
  /// The size of the writes that are not confirmed yet.
  std::size_t waiting_bytes() const { return waiting_bytes_; }
  bool full() const override { return waiting_bytes_ > most_waiting_ || failing_; }
  std::string failure() const override;
  bool only_slow() const override { return !failing_; }
  /// True if the last write has failed.
  bool failing() const { return failing_; }

 private:
  void add(gossip::storage_write changes, std::chrono::milliseconds delay);
  void write_by(time_point when, std::unique_lock<std::mutex>& lock);
  void run();
  void wait_for_work(std::unique_lock<std::mutex>& lock);
  void write_waiting(std::unique_lock<std::mutex>& lock);
  void save(std::deque<gossip::storage_write>& writes);
  void begin_anew();
  void open();
  std::string problem() const;  // requires `mutex_`
  bool saved(std::uint64_t last) const { return confirmed_ >= last && complete_; }
  [[noreturn]] void refuse() const;

  data_folder folder_;
  const std::string path_;
  const std::size_t most_waiting_;
  const preparation prepare_;
  const found_ticket ticket_ = take_ticket(path_);
  std::optional<record_file> file_;  // nothing while there is none that can be used

  std::atomic<std::uint64_t> written_ = 0, confirmed_ = 0, losses_ = 0;
  std::atomic<std::size_t> waiting_bytes_ = 0;
  std::atomic<bool> failing_ = false;
  std::atomic<bool> complete_ = true;  // false after a loss, until everything is saved again

  mutable std::mutex mutex_;
  std::condition_variable work_;
  std::condition_variable written_out_;
  std::deque<gossip::storage_write> waiting_;
  time_point due_ = time_point::max();        // when `waiting_` has to be written
  bool writing_ = false;                      // by one thread, which uses `file_` and `writes_`
  time_point overdue_;                        // when the running write counts as hanging
  std::deque<gossip::storage_write> writes_;  // taken from `waiting_`, and not confirmed yet
  std::string failure_;
  std::function<void()> changed_ = [] {};
  std::deque<std::packaged_task<std::string()>> tasks_;  // run between two transactions
  bool stopping_ = false;

  std::thread thread_;  // last, since it uses everything above
};

}  // namespace hearsay::transport
