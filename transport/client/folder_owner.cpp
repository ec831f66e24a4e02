// SPDX-License-Identifier: BSL-1.0
#include "transport/client/folder_owner.hpp"

#include <fmt/format.h>

#include <iomanip>
#include <sstream>

#include "transport/node/uplink.hpp"
#include "transport/system/file.hpp"
#include "transport/system/locked_file.hpp"

namespace hearsay::transport {

folder_owner::folder_owner(const std::string& folder, std::string name)
    : file(folder.empty() ? std::filesystem::path() : std::filesystem::absolute(folder) / owner_file),
      space(std::move(name)) {
  if (file.empty()) return;
  if (!std::filesystem::exists(file) || std::filesystem::is_empty(file)) {
    save(user, may_write);  // before the first write, which may be offline
    return;
  }
  std::istringstream text(locked_file::text_of(file));
  std::string found, access;
  if (!(text >> found >> access >> std::quoted(user)))
    throw std::runtime_error(fmt::format(
        "the file {} is damaged. Empty it if you know that the folder belongs to this space and user",
        file.string()));
  if (found != space)
    throw std::runtime_error(fmt::format(
        "the folder {} belongs to the space '{}', not to '{}'. Give each space a folder of its own", folder,
        found, space));
  may_write = access == "write";
}

void folder_owner::admit(const std::string& by, bool writes) {
  if (!file.empty() && (by != user || writes != may_write || !std::filesystem::exists(file)))
    save(by, writes);
  user = by;
  may_write = writes;
}

void folder_owner::save(const std::string& by, bool writes) const {
  std::ostringstream text;
  text << space << '\n' << (writes ? "write" : "read") << '\n' << std::quoted(by) << '\n';
  const std::string all = text.str();
  const std::filesystem::path draft = file.string() + ".new";
  std::filesystem::remove(draft);
  const open_file written = open_file::for_appending(draft);
  written.append(std::as_bytes(std::span(all)));
  written.sync();
  std::filesystem::rename(draft, file);
  sync_names(file.parent_path());
}

}  // namespace hearsay::transport
