// SPDX-License-Identifier: BSL-1.0
//
// `sync_server`, its disk and nodes as its clients, in one process.

#include <fmt/format.h>

#include <filesystem>
#include <fstream>
#include <map>
#include <random>
#include <sstream>

#include <hearsay/common.hpp>
#include <hearsay/crdt/g_counter.hpp>
#include <hearsay/server.hpp>

#include "tests/catch.hpp"
#include "tests/unit/node/node_test.hpp"
#include "transport/server/disk_store.hpp"
#include "transport/websocket/proxy.hpp"

namespace server_test {

using namespace testing;
namespace fs = std::filesystem;
namespace spaces = hearsay::spaces;
using Catch::Contains;
using hearsay::transport::space_file;

// The token is the name of the user.
spaces::grant by_name(const std::string& token, const std::string&) {
  if (token == "stranger") throw spaces::refusal("nobody knows you");
  if (token == "unlucky") throw std::runtime_error("the password of the database is wrong");
  const auto now = std::chrono::system_clock::now();
  const auto access = token == "admin"    ? spaces::right::admin
                      : token == "reader" ? spaces::right::read
                                          : spaces::right::write;
  return {token, access, now - 1h, now + 1h};
}

hearsay::sync_server_options server_in(std::string data_dir) {
  return {.data_dir = std::move(data_dir), .authorize = by_name, .port = 0, .log = [](std::string_view) {}};
}
std::string url_of(const hearsay::sync_server& server) {
  return fmt::format("ws://127.0.0.1:{}", server.port());
}
hearsay::node_options client_of(const hearsay::sync_server& server, const std::string& user,
                                std::string data_dir = "") {
  return {.data_dir = std::move(data_dir),
          .log = [](std::string_view) {},
          .server = {url_of(server), "list", [user] { return user; }}};
}
std::string problems_of(const hearsay::node& node) {
  std::string all;
  for (const auto& each : node.health()) all += each.text;
  return all;
}

using names = hearsay::common::set;
void add(hearsay::node& at, const std::string& name) {
  at.open<names>("names").update([&](names& all, hearsay::replica& me) { return all.add(me, name); });
}

TEST_CASE("a proxy is for encrypted connections to the machines that NO_PROXY does not name") {
  using hearsay::websocket::proxy_settings;
  using hearsay::websocket::url;
  const url server("wss://eu.sync.test/path");
  for (const char* const each : {"*", "sync.test", "a, .SYNC.test", "*.test", "eu.sync.test:443"})
    CHECK_FALSE(proxy_settings{"proxy.test:3128", each}.proxy_for(server));
  const proxy_settings settings{"HTTP://proxy.test:3128/", "nc.test,,sync.test:444"};
  CHECK(settings.proxy_for(server).value().address.authority == "proxy.test:3128");
  for (const char* const each : {"ws://eu.sync.test", "wss://localhost"})
    CHECK_FALSE(settings.proxy_for(url(each)));
  CHECK_FALSE(proxy_settings{"socks5://proxy.test", ""}.proxy_for(server));
  for (const char* const each : {"ann:secret@proxy.test:0", "ann:secret"})
    CHECK_THROWS_WITH((proxy_settings{each, ""}.proxy_for(server)),
                      Contains("HTTPS_PROXY") && !Contains("secret"));
}

TEST_CASE("a client follows the time of its server, and its folder remembers a wrong clock") {
  using orders = hearsay::common::map;
  const temporary_folder here;
  const hearsay::sync_server server(server_in(here / "server"));
  const std::int64_t error = GENERATE(-7'200'000, 7'200'000);
  hearsay::node_options options = client_of(server, "ann", here / "ann");
  options.time = [error] { return hearsay::system_milliseconds() + static_cast<std::uint64_t>(error); };
  const auto put = [](hearsay::node& at, const std::string& key) {
    std::uint64_t time = 0;
    at.open<orders>("orders").update([&](orders& all, hearsay::replica& me) {
      all.put(me, key, "open");
      time = me.time().wall();
    });
    CHECK(std::abs(static_cast<std::int64_t>(time - hearsay::system_milliseconds())) < 20'000);
  };
  {
    hearsay::node ann(options);
    REQUIRE(ann.catch_up(60s));
    put(ann, "first");
    REQUIRE(ann.sync(2, 60s).enough);
  }
  hearsay::node bob(client_of(server, "bob"));
  REQUIRE(bob.catch_up(60s));
  CHECK(bob.open<orders>("orders").read([](const orders& all) { return all.contains("first"); }));
  if (GENERATE(false, true)) options.time = hearsay::system_milliseconds;  // somebody has corrected it
  options.server.token = []() -> std::string { throw std::runtime_error("the device is offline"); };
  hearsay::node ann(options);
  put(ann, "second");
}

TEST_CASE("a client with a fast clock keeps the entries with a TTL in its folder") {
  using cache = hearsay::common::expiring_map;
  const temporary_folder here;
  const hearsay::sync_server server(server_in(here / "server"));
  hearsay::node_options options = client_of(server, "ann", here / "ann");
  const auto lead = [&](std::uint64_t ms) {
    options.time = [ms] { return hearsay::system_milliseconds() + ms; };
  };
  const bool unsent = GENERATE(false, true);  // or else the clock goes wrong only later
  lead(unsent ? 7'200'000 : 0);
  {
    hearsay::node ann(options);
    REQUIRE(ann.catch_up(60s));
    if (unsent) ann.set_online(false);
    ann.open<cache>("cache").update([](cache& all, hearsay::replica& me) {
      all.update(me, "a", [&](auto& field) { field.set(me, "b", me.time().after(10min)); });
    });
    REQUIRE(ann.sync(unsent ? 1 : 2, 60s).enough);
  }
  lead(GENERATE(7'200'000U, 7'260'000U));  // the second looks like a reboot
  hearsay::node ann(options);
  const auto entries = ann.open<cache>("cache");
  REQUIRE(ann.catch_up(60s));
  CHECK(entries.read([](const cache& all) { return all.size(); }) == 1);
}

TEST_CASE("two servers pass updates, deletions and revocations on, and a reader changes nothing") {
  const temporary_folder here;
  hearsay::sync_server first(server_in(here / "first"));
  hearsay::sync_server_options options = server_in(here / "second");
  options.follow = {{url_of(first), [] { return "admin"; }}};
  hearsay::sync_server second(options);
  hearsay::node ann(client_of(first, "ann", here / "ann")), reader(client_of(second, "reader"));
  auto seen = reader.open<names>("names");
  const auto count = [&] { return seen.read([](const names& all) { return all.size(); }); };
  CHECK_FALSE(first.contents("list"));

  add(ann, "milk");
  REQUIRE(ann.sync(2, 60s).enough);
  CHECK(first.contents("list").value().at(0).at("value") == nlohmann::json{"milk"});
  REQUIRE(eventually([&] { return count() == 1; }));
  CHECK_THROWS_AS(add(reader, "beer"), hearsay::gossip::access_error);
  CHECK_THROWS_AS(ann.sync(3, 1s), std::invalid_argument);
  CHECK(first.status().partners == 1);
  CHECK(first.status().stored == 1);

  second.revoke("ann");
  CHECK(eventually([&] { return problems_of(ann).find("revoked") != std::string::npos; }));
  first.erase("list");
  CHECK_FALSE(first.contents("list"));
  CHECK(eventually([&] { return count() == 0 && !second.contents("list"); }));
  CHECK_THROWS_WITH(add(reader, "beer"), Contains("was deleted"));
  CHECK_THROWS_WITH(reader.sync(2, 60s), Contains("was deleted"));
  CHECK_FALSE(reader.catch_up(60s));
}

TEST_CASE("a server merges a type of the program only if it serves it, and otherwise names it") {
  const temporary_folder here;
  const bool serves = GENERATE(false, true);
  hearsay::sync_server_options options = server_in(here / "server");
  hearsay::sync_server server(serves ? options.serve<hearsay::g_counter>() : options);
  {
    hearsay::node ann(client_of(server, "ann"));
    ann.open<hearsay::g_counter>("hits").update(
        [](auto& hits, hearsay::replica& me) { return hits.increment(me, 3); });
  }  // a brief process hands its updates over
  hearsay::node bob(client_of(server, "bob"));
  REQUIRE(bob.catch_up(60s));
  CHECK(bob.open<hearsay::g_counter>("hits").read([](const auto& hits) { return hits.value(); }) == 3);
  CHECK(server.status().unknown_type == (serves ? "" : "g_counter"));
  CHECK(server.status().problems.empty() == serves);
}

TEST_CASE("a client learns why its token is refused, but not why the check has failed") {
  const temporary_folder here;
  const hearsay::sync_server server(server_in(here / "server"));
  const hearsay::node stranger(client_of(server, "stranger")), unlucky(client_of(server, "unlucky"));
  CHECK(eventually([&] { return problems_of(stranger).find("nobody knows you") != std::string::npos; }));
  CHECK(eventually([&] { return problems_of(unlucky).find("cannot check tokens") != std::string::npos; }));
  CHECK_THAT(problems_of(unlucky), !Contains("password"));
}

TEST_CASE("a client whose server is gone at its end warns only of updates that no server has") {
  const temporary_folder here;
  const bool writes_again = GENERATE(false, true);
  std::optional<hearsay::sync_server> server(std::in_place, server_in(here / "server"));
  log_recorder log;
  hearsay::node_options options = client_of(*server, "ann");
  options.log = log.sink();
  {
    hearsay::node ann(options);
    const auto count = [&] {
      ann.open<hearsay::common::counters>("hits").update(
          [](auto& all, hearsay::replica& me) { return all.increment(me, "home", 1); });
    };
    count();
    REQUIRE(ann.sync(2, 60s).enough);
    server.reset();
    if (writes_again) count();
  }
  CHECK(log.count("are on no disk") == (writes_again ? 1 : 0));
}

TEST_CASE("wrong options of servers and clients throw") {
  const temporary_folder here;
  const hearsay::sync_server server(server_in(here / "server"));
  CHECK_THROWS_WITH(hearsay::sync_server(server_in(here / "server")), Contains("another process uses"));
  CHECK_THROWS_WITH(hearsay::sync_server(server_in("")), Contains("data_dir"));
  CHECK_THROWS_WITH(hearsay::sync_server({.data_dir = here / "other", .authorize = {}}),
                    Contains("authorize"));
  hearsay::node_options options = client_of(server, "ann", here / "ann");
  hearsay::node(options).stop();
  CHECK_THROWS_WITH(hearsay::node({.data_dir = here / "ann"}), Contains("belongs to the client of a space"));
  hearsay::node({.data_dir = here / "cluster"}).stop();
  CHECK_THROWS_WITH(hearsay::node(client_of(server, "ann", here / "cluster")),
                    Contains("belongs to a cluster"));
  options.server.space = "another";
  CHECK_THROWS_WITH(hearsay::node(options), Contains("belongs to the space 'list'"));
  options.server.urls = {"ws://192.0.2.1/sync"};
  CHECK_THROWS_WITH(hearsay::node(options), Contains("without encryption"));
  options = client_of(server, "ann");
  options.seeds = {"tcp://127.0.0.1:1"};
  CHECK_THROWS_WITH(hearsay::node(options), Contains("no other peers"));
}

TEST_CASE("a server whose folder is removed ends, and confirms nothing more") {
  const temporary_folder here;
  hearsay::sync_server server(server_in(here / "server"));
  hearsay::node ann(client_of(server, "ann", here / "ann"));
  REQUIRE(ann.catch_up(60s));
  fs::remove_all(here / "server");
  add(ann, "milk");
  REQUIRE(eventually([&] { return server.error() != nullptr; }));
  CHECK_FALSE(ann.sync(2, 100ms).enough);
  CHECK_THAT(server.status().problems.at(0), Contains("was removed"));
  CHECK_THROWS_WITH(server.revoke("ann"), Contains("was removed"));
}

hearsay::bytes bytes_of(const std::string& text) {
  const auto view = std::as_bytes(std::span(text));
  return {view.begin(), view.end()};
}
spaces::space_write put(const std::string& space, const std::string& key, const std::string& value) {
  spaces::space_write made{.space = {space}};
  made.changes.records.push_back({key, bytes_of(value)});
  return made;
}

TEST_CASE("the file keeps spaces apart, and has no trace of the key of a deleted one") {
  const temporary_folder here;
  fs::create_directory(here.path);
  const std::string path = space_file::path_in(here.path);
  space_file file(path, true);
  std::mt19937_64 random(1);
  std::map<std::string, std::map<std::string, hearsay::bytes>> model;
  std::vector<spaces::space_write> changes;
  for (int i = 0; i < 6000; ++i) {
    const std::string space = fmt::format("s{}", random() % 400), key = fmt::format("k{}", random() % 20);
    changes.push_back(put(space, key, std::string(random() % 2 == 0 ? random() % 3 : random() % 3000, 'x')));
    if (i % 20 == 0) {
      changes.back().changes.erased.push_back({"k1", "k2"});
      std::erase_if(model[space], [](const auto& each) { return each.first.starts_with("k1"); });
    }
    model[space][key] = changes.back().changes.records.back().value;
  }
  file.write(std::exchange(changes, {}));

  std::vector<std::string> keys;
  {
    const auto db = hearsay::transport::open_database(path, SQLITE_OPEN_READONLY);
    hearsay::transport::sql_statement rows(
        db.get(), "SELECT name, key FROM spaces JOIN keys ON id = space WHERE id % 2");
    while (rows.next()) {
      changes.push_back({.space = {rows.text(0)}, .erases = true});
      model[rows.text(0)].clear();
      keys.push_back(rows.text(1));
    }
  }
  file.write(changes);
  REQUIRE(file.empty_log(1s));
  CHECK(file.count() == 200);
  CHECK(file.list("s1", "s10", 1000).size() ==
        static_cast<std::size_t>(std::ranges::count_if(model, [](const auto& each) {
          return each.first.starts_with("s1") && each.first > "s10" && !each.second.empty();
        })));
  for (const auto& each : model) {
    std::map<std::string, hearsay::bytes> found;
    file.load(each.first, [&](const auto& key, const auto& value) {
      found[std::string(key)] = {value.value().begin(), value.value().end()};
    });
    REQUIRE(found == each.second);
  }
  std::string all;
  for (const auto& each : fs::directory_iterator(here.path))
    all += (std::ostringstream() << std::ifstream(each.path()).rdbuf()).str();
  CHECK(keys.size() == 200);
  CHECK(
      std::ranges::none_of(keys, [&](const std::string& key) { return all.find(key) != std::string::npos; }));
  CHECK(all.find("xxxxxxxx") == std::string::npos);

  const auto first = file.changes(0, "", 250), second = file.changes(first.cursor, "", 250);
  CHECK((first.more && first.page.size() == 250 && !first.page.front().deleted));
  CHECK((!second.more && second.page.size() == 150 && second.page.back().deleted));
}

TEST_CASE("a damaged record is reported, and a file of a later version is refused") {
  const temporary_folder here;
  fs::create_directory(here.path);
  const std::string path = space_file::path_in(here.path);
  space_file file(path, true);
  file.write(std::vector{put("a", "first", "1"), put("a", "second", "2")});
  const auto db = hearsay::transport::open_database(path, SQLITE_OPEN_READWRITE);
  hearsay::transport::execute(db.get(),
                              "UPDATE records SET value = (SELECT value FROM records ORDER BY key LIMIT 1)");
  std::vector<bool> whole;
  file.load("a", [&](const auto&, const auto& value) { whole.push_back(value.has_value()); });
  CHECK(whole == std::vector{true, false});
  hearsay::transport::execute(db.get(), "PRAGMA user_version = 2");
  CHECK_THROWS_WITH(space_file(path, false), Contains("use a later version"));
}

TEST_CASE("the store is full while the disk is behind, and then catches up") {
  using hearsay::transport::disk_store;
  const temporary_folder here;
  disk_store store(here.path, [] {});
  const auto db = hearsay::transport::open_database(store.path(), SQLITE_OPEN_READWRITE);
  sqlite3_busy_timeout(db.get(), 60'000);
  hearsay::transport::execute(db.get(), "BEGIN IMMEDIATE");
  const std::uint64_t last = store.write(put("a", "k", std::string(disk_store::most_waiting, 'x')));
  CHECK((store.full() && store.confirmed() == 0));
  hearsay::transport::execute(db.get(), "COMMIT");
  CHECK(eventually([&] { return store.confirmed() == last; }));
  CHECK_FALSE(store.full());
}

}  // namespace server_test
