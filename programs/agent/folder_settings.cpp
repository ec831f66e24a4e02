// SPDX-License-Identifier: BSL-1.0
#include "folder_settings.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <fstream>
#include <set>
#include <stdexcept>
#include <string>

namespace program {
namespace {

constexpr const char* saved_options = "keeper.options";

bool is_closed(const std::filesystem::path& folder) { return std::filesystem::exists(folder / "closed"); }

}  // namespace

void require_folder(const std::filesystem::path& folder, bool fills) {
  if (std::filesystem::exists(folder / "state.sqlite")) {
    if (std::ifstream(folder / saved_options).peek() != std::ifstream::traits_type::eof()) return;
    // Without the name and the seeds of the folder, the keeper would be a further voter, or found a cluster.
    throw std::runtime_error(
        fmt::format("{0} lacks the options of a keeper. If it is the data folder of a single node, start "
                    "that node or hearsay agent --data-dir {0}, and run this command without --shared-dir. "
                    "Otherwise let a process of version 0.5 or later keep the folder first",
                    folder.native()));
  }
  struct stat found {};
  if (!fills || ::stat(folder.c_str(), &found) != 0)
    throw std::runtime_error(fmt::format("{} has no data of hearsay: check --shared-dir{}", folder.native(),
                                         fills ? ", or create that folder" : ""));
  if (::geteuid() == 0 && found.st_uid == 0 && found.st_gid != 0)
    throw std::runtime_error(fmt::format(
        "new data in {} would belong to root alone: run this as the user of your service", folder.native()));
}

void complete_from_folder(hearsay::settings::node_settings& settings) {
  const std::filesystem::path folder = settings.node.shared_dir;
  const std::set<std::string> known{"name", "cluster", "listen", "advertise", "seed"};
  std::ifstream saved(folder / saved_options);
  for (std::string name, value; std::getline(saved, name, ' ') && std::getline(saved, value);) {
    if (known.contains(name)) settings.set(name, value);
  }
  // Otherwise the environment is meant for some cluster, and not for this folder.
  if (is_closed(folder)) settings.read_environment();
  settings.node.data_dir.clear();
  settings.keys.clear();
  settings.complete();
  require_fitting_secret(settings.node);
}

void require_fitting_secret(const hearsay::node_options& options) {
  const std::filesystem::path folder = options.shared_dir;
  if (is_closed(folder) && options.secret.empty())
    throw std::runtime_error(fmt::format(
        "the processes of {} have a secret: set HEARSAY_SECRET or HEARSAY_SECRET_FILE", folder.native()));
  if (!is_closed(folder) && !options.secret.empty() && std::filesystem::exists(folder / "secret"))
    throw std::runtime_error(
        fmt::format("this secret would lock out the processes of {}, which have none: remove it, or give it "
                    "to them first",
                    folder.native()));
}

}  // namespace program
