// SPDX-License-Identifier: BSL-1.0
#include <sqlite3.h>

#include <algorithm>
#include <atomic>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <functional>
#include <map>
#include <random>
#include <string>
#include <vector>

#include "tests/catch.hpp"
#include "tests/folder.hpp"
#include "transport/sqlite/database.hpp"

namespace power_loss_test {

using hearsay::gossip::storage_write;
using hearsay::transport::database;

namespace {

/// A file in memory. After a power failure, it contains `synced` and any of the sectors written since.
struct file {
  std::string now, synced;
};
using files = std::map<std::string, file>;

/// A file system for SQLite that keeps only what was synced. It replaces the one of the system.
class volatile_disk {
 public:
  volatile_disk() {
    vfs_ = *system_;
    vfs_.zName = "volatile";
    vfs_.pAppData = this;
    vfs_.szOsFile = sizeof(handle);
    vfs_.xOpen = open;
    vfs_.xDelete = [](sqlite3_vfs* vfs, const char* name, int) {
      of(vfs).before_change(of(vfs).all_);
      of(vfs).all_.erase(name);
      return SQLITE_OK;
    };
    vfs_.xAccess = [](sqlite3_vfs* vfs, const char* name, int, int* result) {
      *result = of(vfs).all_.contains(name) ? 1 : 0;
      return SQLITE_OK;
    };
    sqlite3_vfs_register(&vfs_, 1);
  }
  volatile_disk(const volatile_disk&) = delete;
  volatile_disk& operator=(const volatile_disk&) = delete;
  ~volatile_disk() {
    sqlite3_vfs_unregister(&vfs_);
    sqlite3_vfs_register(system_, 1);
  }

  /// Called before each change.
  std::function<void(const files&)> before_change = [](const files&) {};
  void restore(files all) { all_ = std::move(all); }

 private:
  struct handle : sqlite3_file {
    volatile_disk* disk;
    file* content;
  };

  static volatile_disk& of(sqlite3_vfs* vfs) { return *static_cast<volatile_disk*>(vfs->pAppData); }
  template <class Change>
  static int change(sqlite3_file* which, const Change& how) {
    const handle& one = *static_cast<handle*>(which);
    one.disk->before_change(one.disk->all_);
    how(*one.content);
    return SQLITE_OK;
  }

  static int open(sqlite3_vfs* vfs, const char* name, sqlite3_file* opened, int flags, int* out) {
    static const sqlite3_io_methods methods = [] {
      sqlite3_io_methods all{};
      all.iVersion = 1;
      all.xClose = [](sqlite3_file*) { return SQLITE_OK; };
      all.xRead = [](sqlite3_file* from, void* to, int size, sqlite3_int64 at) {
        const std::string& now = static_cast<handle*>(from)->content->now;
        const auto start = std::min(static_cast<std::size_t>(at), now.size());
        const auto count = std::min(static_cast<std::size_t>(size), now.size() - start);
        std::memcpy(to, now.data() + start, count);
        std::memset(static_cast<char*>(to) + count, 0, static_cast<std::size_t>(size) - count);
        return count == static_cast<std::size_t>(size) ? SQLITE_OK : SQLITE_IOERR_SHORT_READ;
      };
      all.xWrite = [](sqlite3_file* to, const void* from, int size, sqlite3_int64 at) {
        return change(to, [&](file& one) {
          const auto start = static_cast<std::size_t>(at), count = static_cast<std::size_t>(size);
          one.now.resize(std::max(one.now.size(), start + count));
          std::memcpy(one.now.data() + start, from, count);
        });
      };
      all.xTruncate = [](sqlite3_file* which, sqlite3_int64 size) {
        return change(which, [&](file& one) { one.now.resize(static_cast<std::size_t>(size)); });
      };
      all.xSync = [](sqlite3_file* which, int) {
        return change(which, [](file& one) { one.synced = one.now; });
      };
      all.xFileSize = [](sqlite3_file* of, sqlite3_int64* size) {
        *size = static_cast<sqlite3_int64>(static_cast<handle*>(of)->content->now.size());
        return SQLITE_OK;
      };
      all.xLock = all.xUnlock = [](sqlite3_file*, int) { return SQLITE_OK; };
      all.xCheckReservedLock = [](sqlite3_file*, int* result) { return *result = 0; };
      all.xFileControl = [](sqlite3_file*, int, void*) { return SQLITE_NOTFOUND; };
      all.xSectorSize = [](sqlite3_file*) { return 512; };
      all.xDeviceCharacteristics = [](sqlite3_file*) { return 0; };
      return all;
    }();
    auto& made = *static_cast<handle*>(opened);
    made.pMethods = &methods;
    made.disk = &of(vfs);
    made.content = &made.disk->all_[name];
    if (out) *out = flags;
    return SQLITE_OK;
  }

  sqlite3_vfs* const system_ = sqlite3_vfs_find(nullptr);
  sqlite3_vfs vfs_{};
  files all_;
};

/// What a power failure leaves: of the sectors written since the last sync, some.
files after_power_loss(const files& all, std::mt19937& random) {
  constexpr std::size_t sector = 512;
  files left;
  for (const auto& [name, one] : all) {
    std::string content = one.synced;
    if (random() % 2 == 0) content.resize(one.now.size());
    for (std::size_t at = 0; at < std::min(content.size(), one.now.size()); at += sector) {
      if (random() % 2 == 0) content.replace(at, sector, one.now, at, sector);
    }
    left[name] = {content, content};
  }
  return left;
}

using records = std::map<std::string, std::string>;

void write_to_model(const storage_write& changes, records& to) {
  for (const auto& [first, end] : changes.erased) to.erase(to.lower_bound(first), to.lower_bound(end));
  for (const auto& [key, value] : changes.records)
    to[key] = std::string(reinterpret_cast<const char*>(value.data()), value.size());
}

records contents(database& from) {
  records all;
  from.load([&](std::string_view key, auto value) {
    REQUIRE(value.has_value());
    all[std::string(key)] = std::string(reinterpret_cast<const char*>(value->data()), value->size());
  });
  return all;
}

}  // namespace

TEST_CASE("a power failure at any moment leaves the first writes, and all confirmed ones", "[data_dir]") {
  const auto seed = std::random_device{}();
  CAPTURE(seed);
  std::mt19937 random(seed), faults(seed + 1);  // one for each thread
  struct failure {
    files left;
    std::size_t confirmed;
    bool is_unfinished;  // the mark for that is no file of SQLite
  };
  std::vector<failure> failures;
  std::vector<records> states{{}};  // after so many writes
  std::atomic<std::size_t> confirmed = 0;
  volatile_disk disk;
  const testing::folder here;
  const std::string folder = here.path(), mark = folder + "/state.sqlite-unfinished";
  {
    disk.before_change = [&](const files& all) {
      failures.push_back({after_power_loss(all, faults), confirmed, std::filesystem::exists(mark)});
    };
    database storage(folder, 1 << 20);
    CHECK(contents(storage).empty());
    for (std::size_t i = 1; i <= 60; ++i) {
      storage_write next;
      const std::string key = std::to_string(random() % 20);
      if (i % 4 == 0) next.erased.push_back({key, key + "~"});
      next.records.push_back({key, hearsay::bytes(random() % 3000, std::byte(i))});
      next.records.push_back({"last", hearsay::bytes(i, std::byte(i))});
      records state = states.back();
      write_to_model(next, state);
      states.push_back(std::move(state));
      storage.write(std::move(next));
      if (random() % 3 != 0) continue;
      storage.sync(i);
      confirmed = i;
    }
    storage.close();
    disk.before_change = [](const files&) {};
  }
  REQUIRE(failures.size() > 100);
  for (const auto& [left, saved, is_unfinished] : failures) {
    disk.restore(left);
    if (is_unfinished) std::ofstream(mark).close();
    database storage(folder, 1 << 20);
    const records found = contents(storage);
    const auto last = found.find("last");
    const std::size_t count = last == found.end() ? 0 : last->second.size();
    CHECK(count >= saved);
    CHECK(found == states.at(count));
  }
}

}  // namespace power_loss_test
