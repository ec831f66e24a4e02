// SPDX-License-Identifier: BSL-1.0
#include <sys/stat.h>

#include <filesystem>
#include <fstream>
#include <optional>

#include "tests/catch.hpp"
#include "tests/process/process.hpp"
#include "tests/unit/node/node_test.hpp"
#include "tests/unit/wire/samples.hpp"
#include "transport/discovery/beacon.hpp"
#include "transport/discovery/name_watch.hpp"
#include "transport/keys/secret.hpp"

namespace secret_test {

using namespace testing;
using hearsay::g_counter;
using hearsay::key_pair;
using hearsay::node;
using hearsay::transport::keys_in_secret;

namespace {

hearsay::node_options with_secret(std::string secret, std::vector<std::string> seeds = {},
                                  std::string listen = "tcp://127.0.0.1:*") {
  auto options = quick_options(std::move(seeds), std::move(listen));
  options.secret = std::move(secret);
  return options;
}

}  // namespace

TEST_CASE("a secret is read as tools and editors write it", "[secret]") {
  const std::string plain = "q-8_Zl0aX3vRm5Tt7YcKd2HhNn9UuWw1Bb4EeGg6JjA",
                    usual = "q+8/Zl0aX3vRm5Tt7YcKd2HhNn9UuWw1Bb4EeGg6JjA=";
  for (const std::string& text : {plain, usual, usual + "\n", usual + "\r\n\r\n", "\xef\xbb\xbf " + plain}) {
    const auto keys = keys_in_secret(text);
    REQUIRE(keys.size() == 1);
    CHECK(keys[0].id() == key_pair(plain).id());
  }
  const key_pair second;
  for (const char* between : {"\n", ",", ", "})
    CHECK(keys_in_secret(plain + between + second.secret()).at(1).id() == second.id());
}

TEST_CASE("passwords are refused, and no message quotes them", "[secret]") {
  const std::string text =
      GENERATE("hunter2", "correct horse battery staple", "correct-horse-battery-staple-and-some-words",
               "AAAAAAAAAAAAAAAAAAAAAaaaaaaaaaaaaaaaaaaaaaA=");
  CHECK_THROWS_WITH(node(with_secret(text)),
                    Catch::Contains("Passwords are refused") && !Catch::Contains(text.substr(0, 7)));
  CHECK_THROWS_WITH(node(with_secret("\n")), Catch::Contains("empty"));
  auto both = with_secret(key_pair().secret());
  both.key.emplace();
  CHECK_THROWS_AS(node(both), std::invalid_argument);
}

TEST_CASE("a file with a secret has to be private, and may be behind a link", "[secret]") {
  const std::string path = socket_path(), link = path + "-link", secret = key_pair().secret() + '\n';
  std::ofstream(path) << secret;
  std::filesystem::create_symlink(path, link);
  ::chmod(path.c_str(), 0644);
  CHECK_THROWS_WITH(hearsay::load_secret(link), Catch::Contains("chmod 600"));
  ::chmod(path.c_str(), 0600);
  CHECK(hearsay::load_secret(link) == secret);
  std::ofstream(path) << "hunter2";
  CHECK_THROWS_WITH(hearsay::load_secret(link), Catch::StartsWith(link) && Catch::Contains("Passwords"));
  std::filesystem::remove(link);
  std::filesystem::remove(path);
}

TEST_CASE("the secret changes in three rolling restarts, and the old one is refused then", "[secret]") {
  const std::string old = key_pair().secret(), next = key_pair().secret();
  std::vector<std::string> places;
  for (int i = 0; i < 3; ++i) places.push_back("tcp://127.0.0.1:" + std::to_string(free_port()));
  std::array<std::optional<node>, 3> nodes;
  std::atomic<int> warnings = 0;
  const auto start = [&](std::size_t i, const std::string& secret) {
    auto options = with_secret(secret, places, places[i]);
    options.name = std::to_string(i);
    options.on_event = [&](const hearsay::gossip::event& event) {
      warnings += event.kind == hearsay::gossip::event_kind::key_shared ? 1 : 0;
    };
    if (nodes[i]) CHECK(nodes[i]->leave());
    nodes[i].reset();
    nodes[i].emplace(options);
  };
  for (std::size_t i = 0; i < 3; ++i) start(i, old);
  std::uint64_t total = 0;
  for (const std::string& secret : {old + '\n' + next, next + '\n' + old, next}) {
    for (std::size_t i = 0; i < 3; ++i) {
      start(i, secret);
      nodes[i]->open<g_counter>("n").update(plus(1));
      ++total;
      for (auto& each : nodes)
        REQUIRE(each->wait_for(deadline, [&, n = each->open<g_counter>("n")] {
          return n.value() == total && each->members().size() == 3;
        }));
    }
  }
  CHECK(warnings == 0);
  node outsider(with_secret(old, places));
  CHECK(outsider.wait_for(deadline, [&] { return outsider.stats().transport.dial_failures >= 6; }));
  CHECK(outsider.stats().transport.connects == 0);
  for (auto& each : nodes) each.reset();
}

TEST_CASE("two members meet again that have changed their secret while they were apart", "[secret]") {
  const temporary_folder folder;
  const std::string old = key_pair().secret(), next = key_pair().secret();
  const std::array places{"tcp://127.0.0.1:" + std::to_string(free_port()),
                          "tcp://127.0.0.1:" + std::to_string(free_port())};
  const auto options_of = [&](std::size_t i, const std::string& secret, std::vector<std::string> seeds) {
    auto options = with_secret(secret, std::move(seeds), places.at(i));
    options.name = std::to_string(i);
    options.data_dir = folder / options.name.c_str();
    return options;
  };
  const auto meet = [&](const std::string& secret, std::vector<std::string> seeds) {
    node first(options_of(0, secret, {})), second(options_of(1, secret, std::move(seeds)));
    REQUIRE(second.wait_for(deadline, [&] { return second.members().size() == 2; }));
    second.open<g_counter>("n").update(plus(1));
    CHECK(second.sync(2, deadline).enough);
  };
  meet(old, {places[0]});
  meet(next, {});
}

TEST_CASE("seeds that cannot work are refused, with what to write instead", "[secret]") {
  const auto with_key = [](std::string seed) {
    auto options = quick_options({std::move(seed)});
    options.key.emplace();
    return options;
  };
  CHECK_THROWS_WITH(node(with_key("db")), Catch::Contains("tcp://HOST:7400"));
  CHECK_THROWS_WITH(node(with_key("tcp://db:7400")), Catch::Contains("tcp://db:7400/KEY"));
  CHECK_THROWS_WITH(node(with_key("lan")), Catch::Contains("tcp://0.0.0.0:7400"));
  CHECK_THROWS_WITH(node(quick_options({"lan"})), Catch::Contains("needs a key"));
  CHECK_THROWS_WITH(node(quick_options({"tcp://db:7400"})), Catch::Contains("needs a key"));
  for (const char* host : {"127.1", "a..b", ".a", "a b", "a;b", "eth0%1", ""})
    CHECK_THROWS_WITH(node(with_secret(key_pair().secret(), {std::string("tcp://") + host + ":7400"})),
                      Catch::Contains("no host name"));
}

TEST_CASE("lookups of a name get rarer while it stays the same", "[names]") {
  const auto lookups = std::make_shared<std::atomic<int>>(0);
  hearsay::transport::name_watch name("127.0.0.1", [lookups] { ++*lookups; });  // needs no name server
  std::vector<std::int64_t> seconds;
  for (hearsay::gossip::instant now = 0s; now < 80s; now += 1s) {
    const int before = *lookups;
    if (!name.tick(now, 30s)) continue;
    REQUIRE(eventually([&] { return *lookups > before; }));
    CHECK(name.update(now));
    seconds.push_back(now / 1s);
  }
  CHECK(seconds == std::vector<std::int64_t>{0, 1, 3, 7, 15, 31, 61});
  CHECK(name.known().addresses == std::vector<std::string>{"127.0.0.1"});
}

TEST_CASE("a beacon has its documented bytes", "[lan]") {
  using hearsay::transport::beacon;
  const beacon own{0x04030201, 7400, 0x1817161514131211};
  hearsay::bytes data = own.encode();
  CHECK(wire_test::hex(data) == "68730101020304e81c1112131415161718");
  data.push_back(std::byte{1});  // of a later version
  CHECK(beacon::decode(data) == own);
  CHECK_FALSE(beacon::decode(std::span(data).first(16)));
  CHECK_FALSE(beacon::decode(beacon{}.encode()));
}

}  // namespace secret_test
