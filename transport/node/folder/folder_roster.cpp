// SPDX-License-Identifier: BSL-1.0
#include "transport/node/folder/folder_roster.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <charconv>
#include <string_view>
#include <system_error>
#include <utility>

#include <hearsay/node/detail/machine_names.hpp>

#include "transport/system/system.hpp"

namespace hearsay::transport {
namespace {

constexpr std::string_view process_prefix = "process.", scratch_prefix = "scratch.";

// The time of a file follows the wall clock, which can jump. So it counts only if there is no text to read.
bool is_old(const std::filesystem::path& file) {
  std::error_code gone;
  const auto written = std::filesystem::last_write_time(file, gone);
  return gone || std::chrono::abs(std::filesystem::file_time_type::clock::now() - written) >
                     folder_roster::stopped_after;
}

bool is_stopped(const std::filesystem::path& file) {
  const gossip::instant now = steady_now();  // first, since this process can be stopped, too
  const std::string text = locked_file::text_of(file);
  gossip::instant::rep last = 0;
  if (std::from_chars(text.data(), text.data() + text.size(), last).ec != std::errc()) return is_old(file);
  return gossip::instant(last) < now - folder_roster::stopped_after;
}

}  // namespace

folder_roster::folder_roster(std::filesystem::path folder)
    : folder_(std::move(folder)),
      name_(fmt::format("{}:{}:{:08x}", detail::host_name(), ::getpid(), replica_id::random().value >> 32)) {}

void folder_roster::leave() const noexcept {
  std::error_code ignored;
  std::filesystem::remove_all(scratch(), ignored);
  if (own_) own_->remove();
}

std::filesystem::path folder_roster::scratch() const {
  return folder_ / fmt::format("{}{}", scratch_prefix, name_);
}

std::filesystem::path folder_roster::entry() const {
  return folder_ / fmt::format("{}{}", process_prefix, name_);
}

bool folder_roster::take_replacement() const {
  std::error_code unknown;
  const bool is_missing = !std::filesystem::exists(entry(), unknown);  // first, since `beat` may make it now
  return replaced_.exchange(false) || is_missing;
}

void folder_roster::beat() {
  const gossip::instant now = steady_now();
  if (own_ && !own_->is_in_place()) own_.reset(), lapsed_ = true, replaced_ = true;
  if (own_ && last_beat_ && now < *last_beat_ + stopped_after / 5) return;
  // Another process removes a new file that it finds unlocked.
  while (!own_) own_ = locked_file::try_lock(entry());
  try {
    own_->write(fmt::format("{:020}\n", now.count()));
  } catch (const std::filesystem::filesystem_error&) {  // the disk is full
    own_->touch();
  }
  lapsed_ |= last_beat_ && steady_now() >= *last_beat_ + stopped_after;
  last_beat_ = now;
}

bool folder_roster::runs(const std::filesystem::path& file, const std::string& name) const try {
  const auto ended = locked_file::try_lock(file, false);
  if (!ended) return !is_stopped(file);
  std::error_code ignored;
  std::filesystem::remove_all(folder_ / fmt::format("{}{}", scratch_prefix, name), ignored);
  return ended->remove(), false;
} catch (const std::filesystem::filesystem_error& error) {
  if (error.code() != std::errc::permission_denied) throw;
  return !is_old(file);  // root has just created it, or has version 0.4
}

std::set<std::string> folder_roster::others() const {
  std::set<std::string> names;
  for (const auto& each : std::filesystem::directory_iterator(folder_)) {
    const std::string file = each.path().filename();
    if (!file.starts_with(process_prefix) || file.ends_with(name_)) continue;
    if (std::string name = file.substr(process_prefix.size()); runs(each.path(), name))
      names.insert(std::move(name));
  }
  return names;
}

}  // namespace hearsay::transport
