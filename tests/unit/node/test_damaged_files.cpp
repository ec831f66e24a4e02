// SPDX-License-Identifier: BSL-1.0
#include <atomic>
#include <filesystem>
#include <fstream>
#include <optional>
#include <random>

#include "tests/catch.hpp"
#include "tests/unit/node/disk_test.hpp"
#include "transport/gossip/ledger/records.hpp"
#include "transport/sqlite/database.hpp"
#include "transport/sqlite/record_file.hpp"
#include "transport/sqlite/sql.hpp"

namespace damaged_files_test {

using namespace testing;
using namespace disk_test;
namespace fs = std::filesystem;

namespace {

void zero_page_with(const fs::path& path, const std::string& text) {
  std::fstream file(path, std::ios::in | std::ios::out | std::ios::binary);
  const std::size_t at = std::string(std::istreambuf_iterator<char>(file), {}).find(text);
  REQUIRE(at != std::string::npos);
  file.seekp(static_cast<std::streamoff>(at / 4096 * 4096)) << std::string(4096, '\0');
}

void change(const fs::path& file, const std::string& sql) {
  const auto db = hearsay::transport::open_database(file, SQLITE_OPEN_READWRITE);
  hearsay::transport::execute(db.get(), sql);
  REQUIRE(sqlite3_changes(db.get()) == 1);
}

bool is_marked(const home& here) { return fs::exists(here.path / "data" / "lost-records"); }

/// Leaves a data folder that lacks some of 100 words.
void lose_words(home& here) {
  {
    hearsay::node node(here.options());
    for (int i = 0; i < 100; ++i) add(node, fmt::format("word {} {:x<300}", i, "")), node.sync();
  }
  zero_page_with(here.path / "data" / "state.sqlite", "word 50 ");
}

}  // namespace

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
  // Not earlier: the peer could miss the last batch of a keeper, and then nobody could prove the repair.
  if (is_shared) options.shared_dir = std::exchange(options.data_dir, {});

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
    peer.reset(), node.reset(), node.emplace(options);
    CHECK(count(*node) == 100);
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

TEST_CASE("a database without content counts as damaged, unless its creation was interrupted", "[data_dir]") {
  const bool has_header = GENERATE(false, true), is_interrupted = GENERATE(false, true);
  CAPTURE(has_header, is_interrupted);
  home here;
  const fs::path file = here.path / "data" / "state.sqlite", mark = file.string() + "-unfinished";
  {
    const hearsay::node first(here.options());
    if (has_header) fs::copy_file(file, here.path / "copy");  // its records are still in the log
  }
  has_header ? fs::rename(here.path / "copy", file) : fs::resize_file(file, 0);
  if (is_interrupted) std::ofstream(mark).close();
  hearsay::node node(here.options());
  add(node, "fig"), node.sync();
  CHECK(is_marked(here) != is_interrupted);
  CHECK_FALSE(fs::exists(mark));
}

TEST_CASE("a member with lost records fails to leave for good", "[data_dir]") {
  home here;
  lose_words(here);
  auto options = here.options();
  options.name = "here";
  CHECK(hearsay::node(options).leave_for_now());
  CHECK_FALSE(hearsay::node(options).leave());
  REQUIRE(fs::remove(here.path / "data" / "lost-records"));
  CHECK(hearsay::node(options).leave());
}

TEST_CASE("lost records stay reported if the node has to fill a new folder", "[data_dir]") {
  home here;
  lose_words(here);
  std::optional<hearsay::node> node(std::in_place, here.options());
  node->sync();
  fs::rename(here.path / "data", here.path / "elsewhere");
  fs::create_directory(here.path / "data");
  CHECK(eventually([&] { return is_marked(here); }));
  node.reset(), node.emplace(here.options());
  CHECK_THROWS_WITH(node->export_to(here.path / "backup"), Catch::Contains("had lost records"));
}

TEST_CASE("an export right after the file was removed is whole, or fails", "[data_dir]") {
  home here;
  hearsay::node node(here.options());
  add(node, "fig"), node.sync();
  hearsay::transport::record_file::remove(here.path / "data" / "state.sqlite");
  try {
    node.export_to(here.path / "backup");
    CHECK(hearsay::verify_backup(here.path / "backup").objects.size() == 1);
  } catch (const hearsay::gossip::storage_error& error) {
    CHECK_THAT(error.what(), Catch::Contains("Try again"));
  }
}

TEST_CASE("damage to a file that the last process had set aside is reported", "[data_dir]") {
  home here;
  lose_words(here);
  fs::rename(here.path / "data" / "state.sqlite", here.path / "data" / "state.sqlite.found1");
  hearsay::node node(here.options());
  REQUIRE(count(node) < 100);
  CHECK(is_marked(here));
}

TEST_CASE("the mark of lost records outlives the transaction that has the repair", "[data_dir]") {
  home here;
  const std::string key = hearsay::gossip::records::key(hearsay::gossip::records::kind::damage);
  std::atomic<bool> was_unmarked = false;
  hearsay::transport::database disk(here.path / "data", 1 << 20, false, [&](const auto&, auto writes) {
    for (const auto* const each : writes)
      was_unmarked = was_unmarked || (!each->erased.empty() && !is_marked(here));
  });
  disk.notify([] {});
  disk.load([](auto, auto) {});
  disk.write({.erased = {}, .records = {{key, {}}}}), disk.sync(1);
  disk.write({.erased = {hearsay::gossip::records::only(key)}, .records = {}}), disk.sync(2);
  CHECK_FALSE(was_unmarked);
  CHECK_FALSE(is_marked(here));
}

TEST_CASE("a peer that has copied a damaged node does not end the report after further damage",
          "[data_dir]") {
  home here;
  lose_words(here);
  hearsay::node peer(quick_options());
  const auto meet = [&] {
    hearsay::node node(here.options({peer.endpoint()}));
    REQUIRE(eventually([&] { return count(peer) == count(node); }));
    node.catch_up(deadline, 1s);
    CHECK_THROWS_WITH(node.export_to(here.path / std::to_string(node.id().value)),
                      Catch::Contains("had lost records"));
  };
  meet();
  if (GENERATE(true, false)) {
    change(here.path / "data" / "state.sqlite", "UPDATE records SET value = x'00' WHERE key = x'6e'");
  } else {  // as if its page were lost
    change(here.path / "data" / "state.sqlite", "DELETE FROM records WHERE key = x'6e'");
    zero_page_with(here.path / "data" / "state.sqlite", "SQLite format");
  }
  meet();
  CHECK(is_marked(here));
}

TEST_CASE("a damaged part does not make the backup of a damaged node restorable", "[data_dir]") {
  home here, other;
  {
    hearsay::node node(here.options());
    node.open<hearsay::g_counter>("a counter").update(plus(1)), node.sync();
  }
  lose_words(here);
  CHECK_THROWS(hearsay::node(here.options()).export_to(here.path / "backup"));
  change(here.path / "backup",
         "UPDATE records SET value = x'00' WHERE key = (SELECT key FROM records WHERE key BETWEEN x'33' AND "
         "x'34' "
         "ORDER BY length(value))");
  hearsay::node healthy(other.options());
  add(healthy, "fig");
  CHECK_THROWS_WITH(healthy.restore_from(here.path / "backup"), Catch::Contains("Nothing was changed"));
  CHECK(count(healthy) == 1);
}

TEST_CASE("a process that ends right after it has rebuilt a file leaves the damage to the next one",
          "[data_dir]") {
  home here;
  lose_words(here);
  hearsay::transport::record_file::rebuild(here.path / "data" / "state.sqlite");
  for (const bool is_first : {true, false}) {
    hearsay::node node(here.options());
    node.sync();
    CHECK(fs::remove(here.path / "data" / "lost-records") == is_first);
  }
}

TEST_CASE("the next process finishes a rebuild that a crash has interrupted", "[data_dir]") {
  home here;
  lose_words(here);
  const fs::path file = here.path / "data" / "state.sqlite";
  hearsay::transport::record_file::rebuild(file);
  fs::rename(file, file.string() + ".rebuilt");
  if (GENERATE(false, true)) fs::rename(file.string() + ".damaged1", file);
  hearsay::node node(here.options());
  CHECK(count(node) > 50);
  CHECK_FALSE(fs::exists(file.string() + ".rebuilt"));
}

TEST_CASE("a rebuild that fails leaves no mark, which the next one would take for an earlier damage",
          "[data_dir]") {
  home here;
  lose_words(here);
  fs::create_directories(here.path / "data" / "state.sqlite.new" / "in the way");
  CHECK_THROWS_WITH(hearsay::node(here.options()), Catch::Contains("cannot be repaired"));
  CHECK_FALSE(is_marked(here));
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

}  // namespace damaged_files_test
