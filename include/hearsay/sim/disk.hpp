// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include <hearsay/gossip/storage.hpp>

namespace hearsay::sim {

/// The disk of a simulated node. A write is confirmed some time after it was made. A crash can lose all
/// writes that were not confirmed, or only the latest of them.
class disk final : public gossip::storage {
 public:
  /// `later(action)` calls `action` when a write is complete. `random` decides what a crash loses.
  disk(std::function<void(std::function<void()>)> later, std::function<std::uint64_t()> random)
      : later_(std::move(later)), random_(std::move(random)) {}

  /// `write_later` takes up to so many times as long as `write`.
  static constexpr int longest_collection = 20;

  /// Also ends the process before: its writes that were not confirmed are lost, or some of them.
  void load(const reader& take) override;
  void write(gossip::storage_write changes) override;
  void write_later(gossip::storage_write changes) override;
  void hurry() override;
  std::uint64_t confirmed() const override { return confirmed_; }
  std::uint64_t losses() const override { return losses_; }
  bool full() const override { return filled; }
  std::string failure() const override { return filled ? "the disk is full" : ""; }

  /// While true, writes wait, as on a disk that is full or hangs.
  bool stuck = false;
  /// While it is set, the disk says that it is full. Set `stuck`, too, so that it confirms nothing.
  bool filled = false;
  /// Optional. Receives each of `storage_write::rollbacks` before that write changes `records()`.
  std::function<void(const gossip::object_key&)> on_rollback;

  /// All records.
  const std::map<std::string, bytes>& records() const { return records_; }
  /// Removes everything, as if somebody had removed the file.
  void lose() {
    records_.clear();
    ++losses_;
  }
  /// Puts the `records()` of a disk in the place of these, as if from a backup. The node must not be running.
  void restore(std::map<std::string, bytes> backup) {
    records_ = std::move(backup);
    waiting_.clear();
  }
  /// Damages a record: `load` reports it.
  void damage(const std::string& key) { records_.at(key).clear(); }

 private:
  void soon(std::function<void()> action);
  void collect(std::uint64_t turns);
  void confirm();

  std::function<void(std::function<void()>)> later_;
  std::function<std::uint64_t()> random_;
  std::map<std::string, bytes> records_;
  std::deque<gossip::storage_write> waiting_;
  std::size_t collected_ = 0;  // the last of `waiting_`, which the disk has not begun to write
  std::uint64_t confirmed_ = 0;
  std::uint64_t losses_ = 0;
  std::uint64_t process_ = 0;
  std::shared_ptr<char> here_ =
      std::make_shared<char>();  // ends with the disk, which writes under way may outlive
};

}  // namespace hearsay::sim
