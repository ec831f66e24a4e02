// SPDX-License-Identifier: BSL-1.0
#include <array>
#include <atomic>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <memory>
#include <optional>
#include <set>

#include <hearsay/crdt.hpp>

#include "tests/catch.hpp"
#include "tests/paths.hpp"
#include "tests/unit/node/node_test.hpp"

namespace data_dir_test {

using namespace testing;
namespace fs = std::filesystem;
using hearsay::g_counter;
using hearsay::or_set;

namespace {

hearsay::node_options with_data(const temporary_folder& where, std::vector<std::string> seeds = {}) {
  auto options = quick_options(std::move(seeds));
  options.data_dir = where.path;
  return options;
}

/// A type that cannot save an odd count.
struct odd_is_refused {
  static constexpr std::string_view crdt_name = "odd_is_refused";
  g_counter count;

  odd_is_refused add(hearsay::replica& by) { return {count.increment(by)}; }
  void merge(const odd_is_refused& other) { count.merge(other.count); }
  bool operator==(const odd_is_refused&) const = default;
  template <class Archive>
  void save(Archive& archive) const {
    if (count.value() % 2 == 1) throw std::runtime_error("odd");
    archive(count);
  }
  template <class Archive>
  void load(Archive& archive) {
    archive(count);
  }
};

}  // namespace

TEST_CASE("a node with a data_dir continues where it stopped, under a new id", "[data_dir]") {
  const temporary_folder here;
  std::optional<hearsay::replica_id> before;
  for (std::uint64_t start = 0; start < 5; ++start) {
    hearsay::node node(with_data(here));
    CHECK(before != node.id());
    before = node.id();
    auto count = node.open<g_counter>("n");
    CHECK(count.value() == start);
    count.update(plus(1));
    if (start % 2 == 0) node.sync();
  }
}

TEST_CASE("sync does not confirm an update that cannot be encoded, and saves all others", "[data_dir]") {
  const temporary_folder here;
  {
    hearsay::node node(with_data(here));
    auto refused = node.open<odd_is_refused>("refused");
    auto count = node.open<g_counter>("n");
    node.sync();
    refused.update([](auto& state, auto& me) { return state.add(me); });
    count.update(plus(1));
    CHECK_THROWS_AS(node.sync(), hearsay::gossip::storage_error);
    CHECK(node.health().size() == 1);
    node.erase("refused");
    node.sync();
    CHECK(node.health().empty());
  }
  hearsay::node node(with_data(here));
  CHECK(node.open<g_counter>("n").value() == 1);
}

TEST_CASE("sync returns when the updates are on the disk", "[data_dir]") {
  const temporary_folder here, copy;
  hearsay::node node(with_data(here));
  auto count = node.open<g_counter>("n");
  for (int i = 0; i < 10; ++i) {
    count.update(plus(1));
    node.sync();
    // What a power failure now would leave.
    fs::remove_all(copy.path);
    fs::copy(here.path, copy.path);
    hearsay::node after(with_data(copy));
    CHECK(after.open<g_counter>("n").value() == static_cast<std::uint64_t>(i) + 1);
  }
  hearsay::node without(quick_options());
  CHECK_THROWS_AS(without.sync(), std::logic_error);
}

TEST_CASE("a node that stops offers its last updates to others, although they go to the disk first",
          "[data_dir]") {
  const temporary_folder here;
  hearsay::node other(quick_options());
  auto there = other.open<g_counter>("n");
  auto options = with_data(here, {other.endpoint()});
  for (std::uint64_t i = 1; i <= 5; ++i) {
    hearsay::node node(options);
    REQUIRE(node.wait_for(deadline, [&] { return node.stats().peers == 1; }));
    node.open<g_counter>("n").update(plus(1));
    node.stop();
    CHECK(other.wait_for(deadline, [&] { return there.value() == i; }));
  }
}

TEST_CASE("two processes cannot use one data_dir", "[data_dir]") {
  const temporary_folder here;
  std::optional<hearsay::node> node(std::in_place, with_data(here));
  try {
    hearsay::node second(with_data(here));
    FAIL("it started");
  } catch (const std::runtime_error& error) {
    CHECK(std::string(error.what()) == "another process uses the folder " + here.path);
  }
  node.reset();
  hearsay::node second(with_data(here));
}

TEST_CASE("a clone of a disk is a node of its own", "[data_dir]") {
  const temporary_folder here, clone;
  {
    hearsay::node node(with_data(here));
    node.open<g_counter>("n").update(plus(5));
  }
  fs::copy(here.path, clone.path);
  hearsay::node a(with_data(here)), b(with_data(clone, {a.endpoint()}));
  auto left = a.open<g_counter>("n"), right = b.open<g_counter>("n");
  left.update(plus(1));
  right.update(plus(10));
  CHECK(a.wait_for(deadline, [&] { return left.value() == 16; }));
  CHECK(b.wait_for(deadline, [&] { return right.value() == 16; }));
}

TEST_CASE("a damaged data_dir yields what can be read, and never garbage", "[data_dir]") {
  const temporary_folder original, damaged;
  {
    auto options = with_data(original);
    options.gossip.checkpoint_bytes = 20'000;
    hearsay::node node(options);
    auto set = node.open<or_set<std::string>>("s");
    for (int i = 0; i < 400; ++i) {
      set.update([&](auto& all, auto& me) { return all.add(me, std::string(100, 'x') + std::to_string(i)); });
      if (i % 20 == 0) node.sync();
    }
  }
  const char* const file = "state.sqlite";
  const auto size = fs::file_size(original / file);
  REQUIRE(size > 40'000);
  int complete = 0;
  for (std::uintmax_t at = 0; at < size; at += 4096) {
    for (const bool cut : {false, true}) {
      CAPTURE(at, cut);
      fs::remove_all(damaged.path);
      fs::copy(original.path, damaged.path);
      if (cut) {
        fs::resize_file(damaged / file, at);
      } else {
        std::fstream(damaged / file, std::ios::in | std::ios::out | std::ios::binary)
                .seekp(static_cast<std::streamoff>(at) + 50)
            << "XXXX";
      }
      std::atomic<bool> reported = false;
      auto options = with_data(damaged);
      options.on_event = [&](const auto& event) {
        if (event.kind == hearsay::gossip::event_kind::storage_damaged) reported = true;
      };
      hearsay::node node(options);
      auto set = node.open<or_set<std::string>>("s");
      const auto left = set.read([](const auto& all) {
        std::size_t good = 0;
        for (const std::string& each : all) good += each.starts_with(std::string(100, 'x')) ? 1 : 0;
        return std::pair(good, all.size());
      });
      CHECK(left.first == left.second);
      if (left.first == 400) {
        ++complete;
      } else if (!(cut && at == 0)) {  // an empty file is a new one
        CHECK(node.wait_for(deadline, [&] { return reported.load(); }));
      }
      set.update([](auto& all, auto& me) { return all.add(me, std::string(100, 'x') + "new"); });
      node.sync();
    }
  }
  CHECK(complete > 0);
}

TEST_CASE("an export has the state of one moment, and can be imported anywhere", "[data_dir]") {
  const temporary_folder here, other;
  fs::create_directory(other.path);
  const std::string file = other / "export";
  hearsay::node node(with_data(here));
  auto set = node.open<or_set<std::string>>("s");
  node.open<g_counter>("dropped").update(plus(1));
  node.sync();
  node.erase("dropped");
  for (const char* const each : {"a", "b"})
    set.update([&](auto& all, auto& me) { return all.add(me, each); });
  node.export_to(file);
  CHECK_THROWS_AS(node.export_to(file), hearsay::gossip::storage_error);  // it exists
  set.update([](auto& all, auto& me) { return all.remove(me, "a"); });
  set.update([](auto& all, auto& me) { return all.add(me, "c"); });
  const auto elements = [](auto& of) {
    return of.read([](const auto& all) { return std::set<std::string>(all.begin(), all.end()); });
  };

  node.import_from(file);
  CHECK(elements(set) == std::set<std::string>{"b", "c"});
  node.erase("s");
  node.import_from(file);
  CHECK(elements(set) == std::set<std::string>{"a", "b"});

  hearsay::node fresh(quick_options()), peer(quick_options({fresh.endpoint()}));
  auto there = peer.open<or_set<std::string>>("s");
  fresh.import_from(file);
  CHECK(peer.wait_for(deadline, [&] { return elements(there) == std::set<std::string>{"a", "b"}; }));
  CHECK(fresh.open<g_counter>("dropped").value() == 0);
  std::ofstream(other / "text") << "not an export";
  CHECK_THROWS_AS(fresh.import_from(other / "text"), std::runtime_error);
  CHECK_THROWS_WITH(fresh.import_from(other / "none"),
                    other / "none" + " does not exist: name a file that export_to has written");
}

TEST_CASE("updates wait for the disks of other members", "[data_dir]") {
  std::array<temporary_folder, 3> folders;
  std::vector<std::unique_ptr<hearsay::node>> nodes;
  for (std::size_t i = 0; i < 3; ++i) {
    auto options =
        with_data(folders[i], nodes.empty() ? std::vector<std::string>() : std::vector{nodes[0]->endpoint()});
    options.name = "n" + std::to_string(i);
    nodes.push_back(std::make_unique<hearsay::node>(options));
  }
  for (const auto& each : nodes)
    REQUIRE(each->wait_for(deadline, [&] { return each->members().size() == 3; }));
  auto count = nodes[0]->open<g_counter>("n");
  for (const std::size_t copies : {std::size_t{1}, std::size_t{2}, std::size_t{3}, hearsay::node::majority}) {
    count.update(plus(1));
    const auto saved = nodes[0]->sync(copies, deadline);
    CHECK(saved.enough);
    CHECK(saved.members >= std::max<std::size_t>(copies, 1));
  }
  nodes[1]->stop();
  nodes[2]->stop();
  count.update(plus(1));
  const auto saved = nodes[0]->sync(hearsay::node::majority, 300ms);
  CHECK_FALSE(saved.enough);
  CHECK(saved.members == 1);
}

TEST_CASE("two members with one key are reported", "[data_dir][keys]") {
  const hearsay::key_pair key;
  std::atomic<bool> reported = false;
  auto options = quick_options();
  options.key = key;
  options.trusted = {key.id()};
  options.name = "a";
  options.on_event = [&](const auto& event) {
    if (event.kind == hearsay::gossip::event_kind::key_shared) reported = true;
  };
  hearsay::node a(options);
  options.seeds = {a.endpoint()};
  options.name = "b";
  options.on_event = {};
  hearsay::node b(options);
  CHECK(a.wait_for(deadline, [&] { return reported.load(); }));
}

// If the format changes, it needs a new number in database.cpp, code that reads the old one, and another
// golden file. HEARSAY_WRITE_GOLDEN=1 writes it.
TEST_CASE("data of the first format can be read, and data of a later one is refused", "[data_dir]") {
  const temporary_folder here;
  const fs::path golden = testing::source_path("tests/golden/state-1.sqlite");
  const auto add = [](auto& set, const std::string& name) {
    set.update([&](auto& all, auto& me) { return all.add(me, name); });
  };
  if (std::getenv("HEARSAY_WRITE_GOLDEN")) {
    auto options = with_data(here);
    options.gossip.checkpoint_bytes = 100;
    hearsay::node node(options);
    auto set = node.open<or_set<std::string>>("s");
    for (int i = 0; i < 20; ++i) add(set, std::to_string(i)), node.sync();
    fs::remove(golden);
    node.export_to(golden);
    fs::remove_all(here.path);
  }
  fs::create_directory(here.path);
  fs::copy_file(golden, here / "state.sqlite");
  {
    hearsay::node node(with_data(here));
    auto set = node.open<or_set<std::string>>("s");
    CHECK(set.read([](const auto& all) { return all.size(); }) == 20);
    CHECK(node.health().empty());
  }
  std::fstream file(here / "state.sqlite", std::ios::in | std::ios::out | std::ios::binary);
  file.seekp(60);  // the user_version in the header of a SQLite database
  file.write("\0\0\0\7", 4);
  file.close();
  try {
    hearsay::node node(with_data(here));
    FAIL("it started");
  } catch (const std::runtime_error& error) {
    CHECK(std::string(error.what()).find("has format 7") != std::string::npos);
  }
}

}  // namespace data_dir_test
