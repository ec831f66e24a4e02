// SPDX-License-Identifier: BSL-1.0
#include <filesystem>
#include <fstream>
#include <random>
#include <set>
#include <sstream>
#include <thread>

#include <hearsay/crdt.hpp>

#include "tests/catch.hpp"
#include "tests/folder.hpp"
#include "tests/unit/node/node_test.hpp"

namespace backups_test {
namespace fs = std::filesystem;
using namespace std::chrono_literals;
using Catch::Contains;
using hearsay::node;
using testing::deadline;
using words = hearsay::or_set<std::string>;
using word_set = std::set<std::string>;

void add(node& to, const std::string& object, const std::string& word) {
  to.open<words>(object).update([&](auto& all, auto& me) { all.add(me, word); });
}
word_set read(node& from, const std::string& object) {
  return from.open<words>(object).read([](const words& all) { return word_set(all.begin(), all.end()); });
}
void put(node& to, const std::string& name, const std::string& content) {
  std::istringstream in(content);
  to.open_files("photos").put(name, in);
}
std::string get(node& from, const std::string& name) {
  std::ostringstream out;
  from.open_files("photos").get_local(name, out);
  return out.str();
}
std::string content_of(const fs::path& file) {
  std::ostringstream all;
  all << std::ifstream(file, std::ios::binary).rdbuf();
  return all.str();
}

struct backups {
  hearsay::node_options options(const std::string& name, std::vector<std::string> seeds = {}) const {
    auto made = testing::quick_options(std::move(seeds));
    made.name = name;
    made.data_dir = home.path(name);
    return made;
  }
  /// Changes the first byte of a text wherever it stands in a file.
  static void damage(const fs::path& file, const std::string& text) {
    std::string all = content_of(file);
    REQUIRE(all.find(text) != std::string::npos);
    for (std::size_t at = 0; (at = all.find(text, at)) != std::string::npos; at += text.size()) all[at] ^= 1;
    std::ofstream(file, std::ios::binary) << all;
  }

  testing::folder home;
  const std::string backup = home.path("backup");
};

TEST_CASE_METHOD(backups, "a restore puts one object back on all nodes, while another node writes") {
  node admin(options("admin")), shop(options("shop", {admin.endpoint()}));
  word_set old;
  for (int i = 0; i < 100; ++i) add(shop, "orders", *old.insert("old " + std::to_string(i)).first);
  add(shop, "dropped", "word"), add(shop, "others", "old");
  REQUIRE(shop.sync(2, deadline).enough);
  admin.export_to(backup);
  shop.open<words>("orders").update([&](auto& all, auto& me) {
    for (const std::string& each : old) all.remove(me, each);
    all.add(me, "mistake");
  });
  shop.erase("dropped"), add(shop, "others", "new");
  REQUIRE(shop.sync(2, deadline).enough);

  CHECK_THROWS_AS(admin.restore_from(backup, {"orders", "typo"}), std::invalid_argument);
  CHECK(read(admin, "orders") == word_set{"mistake"});
  word_set owed = old;
  std::thread writer([&] {
    for (int i = 0, after = 0; after < 50; ++i) {
      const bool restored = read(shop, "orders").contains("old 0");
      add(shop, "orders", "new " + std::to_string(i));
      if (restored) owed.insert("new " + std::to_string(i)), ++after;
    }
  });
  admin.restore_from(backup, {"orders"});
  writer.join();
  REQUIRE(admin.wait_for(deadline, [&] { return read(admin, "orders") == read(shop, "orders"); }));
  CHECK(std::ranges::includes(read(admin, "orders"), owed));
  CHECK_FALSE(read(admin, "orders").contains("mistake"));
  CHECK((read(admin, "dropped").empty() && read(admin, "others").size() == 2));
  admin.import_from(backup, {"dropped"});
  CHECK(read(admin, "dropped") == word_set{"word"});
}

TEST_CASE_METHOD(backups, "only its owner can read a backup") {
  node here(options("here"));
  if (GENERATE(false, true)) {
    std::ofstream(backup).close();
    fs::permissions(backup, fs::perms::all);
  }
  here.export_to(backup);
  CHECK(fs::status(backup).permissions() == (fs::perms::owner_read | fs::perms::owner_write));
  CHECK_THROWS_WITH(here.export_to(backup), Contains("it exists"));
  CHECK(hearsay::verify_backup(backup).flaws.empty());
}

TEST_CASE_METHOD(backups, "a program restores an empty object as empty, also offline") {
  node here(options("here"));
  node other(options("other", {here.endpoint()}));
  add(here, "orders", "old");
  here.open<words>("orders").update([](auto& all, auto& me) { all.remove(me, "old"); });
  here.export_to(backup);
  add(here, "orders", "mistake");
  REQUIRE(here.sync(2, deadline).enough);
  here.set_online(false);
  here.restore_from(backup);
  CHECK(read(here, "orders").empty());
  here.set_online(true);
  CHECK(other.wait_for(deadline, [&] { return read(other, "orders").empty(); }));
}

TEST_CASE_METHOD(backups, "an import at a new node catches up first, and logs its warnings") {
  node old(options("old"));
  for (const char* const name : {"orders", "prices"}) {
    old.erase(name);
    add(old, name, "old");
  }
  old.export_to(backup);
  node first(options("first"));
  add(first, "orders", "new");
  first.sync();
  std::string log;
  {
    auto logging = options("second", {first.endpoint()});
    logging.log = [&](std::string_view line) { log += line; };
    node second(logging);
    second.import_from(backup);
    CHECK(read(second, "orders") == word_set{"new", "old"});
  }
  CHECK_THAT(log, Contains("'orders'") && !Contains("'prices'"));
}

TEST_CASE_METHOD(backups, "a restore brings erased and replaced files back") {
  node here(options("here"));
  put(here, "cat", "a cat"), put(here, "dog", "a dog");
  here.export_to(backup);
  here.open_files("photos").erase("cat");
  put(here, "dog", "a wolf"), put(here, "fox", "a fox");
  here.restore_from(backup);
  CHECK(here.open_files("photos").names() == std::vector<std::string>{"cat", "dog"});
  CHECK(testing::eventually([&] {
    const fs::directory_iterator stored(fs::directory_iterator(home.path("here") + "/files")->path());
    return std::distance(stored, {}) == 2;
  }));
  CHECK((get(here, "cat") == "a cat" && get(here, "dog") == "a dog"));
}

TEST_CASE_METHOD(backups, "a restore leaves a set of files as it is unless it can supply all their bytes") {
  node here(options("here")), other(options("other"));
  put(other, "cat", "an old cat");
  other.export_to(backup);
  put(here, "cat", "a new cat"), put(here, "dog", "a dog");
  SECTION("a file in the backup is damaged") {
    damage(backup, "an old cat");
    CHECK_THROWS_WITH(here.restore_from(backup), Contains("'photos' stays as it is"));
  }
  SECTION("the node has no disk") {
    CHECK_THROWS_WITH(node(testing::quick_options({here.endpoint()})).restore_from(backup),
                      Contains("'photos' stays as it is"));
  }
  CHECK((get(here, "cat") == "a new cat" && get(here, "dog") == "a dog"));
}

TEST_CASE_METHOD(backups,
                 "a backup from a clock that was ahead is not restored in part, nor imported in silence") {
  auto ahead = options("ahead");
  ahead.time = [] { return hearsay::system_milliseconds() + 86'400'000; };
  using prices = hearsay::lww_map<std::string, std::string>;
  node here(options("here"));
  {
    node old(options("ahead"));
    put(old, "cat", "a cat");
  }
  node other(ahead);
  add(other, "orders", "old"), add(here, "orders", "new");
  other.open<prices>("prices").update([](auto& all, auto& me) { all.put(me, "tea", "1"); });
  const auto shown = here.open<prices>("prices");
  const bool has_new_file = GENERATE(false, true);
  if (has_new_file) put(other, "dog", "a dog");
  other.export_to(backup);
  CHECK_THROWS_WITH(here.restore_from(backup), Contains(has_new_file ? "'photos'" : "'prices'"));
  CHECK(read(here, "orders") == word_set{"new"});
  if (has_new_file) {
    CHECK_THROWS_WITH(here.import_from(backup), Contains("'photos' has files from a time"));
  } else {
    here.restore_from(backup, {"orders", "photos"});
    CHECK((read(here, "orders") == word_set{"old"} && get(here, "cat") == "a cat"));
  }
}

TEST_CASE_METHOD(backups, "a page that hides its last record is noticed") {
  node here(options("here"));
  for (int i = 0; i < 10; ++i, here.sync()) add(here, "orders", std::to_string(i));
  here.export_to(backup);
  std::string all = content_of(backup);
  if (GENERATE(false, true)) {  // as before version 0.4
    for (std::size_t at = 0; (at = all.find("counts", at)) != std::string::npos;)
      all.replace(at, 6, "others");
    std::ofstream(backup, std::ios::binary) << all;
  }
  CHECK(hearsay::verify_backup(backup).flaws.empty());
  --all.at(2 * 4096 + 4);  // the number of cells in the first page of the records
  std::ofstream(backup, std::ios::binary) << all;
  CHECK(hearsay::verify_backup(backup).flaws.size() == 1);
}

TEST_CASE_METHOD(backups, "a node that has imported files hands them over, although it has not opened them") {
  {
    node old(options("old"));
    for (int i = 0; i < 30; ++i) put(old, std::to_string(i), "a photo");
    old.export_to(backup);
  }
  auto keeping = options("heir");
  keeping.keep_all_files = true;
  node here(options("here"));
  here.import_from(backup);
  CHECK(here.status().files.only_here == 30);
  keeping.seeds = {here.endpoint()};
  node heir(keeping);
  REQUIRE(here.wait_for(deadline, [&] { return here.members().size() == 2; }));
  CHECK(here.leave());
  for (int i = 0; i < 30; ++i) REQUIRE(get(heir, std::to_string(i)) == "a photo");
}

TEST_CASE_METHOD(backups, "a node that has never reached its seed does not export nothing in silence") {
  node here(options("here", {"ipc://" + testing::socket_path()}));
  REQUIRE(here.wait_for(deadline, [&] { return !here.health().empty(); }));
  CHECK_THROWS_WITH(here.export_to(backup), Contains("may not have joined"));
}

TEST_CASE_METHOD(backups, "an export names the files that it lacks, and has the rest") {
  node here(options("here"));
  add(here, "customers", "ann");
  put(here, "cat", "a cat"), put(here, "dog", "a dog");
  SECTION("a file is damaged") {
    for (const auto& each : fs::recursive_directory_iterator(home.path("here") + "/files")) {
      if (each.is_regular_file() && content_of(each) == "a cat") damage(each, "a cat");
    }
    CHECK_THROWS_WITH(here.export_to(backup), Contains("'cat' of 'photos'") && !Contains("dog"));
    node fresh(options("fresh"));
    CHECK_THROWS_WITH(fresh.import_from(backup), Contains("'cat' of 'photos' has no bytes"));
    CHECK((get(fresh, "dog") == "a dog" && read(fresh, "customers") == word_set{"ann"}));
  }
  SECTION("the node has not opened the files") {
    node other(options("other", {here.endpoint()}));
    REQUIRE(other.catch_up(deadline));
    CHECK_THROWS_WITH(other.export_to(backup), Contains("does not keep the files of 'photos'"));
    const hearsay::backup_report found = hearsay::verify_backup(backup);
    CHECK((found.objects.size() == 2 && found.objects[1].files == 2 && found.flaws.size() == 2));
  }
  SECTION("the importing node has no disk") {
    here.export_to(backup);
    node fresh(testing::quick_options());
    CHECK_THROWS_WITH(fresh.import_from(backup), Contains("no data folder"));
    CHECK(read(fresh, "customers") == word_set{"ann"});
  }
}

TEST_CASE_METHOD(backups, "a report lists a thousand flaws, and counts the others") {
  node here(options("here"));
  here.open<hearsay::lww_map<std::string, hearsay::file_info>>("photos").update([](auto& all, auto& me) {
    for (int i = 0; i < 1'005; ++i) all.put(me, std::to_string(i), {.size = 1});
  });
  CHECK_THROWS_WITH(here.export_to(backup), Contains("and more"));
  const auto flaws = hearsay::verify_backup(backup).flaws;
  CHECK((flaws.size() == 1'001 && flaws.back() == "and 5 further flaws"));
}

TEST_CASE_METHOD(backups, "a restore erases nothing for which a damaged backup has no whole replacement") {
  auto often = options("here");
  const bool in_parts = GENERATE(true, false);  // or else in batches, which may concern any object
  if (in_parts) often.gossip.checkpoint_bytes = 1;
  node here(often);
  add(here, "orders", "an old order"), add(here, "prices", "an old price");
  REQUIRE(testing::eventually([&] {
    add(here, "filler", std::string(1'000, 'x'));  // makes a checkpoint due
    fs::remove(backup);
    here.export_to(backup);
    bool batches = false;
    hearsay::detail::read_backup(backup, [&](const auto& piece) {
      const std::string_view value(reinterpret_cast<const char*>(piece.value.data()), piece.value.size());
      batches |= piece.key.front() == std::byte{'4'} && value.find("an old") != std::string::npos;
    });
    return !in_parts || !batches;
  }));
  damage(backup, "an old order");
  add(here, "orders", "new"), add(here, "prices", "new");
  CHECK_THROWS_WITH(here.restore_from(backup),
                    Contains(in_parts ? "'orders' stays as it is" : "Nothing was changed"));
  CHECK(read(here, "orders").size() == 2);
  CHECK(read(here, "prices").size() == (in_parts ? 1 : 2));
}

TEST_CASE_METHOD(backups, "a backup that is damaged anywhere is either whole, or says that it is not") {
  const std::uint32_t seed = std::random_device{}();
  CAPTURE(seed);
  std::mt19937 random(seed);
  std::map<std::string, word_set> objects;
  std::map<std::string, std::string> photos;
  {
    auto often = options("here");
    often.gossip.checkpoint_bytes = 20'000;
    node here(often);
    for (int i = 0; i < 60; ++i, here.sync()) {
      const std::string object = std::to_string(random() % 10),
                        word = std::to_string(i) + std::string(random() % 2'000, 'w');
      add(here, object, *objects[object].insert(word).first);
    }
    for (const char* name : {"a", "b", "c", "d"})
      put(here, name, photos[name] = std::string(1 + random() % 9'000, *name));
    here.export_to(backup);
  }
  const std::string whole = content_of(backup);
  std::size_t partial = 0;
  for (int round = 0; round < 60; ++round) {
    std::string broken = whole;
    const std::size_t at = random() % whole.size(), how = random() % 4;
    CAPTURE(round, at, how);
    if (how == 0) broken.resize(at);
    if (how == 1) broken.replace(at / 4096 * 4096, 4096, 4096, '\0');
    if (how == 2) broken[at] = static_cast<char>(~broken[at]);
    if (how == 3)
      broken[at / 4096 * 4096 + random() % 16] ^= static_cast<char>(1 << random() % 8);  // the head of a page
    std::ofstream(backup, std::ios::binary) << broken;
    fs::remove_all(home.path("fresh"));
    node fresh(options("fresh"));
    bool complains = false;
    try {
      fresh.import_from(backup);
    } catch (const std::runtime_error&) {
      complains = true;
    }
    std::size_t intact = 0;
    for (const auto& [name, all] : objects) {
      CHECK(std::ranges::includes(all, read(fresh, name)));
      intact += read(fresh, name) == all ? 1 : 0;
    }
    for (const auto& [name, content] : photos) intact += get(fresh, name) == content ? 1 : 0;
    CHECK((complains || intact == objects.size() + photos.size()));
    partial += complains && intact > 0 ? 1 : 0;
  }
  CHECK(partial > 10);
}

}  // namespace backups_test
