// SPDX-License-Identifier: BSL-1.0
#include <filesystem>
#include <fstream>
#include <future>
#include <optional>
#include <sstream>

#include <hearsay/crdt.hpp>

#include "tests/catch.hpp"
#include "tests/unit/node/node_test.hpp"
#include "transport/files/rollback_files.hpp"
#include "transport/sqlite/database.hpp"

namespace rollback_files_test {
namespace fs = std::filesystem;
using namespace std::chrono_literals;
using Catch::Contains;
using hearsay::g_counter;
using hearsay::node;
using hearsay::transport::rollback_files;
using testing::deadline;

/// A shop, and an old machine that has erased an object an hour ago.
struct late_erasure {
  late_erasure() {
    auto earlier = options("old");
    earlier.time = [] {
      return static_cast<std::uint64_t>((std::chrono::system_clock::now().time_since_epoch() - 1h) / 1ms);
    };
    node eraser(earlier);
    eraser.erase(name);
    eraser.sync();
  }
  hearsay::node_options options(const std::string& of) {
    auto made = testing::quick_options();
    made.name = of;
    made.data_dir = home.path(of);
    made.log = log.sink();
    made.keep_all_files = true;
    return made;
  }
  void run_job(const std::function<void(node&)>& work) {
    node job(options("job"));
    job.add_peer(shop->endpoint());
    REQUIRE(job.catch_up(deadline, deadline));
    work(job);
    REQUIRE(job.sync(2, deadline).enough);
    job.leave();
  }
  void count() {
    run_job([&](node& job) {
      job.open<g_counter>(name).update(testing::plus(5));
      job.open<g_counter>("other").update(testing::plus(1));
    });
  }
  void let_old_return() {
    node old(options("old"));
    old.add_peer(shop->endpoint());
    REQUIRE(log.await("after much newer writes") == 1);
  }
  void leave_room(std::uint64_t room) const {
    fs::create_directory(folder);
    fs::resize_file(home.file("shop/rollback/filler.backup", ""), rollback_files::most_bytes - room);
    fs::last_write_time(folder / "filler.backup", fs::file_time_type::clock::now() - 1h);
  }
  std::vector<hearsay::gossip::diagnosis> problems() const {
    auto all = shop->status(0s).problems;
    std::erase_if(all,
                  [](const auto& each) { return each.kind != hearsay::gossip::problem_kind::rolled_back; });
    return all;
  }

  const std::string name = "../the orders";
  testing::folder home;
  const fs::path folder = home.path("shop/rollback");
  testing::log_recorder log;
  std::optional<node> shop{options("shop")};
};

TEST_CASE("the rollbacks of a write are prepared even if its file is lost") {
  const testing::folder home;
  std::atomic<std::size_t> prepared = 0;
  hearsay::transport::database disk(home.path("data"), 1 << 20, false, [&](const auto&, auto writes) {
    for (const auto* const each : writes) prepared += each->rollbacks.size();
  });
  disk.notify([] {});
  disk.load([](auto, auto) {});
  hearsay::transport::record_file::remove(home.path("data/state.sqlite"));
  disk.write({.erased = {}, .records = {}, .rollbacks = {{"orders", 1}}});
  REQUIRE(testing::eventually([&] { return disk.confirmed() == 1; }));
  CHECK(prepared == 1);
}

TEST_CASE_METHOD(late_erasure, "the status names a rollback file, and an import brings the object back") {
  count();
  SECTION("unopened, after a restart") {
    shop.emplace(options("shop"));
    let_old_return();
  }
  SECTION("busy") {
    std::promise<void> entered;
    const auto reader = std::async(std::launch::async, [&] {
      shop->open<g_counter>(name).read([&](const auto&) {
        entered.set_value();
        log.await("after much newer writes");
      });
    });
    entered.get_future().wait();
    let_old_return();
  }
  REQUIRE(problems().size() == 1);
  const fs::path file = problems().front().name;
  CHECK(file.parent_path() == folder);
  CHECK(log.count(file.string()) == 1);
  CHECK(fs::status(file).permissions() == (fs::perms::owner_read | fs::perms::owner_write));
  const auto report = hearsay::verify_backup(file);
  REQUIRE(report.objects.size() == 1);
  CHECK(report.objects.front().type == "g_counter");
  CHECK(shop->open<g_counter>(name).value() == 0);
  shop->import_from(file);
  CHECK(shop->open<g_counter>(name).value() == 5);
  auto shared = options("shop");
  shared.shared_dir = std::exchange(shared.data_dir, {});
  shop.emplace(shared);
  CHECK(problems().size() == 1);
  fs::remove(file);
  CHECK(problems().empty());
}

TEST_CASE_METHOD(late_erasure, "a rollback file has the bytes of the files that fit") {
  const std::string small(1'500'000, 's');
  run_job([&](node& job) {
    std::istringstream first(small);
    std::istringstream second(small + small);
    job.open_files(name).put("small", first);
    job.open_files(name).put("large", second);
  });
  leave_room(4'000'000);
  let_old_return();
  CHECK(log.count("no room for the bytes of 1 of its files") == 1);
  node fresh(options("fresh"));
  CHECK_THROWS_WITH(fresh.import_from(problems().at(0).name), Contains("'large'") && !Contains("'small'"));
  std::ostringstream out;
  fresh.open_files(name).get_local("small", out);
  CHECK((out.str() == small));
}

TEST_CASE_METHOD(late_erasure, "a node that cannot write a rollback file erases anyway, and says so") {
  count();
  const bool has_folder = GENERATE(true, false);
  const std::string reason = has_folder ? "would exceed 1024 MiB" : "Not a directory";
  if (has_folder) {
    leave_room(GENERATE(0U, 1000U));  // the latter is enough for the object, but not for its file
  } else {
    home.file("shop/rollback", "");
  }
  let_old_return();
  CHECK(log.count(reason) == 1);
  CHECK(problems().at(0).name == name);
  CHECK_THAT(problems().at(0).text, Contains(reason));
  CHECK(shop->open<g_counter>(name).value() == 0);
  CHECK_NOTHROW(shop->sync());
  if (has_folder) CHECK(std::distance(fs::directory_iterator(folder), {}) == 1);
}

TEST_CASE_METHOD(late_erasure, "a node deletes old and unfinished rollback files") {
  shop.reset();
  fs::create_directory(folder);
  const auto limit = fs::file_time_type::clock::now() - rollback_files::longest_age;
  fs::last_write_time(home.file("shop/rollback/old.backup", ""), limit - 1h);
  fs::last_write_time(home.file("shop/rollback/young.backup", ""), limit + 1h);
  const std::string unfinished = home.file("shop/rollback/unfinished", "");
  shop.emplace(options("shop"));
  REQUIRE(testing::eventually([&] { return problems().size() == 1; }));
  CHECK(problems().front().name == folder / "young.backup");
  CHECK_FALSE(fs::exists(unfinished));
}

TEST_CASE("a rollback file is complete before the database loses the object") {
  const testing::folder home;
  auto options = testing::quick_options();
  options.data_dir = home.path();
  {
    node writer(options);
    writer.open<g_counter>("orders").update(testing::plus(5));
    writer.sync();
  }
  rollback_files files(home.path(), [](const auto&) {});
  hearsay::transport::database disk(home.path(), 1 << 20, false,
                                    std::bind_front(&rollback_files::before_writes, &files));
  const hearsay::gossip::storage_write::range everything{"0", "z"};
  std::vector<hearsay::gossip::storage_write::record> records;
  disk.load([&](auto key, auto value) {
    records.push_back({std::string(key), {value->begin(), value->end()}});
  });
  if (GENERATE(false, true)) {  // the batch waits for the same transaction
    disk.write({{everything}, {}});
    disk.sync(disk.written());
    disk.write_later({{}, records});
  }
  disk.write({.erased = {everything},
              .records = {},
              .rollbacks = {{"orders", hearsay::gossip::type_tag("g_counter")}}});
  disk.sync(disk.written());
  node reader(testing::quick_options());
  for (const auto& each : fs::directory_iterator(home.path("rollback"))) reader.import_from(each.path());
  CHECK(reader.open<g_counter>("orders").value() == 5);
}

}  // namespace rollback_files_test
