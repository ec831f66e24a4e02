// SPDX-License-Identifier: BSL-1.0
#include <filesystem>
#include <fstream>
#include <future>
#include <iterator>
#include <optional>
#include <sstream>
#include <thread>

#include <hearsay/crdt/lww_map.hpp>

#include "node_test.hpp"
#include "tests/catch.hpp"
#include "transport/system/locked_file.hpp"

namespace shared_dir_test {

using namespace testing;
using hearsay::g_counter;
using hearsay::node;
using strings = hearsay::lww_map<std::string, std::string>;
namespace fs = std::filesystem;

struct shared_folder_test : temporary_folder {
  hearsay::node_options options() {
    hearsay::node_options made;
    made.shared_dir = path;
    made.log = log.sink();
    return made;
  }
  std::unique_ptr<node> start() { return std::make_unique<node>(options()); }
  static auto visits(node& of) { return of.open<g_counter>("visits"); }
  // A process can catch up with a new keeper before that has saved, and so sent, its announcement.
  static std::string keeper_of(const node& process) {
    std::string found;
    REQUIRE(eventually([&] {
      for (const auto& [id, member] : process.members()) {
        if (!member.profile.endpoint.starts_with("out:")) found = member.profile.endpoint;
      }
      return !found.empty();
    }));
    return found;
  }

  log_recorder log;
};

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
  CHECK(log.await("begins empty") == 1);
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

TEST_CASE_METHOD(shared_folder_test, "a peer that a process adds is not taken for the keeper") {
  auto here = options();
  here.secret = hearsay::key_pair().secret();
  const node first(here);
  node second(here);
  node other({.name = "other", .data_dir = path + "-2", .secret = here.secret});
  second.add_peer(other.endpoint());
  visits(second).update(plus(1));
  REQUIRE(second.sync(node::majority, deadline).enough);
  CHECK(visits(other).value() == 1);
  CHECK(eventually([&] { return second.status().objects_only_here == 0; }));
}

TEST_CASE_METHOD(shared_folder_test, "the next keeper dials a peer that an ended process has added") {
  auto here = options();
  here.secret = hearsay::key_pair().secret();
  node other({.name = "other", .data_dir = path + "-2", .secret = here.secret});
  other.set_online(false);
  auto first = std::make_unique<node>(here);
  node second(here);
  node(here).add_peer(other.endpoint());
  visits(second).update(plus(1));
  CHECK_FALSE(second.sync(node::majority, 500ms).enough);  // the folder alone is no cluster now
  first.reset();
  const auto is_seed = [](const auto& each) { return each.name == "seed"; };
  CHECK(eventually([&] { return std::ranges::any_of(second.health(), is_seed); }));
  other.set_online(true);
  CHECK(eventually([&] { return visits(other).value() == 1; }));
}

TEST_CASE_METHOD(shared_folder_test, "a process adds only peers that could be seeds, and trusts no keys") {
  CHECK_THROWS_WITH(start()->add_peer("tcp://127.0.0.1:1"), Catch::Contains("needs node_options::secret"));
  auto here = options();
  here.shared_dir = path + "-2";
  here.secret = hearsay::key_pair().secret();
  node process(here);
  CHECK_THROWS_AS(process.add_peer("nowhere"), std::invalid_argument);
  CHECK_THROWS_AS(process.set_trusted({}), std::logic_error);
  const auto at = [](int host) { return fmt::format("tcp://127.0.{}.{}:1", host / 200, 1 + host % 200); };
  for (int i = 0; i < 258; ++i) process.add_peer(at(i));
  std::ifstream file(here.shared_dir + "/keeper.seeds");
  const std::vector<std::string> kept(std::istream_iterator<std::string>(file), {});
  REQUIRE(kept.size() == 256);
  CHECK(kept.front() == at(2));
  CHECK(kept.back() == at(257));
}

TEST_CASE_METHOD(shared_folder_test, "a folder keeps an added peer until its last process has ended") {
  auto here = options();
  here.secret = hearsay::key_pair().secret();
  node other({.name = "other", .data_dir = path + "-2", .secret = here.secret});
  SECTION("which delivers its last update") {
    {
      node job(here);
      job.add_peer(other.endpoint());
      visits(job).update(plus(1));
    }
    CHECK(eventually([&] { return visits(other).value() == 1; }));
  }
  SECTION("also if it is removed") {
    other.set_online(false);
    {
      node job(here);
      job.add_peer(other.endpoint());
      REQUIRE(eventually([&] { return !job.health().empty(); }));
      for (std::error_code busy; fs::exists(path);) fs::remove_all(path, busy);
      job.sync();
      CHECK_FALSE(job.sync(node::majority, 500ms).enough);
    }
    CHECK(node(here).sync(node::majority, deadline).enough);
  }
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

TEST_CASE_METHOD(shared_folder_test, "a process repeats its added peer if the folder has forgotten it") {
  auto here = options();
  here.secret = hearsay::key_pair().secret();
  node other({.name = "other", .data_dir = path + "-2", .secret = here.secret});
  other.set_online(false);
  auto first = std::make_unique<node>(here);
  node second(here);
  second.add_peer(other.endpoint());
  fs::remove(path + "/keeper.seeds");  // as a first process does while all others are stopped
  first.reset();
  visits(second).update(plus(1));
  other.set_online(true);
  CHECK(eventually([&] { return visits(other).value() == 1; }));
}

TEST_CASE_METHOD(shared_folder_test, "a stopped process keeps nobody from adding a peer again") {
  auto here = options();
  here.secret = hearsay::key_pair().secret();
  const node other({.name = "other", .secret = here.secret});
  node process(here);
  process.add_peer(other.endpoint());
  std::optional<hearsay::transport::locked_file> held;
  REQUIRE(eventually([&] {
    held = hearsay::transport::locked_file::try_lock(path + "/keeper.seeds");
    return held.has_value();
  }));
  CHECK_NOTHROW(process.add_peer(other.endpoint()));
}

TEST_CASE_METHOD(shared_folder_test, "a process reports a lone keeper that lacks its seed") {
  auto here = options();
  here.secret = hearsay::key_pair().secret();
  const node other({.name = "other", .secret = here.secret});
  const node third({.name = "third", .secret = here.secret});
  const bool is_alone = GENERATE(true, false);
  if (!is_alone) here.seeds = {third.endpoint()};
  auto old = std::make_unique<node>(here);
  here.seeds.push_back(other.endpoint());
  const node deployed(here);
  const auto is_reported = [&] {
    return std::ranges::any_of(deployed.health(), [](const auto& each) {
      return each.text.find("lacks the seed") != std::string::npos;
    });
  };
  if (is_alone) {
    CHECK(is_reported());
    old.reset();
  }
  CHECK(eventually([&] { return !is_reported(); }));
}

TEST_CASE_METHOD(shared_folder_test, "processes read a long list of seeds, up to 1 MiB") {
  fs::create_directories(path);
  const std::string seeds(GENERATE(20'000U, 2'000'000U), 's');
  hearsay::transport::locked_file::try_lock(path + "/keeper.options")->write(seeds);
  CHECK(hearsay::transport::locked_file::text_of(path + "/keeper.options").size() ==
        std::min<std::size_t>(seeds.size(), 1 << 20));
}

/// A folder that one process has kept without seeds, and another machine that has counted 5 visits.
struct second_machine_test : shared_folder_test {
  second_machine_test() {
    here.secret = other_options.secret;
    visits(other).update(plus(5));
    other.sync();
    first = std::make_unique<node>(here);
    REQUIRE(first->catch_up(deadline));
  }

  hearsay::node_options here = options();
  const hearsay::node_options other_options{
      .name = "other", .data_dir = path + "-2", .secret = hearsay::key_pair().secret()};
  node other{other_options};
  std::unique_ptr<node> first;
};

TEST_CASE_METHOD(second_machine_test, "a process catches up with the first peer that its folder gets") {
  const std::string seed = other.endpoint();
  other.set_online(false);
  std::unique_ptr<node> process = std::make_unique<node>(here);
  SECTION("in the process of the keeper") {
    process = std::move(first);
    process->add_peer(seed);
    CHECK_FALSE(process->catch_up(500ms));
  }
  SECTION("in another process") {
    process->add_peer(seed);
    CHECK_FALSE(process->catch_up(500ms));
  }
  SECTION("after the address of the keeper") {
    process->add_peer(keeper_of(*process));
    REQUIRE(process->catch_up(deadline));
    process->add_peer(seed);
    CHECK_FALSE(process->catch_up(500ms));
  }
  SECTION("which an ended process has added, while the keeper changes") {
    node(here).add_peer(seed);
    first.reset();
    process = std::make_unique<node>(here);
    CHECK_FALSE(process->catch_up(500ms));
  }
  other.set_online(true);
  REQUIRE(process->catch_up(deadline));
  CHECK(visits(*process).value() == 5);
}

TEST_CASE_METHOD(second_machine_test, "an export has the data of the first peer that its folder gets") {
  node process(here);
  process.add_peer(other.endpoint());
  (GENERATE(false, true) ? process : *first).export_to(path + "-2/backup");
  node fresh;
  fresh.import_from(path + "-2/backup");
  CHECK(visits(fresh).value() == 5);
}

TEST_CASE_METHOD(second_machine_test, "sync ends although the program keeps adding a peer that is down") {
  const std::string seed = other.endpoint();
  other.set_online(false);
  first->add_peer(seed);
  visits(*first).update(plus(1));
  auto saved = std::async(std::launch::async, [&] { return first->sync(1, deadline).enough; });
  while (saved.wait_for(10ms) != std::future_status::ready) first->add_peer(seed);
  CHECK(saved.get());
}

TEST_CASE_METHOD(second_machine_test, "a new peer that is down does not use up the timeout of sync") {
  // Each attempt has a new peer, and so would fail if it waited for that as long as a patient call does.
  CHECK(eventually([&] {
    first->add_peer(node({.secret = here.secret}).endpoint());
    visits(*first).update(plus(1));
    return first->sync(1, 500ms).enough;
  }));
}

TEST_CASE_METHOD(second_machine_test, "no process waits for a seed that its folder has forgotten") {
  const std::string seed = other.endpoint();
  other.set_online(false);
  const node process(here);
  node(here).add_peer(seed);
  REQUIRE(eventually([&] { return !process.catch_up(0s); }));
  fs::remove(path + "/keeper.seeds");  // as a first process does while all others are stopped
  first.reset();
  CHECK(process.catch_up(deadline));
}

TEST_CASE_METHOD(second_machine_test, "the write of a brief process outlives an erasure at its new peer") {
  // The erasure of a node that has not joined does not say which writes it has seen.
  const node third({.name = "third", .seeds = {other.endpoint()}, .secret = here.secret});
  REQUIRE(other.catch_up(deadline));
  other.erase("visits");
  other.sync();
  const auto erased = std::chrono::system_clock::now();
  REQUIRE(eventually([&] { return std::chrono::system_clock::now() > erased + 20ms; }));  // clocks are coarse
  {
    node job(here);
    job.add_peer(other.endpoint());
    visits(job).update(plus(1));
    if (GENERATE(false, true)) job.sync();
  }
  REQUIRE(first->catch_up(deadline));
  CHECK(eventually([&] { return visits(*first).value() == 1 && visits(other).value() == 1; }));
}

TEST_CASE_METHOD(second_machine_test, "a process reports a seed that the keeper cannot use") {
  std::ofstream(path + "/keeper.seeds") << "lan\n";  // as a process with another `listen` does
  const auto is_refusal = [](const auto& each) {
    return each.text.find("cannot use a seed: the seed lan needs") != std::string::npos;
  };
  CHECK(eventually([&] { return std::ranges::any_of(first->health(), is_refusal); }));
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
