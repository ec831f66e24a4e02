// SPDX-License-Identifier: BSL-1.0
#include <atomic>
#include <filesystem>
#include <fstream>
#include <map>
#include <optional>
#include <random>

#include <hearsay/crdt.hpp>

#include "tests/catch.hpp"
#include "tests/hanging_disk.hpp"
#include "tests/unit/node/node_test.hpp"
#include "transport/gossip/ledger/records.hpp"
#include "transport/sqlite/database.hpp"
#include "transport/sqlite/record_file.hpp"

namespace disk_trouble_test {

using namespace testing;
namespace fs = std::filesystem;
using hearsay::g_counter;
using hearsay::gossip::event_cause;
using hearsay::gossip::event_kind;
using words = hearsay::or_set<std::string>;
using prices = hearsay::lww_map<std::string, std::uint64_t>;

namespace {

/// A folder for data, and what a node that uses it reports.
class home {
 public:
  hearsay::node_options options(std::vector<std::string> seeds = {}) {
    auto made = quick_options(std::move(seeds));
    made.data_dir = path / "data";
    made.on_event = [this](const auto& event) {
      if (event.kind == event_kind::storage_failed) cause = event.cause;
      ++events_[static_cast<std::size_t>(event.kind)];
    };
    return made;
  }
  bool reports(event_kind kind) {
    return eventually([&] { return events_[static_cast<std::size_t>(kind)] > 0; });
  }

  const testing::folder folder;
  const fs::path path = folder.path();
  std::atomic<event_cause> cause = event_cause::none;  // of the last failure

 private:
  std::array<std::atomic<int>, 64> events_{};
};

void add(hearsay::node& to, const std::string& word) {
  to.open<words>("words").update([&](auto& all, auto& me) { return all.add(me, word); });
}
std::size_t count(hearsay::node& in) {
  return in.open<words>("words").read([](const auto& all) { return all.size(); });
}

void zero_page_with(const fs::path& path, const std::string& text) {
  std::fstream file(path, std::ios::in | std::ios::out | std::ios::binary);
  const std::size_t at = std::string(std::istreambuf_iterator<char>(file), {}).find(text);
  REQUIRE(at != std::string::npos);
  file.seekp(static_cast<std::streamoff>(at / 4096 * 4096)) << std::string(4096, '\0');
}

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

TEST_CASE("a node whose file is damaged anywhere can save again", "[data_dir]") {
  const std::uint32_t seed = std::random_device{}();
  CAPTURE(seed);
  std::mt19937 random(seed);
  home here;
  const fs::path file = here.path / "data" / "state.sqlite";
  for (std::size_t round = 0; round < 20; ++round) {
    hearsay::node node(here.options());
    const std::size_t before = count(node);
    for (std::size_t i = 0; i < 100; ++i)
      add(node, fmt::format("{:x>{}}, {}", "", random() % 5'000, 100 * round + i));
    try {
      node.sync();
    } catch (const hearsay::gossip::storage_error&) {  // it has noticed the damage
      node.sync();
    }
    CHECK(count(node) >= before + 100);  // a repair can find words that an earlier one has missed
    CHECK(count(node) <= 100 * (round + 1));
    node.stop();
    const auto page = random() % (fs::file_size(file) / 4096);
    std::fstream(file, std::ios::in | std::ios::out | std::ios::binary)
            .seekp(static_cast<std::streamoff>(4096 * page))
        << std::string(4096, '\0');
  }
}

TEST_CASE("the first read shows a file that the last process had set aside", "[data_dir]") {
  home here;
  {
    hearsay::node node(here.options());
    for (int i = 0; i < 300; ++i) add(node, std::to_string(i));
  }
  // A process leaves this name if its last write meets a damaged page.
  fs::rename(here.path / "data" / "state.sqlite", here.path / "data" / "state.sqlite.found1");
  hearsay::node node(here.options());
  CHECK(count(node) == 300);
}

TEST_CASE("all records outside a damaged page survive", "[data_dir]") {
  home here;
  const auto rooms = [&](bool fill) {
    hearsay::node node(here.options());
    std::size_t found = 0;
    for (int i = 0; i < 600; ++i) {
      auto room = node.open<words>("room " + std::to_string(i));
      if (fill) room.update([&](auto& all, auto& me) { return all.add(me, std::string(300, 'x')); });
      if (fill) node.sync();  // so that each room has a record of its own
      found += room.read([](const auto& all) { return all.size(); });
    }
    return found;
  };
  CHECK(rooms(true) == 600);
  fs::rename(here.path / "data", here.path / "original");
  const auto size = fs::file_size(here.path / "original" / "state.sqlite");
  REQUIRE(size > 40 * 4096);
  for (std::uintmax_t at = 0; at < size; at += 7 * 4096) {
    CAPTURE(at);
    fs::remove_all(here.path / "data");
    fs::copy(here.path / "original", here.path / "data");
    std::fstream(here.path / "data" / "state.sqlite", std::ios::in | std::ios::out | std::ios::binary)
            .seekp(static_cast<std::streamoff>(at))
        << std::string(4096, '\xa5');
    CHECK(rooms(false) >= 570);  // a page has about ten of them
  }
}

TEST_CASE("lost records fail the health and the exports until a peer or an operator mends them",
          "[data_dir]") {
  const bool is_shared = GENERATE(false, true);
  const std::size_t at_peer = GENERATE(0U, 5U, 100U);
  CAPTURE(is_shared, at_peer);
  home here;
  auto options = here.options(), of_peer = quick_options();
  if (is_shared) options.shared_dir = std::exchange(options.data_dir, {});
  of_peer.data_dir = here.path / "peer";
  of_peer.secret = options.secret = hearsay::key_pair().secret();
  options.name = "here", of_peer.name = "peer";
  std::optional<hearsay::node> node(std::in_place, options), peer(std::in_place, of_peer);
  node->add_peer(peer->endpoint());
  for (std::size_t i = 0; i < 100; ++i) {
    if (i == at_peer) peer.reset();
    add(*node, fmt::format("word {} {:x<300}", i, "")), node->sync();
    if (peer) REQUIRE(eventually([&] { return count(*peer) == i + 1; }));
  }
  node.reset(), peer.reset();
  if (at_peer == 0) fs::remove_all(of_peer.data_dir);
  zero_page_with(here.path / "data" / "state.sqlite", "word 50 ");

  const auto complains = [&] {
    return std::ranges::any_of(node->health(),
                               [](const auto& each) { return each.text.ends_with("lost-records"); });
  };
  for (const char* backup : {"first", "after a restart"}) {
    node.reset(), node.emplace(options);
    REQUIRE(count(*node) < 100);
    CHECK(eventually(complains));
    CHECK_THROWS_WITH(node->export_to(here.path / backup), Catch::Contains("had lost records"));
    CHECK_THROWS_WITH(node->restore_from(here.path / backup), Catch::Contains("Nothing was changed"));
  }
  peer.emplace(of_peer);
  node->add_peer(peer->endpoint());
  REQUIRE((peer->catch_up(deadline, deadline) && node->catch_up(deadline, deadline)));
  if (at_peer == 100) {
    CHECK(eventually([&] { return !complains(); }));
    CHECK(eventually([&] { return count(*node) == 100; }));
  } else {
    CHECK_THROWS_WITH(node->export_to(here.path / "beside"), Catch::Contains("had lost records"));
    REQUIRE(fs::remove(here.path / "data" / "lost-records"));
    node.reset(), node.emplace(options);
    CHECK_FALSE(complains());
  }
  CHECK_NOTHROW(node->export_to(here.path / "last"));
  node.reset();
  hearsay::transport::database accepted(here.path / "data", 1 << 20, /*closed=*/true);
  CHECK_FALSE(hearsay::gossip::records::read(accepted).damage);  // or no later damage could be repaired
}

TEST_CASE("a process that ends right after it has rebuilt a file leaves the damage to the next one",
          "[data_dir]") {
  home here;
  {
    hearsay::node node(here.options());
    for (int i = 0; i < 100; ++i) add(node, fmt::format("word {} {:x<300}", i, "")), node.sync();
  }
  zero_page_with(here.path / "data" / "state.sqlite", "word 50 ");
  hearsay::transport::record_file::rebuild(here.path / "data" / "state.sqlite");
  for (const bool is_first : {true, false}) {
    hearsay::node node(here.options());
    node.sync();
    CHECK(fs::remove(here.path / "data" / "lost-records") == is_first);
  }
}

TEST_CASE("a damaged byte in the write-ahead log is reported, and an interrupted write is not",
          "[data_dir]") {
  home here;
  constexpr std::size_t saved = 20, header = 32, frame = 24 + 4096;
  const fs::path data = here.path / "data", killed = here.path / "killed", log = data / "state.sqlite-wal";
  std::uintmax_t last = 0;  // where the last transaction begins
  {
    hearsay::node node(here.options());
    for (std::size_t i = 0; i < saved; ++i) {
      last = fs::file_size(log);
      add(node, std::to_string(i));
      node.sync();
    }
    fs::copy(data, killed);  // the files as a kill leaves them
  }
  const auto size = fs::file_size(killed / log.filename());
  const auto restore = [&] {
    fs::remove_all(data);
    fs::copy(killed, data);
  };
  const auto flip = [&](std::uintmax_t at) {
    std::fstream file(log, std::ios::in | std::ios::out | std::ios::binary);
    const int byte = file.seekg(static_cast<std::streamoff>(at)).get();
    file.seekp(static_cast<std::streamoff>(at)).put(static_cast<char>(byte ^ 0xa5));
  };

  std::vector<std::size_t> places{3, 10, 17, 30};  // in the header: magic number, page size, salt, checksum
  for (const std::size_t at : {0U, 4U, 9U, 20U, 4000U}) places.push_back(header + 6 * frame + at);
  for (const std::size_t at : places) {
    CAPTURE(at);
    restore();
    flip(at);
    std::atomic<bool> reported = false;
    auto options = here.options();
    options.on_event = [&](const auto& event) {
      if (event.kind == event_kind::storage_damaged) reported = true;
    };
    hearsay::node node(options);
    REQUIRE(count(node) >= saved - 1);
    CHECK(eventually([&] { return reported.load(); }));
  }
  for (const std::string_view lost : {"the header of the log", "the database", "its content"}) {
    CAPTURE(lost);
    restore();
    if (lost == "the header of the log") zero_page_with(log, "");
    if (lost == "the database") fs::remove(data / "state.sqlite");
    if (lost == "its content") fs::resize_file(data / "state.sqlite", 0);
    hearsay::node node(here.options());
    CHECK(count(node) == saved);  // the later frames have all pages again
    node.sync();
    CHECK(fs::exists(data / "lost-records"));
  }
  for (const bool cut : {true, false}) {
    CAPTURE(cut);
    restore();
    cut ? fs::resize_file(log, size - 100) : flip(last + 100);
    hearsay::node node(here.options());
    CHECK(count(node) >= saved - 1);
    CHECK(!fs::exists(data / "state.sqlite.damaged1"));
  }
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
