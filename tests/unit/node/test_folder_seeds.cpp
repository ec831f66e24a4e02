// SPDX-License-Identifier: BSL-1.0
//
// How a shared folder meets other machines through seeds and `add_peer`.
#include <algorithm>
#include <fstream>
#include <future>
#include <memory>
#include <optional>
#include <string>

#include "shared_folder_test.hpp"
#include "tests/catch.hpp"
#include "transport/system/locked_file.hpp"

namespace shared_dir_test {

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

TEST_CASE_METHOD(shared_folder_test, "the export of a folder fails while its only seed lacks its cluster") {
  auto here = options();
  here.secret = hearsay::key_pair().secret();
  const node other({.name = "other",
                    .data_dir = path + "-2",
                    .seeds = {"tcp://127.0.0.1:1", "tcp://127.0.0.2:1"},
                    .log = log.sink(),
                    .secret = here.secret});
  here.seeds = {other.endpoint()};
  const node process(here);
  CHECK_THROWS_WITH(process.export_to(path + "-2/backup"), Catch::Contains("has not got all data"));
  CHECK_FALSE(process.catch_up(200ms));
  CHECK_FALSE(other.catch_up(200ms));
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
    const int call = GENERATE(0, 1, 2);
    if (call == 1) job.sync();
    if (call == 2) job.sync(1, 10ms);  // too short to wait for the seed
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
  CHECK_FALSE(first->catch_up(500ms));
  first->add_peer(other.endpoint());
  REQUIRE(first->catch_up(deadline));
  CHECK(visits(*first).value() == 5);
}

}  // namespace shared_dir_test
