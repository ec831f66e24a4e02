// SPDX-License-Identifier: BSL-1.0
#include "transport/sqlite/forks.hpp"

#include <fcntl.h>
#include <pthread.h>

#include <array>
#include <cerrno>
#include <string_view>
#include <utility>

#include <hearsay/crdt/detail/process.hpp>
#include <hearsay/node/detail/fork.hpp>

#include "transport/sqlite/sql.hpp"
#include "transport/system/locked_file.hpp"

namespace hearsay::transport {
namespace {

// In the order in which SQLite nests them.
constexpr std::array global_mutexes{SQLITE_MUTEX_STATIC_PRNG, SQLITE_MUTEX_STATIC_MASTER,
                                    SQLITE_MUTEX_STATIC_VFS1, SQLITE_MUTEX_STATIC_LRU,
                                    SQLITE_MUTEX_STATIC_PMEM, SQLITE_MUTEX_STATIC_MEM};

void take_mutexes() {
  for (const int each : global_mutexes) sqlite3_mutex_enter(sqlite3_mutex_alloc(each));
}
void free_mutexes() {
  for (const int each : global_mutexes) sqlite3_mutex_leave(sqlite3_mutex_alloc(each));
}

// Several modules of a program may share one SQLite, whose mutexes a fork must take only once. So the first
// module leaves a mark in SQLite itself, as a second name of the default VFS.
bool is_first_to_guard() {
  constexpr const char* mark = "hearsay-guards-forks";
  sqlite3_mutex* const outermost = sqlite3_mutex_alloc(global_mutexes.front());
  sqlite3_mutex_enter(outermost);
  const std::unique_ptr<sqlite3_mutex, void (*)(sqlite3_mutex*)> held(outermost, sqlite3_mutex_leave);
  const sqlite3_vfs* const usual = sqlite3_vfs_find(nullptr);
  if (usual == nullptr || sqlite3_vfs_find(mark) != nullptr) return false;
  static auto& name = *new std::string(mark);  // SQLite keeps both, even if this module is unloaded
  static auto& named = *new sqlite3_vfs(*usual);
  named.zName = name.c_str();
  return sqlite3_vfs_register(&named, 0) == SQLITE_OK;
}

#ifdef F_OFD_SETLK
constexpr int set_lock = F_OFD_SETLK;  // which also keeps other connections of this process out
#else
constexpr int set_lock = F_SETLK;
#endif

}  // namespace

void guard_sqlite_at_forks() {
  [[maybe_unused]] static const bool guarded = sqlite3_initialize() == SQLITE_OK && is_first_to_guard() &&
                                               pthread_atfork(take_mutexes, free_mutexes, free_mutexes) == 0;
}

child_lock::child_lock(const std::string& path) {
  const sqlite3_vfs* const usual = sqlite3_vfs_find(nullptr);
  if (detail::this_process().forks == 0 || usual == nullptr || std::string_view(usual->zName) != "unix")
    return;
  const int file = ::open(path.c_str(), O_RDWR | O_CLOEXEC);
  if (file < 0) return;  // SQLite will say why
  std::shared_ptr<void> lock = own_lock(file);
  struct flock whole {};
  whole.l_type = F_WRLCK;
  if (::fcntl(file, set_lock, &whole) != 0 && (errno == EAGAIN || errno == EACCES))
    throw sqlite_error(nullptr, SQLITE_BUSY);
  // As in `own_lock`, closing is not enough. But `flock` does not end this kind of lock.
  lock_ = {nullptr, [file, whole, lock = std::move(lock), made = detail::process_mark()](void*) mutable {
             whole.l_type = F_UNLCK;
             if (!made.inherited()) ::fcntl(file, set_lock, &whole);
             lock.reset();
           }};
}

}  // namespace hearsay::transport
