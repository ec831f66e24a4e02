// SPDX-License-Identifier: BSL-1.0
#include "transport/node/folder/added_seeds.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <fstream>
#include <optional>
#include <system_error>
#include <thread>

#include <hearsay/gossip/storage.hpp>

#include "transport/node/folder/folder_roster.hpp"
#include "transport/system/locked_file.hpp"
#include "transport/system/system.hpp"

namespace hearsay::transport {

void added_seeds::add(const std::string& seed) const try {
  if (contains(seed)) return;  // without the lock, which a stopped process may hold
  const gossip::instant end = steady_now() + folder_roster::stopped_after;
  std::optional<locked_file> file = locked_file::try_lock(path_);
  for (; !file && steady_now() < end; file = locked_file::try_lock(path_))
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  if (!file)
    throw gossip::storage_error(
        fmt::format("cannot add the seed {}: another process keeps {} locked. Look for one that is stopped",
                    seed, path_.string()));
  std::vector<std::string> seeds = read();
  if (std::ranges::count(seeds, seed) != 0) return;
  if (seeds.size() >= most) seeds.erase(seeds.begin());
  std::string text;
  for (const std::string& each : seeds) text += each + '\n';
  file->write(text + seed + '\n');
} catch (const std::filesystem::filesystem_error& error) {
  throw gossip::storage_error(
      fmt::format("cannot add the seed {} to {}: {}", seed, path_.string(), error.code().message()));
}

bool added_seeds::empty() const {
  std::error_code missing;
  return std::filesystem::file_size(path_, missing) == 0 || missing;
}

std::string added_seeds::last() const {
  const std::vector<std::string> seeds = read();
  return seeds.empty() ? std::string() : seeds.back();
}

gossip::duration added_seeds::age() const {
  std::error_code missing;
  const auto written = std::filesystem::last_write_time(path_, missing);
  if (missing) return gossip::for_ever;
  return std::chrono::abs(
      std::chrono::duration_cast<gossip::duration>(std::filesystem::file_time_type::clock::now() - written));
}

std::vector<std::string> added_seeds::all() const try {
  const auto file = locked_file::try_lock(path_, false);
  return file ? read() : std::vector<std::string>();
} catch (const std::filesystem::filesystem_error&) {
  return {};
}

void added_seeds::clear() const {
  std::error_code ignored;
  std::filesystem::remove(path_, ignored);
}

std::vector<std::string> added_seeds::read() const {
  std::vector<std::string> seeds;
  std::ifstream file(path_);
  // A full disk can leave a line without an end.
  for (std::string seed; std::getline(file, seed) && !file.eof();) seeds.push_back(seed);
  return seeds;
}

}  // namespace hearsay::transport
