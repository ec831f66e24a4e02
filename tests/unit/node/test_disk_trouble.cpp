// SPDX-License-Identifier: BSL-1.0
#include <atomic>
#include <filesystem>
#include <fstream>
#include <optional>

#include <hearsay/crdt.hpp>

#include "tests/catch.hpp"
#include "tests/hanging_disk.hpp"
#include "tests/unit/node/disk_test.hpp"

namespace disk_trouble_test {

using namespace testing;
using namespace disk_test;
namespace fs = std::filesystem;
using hearsay::g_counter;
using prices = hearsay::lww_map<std::string, std::uint64_t>;

namespace {

/// Why a node does not start.
std::string refusal_of(const hearsay::node_options& options) {
  try {
    const hearsay::node node(options);
  } catch (const std::runtime_error& error) {
    return error.what();
  }
  return "it starts";
}

}  // namespace

TEST_CASE("while the disk hangs, sync with a callback returns, and confirms nothing", "[data_dir][linux]") {
  home here;
  auto options = here.options();
  options.name = "a";
  std::atomic<bool> saved = false, timed_out = false;
  hearsay::node node(options);
  hanging_disk::hang(true);
  add(node, "fig");
  node.sync([&](const auto& error) { saved = !error; });
  node.sync(1, 50ms, [&](const auto& error, auto found) { timed_out = !error && !found.enough; });
  CHECK(node.wait_for(deadline, [&] { return timed_out.load(); }));
  CHECK_FALSE(saved);
  hanging_disk::hang(false);
  CHECK(node.wait_for(deadline, [&] { return saved.load(); }));
}

TEST_CASE("a data folder that is removed is reported, and filled again when it is back", "[data_dir]") {
  home here;
  std::optional<hearsay::node> node(std::in_place, here.options());
  for (int i = 0; i < 100; ++i) add(*node, std::to_string(i));
  node->open<g_counter>("erased elsewhere").update(plus(1));
  node->sync();
  fs::rename(here.path / "data", here.path / "elsewhere");
  CHECK(here.reports(event_kind::storage_failed));  // although nobody writes
  CHECK(here.cause == event_cause::write_failed);
  CHECK(node->health().size() == 1);
  CHECK_THROWS_AS(node->sync(), hearsay::gossip::storage_error);
  CHECK_THROWS_AS(add(*node, "refused"), hearsay::gossip::storage_error);

  const bool guest = GENERATE(false, true);
  if (!guest) {
    fs::create_directory(here.path / "data");
  } else {  // it has older data, and some of another node
    fs::rename(here.path / "elsewhere", here.path / "data");
    auto other = quick_options();
    other.data_dir = here.path / "data";
    hearsay::node second(other);
    add(second, "of another node");
    second.erase("erased elsewhere");
    second.sync();
  }
  REQUIRE(here.reports(event_kind::storage_recovered));
  add(*node, "after that");
  node->sync();
  CHECK(eventually([&] { return count(*node) == (guest ? 102U : 101U); }));
  const std::uint64_t left = guest ? 0 : 1;
  CHECK(eventually([&] { return node->open<g_counter>("erased elsewhere").value() == left; }));
  node->sync();
  node.reset();
  hearsay::node next(here.options());
  CHECK(next.open<g_counter>("erased elsewhere").value() == left);
  CHECK(eventually([&] { return count(next) == (guest ? 102U : 101U); }));
}

TEST_CASE("a file that somebody else removes or writes is replaced before anything is confirmed",
          "[data_dir]") {
  home here, copy;
  const fs::path data = here.path / "data", file = data / "state.sqlite", log = data / "state.sqlite-wal";
  const int what = GENERATE(range(0, 5));
  CAPTURE(what);
  {
    hearsay::node node(here.options());
    add(node, "before");
    node.sync();
    fs::copy(data, copy.path / "data");
    add(node, "between");
    node.sync();
    if (what == 0) fs::remove(file);
    if (what == 1) fs::remove(log);
    if (what == 2) fs::resize_file(file, 0);
    if (what == 3) fs::resize_file(log, 0);
    if (what == 4) fs::copy(copy.path / "data", data, fs::copy_options::overwrite_existing);
    add(node, "after");
    node.sync();
    // What a crash now would leave, without the files that the node has set aside and is still working on.
    for (const fs::path& each : {file, log})
      fs::copy(each, copy.path / "data" / each.filename(), fs::copy_options::overwrite_existing);
  }
  hearsay::node next(copy.options());
  CHECK(count(next) == 3);
}

TEST_CASE("only the user of a node can read its data, also in a folder that others can enter", "[data_dir]") {
  home here;
  const fs::path data = here.path / "data";
  fs::create_directory(data);
  fs::permissions(data, fs::perms(0755));
  hearsay::node node(here.options());
  add(node, "one");
  node.sync();
  for (const char* const name : {"state.sqlite", "state.sqlite-wal"})
    CHECK(fs::status(data / name).permissions() == fs::perms(0600));
}

TEST_CASE("a relative data_dir stays the same folder when the working folder changes", "[data_dir]") {
  home here;
  const std::shared_ptr<void> back(nullptr,
                                   [before = fs::current_path()](void*) { fs::current_path(before); });
  fs::current_path(here.path);
  {
    auto options = here.options();
    options.data_dir = "data";
    hearsay::node node(options);
    fs::create_directory("elsewhere");
    fs::current_path("elsewhere");
    add(node, "saved");
    CHECK_NOTHROW(node.sync());
  }
  hearsay::node again(here.options());
  CHECK(count(again) == 1);
}

TEST_CASE("a copy of the folder by the program does not let another process in", "[data_dir]") {
  home here;
  hearsay::node node(here.options());
  add(node, "one");
  node.sync();
  fs::copy(here.path / "data", here.path / "copy");
  CHECK(refusal_of(here.options()).find("another process uses the folder") != std::string::npos);
}

TEST_CASE("a disk that hangs is reported, and delays nobody for longer than allowed", "[data_dir][linux]") {
  home here;
  hearsay::node other(quick_options());
  auto options = here.options({other.endpoint()});
  options.unsaved_bytes = 10'000;
  options.name = "here";
  hearsay::node node(options);
  node.sync();
  const struct works_again {
    ~works_again() { hanging_disk::hang(false); }
  } at_the_end;
  hanging_disk::hang(true);
  add(node, "one");
  CHECK(here.reports(event_kind::storage_failed));
  CHECK(here.cause == event_cause::slow_storage);
  CHECK(node.health().size() == 1);
  const auto start = std::chrono::steady_clock::now();
  CHECK_FALSE(node.sync(1, 100ms).enough);
  CHECK(std::chrono::steady_clock::now() - start < deadline);
  CHECK_THROWS_AS(
      [&] {
        for (int i = 0; i < 1'000; ++i) add(node, std::string(100, 'x') + std::to_string(i));
      }(),
      hearsay::gossip::storage_error);
  other.open<g_counter>("n").update(plus(1));  // everything else goes on
  auto count = node.open<g_counter>("n");
  CHECK(node.wait_for(deadline, [&] { return count.value() == 1; }));
  hanging_disk::hang(false);
  node.sync();
  CHECK(here.reports(event_kind::storage_recovered));
}

TEST_CASE("the data of a closed cluster need a key for ever", "[data_dir][keys]") {
  home here;
  { hearsay::node open(here.options()); }  // it had none at first
  auto options = here.options();
  options.key.emplace();
  options.trusted = {options.key->id()};
  { hearsay::node closed(options); }
  CHECK(refusal_of(here.options()).find("closed cluster") != std::string::npos);
  hearsay::node closed(options);
}

TEST_CASE("after a start with a clock that was a day ahead, a node is a member at once", "[data_dir]") {
  home here;
  auto options = here.options();
  options.name = "here";
  options.time = [] { return hearsay::system_milliseconds() + 24 * 3600 * 1000; };
  const auto put = [](hearsay::node& node, const char* key, std::uint64_t price) {
    node.open<prices>("prices").update([&](auto& all, auto& me) { return all.put(me, key, price); });
  };
  {
    hearsay::node fast(options);
    put(fast, "apple", 1);
    put(fast, "pear", 1);
    fast.sync();
  }
  options.time = hearsay::system_milliseconds;
  auto others = quick_options();
  others.name = "there";
  hearsay::node there(others);
  options.seeds = {there.endpoint()};
  hearsay::node node(options);
  CHECK(here.reports(event_kind::clock_corrected));
  CHECK(node.open<prices>("prices").get("apple") == 1);
  CHECK(there.wait_for(deadline, [&] { return there.members().size() == 2; }));
  CHECK(node.wait_for(deadline, [&] { return node.members().size() == 2; }));
  put(node, "plum", 2);
  auto same = there.open<prices>("prices");
  CHECK(there.wait_for(deadline, [&] { return same.get("plum") == 2; }));
  CHECK_FALSE(same.get("apple").has_value());  // until tomorrow
}

}  // namespace disk_trouble_test
