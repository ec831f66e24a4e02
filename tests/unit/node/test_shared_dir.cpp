// SPDX-License-Identifier: BSL-1.0
#include <filesystem>
#include <fstream>
#include <future>
#include <iterator>
#include <optional>
#include <sstream>
#include <thread>

#include <hearsay/crdt/lww_map.hpp>

#include "shared_folder_test.hpp"
#include "tests/catch.hpp"
#include "transport/system/locked_file.hpp"

namespace shared_dir_test {

using strings = hearsay::lww_map<std::string, std::string>;

TEST_CASE_METHOD(shared_folder_test,
                 "nodes of one folder show a write after sync, in whatever order they end") {
  std::vector<std::unique_ptr<node>> all;
  std::uint64_t total = 0;
  const auto write_and_check = [&] {
    for (const auto& writer : all) {
      visits(*writer).update(plus(1));
      writer->sync();
      ++total;
      for (const auto& reader : all) REQUIRE(visits(*reader).value() == total);
    }
  };
  for (int i = 0; i < 3; ++i) all.push_back(start()), write_and_check();
  for (const int ending : {0, 1, 0, 2, 0}) {
    visits(*all[static_cast<std::size_t>(ending)]).update(plus(10));  // without sync
    total += 10;
    all.erase(all.begin() + ending);
    all.push_back(start());
    CHECK(visits(*all.back()).value() == total);
    REQUIRE(eventually([&] {
      return std::ranges::all_of(all, [&](auto& each) { return visits(*each).value() == total; });
    }));
    write_and_check();
  }
  all.clear();
  CHECK(visits(*start()).value() == total);
  // A node can end while it dials the next keeper, which logs that. No other line is expected.
  CAPTURE(log.text());
  CHECK(log.count("") == log.count("without a ZeroMQ handshake"));
  CHECK(std::distance(fs::directory_iterator(path), {}) ==
        4);  // state.sqlite, secret, keeper, keeper.options
}

TEST_CASE_METHOD(shared_folder_test, "a node that starts during writes shows all that were confirmed") {
  const auto keeper = start(), writer = start();
  std::atomic<std::uint64_t> confirmed = 0;
  const std::jthread writing([&, count = visits(*writer)](const std::stop_token& stop) mutable {
    for (; !stop.stop_requested(); ++confirmed) count.update(plus(1)), writer->sync();
  });
  for (int i = 0; i < 10; ++i) {
    const auto late = start();
    const auto count = visits(*late);
    std::size_t stale_reads = 0;
    for (const std::uint64_t end = confirmed + 3; confirmed < end; std::this_thread::yield()) {
      const std::uint64_t least = confirmed;
      if (count.value() < least) ++stale_reads;
    }
    CHECK(stale_reads == 0);
  }
}

TEST_CASE_METHOD(shared_folder_test, "sync waits for a node whose program keeps the object locked") {
  const auto first = start(), second = start();
  visits(*second).read([&](const auto&) {
    std::async(std::launch::async, [&] {
      visits(*first).update(plus(1));
      const auto found = first->sync(1, 300ms);
      CHECK(found.members == 1);
      CHECK_FALSE(found.enough);
    }).get();
  });
  CHECK(first->sync(1, deadline).enough);
  CHECK(visits(*second).value() == 1);
}

TEST_CASE_METHOD(shared_folder_test, "a folder is one copy, however many nodes use it") {
  auto here = options();
  here.secret = hearsay::key_pair().secret();
  node first(here), second(here);
  visits(second).update(plus(1));
  CHECK_FALSE(second.sync(2, 300ms).enough);

  auto there = here;
  there.shared_dir += "-2";
  there.seeds = {keeper_of(first)};
  node remote(there);
  CHECK(visits(remote).value() == 1);
  visits(remote).update(plus(1));
  CHECK(remote.sync(node::majority, deadline).members == 2);
  CHECK(second.sync(2, deadline).enough);
  CHECK_FALSE(second.sync(3, 300ms).enough);
  CHECK(eventually([&] { return visits(second).value() == 2; }));
}

TEST_CASE_METHOD(shared_folder_test, "a folder whose seeds are silent is no majority") {
  auto alone = options();
  alone.secret = hearsay::key_pair().secret();
  alone.seeds = {"tcp://127.0.0.1:1"};
  if (GENERATE(false, true)) alone.advertise = "none";
  node first(alone), second(alone);
  visits(first).update(plus(1));
  CHECK_FALSE(first.sync(node::majority, 300ms).enough);
  first.sync();
  CHECK(visits(second).value() == 1);
  CHECK_FALSE(first.catch_up(300ms));
  CHECK(log.await("begins with what it has") == 1);
}

TEST_CASE_METHOD(shared_folder_test, "a job whose clock is far ahead does not take a folder to the future") {
  auto here = options();
  here.secret = hearsay::key_pair().secret();
  node worker(here);
  hearsay::node_options of_job{.name = "fast", .log = log.sink(), .secret = here.secret};
  of_job.seeds = {keeper_of(worker)};
  const auto put = [](node& at, const std::string& key) {
    at.open<strings>("map").update([&](auto& all, auto& me) { all.put(me, key, ""); });
  };
  const auto shown = worker.open<strings>("map");
  auto fast = of_job;
  fast.time = [] { return hearsay::system_milliseconds() + 7'200'000; };
  node wrong(fast);
  put(wrong, "early");
  visits(wrong).update(plus(1));
  REQUIRE(eventually([&] { return visits(worker).value() == 1; }));
  CHECK_FALSE(shown.contains("early"));

  put(worker, "now");
  worker.sync();
  of_job.name = "right";
  node right(of_job);
  REQUIRE(eventually([&] { return visits(right).value() == 1; }));
  CHECK(eventually([&] { return right.open<strings>("map").contains("now"); }));
}

TEST_CASE_METHOD(shared_folder_test, "the export of a new folder fails while its seed is down") {
  auto with_seed = options();
  with_seed.secret = hearsay::key_pair().secret();
  with_seed.seeds = {"tcp://127.0.0.1:1"};
  node first(with_seed);
  CHECK_THROWS_WITH(first.export_to(path + "-2"), Catch::Contains("has not got all data"));
  CHECK_FALSE(first.catch_up(300ms));  // or the keeper would have caught up with the copy for the export
}

TEST_CASE_METHOD(shared_folder_test, "the export of a folder that has just started warns of a silent seed") {
  auto with_seed = options();
  with_seed.secret = hearsay::key_pair().secret();
  const node running({.name = "running", .secret = with_seed.secret});
  with_seed.seeds = {running.endpoint(), "tcp://127.0.0.1:1"};
  node first(with_seed);
  visits(first).update(plus(1));
  first.export_to(path + "-2");
  CHECK(log.await("may lack confirmed writes, because these nodes do not answer: a seed") == 1);
}

TEST_CASE_METHOD(shared_folder_test,
                 "objects beyond the limit for unopened ones are whole when a node opens them") {
  auto small = options();
  small.gossip.set_aside_bytes = 200'000;
  const auto fill = [](node& through, int first) {
    auto map = through.open<strings>("map");
    for (int i = first; i < first + 100; ++i)
      map.update([&](auto& all, auto& me) { all.put(me, std::to_string(i), std::string(10'000, 'x')); });
    through.sync();
  };
  {
    node writer(small), idle(small);
    fill(writer, 0);
    CHECK(idle.open<strings>("map").size() == 100);
  }
  node first(small), second(small);
  CHECK(first.open<strings>("map").size() == 100);
  CHECK(second.open<strings>("map").size() == 100);
}

TEST_CASE_METHOD(shared_folder_test,
                 "an erasure and an import show at the other nodes, and any node can export") {
  const auto first = start(), second = start();
  visits(*first).update(plus(5));
  first->sync();
  second->export_to(path + "-2");
  second->erase("visits");
  second->sync();
  CHECK(visits(*first).value() == 0);
  second->restore_from(path + "-2");
  CHECK(visits(*first).value() == 5);
}

TEST_CASE_METHOD(shared_folder_test, "a data_dir becomes a shared_dir and back, but is never both") {
  hearsay::node_options single{.data_dir = path};
  {
    node before(single);
    visits(before).update(plus(1));
    CHECK_THROWS_WITH(start(), Catch::Contains("another process uses the folder"));
  }
  {
    const auto shared = start();
    visits(*shared).update(plus(1));
    CHECK_THROWS_WITH(node(single), Catch::Contains("another process uses the folder"));
  }
  node after(single);
  CHECK(visits(after).value() == 2);
}

TEST_CASE_METHOD(shared_folder_test, "a folder is not safe to stop while it has the files of a data_dir") {
  auto here = options();
  here.secret = hearsay::key_pair().secret();
  const node other({.name = "other", .data_dir = path + "-2", .secret = here.secret});
  here.name = "alpha";
  here.seeds = {other.endpoint()};
  {
    node before({.name = here.name, .data_dir = path, .seeds = here.seeds, .secret = here.secret});
    std::istringstream bytes("the only copy");
    before.open_files("photos").put("cat", bytes);
  }
  const node shared(here);
  REQUIRE(eventually([&] { return shared.status().objects_only_here == 0; }));
  CHECK(shared.status().files.only_here == 1);
}

TEST_CASE_METHOD(shared_folder_test, "a keeper saves its options as soon as it can") {
  fs::create_directories(path + "/keeper.options");  // fails the write, as a full disk would
  auto named = options();
  named.name = "alpha";
  const node process(named);
  fs::remove(path + "/keeper.options");
  CHECK(eventually([&] {
    std::string line;
    std::getline(std::ifstream(path + "/keeper.options"), line);
    return line == "name alpha";
  }));
}

TEST_CASE_METHOD(shared_folder_test, "an export that fails leaves no member behind") {
  const auto process = start();
  CHECK_THROWS_AS(process->export_to(path + "-2/missing/backup"), hearsay::gossip::storage_error);
  const auto stays = [](const auto& each) { return each.second.status != hearsay::membership::status::left; };
  CHECK(eventually([&] { return std::ranges::count_if(process->known_members(), stays) == 2; }));
}

TEST_CASE_METHOD(shared_folder_test, "only nodes with the secret of the folder get in") {
  fs::create_directory(path);
  const auto first = start();
  for (const auto& each : fs::directory_iterator(path))
    CHECK((each.status().permissions() & (fs::perms::group_all | fs::perms::others_all)) == fs::perms::none);
  auto other = options();
  other.secret = hearsay::key_pair().secret();
  CHECK_THROWS_WITH(node(other), Catch::Contains("another secret"));

  visits(*first).update(plus(1));
  other.shared_dir.clear();
  other.name = "stranger";
  other.seeds = {keeper_of(*first)};
  REQUIRE(other.seeds.at(0).starts_with("tcp://127.0.0.1:"));
  node stranger(other);
  CHECK_FALSE(stranger.catch_up(300ms));
}

TEST_CASE_METHOD(shared_folder_test,
                 "options that processes cannot share are refused before the folder is made") {
  auto wrong = options();
  const int which = GENERATE(range(0, 5));
  if (which == 0) wrong.data_dir = path;
  if (which == 1) wrong.keep_writer = true;
  if (which == 2) wrong.key = hearsay::key_pair();
  if (which == 3) wrong.allow_insecure_network = true;
  if (which == 4) wrong.seeds = {"tcp://127.0.0.1:1"};
  CHECK_THROWS_WITH(node(wrong), Catch::Contains("node_options::shared_dir"));
  CHECK_FALSE(fs::exists(path));
  CHECK_THROWS_AS(start()->set_online(false), std::logic_error);
}

TEST_CASE_METHOD(shared_folder_test, "sync brings a removed folder back, and everything is saved there") {
  {
    const auto first = start(), second = start();
    visits(*second).update(plus(1));
    second->sync();
    fs::rename(path, path + "-2");
    visits(*second).update(plus(1));
    CHECK_FALSE(second->health().empty());
    second->sync();
    CHECK(second->status().disk.value().database_bytes > 0);
    REQUIRE(
        eventually([&] { return fs::is_socket(path + "/keeper.socket") && fs::exists(path + "/secret"); }));
    CHECK(visits(*start()).value() == 2);
  }
  CHECK(visits(*start()).value() == 2);
}

TEST_CASE_METHOD(shared_folder_test, "sync saves earlier updates again after their folder was removed") {
  const auto first = start(), second = start();
  visits(*second).update(plus(1));
  second->sync();
  fs::rename(path, path + "-2");
  if (GENERATE(false, true)) first->sync();  // which creates the folder
  second->sync();
  const std::string copy = path + "-2/copy";
  fs::create_directory(copy);
  for (const char* const each : {"/state.sqlite", "/state.sqlite-wal"}) fs::copy(path + each, copy);
  node alone({.data_dir = copy});
  CHECK(visits(alone).value() == 1);
}

TEST_CASE_METHOD(shared_folder_test,
                 "leave fails while the folder is gone, also without updates of its own") {
  const auto first = start(), second = start();
  visits(*second).update(plus(1));
  second->sync();
  fs::rename(path, path + "-2");
  CHECK_FALSE(first->leave());
}

TEST_CASE_METHOD(shared_folder_test, "nodes find a new one that has made their folder anew") {
  const auto first = start(), second = start();
  visits(*second).update(plus(1));
  second->sync();
  auto elsewhere = options();
  elsewhere.shared_dir += "-2";
  visits(*std::make_unique<node>(elsewhere)).update(plus(0));
  fs::rename(path, path + "-2/old");
  fs::rename(path + "-2", path);
  const auto third = start();
  for (node* const each : {first.get(), second.get(), third.get()}) {
    visits(*each).update(plus(1));
    REQUIRE(eventually([&] { return each->health().empty(); }));
    each->sync();
  }
  CHECK(eventually([&] { return visits(*third).value() == 4 && visits(*first).value() == 4; }));
}

TEST_CASE_METHOD(shared_folder_test, "a folder takes no fifth secret, and works once its owner has ended") {
  auto first = start();
  visits(*first).update(plus(1));
  first->sync();
  {  // In one write, so that the node never finds room for its own secret.
    std::fstream file(path + "/secret");
    std::string text;
    std::getline(file, text);
    for (int i = 0; i < 4; ++i) text += '\n' + hearsay::key_pair().secret();
    file.seekp(0) << text + '\n';
  }
  CHECK_THROWS_WITH(start(), Catch::Contains("another secret"));
  first.reset();
  CHECK(visits(*start()).value() == 1);
}

TEST_CASE_METHOD(shared_folder_test, "a copy of a folder that is in use stays apart") {
  const auto original = start();
  visits(*original).update(plus(1));
  original->sync();
  auto other = options();
  fs::create_directory(other.shared_dir += "-2");
  for (const auto& each : fs::directory_iterator(path)) {
    if (!each.is_socket()) fs::copy(each, other.shared_dir);
  }
  node copy(other);
  visits(copy).update(plus(1));
  CHECK_FALSE(copy.sync(2, 2s).enough);
  CHECK(visits(copy).value() == 2);
  CHECK(visits(*original).value() == 1);
}

TEST_CASE_METHOD(shared_folder_test,
                 "a node that cannot join delays the others only briefly, and starts when it can") {
  auto first = start();
  auto other = options();
  other.cluster = "other";
  auto joining =
      std::async(std::launch::async, [&] { return visits(*std::make_unique<node>(other)).value(); });
  REQUIRE(log.await("cluster") > 0);
  visits(*first).update(plus(1));
  CHECK(first->sync(1, 15s).enough);
  first.reset();
  CHECK(joining.get() == 1);
}

TEST_CASE_METHOD(shared_folder_test, "a node reports the updates that come after its end") {
  const auto only = start();
  visits(*only).update(plus(1));
  CHECK(only->leave());
  only->sync();
  visits(*only).update(plus(1));
  CHECK_THROWS_AS(only->sync(), hearsay::gossip::storage_error);
}

}  // namespace shared_dir_test
