// SPDX-License-Identifier: BSL-1.0
#include "transport/server/disk_store.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <iterator>

#include "transport/sqlite/write_ahead_log.hpp"
#include "transport/system/system.hpp"

namespace hearsay::transport {
namespace {

constexpr std::chrono::milliseconds lazy_time{200};  // for which a write waits that is not urgent
constexpr std::chrono::seconds retry_pause{1};
constexpr std::chrono::seconds hanging_time{10};

std::size_t cost_of(const spaces::space_write& change) {
  std::size_t sum = sizeof(change);
  for (const auto& [key, value] : change.changes.records) sum += key.size() + value.size() + 64;
  return sum;
}

// After a restore that was killed or has failed, the server would show all spaces as empty.
std::string checked_path(const std::string& folder) {
  std::string path = space_file::path_in(folder);
  if (!std::filesystem::exists(path) && std::filesystem::exists(space_file::draft_for(path)))
    throw std::runtime_error(
        fmt::format("a restore into {} has not finished. Run it again, or remove {} to start empty", folder,
                    space_file::draft_for(path)));
  // SQLite would drop the transactions behind the damage, and overwrite them.
  if (write_ahead_log::damaged(path))
    throw std::runtime_error(
        fmt::format("{0} is missing, or {0}-wal is damaged, so the server would lack confirmed updates. Move "
                    "both away, and restore a backup or follow a partner",
                    path));
  return path;
}

}  // namespace

disk_store::disk_store(const std::string& folder, std::function<void()> changed) try
    : folder_(folder, false),
      path_(checked_path(folder_.path())),
      changed_(std::move(changed)),
      file_(path_, true) {
  thread_ = start_quiet_thread([this] { run(); });
} catch (const sqlite_error& error) {
  throw std::runtime_error(fmt::format("cannot open {}: {}{}", space_file::path_in(folder), error.what(),
                                       error.damage() ? ". Move it away, and restore a backup" : ""));
}

disk_store::~disk_store() {
  std::unique_lock lock(mutex_);
  ends_ = true;
  lock.unlock();
  wake_.notify_one();
  thread_.join();
}

std::shared_ptr<space_file> disk_store::reader() {
  std::unique_lock lock(mutex_);
  std::unique_ptr<space_file> taken;
  if (!readers_.empty()) taken = std::move(readers_.back()), readers_.pop_back();
  lock.unlock();
  if (!taken) taken = std::make_unique<space_file>(path_, false);
  return {taken.release(), [this](space_file* returned) {
            const std::lock_guard again(mutex_);
            readers_.emplace_back(returned);
          }};
}

std::uint64_t disk_store::write(spaces::space_write change) {
  const auto due = change.urgent ? clock::time_point() : clock::now() + lazy_time;
  waiting_bytes_ += cost_of(change);
  const std::lock_guard lock(mutex_);
  waiting_.push_back(std::move(change));
  if (due < due_) due_ = due, wake_.notify_one();
  return ++written_;
}

void disk_store::hurry() {
  const std::lock_guard lock(mutex_);
  if (!waiting_.empty()) due_ = {}, wake_.notify_one();
}

std::string disk_store::failure() const {
  const std::lock_guard lock(mutex_);
  const bool hangs = failure_.empty() && busy_since_ < clock::now() - hanging_time;
  return hangs ? fmt::format("the disk has not answered for {} s", hanging_time.count()) : failure_;
}

void disk_store::run() {
  std::vector<spaces::space_write> taken;
  std::unique_lock lock(mutex_);
  for (bool last = false; !last && !gone_;) {
    // An idle server also has to notice that its file is gone.
    const auto look = clock::now() + retry_pause;
    while (!ends_ && clock::now() < (taken.empty() ? std::min(due_, look) : look))
      wake_.wait_until(lock, taken.empty() ? std::min(due_, look) : look);
    last = ends_;
    due_ = clock::time_point::max();
    busy_since_ = clock::now();
    std::ranges::move(std::exchange(waiting_, {}), std::back_inserter(taken));
    lock.unlock();
    std::string failed = commit(taken);
    const std::size_t saved = failed.empty() ? taken.size() : 0;
    if (saved != 0) {
      for (const spaces::space_write& each : std::exchange(taken, {})) waiting_bytes_ -= cost_of(each);
    }
    lock.lock();
    busy_since_ = clock::time_point::max();
    confirmed_ += saved;
    const bool differs = failure_ != failed;
    failure_ = std::move(failed);
    if (saved != 0 || differs) changed_();
  }
}

std::string disk_store::commit(std::span<const spaces::space_write> changes) {
  std::string failed;
  try {
    if (!changes.empty()) file_.write(changes);
    // A backup can need the log for minutes, so only the first attempt waits.
    const bool erases = std::ranges::any_of(changes, &spaces::space_write::erases);
    if (erases || log_has_keys_)
      log_has_keys_ = !file_.empty_log(erases ? retry_pause : std::chrono::seconds(0));
  } catch (const std::exception& error) {
    failed = error.what();
  }
  gone_ = file_.is_gone();
  return gone_ ? fmt::format("{} was removed or replaced", path_) : failed;
}

}  // namespace hearsay::transport
