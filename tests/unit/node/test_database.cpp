// SPDX-License-Identifier: BSL-1.0
#include <atomic>
#include <chrono>
#include <filesystem>
#include <string>

#include <hearsay/crdt/g_counter.hpp>

#include "tests/catch.hpp"
#include "tests/unit/node/node_test.hpp"
#include "transport/sqlite/database.hpp"

namespace database_test {

using namespace testing;
using hearsay::transport::database;
using steady = std::chrono::steady_clock;

hearsay::gossip::storage_write record(int number, std::size_t size = 10) {
  return {{}, {{std::to_string(number), hearsay::bytes(size)}}};
}

TEST_CASE_METHOD(temporary_folder, "the database commits delayed writes together, and notifies the node") {
  std::atomic<int> transactions = 0;
  database storage(path, 64 << 20);
  storage.load([](auto, auto) {});
  storage.notify([&] { ++transactions; });
  const auto begin = steady::now();
  REQUIRE(eventually([&] { return storage.write_later(record(0)), transactions >= 2; }));
  CHECK(transactions <= (steady::now() - begin) / database::collect_time);
}

// Compares with the time of the collection, but any one of many attempts will do on a busy machine.
TEST_CASE_METHOD(temporary_folder, "anybody who waits, and a large amount, ends the collection") {
  const int how = GENERATE(0, 1, 2, 3, 4);
  const std::size_t most_waiting = how == 4 ? 4'000 : 64 << 20;
  database storage(path, most_waiting);
  storage.load([](auto, auto) {});
  CHECK(eventually([&] {
    const auto begin = steady::now();
    storage.write_later(record(0, how == 3 ? database::most_collected : 1'000));
    if (how == 0) storage.hurry();
    if (how == 1) storage.write(record(1));
    if (how == 2) storage.try_sync(storage.written());
    eventually([&] { return storage.confirmed() == storage.written(); });
    return steady::now() - begin < database::collect_time / 2;
  }));
}

TEST_CASE_METHOD(temporary_folder, "closing saves the writes that are being collected") {
  int records = 0;
  for (int process = 0; process < 2; ++process) {
    database storage(path, 64 << 20);
    storage.load([&](auto, auto) { ++records; });
    storage.write_later(record(process));
  }
  CHECK(records == 1);
}

TEST_CASE_METHOD(temporary_folder, "sync does not count a copy in a folder that was removed") {
  auto options = quick_options();
  options.name = "alone";
  options.data_dir = path;
  hearsay::node node(options);
  node.open<hearsay::g_counter>("count").update(plus(1));
  REQUIRE(node.sync(1, deadline).enough);
  std::filesystem::rename(path, parent.path("removed"));  // the node would fill a folder that is only empty
  REQUIRE(eventually([&] { return !node.health().empty(); }));
  CHECK_THROWS_AS(node.sync(1, deadline), hearsay::gossip::storage_error);
}

}  // namespace database_test
