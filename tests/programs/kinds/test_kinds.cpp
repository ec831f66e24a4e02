// SPDX-License-Identifier: BSL-1.0
//
// Programs in C++, C and Python, the command and a page write to one object of each kind in turn, each on a
// node of its own. All have to read each write, and to hear of it. PREFIX names the installed programs.
#include <nlohmann/json.hpp>

#include <chrono>
#include <concepts>
#include <cstdlib>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include <hearsay/common.hpp>
#include <hearsay/node.hpp>

#include "tests/catch.hpp"
#include "tests/folder.hpp"
#include "tests/paths.hpp"
#include "tests/process/process.hpp"
#include "tests/programs/kinds/c_program.hpp"
#include "tests/programs/kinds/http_page.hpp"

namespace {

using namespace std::chrono_literals;
using nlohmann::json;
using testing::http_page;
using words = std::vector<std::string>;
namespace common = hearsay::common;

std::string installed(const std::string& program) {
  const char* const prefix = std::getenv("PREFIX");
  REQUIRE(prefix != nullptr);
  return prefix + ("/bin/" + program);
}

/// The values by key, as a page has them.
template <class T>
json values_of(const T& state) {
  auto all = json::object();
  if constexpr (std::same_as<T, common::counter>) {
    all["value"] = state.value();
  } else if constexpr (std::same_as<T, common::text>) {
    all["value"] = state->text.str();
  } else if constexpr (std::same_as<T, common::set>) {
    for (const auto& element : state) all[element] = true;
  } else if constexpr (std::same_as<T, common::expiring_map>) {
    for (const auto& [key, entry] : state) all[key] = *entry.get();
  } else {
    for (const auto& [key, value] : state) all[key] = value;
  }
  return all;
}

/// Five nodes, and a reader and a listener at each for the object "x".
template <class T>
class cluster {
 public:
  cluster(std::string kind, hearsay_kind number) : kind_(std::move(kind)), c_(node_.endpoint(), number) {
    REQUIRE(agent_.read_until("takes commands"));
    REQUIRE(server_.read_until("http://"));
    REQUIRE(server_.read_until("\ntcp://"));
    const std::string said = server_.text().substr(server_.text().find("http://"));
    address_ = said.substr(0, said.find_first_of("/\n", 7));
    page_.emplace(address_, "writer", kind_, "x");
    page_->follow();
    REQUIRE(testing::eventually([&] { return !page_->values().is_null(); }));
    watch_.emplace(command({"watch", "x"}));
  }

  hearsay::shared<T>& object() { return object_; }
  http_page& page() { return *page_; }
  hearsay_object* c() { return c_.object(); }
  /// Runs a statement in a new process, in which `x` is the object.
  void python(const std::string& statement) const {
    REQUIRE(testing::program(
                {testing::source_path("tests/programs/kinds/program.py"), node_.endpoint(), kind_, statement})
                .wait() == 0);
  }
  void run(const words& rest) const { REQUIRE(testing::program(command(rest)).wait() == 0); }

  /// Waits until all have these values, and `hearsay watch` has printed this line.
  void expect(const json& values, const std::string& line) {
    INFO(values);
    CHECK(testing::eventually([&] { return heard() == values; }));
    CHECK(object_.read(values_of<T>) == values);

    CHECK(testing::eventually([&] { return page_->values() == values; }));
    http_page fresh(address_, "reader" + std::to_string(++readers_), kind_, "x");
    fresh.follow();
    CHECK(testing::eventually([&] { return fresh.values() == values; }));

    CHECK(watch_->read_until(line + '\n'));
    CHECK(printed() == values);

    CHECK(testing::eventually([&] { return c_.heard() == values; }));
    CHECK(by_key(c_.value()) == values);

    CHECK(python_.read_until(values.dump() + '\n'));
  }

 private:
  static words without_keys(words all) {  // the tests must not use the keys of this user
    all.insert(all.begin(), {"/usr/bin/env", "HEARSAY_KEYS=/nonexistent"});
    return all;
  }
  words command(const words& rest) const {
    words all{installed("hearsay"), "--ipc", home_.path("agent")};
    all.insert(all.end(), rest.begin(), rest.end());
    return without_keys(all);
  }
  words serve() const {
    home_.file("index.html", "");
    return {installed("hearsay-pages"), home_.path(""), "--open", "--http", "0", "--seed", node_.endpoint()};
  }
  json heard() const {
    const std::lock_guard lock(mutex_);
    return heard_;
  }
  json printed() const {
    testing::program get(command({"--json", "get", "x"}));
    REQUIRE(get.wait() == 0);
    return by_key(json::parse(get.text()).at(kind_));
  }
  static json by_key(const json& found) {
    if (found.is_primitive()) return {{"value", found}};
    if (found.is_object()) return found;
    auto all = json::object();
    for (const json& element : found) all[element.get<std::string>()] = true;
    return all;
  }

  std::string kind_, address_;
  int readers_ = 0;
  testing::folder home_;
  hearsay::node node_{testing::quick_options()};
  hearsay::shared<T> object_ = node_.open<T>("x");
  mutable std::mutex mutex_;
  json heard_;
  hearsay::subscription changes_ = object_.on_change(
      [this](const T&) {
        const json now = object_.read(values_of<T>);
        const std::lock_guard lock(mutex_);
        heard_ = now;
      },
      {.local = true});
  testing::program agent_{command({"agent", "--seed", node_.endpoint()})};
  testing::program server_{serve()};
  testing::c_program c_;
  testing::program python_{
      {testing::source_path("tests/programs/kinds/program.py"), node_.endpoint(), kind_}};
  std::optional<testing::program> watch_;
  std::optional<http_page> page_;
};

json set(const char* key, const json& value) { return {{"do", "set"}, {"key", key}, {"value", value}}; }

TEST_CASE("a counter") {
  cluster<common::counter> all("counter", HEARSAY_COUNTER);
  all.object().update([](auto& counter, auto& me) { counter.increment(me, 1); });
  all.expect({{"value", 1}}, "1");
  all.run({"incr", "x", "20"});
  all.expect({{"value", 21}}, "21");
  all.page().write({{"do", "add"}, {"by", -300}});
  all.expect({{"value", -279}}, "-279");
  REQUIRE(hearsay_counter_add(all.c(), 4000, nullptr) == HEARSAY_OK);
  all.expect({{"value", 3721}}, "3721");
  all.python("x += 50000");
  all.expect({{"value", 53721}}, "53721");
}

TEST_CASE("counters") {
  cluster<common::counters> all("counters", HEARSAY_COUNTERS);
  all.object().update([](auto& counters, auto& me) { counters.increment(me, "ann", 1); });
  all.expect({{"ann", 1}}, "ann = 1");
  all.run({"incr", "x", "bob", "2"});
  all.expect({{"ann", 1}, {"bob", 2}}, "bob = 2");
  all.page().write({{"do", "add"}, {"key", "ann"}, {"by", 30}});
  all.expect({{"ann", 31}, {"bob", 2}}, "ann = 31");
  all.page().write(set("bob", nullptr));
  all.expect({{"ann", 31}}, "bob erased");
  REQUIRE(hearsay_counters_add(all.c(), "ann", 3, 400, 0, nullptr) == HEARSAY_OK);
  all.expect({{"ann", 431}}, "ann = 431");
  all.python("x['ann'] += 5000");
  all.expect({{"ann", 5431}}, "ann = 5431");
}

TEST_CASE("a set") {
  cluster<common::set> all("set", HEARSAY_SET);
  all.object().update([](auto& elements, auto& me) { elements.add(me, "ann"); });
  all.expect({{"ann", true}}, "+ ann");
  all.run({"add", "x", "bob"});
  all.expect({{"ann", true}, {"bob", true}}, "+ bob");
  all.page().write(set("eve", true));
  all.expect({{"ann", true}, {"bob", true}, {"eve", true}}, "+ eve");
  all.run({"remove", "x", "eve"});
  all.expect({{"ann", true}, {"bob", true}}, "- eve");
  REQUIRE(hearsay_set_add(all.c(), "kim", 3) == HEARSAY_OK);
  all.expect({{"ann", true}, {"bob", true}, {"kim", true}}, "+ kim");
  all.python("x.remove('ann')");
  all.expect({{"bob", true}, {"kim", true}}, "- ann");
}

TEST_CASE("a map") {
  cluster<common::map> all("map", HEARSAY_MAP);
  all.object().update([](auto& map, auto& me) { map.put(me, "ann", "1"); });
  all.expect({{"ann", "1"}}, "ann = 1");
  all.run({"put", "x", "bob", "2"});
  all.expect({{"ann", "1"}, {"bob", "2"}}, "bob = 2");
  all.page().write(set("ann", "3"));
  all.expect({{"ann", "3"}, {"bob", "2"}}, "ann = 3");
  all.object().update([](auto& map, auto& me) { map.erase(me, "bob"); });
  all.expect({{"ann", "3"}}, "bob erased");
  REQUIRE(hearsay_map_put(all.c(), "ann", 3, "4", 1, 0) == HEARSAY_OK);
  all.expect({{"ann", "4"}}, "ann = 4");
  all.python("x['ann'] = '5'");
  all.expect({{"ann", "5"}}, "ann = 5");
}

TEST_CASE("a text") {
  cluster<common::text> all("text", HEARSAY_TEXT);
  all.object().update([](auto& both, auto& me) {
    both.update(&common::text_fields::text, [&](auto& text) { text.insert(me, 0, "The cat"); });
  });
  all.expect({{"value", "The cat"}}, "The cat");
  all.run({"replace", "x", "4", "3", "fox"});
  all.expect({{"value", "The fox"}}, "The fox");
  all.page().append(" jumps");
  all.expect({{"value", "The fox jumps"}}, "The fox jumps");
  REQUIRE(hearsay_text_splice(all.c(), 0, 3, "A", 1) == HEARSAY_OK);
  all.expect({{"value", "A fox jumps"}}, "A fox jumps");
  all.python("x[-5:] = 'runs'");
  all.expect({{"value", "A fox runs"}}, "A fox runs");
}

TEST_CASE("an expiring map") {
  cluster<common::expiring_map> all("expiring_map", HEARSAY_EXPIRING_MAP);
  const auto put = [&](std::chrono::milliseconds lifetime) {
    all.object().update([&](auto& map, auto& me) {
      map.update(me, "ann", [&](auto& entry) { entry.set(me, "1", me.time().after(lifetime)); });
    });
  };
  const auto put_from_page = [&](int lifetime) {
    json request = set("eve", "3");
    request["lifetime"] = lifetime;
    all.page().write(request);
  };
  put(1h);
  all.expect({{"ann", "1"}}, "ann = 1");
  all.run({"put", "x", "bob", "2", "--ttl", "3600"});
  all.expect({{"ann", "1"}, {"bob", "2"}}, "bob = 2");
  put_from_page(3'600'000);
  all.expect({{"ann", "1"}, {"bob", "2"}, {"eve", "3"}}, "eve = 3");

  put(300ms);
  all.expect({{"bob", "2"}, {"eve", "3"}}, "ann erased");
  all.run({"put", "x", "bob", "2", "--ttl", "0.3"});
  all.expect({{"eve", "3"}}, "bob erased");
  put_from_page(300);
  all.expect(json::object(), "eve erased");

  REQUIRE(hearsay_map_put(all.c(), "kim", 3, "4", 1, 3'600'000) == HEARSAY_OK);
  all.expect({{"kim", "4"}}, "kim = 4");
  all.python("x.set('lea', '5', ttl=3600)");
  all.expect({{"kim", "4"}, {"lea", "5"}}, "lea = 5");
  REQUIRE(hearsay_map_put(all.c(), "kim", 3, "4", 1, 300) == HEARSAY_OK);
  all.expect({{"lea", "5"}}, "kim erased");
  all.python("x.set('lea', '5', ttl=0.3)");
  all.expect(json::object(), "lea erased");
}

}  // namespace
