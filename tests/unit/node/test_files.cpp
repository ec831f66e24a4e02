// SPDX-License-Identifier: BSL-1.0
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <future>
#include <map>
#include <random>
#include <set>
#include <sstream>

#include <hearsay/crdt.hpp>

#include "tests/catch.hpp"
#include "tests/folder.hpp"
#include "tests/unit/node/node_test.hpp"
#include "transport/files/file_folder.hpp"

namespace files_test {
namespace fs = std::filesystem;
using namespace std::chrono_literals;
using hearsay::files;
using hearsay::node;
using testing::deadline;
using testing::eventually;

std::string noise(std::size_t size, unsigned seed = 1) {
  std::string made(size, '\0');
  std::minstd_rand random(seed);
  for (char& each : made) each = static_cast<char>(random() >> 8);
  return made;
}

hearsay::file_info put(files& to, const std::string& name, const std::string& content) {
  std::istringstream in(content);
  return to.put(name, in);
}

std::optional<std::string> get(const files& from, const std::string& name,
                               std::chrono::nanoseconds timeout = deadline) {
  std::ostringstream out;
  return from.get(name, out, timeout) ? std::optional(out.str()) : std::nullopt;
}

struct machines {
  hearsay::node_options options(const std::string& name, std::vector<std::string> seeds = {}) const {
    auto made = testing::quick_options(std::move(seeds));
    made.name = name;
    made.data_dir = home.path(name);
    return made;
  }
  /// The paths with the bytes of a node.
  std::vector<fs::path> stored(const std::string& name) const {
    std::vector<fs::path> found;
    std::error_code changed;
    for (fs::recursive_directory_iterator at(home.path(name) + "/files", changed), end; at != end;
         at.increment(changed)) {
      if (at.depth() == 1) found.push_back(at->path());
    }
    return found;
  }

  testing::folder home;
};

TEST_CASE_METHOD(machines, "what root stores belongs to the owner of the folder") {
  if (::geteuid() != 0) {
    REPORT_SKIP("needs root");
    return;
  }
  constexpr uid_t owner = 4711;
  fs::create_directory(home.path("here"));
  REQUIRE(::chown(home.path("here").c_str(), owner, owner) == 0);
  node here(options("here"));
  files photos = here.open_files("photos");
  put(photos, "cat", "a cat");
  REQUIRE(stored("here").size() == 1);
  for (const auto& each : fs::recursive_directory_iterator(home.path("here"))) {
    CAPTURE(each.path());
    struct stat found {};
    CHECK((::lstat(each.path().c_str(), &found) == 0 && found.st_uid == owner));
  }
}

TEST_CASE_METHOD(machines,
                 "files of any size and name reach another node, and an erase deletes their bytes") {
  node here(options("here")), there(options("there", {here.endpoint()}));
  files mine = here.open_files("photos"), theirs = there.open_files("photos");
  const std::map<std::string, std::string> all{{"", "no name"},
                                               {"../../escape", "abc"},
                                               {"a/empty", ""},
                                               {"a/block", noise(1 << 20)},
                                               {"b", noise(3'000'001)}};
  std::mutex guard;
  std::map<std::string, std::uint64_t> told;
  const auto watching = theirs.watch([&](const std::string& name, const auto& file) {
    const std::lock_guard lock(guard);
    file ? void(told[name] = file->size) : void(told.erase(name));
  });
  for (const auto& [name, content] : all) CHECK(put(mine, name, content).size == content.size());
  for (const auto& [name, content] : all) {
    CHECK((get(theirs, name) == content));
    CHECK(theirs.received(name) == content.size());
  }
  CHECK(theirs.find("../../escape")->hash_text() ==
        "bddd813c634239723171ef3fee98579b94964e3bb1cb3e427262c8c068d52319");
  CHECK(theirs.names("a/") == std::vector<std::string>{"a/block", "a/empty"});
  CHECK_FALSE(get(theirs, "missing", 10ms));

  for (const auto& [name, content] : all) CHECK((name == "b" || theirs.erase(name)));
  CHECK(eventually([&] { return stored("here").size() == 1 && stored("there").size() == 1; }));
  CHECK(eventually([&] {
    const std::lock_guard lock(guard);
    return told == std::map<std::string, std::uint64_t>{{"b", 3'000'001}};
  }));
  here.erase("photos");
  CHECK(eventually([&] { return stored("here").empty() && stored("there").empty(); }));
}

TEST_CASE_METHOD(machines, "a put that fails changes nothing") {
  struct breaking : std::streambuf {
    int_type underflow() override { throw std::runtime_error("unplugged"); }
  } source;
  CHECK_THROWS_AS(node().open_files("photos"), std::logic_error);
  node here(options("here"));
  files mine = here.open_files("photos");
  put(mine, "cat", "old");
  std::ifstream missing(home.path("missing"));
  std::istream broken(&source);
  CHECK_THROWS_AS(mine.put("cat", missing), std::invalid_argument);
  CHECK_THROWS_WITH(mine.put("cat", broken), "unplugged");
  CHECK_THROWS_AS(put(mine, std::string(100'000, 'n'), "new"), std::length_error);
  here.stop();
  CHECK_THROWS_AS(put(mine, "cat", "new"), hearsay::gossip::storage_error);
  CHECK(get(mine, "cat") == "old");
  CHECK(stored("here").size() == 1);
  std::ofstream full("/dev/full");
  CHECK_THROWS_AS(mine.get("cat", full, 0s), std::runtime_error);
}

TEST_CASE_METHOD(machines, "a transfer continues after a restart, unless its beginning is damaged") {
  const bool damaged = GENERATE(false, true);
  const std::string content = noise(8 << 20);
  node here(options("here"));
  files mine = here.open_files("photos");
  put(mine, "film", content);
  const fs::path whole = stored("here").at(0);
  const fs::path partial =
      fs::path(home.path("there")) / fs::relative(whole, home.path("here")).concat(".part");
  fs::create_directories(partial.parent_path());
  std::ofstream(partial, std::ios::binary) << (damaged ? noise(7 << 20, 2) : content.substr(0, 7 << 20));

  node there(options("there", {here.endpoint()}));
  CHECK((get(there.open_files("photos"), "film") == content));
  CHECK((here.stats().transport.bytes_sent < 4 << 20) == !damaged);
}

TEST_CASE_METHOD(machines, "a replaced file stays until its successor has arrived") {
  node there(options("there"));
  files theirs = there.open_files("photos");
  put(theirs, "cat", "old"), put(theirs, "dog", "erased");
  std::optional<node> here(std::in_place, options("here", {there.endpoint()}));
  files mine = here->open_files("photos");
  REQUIRE(get(mine, "cat") == "old");
  here->set_online(false);
  put(mine, "cat", "new");
  const std::string hash = mine.find("cat")->hash_text();
  here.reset();
  fs::rename(home.path("here") + "/files", home.path("away"));
  here.emplace(options("here", {there.endpoint()}));  // it has the name, and nobody has the bytes
  REQUIRE(there.wait_for(deadline, [&] { return theirs.find("cat")->hash_text() == hash; }));
  theirs.erase("dog");
  const auto has = [&](std::uintmax_t size) {
    return std::ranges::count(stored("there"), size, [](const fs::path& each) {
      std::error_code gone;
      return fs::file_size(each, gone);
    });
  };
  REQUIRE(eventually([&] { return has(6) == 0; }));  // so a sweep has run
  std::ostringstream out;
  CHECK_FALSE(get(theirs, "cat", 10ms));
  CHECK((theirs.get_local("cat", out) && out.str() == "old"));

  fs::rename(home.path("away"), home.path("here") + "/files");
  CHECK(get(theirs, "cat") == "new");
  CHECK(eventually([&] { return stored("there").size() == 1; }));
}

TEST_CASE_METHOD(machines, "bytes that are damaged or removed come back from a peer") {
  const std::string content = noise(100'000);
  node here(options("here")), there(options("there", {here.endpoint()}));
  files mine = here.open_files("photos"), theirs = there.open_files("photos");
  put(mine, "cat", content);
  REQUIRE(get(theirs, "cat"));
  std::ofstream(stored("here").at(0), std::ios::binary | std::ios::in) << "rot";
  CHECK_THROWS_AS(get(mine, "cat"), hearsay::gossip::storage_error);
  CHECK((get(mine, "cat") == content));
  fs::remove_all(home.path("there") + "/files");
  CHECK((get(theirs, "cat") == content));
}

TEST_CASE_METHOD(machines, "a node that has lost its database keeps its bytes until it has the names again") {
  node there(options("there"));
  {
    node here(options("here", {there.endpoint()}));
    files mine = here.open_files("photos");
    put(mine, "cat", "the only copy");
    REQUIRE(there.wait_for(
        deadline, [&] { return there.exists<hearsay::lww_map<std::string, hearsay::file_info>>("photos"); }));
  }
  fs::remove(home.path("here") + "/state.sqlite");
  node here(options("here"));
  files mine = here.open_files("photos");
  put(mine, "dog", "erased");
  mine.erase("dog");
  REQUIRE(eventually([&] { return stored("here").size() <= 1; }));  // so a sweep has run
  here.add_peer(there.endpoint());
  CHECK(get(mine, "cat") == "the only copy");
}

TEST_CASE_METHOD(machines, "sync with copies and leave wait for the bytes of files") {
  auto impatient = options("here");
  impatient.gossip.members.emplace().leave_timeout = 1s;
  node here(impatient), there(options("there", {here.endpoint()}));
  REQUIRE(here.wait_for(deadline, [&] { return here.members().size() == 2; }));
  files mine = here.open_files("photos");
  put(mine, "cat", noise(2'000'000));
  CHECK_FALSE(here.sync(2, 300ms).enough);  // the other node has not opened the object
  SECTION("nobody fetches them") { CHECK_FALSE(here.leave()); }
  SECTION("a member does") {
    const files theirs = there.open_files("photos");
    CHECK(here.sync(node::majority, deadline).members == 2);
    CHECK(theirs.received("cat") == 2'000'000);
    put(mine, "dog", noise(5'000'000));
    CHECK(here.leave());
    CHECK(theirs.received("dog") == 5'000'000);
  }
}

TEST_CASE_METHOD(machines,
                 "members that keep no files count in no majority for one, but the writer is not enough") {
  node here(options("here")), first(options("first", {here.endpoint()}));
  auto without_disk = options("second", {here.endpoint()});
  without_disk.data_dir.clear();
  const node second(without_disk), third(options("third", {here.endpoint()}));
  REQUIRE(here.wait_for(deadline, [&] { return here.members().size() == 4; }));
  files mine = here.open_files("photos");
  put(mine, "cat", "a cat");
  CHECK(here.sync(node::majority, deadline, hearsay::sync_scope::without_files).enough);
  CHECK_FALSE(here.sync(node::majority, 300ms).enough);
  CHECK((here.status().files.only_here == 1 && !here.status().safe_to_stop()));
  const files theirs = first.open_files("photos");
  CHECK(here.sync(node::majority, deadline).enough);
  CHECK(theirs.received("cat") == 5);
  CHECK_FALSE(here.sync(3, 300ms).enough);
  CHECK(here.status().files.only_here == 0);
}

TEST_CASE_METHOD(machines,
                 "what a node confirms about files is true, although copies are damaged and members leave") {
  const std::uint32_t seed = std::random_device{}();
  CAPTURE(seed);
  std::mt19937 random(seed);
  std::vector<std::unique_ptr<node>> all;
  const auto start = [&] {
    auto own = options(std::to_string(all.size()),
                       all.empty() ? std::vector<std::string>() : std::vector{all.back()->endpoint()});
    own.keep_all_files = true;
    all.push_back(std::make_unique<node>(own));
    REQUIRE((all.size() == 1 || all.back()->catch_up(deadline)));
  };
  std::set<std::string> contents;
  const auto intact_at = [&](std::size_t i) {
    std::set<std::string> found;
    for (const fs::path& each : stored(std::to_string(i))) {
      std::ostringstream bytes;
      if (!each.has_extension()) bytes << std::ifstream(each, std::ios::binary).rdbuf();
      found.insert(bytes.str());
    }
    return std::ranges::includes(found, contents);
  };
  start();
  for (std::size_t old = 0; old < 4; old += 2) {
    start();
    files mine = all[old]->open_files("photos");
    for (std::size_t left = old == 0 ? 40 : 5; left > 0; --left) {
      const auto name = static_cast<unsigned>(contents.size());
      put(mine, std::to_string(name),
          *contents.insert(noise(20 + random() % (left == 1 ? 6'000'000 : 100), name + 1)).first);
    }
    REQUIRE(all[old]->sync(2, deadline).enough);
    REQUIRE(eventually([&] { return intact_at(old + 1); }));
    start();
    if (old != 0) {  // the heir has confirmed a copy, which is damaged afterwards
      REQUIRE(all[old]->sync(3, deadline).enough);
      REQUIRE(eventually([&] { return intact_at(old + 2); }));
      std::this_thread::sleep_for(20ms);  // the time of a file has steps
      const auto paths = stored(std::to_string(old + 2));
      std::ofstream(paths[random() % paths.size()], std::ios::in | std::ios::binary) << "damage";
    }
    REQUIRE(
        eventually([&] { return all[old]->members().size() == 3 && all[old + 1]->members().size() == 3; }));
    auto other = std::async(std::launch::async, [&] { return all[old + 1]->leave(); });
    CHECK(all[old]->leave());
    CHECK(other.get());
    REQUIRE(intact_at(old + 2));
  }
}

TEST_CASE_METHOD(
    machines,
    "a member confirms more files than one question has, and checks those that it has not seen arrive") {
  node here(options("here")), there(options("there", {here.endpoint()}));
  // Both disks get the files behind the nodes' backs, since a put waits for the disk several times.
  using hearsay::transport::hash_of_name;
  std::vector<hearsay::file_info> all(600, {.size = 5});
  hearsay::transport::content_hasher hash;
  hash.add(std::as_bytes(std::span("a cat", 5)));
  for (std::size_t i = 0; i < all.size(); ++i) {
    all[i].hash = hash.value();
    for (const char* name : {"here", "there"}) {
      const auto path = hearsay::transport::file_folder(home.path(name))
                            .path({{hash_of_name("photos"), hash_of_name(std::to_string(i))}, hash.value()});
      fs::create_directories(path.parent_path());
      std::ofstream(path) << "a cat";
    }
  }
  here.open<hearsay::lww_map<std::string, hearsay::file_info>>("photos").update([&](auto& names, auto& me) {
    for (std::size_t i = 0; i < all.size(); ++i) names.put(me, std::to_string(i), all[i]);
  });
  REQUIRE(here.sync(2, deadline).enough);
  const auto questions = [&] {
    return here.stats().gossip.frames_out[static_cast<std::size_t>(hearsay::gossip::kind::next)];
  };
  CHECK(here.leave());
  CHECK((questions() >= 3 && questions() < 60));

  there.stop();
  auto keeping = options("here");
  keeping.keep_all_files = true;
  for (int starts = 0; starts < 5; ++starts) {  // also while it opens the object
    const node again(keeping);
    for (int times = 0; times < 20; ++times) REQUIRE(again.status(0s).files.only_here == all.size());
  }
}

TEST_CASE_METHOD(machines,
                 "a node that keeps all files also fetches those of an object that it copies as a whole") {
  auto forgetful = options("here");
  forgetful.gossip.log_bytes = 1'000;
  node here(forgetful);
  files mine = here.open_files("photos");
  for (int i = 0; i < 20; ++i, here.sync()) put(mine, std::to_string(i), "a photo");
  auto keeping = options("there");
  keeping.keep_all_files = true;
  node there(keeping);
  std::this_thread::sleep_for(200ms);  // its first look for objects must not find this one
  there.add_peer(here.endpoint());
  CHECK(eventually([&] { return there.status(0s).files.here == 20; }));
  CHECK(there.stats().gossip.transfers > 0);
}

TEST_CASE_METHOD(machines, "a confirmed copy that is damaged later is noticed") {
  node here(options("here")), there(options("there", {here.endpoint()}));
  files mine = here.open_files("photos");
  const files theirs = there.open_files("photos");
  put(mine, "cat", "a cat");
  REQUIRE(here.sync(2, deadline).enough);
  std::this_thread::sleep_for(20ms);  // the time of a file has steps
  const fs::path copy = stored("there").at(0);
  std::ofstream(copy) << "a rat";
  const auto is_mended = [&] {
    std::string content;
    return std::getline(std::ifstream(copy), content), content == "a cat";
  };
  SECTION("by the same put") {
    put(mine, "cat", "a cat");
    CHECK((here.sync(2, deadline).enough && is_mended()));
  }
  SECTION("by the status") {
    CHECK(eventually([&] { return here.status().safe_to_stop() && is_mended(); }));
  }
}

TEST_CASE_METHOD(machines, "a node fetches a removed copy again when a peer asks about it") {
  node here(options("here")), there(options("there", {here.endpoint()}));
  files mine = here.open_files("photos"), theirs = there.open_files("photos");
  put(mine, "cat", "a cat");
  REQUIRE(get(theirs, "cat"));
  put(theirs, "dog", "erased"), theirs.erase("dog");
  REQUIRE(eventually([&] { return stored("there").size() == 1; }));  // the next sweep is far away
  fs::remove_all(home.path("there") + "/files");
  CHECK(here.sync(2, deadline).enough);
  CHECK(stored("there").size() == 1);
}

TEST_CASE_METHOD(machines, "a node deletes the bytes of an erased set that it does not open again") {
  {
    node here(options("here"));
    files mine = here.open_files("passports");
    put(mine, "ann", "a passport");
  }
  node here(options("here"));
  CHECK(stored("here").size() == 1);
  here.erase("passports");
  CHECK(eventually([&] { return stored("here").empty(); }));
}

TEST_CASE_METHOD(machines, "an export has the bytes of files") {
  const std::string content = noise(2'500'000);
  node here(options("here")), there(options("there"));
  files mine = here.open_files("photos");
  put(mine, "cat", content), put(mine, "same", content), put(mine, "empty", "");
  here.export_to(home.path("backup"));
  for (int times = 0; times < 2; ++times) there.import_from(home.path("backup"));
  const files theirs = there.open_files("photos");
  CHECK((get(theirs, "cat") == content && get(theirs, "same") == content && get(theirs, "empty") == ""));
}

struct place {
  double latitude, longitude;
};

TEST_CASE("an update returns its result, and listeners take plain keys") {
  node here;
  auto visits = here.open<hearsay::counter_map<place>>("visits");
  auto names = here.open<hearsay::lww_map<std::string, double>>("names");
  std::atomic<int> told = 0;
  const auto watching =
      visits.watch([&](const auto& news) { told += static_cast<int>(news.entries.size()); }, {.old = true});
  const auto erasing = visits.on_erase([&](const auto&) { told += 10; }, {.local = true});
  const place nowhere{std::nan(""), -0.0};
  CHECK(visits.update(
            [&](auto& all, auto& me) { return all.increment(me, nowhere, 2), all.value(nowhere); }) == 2);
  REQUIRE(eventually([&] { return told == 1; }));
  const auto moved = here.update(visits, names, [&](auto& first, auto& second, auto& me) {
    first.erase(me, nowhere), second.put(me, "b", 1), second.put(me, "ab", 1), second.put(me, "a", 1);
    return std::make_unique<std::size_t>(second.size());
  });
  CHECK(*moved == 3);
  CHECK(eventually([&] { return told == 12; }));
  CHECK(names.keys() == std::vector<std::string>{"a", "ab", "b"});
  CHECK(names.keys("a").size() == 2);
}

}  // namespace files_test
