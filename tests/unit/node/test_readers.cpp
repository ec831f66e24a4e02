// SPDX-License-Identifier: BSL-1.0
//
// Which calls on one object wait for each other.
#include <array>
#include <atomic>
#include <future>
#include <latch>
#include <map>
#include <string>
#include <thread>
#include <vector>

#include <hearsay/crdt.hpp>

#include "tests/catch.hpp"
#include "tests/unit/node/node_test.hpp"

namespace readers_test {

using namespace testing;
using numbers = hearsay::lww_map<std::string, int>;

auto put(std::string key, int value) {
  return [=](numbers& all, auto& me) { all.put(me, key, value); };
}

/// A `read` on another thread, which lasts until `end` or the destruction.
class long_read {
 public:
  explicit long_read(const auto& handle) {
    thread_ = std::jthread(
        [this, handle] { handle.read([&](const auto&) { begun_.count_down(), over_.wait(); }); });
    begun_.wait();
  }
  ~long_read() { end(); }
  void end() {
    if (!over_.try_wait()) over_.count_down();
  }

 private:
  std::latch begun_{1}, over_{1};
  std::jthread thread_;
};

auto beside(auto call) { return std::async(std::launch::async, call); }
bool ends(const auto& call) { return call.wait_for(deadline) == std::future_status::ready; }
bool waits(const auto& call) { return call.wait_for(50ms) == std::future_status::timeout; }

struct one_map {
  one_map() { map.update(put("a", 1)); }
  hearsay::node node{quick_options()};
  hearsay::shared<numbers> map = node.open<numbers>("map");
};

TEST_CASE_METHOD(one_map, "get runs beside a read, even while other reads and updates wait for it") {
  long_read reading(map);
  auto writing = beside([&] { map.update(put("a", 2)); });
  auto second = beside([&] { map.read([](const numbers&) {}); });
  CHECK(waits(writing));
  CHECK(waits(second));
  auto getting =
      beside([&] { return *map.get("a") == 1 && map.contains("a") && map.size() == 1 && !map.empty(); });
  CHECK(ends(getting));
  reading.end();
  CHECK(getting.get());
}

TEST_CASE_METHOD(one_map, "get beside a read does not show what node::erase has removed") {
  long_read reading(map);
  node.erase("map");
  auto getting = beside([&] { return map.contains("a"); });
  CHECK(waits(getting));
  reading.end();
  CHECK_FALSE(getting.get());
}

TEST_CASE_METHOD(one_map, "get sees the updates within one read all together, and no half of an update") {
  std::future<int> getting;
  const auto two_steps = [&] {
    map.update(put("a", 2));
    map.read([&](const numbers&) {
      getting = beside([&] { return *map.get("a"); });
      CHECK(waits(getting));
    });
    map.update(put("a", 3));
  };
  GENERATE(true, false) ? map.read([&](const numbers&) { two_steps(); })
                        : map.update([&](numbers&, auto&) { two_steps(); });
  CHECK(getting.get() == 3);
}

TEST_CASE_METHOD(one_map, "reads in a row and a flood of gets do not starve a writer") {
  std::atomic<int> reads = 0;
  std::vector<std::jthread> readers;
  readers.emplace_back([&](const std::stop_token& stop) {
    while (!stop.stop_requested())
      map.read([&](const numbers&) { ++reads, std::this_thread::sleep_for(30ms); });
  });
  std::atomic<bool> went_back = false;
  readers.emplace_back([&](const std::stop_token& stop) {
    for (int last = 0; !stop.stop_requested();) {
      const int seen = *map.get("a");
      if (std::exchange(last, seen) > seen) went_back = true;
    }
  });
  REQUIRE(eventually([&] { return reads > 0; }));
  int waited = 0;
  for (int value = 2; value < 12; ++value) {
    const int before = reads;
    map.update(put("a", value));
    waited += reads - before;
  }
  CHECK(waited <= 30);
  CHECK_FALSE(went_back);
}

class with_cache {
 public:
  auto operator<=>(const with_cache&) const = default;

 private:
  mutable int cache_ = 0;
};
struct fields {
  hearsay::lww_field<std::string> name;
};
struct item {
  std::array<with_cache, 2> prices;
};
struct cached_fields {
  hearsay::lww_field<with_cache> price;
};
struct folder {
  std::string name;
  std::vector<folder> below;
};
struct saves_itself {
  char name[4];
  auto operator<=>(const saves_itself&) const = default;
  void serialize(auto& archive) { archive(name); }
};
struct own_counter : hearsay::g_counter {};

using hearsay::detail::reads_concurrently;
static_assert(reads_concurrently<numbers> && reads_concurrently<hearsay::g_counter> &&
              reads_concurrently<hearsay::text>);
static_assert(reads_concurrently<hearsay::or_map<std::string, hearsay::record<fields>>>);
static_assert(reads_concurrently<hearsay::lww_register<std::map<std::string, std::vector<double>>>>);
static_assert(reads_concurrently<hearsay::counter_map<std::string>> &&
              reads_concurrently<hearsay::or_set<int>>);
static_assert(!reads_concurrently<hearsay::lww_map<int, std::vector<with_cache>>> &&
              !reads_concurrently<own_counter>);
static_assert(reads_concurrently<hearsay::lww_map<int, folder>> &&
              !reads_concurrently<hearsay::lww_map<int, saves_itself>>);
static_assert(!reads_concurrently<hearsay::lww_map<int, item>> &&
              !reads_concurrently<hearsay::record<cached_fields>>);

TEST_CASE_METHOD(one_map, "keys may be of type bool") {
  auto votes = node.open<hearsay::counter_map<bool>>("votes");
  votes.update([](auto& all, auto& me) { all.increment(me, true); });
  CHECK(votes.keys() == std::vector{true});
}

TEST_CASE_METHOD(one_map,
                 "opening an object again needs nothing of the node's thread, and gives the same object") {
  for (int i = 0; i < 100; ++i) node.open<numbers>("other " + std::to_string(i));
  node.open<numbers>("map").update(put("b", 2));
  CHECK(map.size() == 2);
  CHECK(node.open<hearsay::g_counter>("map").value() == 0);
  CHECK_THROWS_AS(node.open<numbers>(""), std::invalid_argument);
  CHECK_THROWS_AS(node.open<numbers>(""), std::invalid_argument);
}

TEST_CASE("no write is lost to an object that the node releases while another thread opens it again") {
  auto options = quick_options();
  options.gossip.max_objects = 8;  // so that each new name makes the node look for unused ones
  hearsay::node node(options);
  const std::jthread crowding([&](const std::stop_token& stop) {
    for (int i = 0; !stop.stop_requested(); ++i) node.open<numbers>("blank " + std::to_string(i));
  });
  for (int i = 0; i < 300; ++i) {
    for (int again = 0; again < i % 50; ++again) node.open<numbers>("map");
    node.open<numbers>("map").update(put("a", i));
    REQUIRE(node.exists<numbers>("map"));
    REQUIRE(node.open<numbers>("map").get("a") == i);
    node.erase("map");
  }
}

TEST_CASE("threads that open one large object at once get the same one, with all its content") {
  hearsay::node first(quick_options());
  first.open<numbers>("map").update([](numbers& all, auto& me) {
    for (int i = 0; i < 20'000; ++i) all.put(me, std::to_string(i), i);
  });
  hearsay::node second(quick_options({first.endpoint()}));
  REQUIRE(second.wait_for(deadline, [&] { return second.exists<numbers>("map"); }));
  REQUIRE(second.catch_up(deadline));
  std::vector<std::future<std::size_t>> sizes;
  for (int i = 0; i < 4; ++i) {
    sizes.push_back(beside([&, i] {
      auto map = second.open<numbers>("map");
      const std::size_t size = map.size();
      map.update(put("thread " + std::to_string(i), i));
      return size;
    }));
  }
  for (auto& each : sizes) CHECK(each.get() >= 20'000);
  CHECK(second.open<numbers>("map").keys("thread ").size() == 4);
}

}  // namespace readers_test
