// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <string>

/// An empty file beside a database says that its creation has not ended. Without that mark, a database that
/// has no tables has lost them, for example because it was copied to a full disk.
namespace hearsay::transport::creation_mark {

/// The name of the mark is that of its database, and this.
inline constexpr const char* name_end = "-unfinished";

/// Creates the mark and an empty database, unless that exists. Only this user can read the database and its
/// logs, also in a folder that others can enter. Throws `sqlite_error`.
void create_with_database(const std::string& database);
/// True if the database has a mark.
bool exists(const std::string& database);
/// Removes the mark, if there is one. Call it when the tables are on the disk.
void remove(const std::string& database);

}  // namespace hearsay::transport::creation_mark
