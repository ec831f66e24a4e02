// SPDX-License-Identifier: BSL-1.0
#include <filesystem>
#include <optional>
#include <stdexcept>
#include <string>

#include <hearsay/crdt.hpp>

#include "tests/catch.hpp"
#include "tests/unit/node/node_test.hpp"

namespace restarts_test {

using namespace testing;
namespace fs = std::filesystem;
using hearsay::bounded_counter;
using hearsay::node;

namespace {

/// A folder that is removed at the end, and the options of a node that keeps its writer there.
struct home : temporary_folder {
  log_recorder log;
  hearsay::node_options options = quick_options();

  home() {
    options.data_dir = path;
    options.keep_writer = true;
    options.log = log.sink();
  }

  /// Runs one process, which adds a seat. Returns its rights.
  std::uint64_t run() const {
    node one(options);
    auto seats = one.open<bounded_counter>("seats");
    seats.update(plus(1));
    return seats.read([&](const auto& all) { return all.rights(one.id()); });
  }
};

}  // namespace

TEST_CASE("a node that stops or leaves transfers its rights to a peer", "[restarts]") {
  auto options = quick_options();
  options.name = "office";
  node office(options);
  options.name = "shop";
  options.stop_timeout = deadline;
  options.seeds = {office.endpoint()};
  node shop(options);
  auto seats = office.open<bounded_counter>("seats");
  shop.open<bounded_counter>("seats").update(plus(10));
  REQUIRE(office.wait_for(deadline, [&] { return seats.value() == 10; }));
  const auto id = shop.id();
  GENERATE(false, true) ? void(shop.leave()) : shop.stop();
  CHECK(shop.id() == id);
  const auto rights = [&](const auto& all) { return all.rights(office.id()); };
  CHECK(office.wait_for(deadline, [&] { return seats.read(rights) == 10; }));
}

TEST_CASE("keep_writer continues the id after a clean stop, and only from the same files", "[restarts]") {
  home here;
  if (GENERATE(false, true)) here.options.key = hearsay::key_pair();
  if (GENERATE(false, true)) here.options.name = "laptop";
  CHECK(here.run() == 1);
  CHECK(here.run() == 2);
  CHECK(here.run() == 3);
  CHECK(here.log.text().empty());

  SECTION("a copy of the folder") {
    home copy;
    copy.options.key = here.options.key;
    fs::copy(here.path, copy.path);
    CHECK(copy.run() == 1);
    CHECK(copy.log.count("were copied") == 1);
    CHECK(here.run() == 4);
  }
  SECTION("a backup that is restored in place") {
    const home backup;
    fs::copy(here.path, backup.path);
    CHECK(here.run() == 4);
    fs::copy(backup.path, here.path, fs::copy_options::recursive | fs::copy_options::overwrite_existing);
    CHECK(here.run() == 1);
  }
  SECTION("a running node has no ticket, so a crash leaves none") {
    std::optional<node> one(here.options);
    CHECK_FALSE(fs::exists(here / "writer"));
    one.reset();
    REQUIRE(fs::remove(here / "writer"));
    CHECK(here.run() == 1);
    CHECK(here.log.count("did not stop cleanly") == 1);
  }
  SECTION("a process without the option in between") {
    here.options.keep_writer = false;
    CHECK(here.run() == 1);
    here.options.keep_writer = true;
    CHECK(here.run() == 1);
  }
}

TEST_CASE("a node with a key and its kept id reaches its peer again", "[restarts]") {
  home here;
  auto options = quick_options();
  options.key = hearsay::key_pair();
  here.options.key = hearsay::key_pair();
  options.trusted = {here.options.key->id()};
  here.options.trusted = {options.key->id()};
  node server(options);
  here.options.seeds = {server.endpoint()};
  auto there = server.open<hearsay::g_counter>("visits");
  for (std::uint64_t visits = 1; visits <= 3; ++visits) {
    node laptop(here.options);
    laptop.open<hearsay::g_counter>("visits").update(plus(1));
    REQUIRE(server.wait_for(deadline, [&] { return there.value() == visits; }));
  }
  CHECK(there.read(hearsay::metrics_of<hearsay::g_counter>).replicas == 1);
}

TEST_CASE("the options of the engine take effect in a node, and two different values are refused",
          "[restarts]") {
  auto options = quick_options();
  options.gossip.cluster = "shop";
  options.gossip.make_id = [](std::uint64_t random) { return hearsay::replica_id{random >> 8 | 1}; };
  node first(options);
  CHECK(first.id().value >> 56 == 0);
  options = quick_options();
  options.cluster = "shop";
  options.gossip.seeds = {first.endpoint()};
  node second(options);
  second.open<hearsay::g_counter>("visits").update(plus(1));
  CHECK(first.wait_for(deadline, [&] { return first.exists<hearsay::g_counter>("visits"); }));

  options = quick_options();
  options.gossip.endpoint = "tcp://127.0.0.1:7";
  CHECK(node(options).endpoint() == "tcp://127.0.0.1:7");
  options.advertise = "tcp://127.0.0.1:8";
  CHECK_THROWS_AS(node(options), std::invalid_argument);
  CHECK_THROWS_AS(node({.cluster = "a", .gossip = {.cluster = "b"}}), std::invalid_argument);
  CHECK_THROWS_AS(node({.name = "a", .gossip = {.members = {{.name = "b"}}}}), std::invalid_argument);
  CHECK_THROWS_AS(node({.keep_writer = true}), std::invalid_argument);
}

}  // namespace restarts_test
