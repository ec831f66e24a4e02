// SPDX-License-Identifier: BSL-1.0
#include "transport/sqlite/creation_mark.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>

#include "transport/sqlite/sql.hpp"
#include "transport/system/file.hpp"

namespace hearsay::transport::creation_mark {

void create_with_database(const std::string& database) {
  if (std::filesystem::exists(database)) return;
  for (const std::string& file : {database + name_end, database}) {
    const int made = create_file(file, O_RDWR);
    if (made < 0 && errno != EEXIST) throw sqlite_error(nullptr, SQLITE_CANTOPEN);
    if (made >= 0) ::close(made);
  }
}

bool exists(const std::string& database) { return std::filesystem::exists(database + name_end); }

void remove(const std::string& database) { std::filesystem::remove(database + name_end); }

}  // namespace hearsay::transport::creation_mark
