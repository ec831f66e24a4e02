// SPDX-License-Identifier: BSL-1.0
//
// What real nodes confirm. tests/confirmations tries the decisions of the engine in simulated clusters.
#include <random>

#include <hearsay/crdt.hpp>

#include "tests/catch.hpp"
#include "tests/unit/node/node_test.hpp"

namespace confirmations_test {

using namespace testing;
using hearsay::g_counter;
using hearsay::node;
using hearsay::gossip::storage_error;
using texts = hearsay::lww_map<std::string, std::string>;

hearsay::node_options member(std::string name, std::vector<std::string> seeds = {},
                             std::string data_dir = {}) {
  auto options = quick_options(std::move(seeds));
  options.name = std::move(name);
  options.data_dir = std::move(data_dir);
  return options;
}

void write_300_kilobytes(node& at) {
  at.open<texts>("texts").update([](auto& all, auto& me) {
    for (int i = 0; i < 5; ++i) all.put(me, std::to_string(i), std::string(60'000, 'x'));
  });
}

TEST_CASE("a program that writes and ends delivers its update, also to an erased object") {
  node server(quick_options());
  const auto seen = server.open<texts>("texts");
  if (GENERATE(false, true)) server.erase("texts");
  REQUIRE(eventually(
      [erased = hearsay::system_milliseconds()] { return hearsay::system_milliseconds() > erased + 1; }));
  log_recorder log;
  auto options = quick_options({server.endpoint()});
  options.log = log.sink();
  write_300_kilobytes(*std::make_unique<node>(options));
  CHECK(seen.size() == 5);
  CHECK(log.count("last updates") == 0);
}

TEST_CASE("stop names the objects whose updates are lost") {
  log_recorder log;
  auto options = quick_options({"ipc://" + socket_path()});
  options.log = log.sink();
  write_300_kilobytes(*std::make_unique<node>(options));
  CHECK(log.count("the last updates of 'texts' are on no disk") == 1);
}

TEST_CASE("a stopped node confirms no later update") {
  const temporary_folder data;
  node other(member("other")), here(member("here", {other.endpoint()}, data.path));
  auto orders = here.open<g_counter>("orders");
  orders.update(plus(1));
  REQUIRE(here.sync(2, deadline).enough);
  here.export_to(data.path + "/export");
  GENERATE(false, true) ? void(here.leave()) : here.stop();
  CHECK_NOTHROW(here.sync());
  GENERATE(false, true) ? orders.update(plus(1)) : here.erase("orders");
  CHECK(here.sync(1, deadline).members == 0);
  CHECK_THROWS_AS(here.sync(), storage_error);
  CHECK(here.sync(2, deadline).members == 0);
  CHECK_THROWS_AS(here.import_from(data.path + "/export"), storage_error);
}

TEST_CASE("what a waiting listener writes during stop is saved") {
  const temporary_folder data;
  auto options = member("here", {}, data.path);
  options.stop_timeout = deadline;
  {
    node here(options);
    auto orders = here.open<g_counter>("orders"), bills = here.open<g_counter>("bills");
    const auto billing =
        orders.on_change([&](const auto&) { here.stats(), bills.update(plus(1)); }, {.local = true});
    orders.update(plus(1));
    here.stop();
  }
  CHECK(node(options).open<g_counter>("bills").value() == 1);
}

TEST_CASE("an export has what the node has just copied, or says what it lacks") {
  const temporary_folder data;
  auto options = member("server");
  options.gossip.log_bytes = 0;
  node server(options), restored(quick_options());
  write_300_kilobytes(server);
  REQUIRE(server.sync(1, deadline).enough);
  options = member("store", {server.endpoint()}, data.path);
  SECTION("it fits") {
    node store(options);
    REQUIRE(store.catch_up(deadline));
    store.export_to(data.path + "/export");
    restored.import_from(data.path + "/export");
    CHECK(restored.open<texts>("texts").size() == 5);
  }
  SECTION("it exceeds the limit") {
    options.gossip.set_aside_bytes = 100'000;
    node store(options);
    REQUIRE(eventually([&] { return !store.health().empty(); }));
    CHECK_THROWS_WITH(store.export_to(data.path + "/export"),
                      Catch::Contains("'texts'") && Catch::Contains("set_aside_bytes"));
  }
}

TEST_CASE("the longest time means no limit") {
  constexpr auto for_ever = std::chrono::seconds::max();
  STATIC_REQUIRE(hearsay::time_limit(for_ever).value() == hearsay::gossip::for_ever);
  STATIC_REQUIRE(hearsay::time_limit(-for_ever).value() == 0s);
  node first(member("first"));
  auto options = member("second", {first.endpoint()});
  options.stop_timeout = options.gossip.presence_ttl = options.gossip.members->leave_limit =
      hearsay::gossip::duration::max();
  node second(options);
  CHECK(second.catch_up(for_ever, for_ever));
  auto own = first.presence<int>(), seen = second.presence<int>();
  own.set(1);
  CHECK(second.wait_for(for_ever, [&] { return seen.others().size() == 1; }));
  CHECK(second.sync(2, for_ever).enough);
  CHECK(second.leave());
  options.gossip.presence_ttl = -1s;
  CHECK_THROWS_WITH(node(options), Catch::Contains("presence_ttl"));
}

TEST_CASE("updates of pairs of objects are sent while many threads go on") {
  node here(member("here")), other(member("other", {here.endpoint()}));
  std::vector<hearsay::shared<g_counter>> accounts;
  while (accounts.size() < 200) accounts.push_back(here.open<g_counter>(std::to_string(accounts.size())));
  std::atomic<int> bookings = 0;
  const auto book = [&](const std::stop_token& end, std::size_t seed) {
    for (std::mt19937_64 random(seed); !end.stop_requested(); ++bookings) {
      here.update(accounts[random() % 100], accounts[100 + random() % 100],
                  [](auto& from, auto& to, auto& me) {
                    from.increment(me), to.increment(me);
                    std::this_thread::sleep_for(2ms);  // stands for work
                  });
    }
  };
  std::vector<std::jthread> threads;
  while (threads.size() < 16) threads.emplace_back(book, threads.size());
  REQUIRE(eventually([&] { return bookings > 5'000; }));
  CHECK(here.sync(2, deadline).enough);
}

}  // namespace confirmations_test
