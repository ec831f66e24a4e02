// SPDX-License-Identifier: BSL-1.0
#include "transport/sqlite/database.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <iterator>
#include <stdexcept>
#include <system_error>
#include <utility>

#include "transport/sqlite/creation_mark.hpp"
#include "transport/sqlite/damage_mark.hpp"
#include "transport/sqlite/write_ahead_log.hpp"
#include "transport/system/system.hpp"

namespace hearsay::transport {
namespace {

namespace fs = std::filesystem;
using steady = std::chrono::steady_clock;

constexpr auto retry_pause = std::chrono::milliseconds(200);
constexpr auto look_pause = std::chrono::milliseconds(500);  // between two looks at the place of the file
constexpr auto patience = std::chrono::seconds(1);           // with a write, and again for each MiB of it

std::size_t size_of(const gossip::storage_write& write) {
  std::size_t size = 64 * (write.erased.size() + 1);
  for (const auto& [key, value] : write.records) size += key.size() + value.size() + 64;
  return size;
}

}  // namespace

database::database(const std::string& folder, std::size_t most_waiting, bool closed, preparation prepare)
    : folder_(folder, closed),
      path_(fs::path(folder_.path()) / file_name),
      most_waiting_(most_waiting),
      prepare_(std::move(prepare)) {
  record_file::finish_rebuild(path_);
  try {
    open();
  } catch (const sqlite_error& error) {
    if (error.code == SQLITE_BUSY)
      throw std::runtime_error(fmt::format("another process uses the folder {}", folder_.path()));
    const bool room = error.code != SQLITE_FULL && error.code != SQLITE_IOERR;
    if (!room && !fs::exists(path_)) {  // the node works without data meanwhile
      failure_ = error.what();
      failing_ = true;
    } else if (!error.damage()) {
      throw std::runtime_error(fmt::format("cannot open the data in {}: {}", folder_.path(), error.what()));
    }
  }
}

void database::load(const reader& take) {
  const bool is_marked = damage_mark::problem(folder_.path()).has_value();
  bool has_record = false;
  const reader filtered = [&](std::string_view key, auto value) {
    const bool is_record = key == damage_mark::record_key();
    has_record |= is_record;
    if (is_marked || !is_record) take(key, value);  // or else the operator has accepted the damage
  };
  std::string next;
  try {
    if (!file_ && !failing_) throw sqlite_error(nullptr, SQLITE_CORRUPT);
    if (file_) file_->read(next, filtered);
  } catch (const sqlite_error& error) {
    if (!error.damage()) throw;
    file_.reset();
    try {
      record_file::rebuild(path_);
      damage_mark::create(folder_.path());
    } catch (const std::exception& failed) {
      throw std::runtime_error(fmt::format("the data in {} are damaged, and cannot be repaired: {}",
                                           folder_.path(), failed.what()));
    }
    take("", std::nullopt);
    open();
    file_->read(next, filtered);
    if (is_marked && !has_record) take(damage_mark::record_key(), std::nullopt);  // it was on a lost page
  }
  thread_ = start_quiet_thread([this] { run(); });
}

void database::write(gossip::storage_write changes) { add(std::move(changes), {}); }
void database::write_later(gossip::storage_write changes) { add(std::move(changes), collect_time); }

void database::hurry() {
  std::unique_lock lock(mutex_);
  write_by(steady::now(), lock);
}

void database::add(gossip::storage_write changes, std::chrono::milliseconds delay) {
  // Collected writes must not make the storage `full`.
  if ((waiting_bytes_ += size_of(changes)) >= std::min(most_collected, most_waiting_ / 4)) delay = {};
  std::unique_lock lock(mutex_);
  if (stopping_) return;
  waiting_.push_back(std::move(changes));
  ++written_;
  write_by(steady::now() + delay, lock);
}

// Releases the lock, or the thread would wake up only to wait for that.
void database::write_by(time_point when, std::unique_lock<std::mutex>& lock) {
  const bool is_sooner = !waiting_.empty() && when < due_;
  if (is_sooner) due_ = when;
  lock.unlock();
  if (is_sooner) work_.notify_one();
}

std::string database::problem() const {
  if (failure_.empty() && writing_ && steady::now() > overdue_) return "the disk does not answer";
  return failure_;
}

std::string database::failure() const {
  const std::lock_guard lock(mutex_);
  return problem();
}

// Also returns when it is time to look at the place of the file, or to try a failed transaction again.
void database::wait_for_work(std::unique_lock<std::mutex>& lock) {
  if (!failure_.empty()) return void(work_.wait_for(lock, retry_pause, [&] { return stopping_; }));
  for (const time_point look = steady::now() + look_pause;;) {
    if (!writing_ && (!tasks_.empty() || !failure_.empty() || stopping_)) return;
    const time_point end = writing_ ? look : std::min(look, due_);
    if (end <= steady::now()) return;
    work_.wait_until(lock, end);
  }
}

void database::run() {
  for (std::unique_lock lock(mutex_);;) {
    wait_for_work(lock);
    if (writing_) continue;
    const bool last = stopping_ && (!failure_.empty() || waiting_.empty());
    if (!last) write_waiting(lock);
    for (auto& each : std::exchange(tasks_, {})) {
      writing_ = true;
      overdue_ = steady::now() + patience;
      lock.unlock();
      each();
      lock.lock();
      writing_ = false;
    }
    written_out_.notify_all();
    if (last) return;
  }
}

void database::sync(std::uint64_t last) {
  std::unique_lock lock(mutex_);
  if (!writing_ && confirmed_ < last && failure_.empty() && !stopping_) write_waiting(lock);
  if (confirmed_ < last) write_by(steady::now(), lock), lock.lock();
  written_out_.wait(lock, [&] { return saved(last) || failing_ || stopping_; });
  if (!saved(last)) refuse();
}

bool database::try_sync(std::uint64_t last) {
  std::unique_lock lock(mutex_);
  if (saved(last)) return true;
  if (failing_ || stopping_) refuse();
  write_by(steady::now(), lock);
  return false;
}

void database::refuse() const {
  throw gossip::storage_error(failure_.empty() ? "updates are not saved: the node has stopped"
                                               : "updates cannot be saved: " + failure_);
}

void database::wait_for_room() {
  std::unique_lock lock(mutex_);
  while (!stopping_ && full() && problem().empty()) written_out_.wait_for(lock, retry_pause);
  if (const std::string why = problem(); full() && !why.empty())
    throw gossip::storage_error("the update cannot be saved: " + why);
}

void database::write_waiting(std::unique_lock<std::mutex>& lock) {
  writing_ = true;
  overdue_ = steady::now() + patience * static_cast<std::int64_t>(1 + (waiting_bytes_ >> 20));
  writes_.insert(writes_.end(), std::make_move_iterator(waiting_.begin()),
                 std::make_move_iterator(waiting_.end()));
  waiting_.clear();
  due_ = time_point::max();
  lock.unlock();
  std::string failed;
  const std::uint64_t losses = losses_, confirmed = confirmed_;
  try {
    save(writes_);
    std::size_t size = 0;
    for (const auto& each : writes_) size += size_of(each);
    waiting_bytes_ -= size;
    confirmed_ += writes_.size();
    writes_.clear();
  } catch (const std::exception& error) {
    failed = error.what();
  }
  lock.lock();
  const bool news = failed.empty() != failure_.empty() || losses_ != losses || confirmed_ != confirmed;
  failure_ = std::move(failed);
  failing_ = !failure_.empty();
  writing_ = false;
  written_out_.notify_all();
  work_.notify_one();
  if (!news) return;
  const auto changed = changed_;
  lock.unlock();
  changed();
  lock.lock();
}

void database::save(std::deque<gossip::storage_write>& writes) {
  if (!file_) begin_anew();
  std::vector<const gossip::storage_write*> current;
  for (const auto& each : writes) current.push_back(&each);
  // Also with a file that is lost, or a late erasure would leave neither an export nor a report.
  if (prepare_) prepare_(*file_, current);
  for (auto& each : writes) each.rollbacks.clear();  // a transaction that fails is repeated
  if (!file_->untouched()) return begin_anew();
  std::erase_if(current, [this](const auto* each) { return each->losses != losses_; });  // of a lost file
  damage_mark::before_writes(folder_.path(), current);
  if (current.empty()) return;
  try {
    file_->write(current);
  } catch (const sqlite_error& error) {
    if (!error.damage()) throw;
    return begin_anew();
  }
  if (!file_->untouched()) return begin_anew();
  damage_mark::after_writes(folder_.path(), current);
  if (std::ranges::any_of(current, &gossip::storage_write::complete)) complete_ = true;
}

// Begins a new file in the place of the one that was lost. The engine learns of that, and writes everything
// again.
void database::begin_anew() {
  file_.reset();
  complete_ = false;
  folder_.enter();
  if (!fs::exists(path_)) record_file::remove(path_);  // only its logs
  record_file::set_aside(path_, "found");
  open();
  ++losses_;
}

// Opens the file. If that fails, it leaves no new one behind.
void database::open() {
  const bool fresh = !fs::exists(path_) || (fs::file_size(path_) == 0 && creation_mark::exists(path_));
  if (fresh && write_ahead_log::damaged(path_)) throw sqlite_error(nullptr, SQLITE_CORRUPT);
  if (::access(fresh ? folder_.path().c_str() : path_.c_str(), R_OK | W_OK) != 0)
    throw std::runtime_error(fmt::format("cannot write {}: {}. It has to belong to the user of this process",
                                         fresh ? folder_.path() : path_,
                                         std::error_code(errno, std::generic_category()).message()));
  try {
    file_.emplace(path_);
  } catch (...) {
    if (fresh) record_file::remove(path_);
    throw;
  }
}

std::vector<std::string> database::found() const {
  std::vector<std::string> files;
  std::error_code gone;
  for (const auto& each : fs::directory_iterator(folder_.path(), gone)) {
    const std::string name = each.path().filename();
    if (name.starts_with(std::string(file_name) + ".found") && name.find('-') == std::string::npos &&
        name.find(".damaged") == std::string::npos)
      files.push_back(each.path());
  }
  return files;
}

std::vector<std::pair<bytes, bytes>> database::snapshot() {
  std::vector<std::pair<bytes, bytes>> all;
  // The error comes back as text. An exception would be destroyed by one thread while another one reads it.
  std::packaged_task<std::string()> copy([&]() -> std::string {
    try {
      if (!file_)
        return "the data folder is gone. Create it again while the node runs, so that the node saves its "
               "objects there";
      if (!complete_) return "the node is saving all its objects again, since its file was lost. Try again";
      file_->read_stored([&](std::span<const std::byte> key, std::span<const std::byte> value) {
        all.emplace_back(bytes(key.begin(), key.end()), bytes(value.begin(), value.end()));
      });
      return {};
    } catch (const std::exception& error) {
      return error.what();
    }
  });
  auto done = copy.get_future();
  {
    const std::lock_guard lock(mutex_);
    if (stopping_) throw gossip::storage_error("cannot export: the node has stopped");
    tasks_.push_back(std::move(copy));
    work_.notify_one();
  }
  if (const std::string failed = done.get(); !failed.empty())
    throw gossip::storage_error("cannot export: " + failed);
  return all;
}

void database::notify(std::function<void()> changed) {
  const std::lock_guard lock(mutex_);
  changed_ = std::move(changed);
}

void database::close(const std::optional<writer_ticket>& ticket) {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
    work_.notify_one();
  }
  if (thread_.joinable()) thread_.join();
  const bool whole = file_ && file_->untouched() && !failing_ && saved(written_);
  file_.reset();
  if (ticket && whole) leave_ticket(path_, *ticket);
  folder_.leave();
}

database::~database() { close(); }

}  // namespace hearsay::transport
