// SPDX-License-Identifier: BSL-1.0
#include "transport/node/uplink.hpp"

#include <fcntl.h>
#include <fmt/format.h>

#include <filesystem>

#include "transport/sqlite/data_folder.hpp"
#include "transport/system/file.hpp"

namespace hearsay {

// The file is empty until the client has started, so that a start which fails binds the folder to nothing.
void transport::check_kind_of_folder(const node_options& options) {
  namespace fs = std::filesystem;
  if (options.data_dir.empty()) return;
  const fs::path folder = options.data_dir, file = folder / owner_file;
  std::error_code unknown;  // opening the folder reports it
  const bool marked = fs::is_regular_file(file, unknown);
  const auto refuse = [&](const char* owner, const char* other) {
    throw option_error("data_dir",
                       fmt::format("the folder {} belongs to {}. Give {} a folder of its own, and move "
                                   "data with an export and an import",
                                   options.data_dir, owner, other));
  };
  if (!options.server && marked) {
    if (!fs::is_empty(file)) refuse("the client of a space", "a node without a server");
    fs::remove(file);
  } else if (options.server && !marked) {
    if (fs::exists(folder / "state.sqlite", unknown)) refuse("a cluster", "the client of a space");
    create_private_folder(options.data_dir);
    const detail::descriptor made(create_file(file, O_WRONLY));
  }
}

std::unique_ptr<transport::uplink> server_link::connect(const transport::uplink_needs& with) const {
  return connect_(with);
}

}  // namespace hearsay
