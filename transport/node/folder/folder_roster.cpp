// SPDX-License-Identifier: BSL-1.0
#include "transport/node/folder/folder_roster.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <charconv>
#include <string_view>
#include <system_error>
#include <utility>

#include <hearsay/node/detail/machine_names.hpp>

namespace hearsay::transport {
namespace {

constexpr std::string_view process_prefix = "process.", scratch_prefix = "scratch.";

bool is_stopped(const std::filesystem::path& file) {
  const std::string text = locked_file::text_of(file);
  gossip::instant::rep last = 0;
  return std::from_chars(text.data(), text.data() + text.size(), last).ec == std::errc() &&
         gossip::instant(last) < steady_now() - folder_roster::stopped_after;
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

void folder_roster::beat() {
  const gossip::instant now = steady_now();
  if (own_ && !own_->is_in_place()) own_.reset();
  if (own_ && now < next_beat_) return;
  // Another process removes a new file that it finds unlocked.
  while (!own_) own_ = locked_file::try_lock(folder_ / fmt::format("{}{}", process_prefix, name_));
  own_->write(fmt::format("{:020}\n", now.count()));
  next_beat_ = now + stopped_after / 5;
}

std::set<std::string> folder_roster::others() const {
  std::set<std::string> names;
  for (const auto& each : std::filesystem::directory_iterator(folder_)) {
    const std::string file = each.path().filename();
    if (!file.starts_with(process_prefix) || file.ends_with(name_)) continue;
    const std::string name = file.substr(process_prefix.size());
    if (const auto ended = locked_file::try_lock(each.path(), false)) {
      std::error_code ignored;
      std::filesystem::remove_all(folder_ / fmt::format("{}{}", scratch_prefix, name), ignored);
      ended->remove();
    } else if (!is_stopped(each.path())) {
      names.insert(name);
    }
  }
  return names;
}

}  // namespace hearsay::transport
