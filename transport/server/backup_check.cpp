// SPDX-License-Identifier: BSL-1.0
#include "transport/server/backup_check.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <stdexcept>
#include <vector>

#include "transport/gossip/ledger/records.hpp"
#include "transport/server/space_file.hpp"
#include "transport/spaces/first_copies.hpp"
#include "transport/spaces/message.hpp"

namespace hearsay::transport {
namespace {

bool has_lost_records(const gossip::records::content& found) {
  return found.completeness && !found.completeness->caught_up;
}

bool has_expired_early(const gossip::records::content& found) {
  const std::uint64_t latest = system_milliseconds() + gossip::expired_entries::span;
  return std::ranges::any_of(found.expired, [latest](const auto& of) {
    return std::ranges::any_of(of.second, [latest](const auto& note) { return note.until > latest; });
  });
}

}  // namespace

void check_backup(const std::string& original, const std::string& file) {
  constexpr std::size_t most_named = 10;
  if (!space_file::is_intact(original))
    throw std::runtime_error(
        fmt::format("{} is written, but can lack any data, including revocations, deletions and moves, "
                    "because {} is damaged. Keep your earlier backups",
                    file, original));
  space_file backup(std::filesystem::absolute(file), false);
  std::vector<std::string> named;
  std::size_t damaged = 0;
  std::string early;  // the first space that lacks entries with a TTL
  for (auto page = backup.list({}, {}, spaces::page_size); !page.empty();
       page = backup.list({}, page.back().name, spaces::page_size)) {
    for (const spaces::stored_space& each : page) {
      if (spaces::first_copies::is_unfinished(each))
        throw std::runtime_error(
            fmt::format("{} is written, but its server had not copied all spaces from the one that it "
                        "follows. Make a new backup when it has",
                        file));
      const auto found = gossip::records::read([&](const auto& take) { backup.load(each.name, take); });
      if (has_lost_records(found) && ++damaged <= most_named) named.push_back(each.name);
      if (early.empty() && has_expired_early(found)) early = each.name;
    }
  }
  if (damaged != 0)
    throw std::runtime_error(fmt::format(
        "{} is written, but {} of its spaces have lost records, including {}. Keep your earlier backups",
        file, damaged, fmt::join(named, ", ")));
  if (!early.empty())
    throw std::runtime_error(
        fmt::format("{} is written, but lacks entries with a TTL, for example in {}: the clock of its server "
                    "was ahead of this machine's. Use the backup of a partner, if there is one",
                    file, early));
}

}  // namespace hearsay::transport
