// SPDX-License-Identifier: BSL-1.0
#include "transport/sqlite/descriptor_database.hpp"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <new>

namespace hearsay::transport {
namespace {

struct vfs_file {
  sqlite3_file base;
  int descriptor;

  static int of(sqlite3_file* file) { return reinterpret_cast<vfs_file*>(file)->descriptor; }

  static int read(sqlite3_file* file, void* to, int size, sqlite3_int64 offset) {
    for (int done = 0; done < size;) {
      char* const rest = static_cast<char*>(to) + done;
      const ssize_t count = ::pread(of(file), rest, static_cast<std::size_t>(size - done), offset + done);
      if (count < 0 && errno != EINTR) return SQLITE_IOERR_READ;
      if (count == 0) {
        std::fill_n(rest, size - done, '\0');  // SQLite relies on that
        return SQLITE_IOERR_SHORT_READ;
      }
      done += std::max(static_cast<int>(count), 0);
    }
    return SQLITE_OK;
  }

  static int write(sqlite3_file* file, const void* from, int size, sqlite3_int64 offset) {
    for (int done = 0; done < size;) {
      const ssize_t count = ::pwrite(of(file), static_cast<const char*>(from) + done,
                                     static_cast<std::size_t>(size - done), offset + done);
      if (count < 0 && errno != EINTR)
        return errno == ENOSPC || errno == EDQUOT ? SQLITE_FULL : SQLITE_IOERR_WRITE;
      done += std::max(static_cast<int>(count), 0);
    }
    return SQLITE_OK;
  }

  static int resize(sqlite3_file* file, sqlite3_int64 size) {
    return ::ftruncate(of(file), size) == 0 ? SQLITE_OK : SQLITE_IOERR_TRUNCATE;
  }

  static int measure(sqlite3_file* file, sqlite3_int64* size) {
    *size = ::lseek(of(file), 0, SEEK_END);
    return *size >= 0 ? SQLITE_OK : SQLITE_IOERR_FSTAT;
  }
};

constexpr sqlite3_io_methods vfs_methods = [] {
  sqlite3_io_methods all{};
  all.iVersion = 1;
  all.xRead = vfs_file::read;
  all.xWrite = vfs_file::write;
  all.xTruncate = vfs_file::resize;
  all.xFileSize = vfs_file::measure;
  all.xClose = [](sqlite3_file*) { return SQLITE_OK; };
  all.xSync = all.xLock = all.xUnlock = [](sqlite3_file*, int) { return SQLITE_OK; };
  all.xFileControl = [](sqlite3_file*, int, void*) { return SQLITE_NOTFOUND; };
  all.xSectorSize = all.xDeviceCharacteristics = [](sqlite3_file*) { return 0; };
  all.xCheckReservedLock = [](sqlite3_file*, int* locked) {
    *locked = 0;
    return SQLITE_OK;
  };
  return all;
}();

}  // namespace

descriptor_database::descriptor_database(int file)
    : file_(file), name_("hearsay-descriptor-" + std::to_string(file)) {
  guard_sqlite_at_forks();
  const sqlite3_vfs* const usual = sqlite3_vfs_find("unix");  // for the clock and for random numbers
  if (usual == nullptr) throw sqlite_error(nullptr, SQLITE_CANTOPEN);
  vfs_ = *usual;
  vfs_.zName = name_.c_str();
  vfs_.pAppData = &file_;
  vfs_.szOsFile = sizeof(vfs_file);
  vfs_.xOpen = [](sqlite3_vfs* vfs, const char*, sqlite3_file* opened, int flags, int*) {
    const bool is_main = (flags & SQLITE_OPEN_MAIN_DB) != 0;
    new (opened) vfs_file{{is_main ? &vfs_methods : nullptr}, *static_cast<int*>(vfs->pAppData)};
    return is_main ? SQLITE_OK : SQLITE_CANTOPEN;
  };
  vfs_.xDelete = [](sqlite3_vfs*, const char*, int) { return SQLITE_OK; };
  vfs_.xAccess = [](sqlite3_vfs*, const char*, int, int* exists) {
    *exists = 0;
    return SQLITE_OK;
  };
  sqlite3_vfs_register(&vfs_, 0);
  db_ = open_database('/' + name_, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE, vfs_.zName);
  execute(get(), "PRAGMA journal_mode = OFF; PRAGMA temp_store = MEMORY");
}

}  // namespace hearsay::transport
