// SPDX-License-Identifier: BSL-1.0
#include "transport/server/backup_check.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <filesystem>
#include <stdexcept>
#include <vector>

#include "transport/gossip/ledger/records.hpp"
#include "transport/server/space_file.hpp"
#include "transport/spaces/first_copies.hpp"
#include "transport/spaces/message.hpp"

namespace hearsay::transport {
namespace {

bool has_lost_records(space_file& backup, const std::string& space) {
  const gossip::records::content found =
      gossip::records::read([&](const auto& take) { backup.load(space, take); });
  return found.completeness && !found.completeness->caught_up;
}

}  // namespace

void check_backup(const std::string& original, const std::string& file) {
  constexpr std::size_t most_named = 10;
  if (!space_file::is_intact(original))
    throw std::runtime_error(
        fmt::format("{} is written, but can lack any data, because {} is damaged. Keep your earlier backups",
                    file, original));
  space_file backup(std::filesystem::absolute(file), false);
  std::vector<std::string> named;
  std::size_t damaged = 0;
  for (auto page = backup.list({}, {}, spaces::page_size); !page.empty();
       page = backup.list({}, page.back().name, spaces::page_size)) {
    for (const spaces::stored_space& each : page) {
      if (spaces::first_copies::is_unfinished(each))
        throw std::runtime_error(
            fmt::format("{} is written, but its server had not copied all spaces from the one that it "
                        "follows. Make a new backup when it has",
                        file));
      if (has_lost_records(backup, each.name) && ++damaged <= most_named) named.push_back(each.name);
    }
  }
  if (damaged != 0)
    throw std::runtime_error(fmt::format(
        "{} is written, but {} of its spaces have lost records, including {}. Keep your earlier backups",
        file, damaged, fmt::join(named, ", ")));
}

}  // namespace hearsay::transport
