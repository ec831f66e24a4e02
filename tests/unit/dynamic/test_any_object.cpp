// SPDX-License-Identifier: BSL-1.0
#include <atomic>
#include <cstdint>
#include <filesystem>
#include <limits>
#include <mutex>
#include <stdexcept>
#include <string>

#include <hearsay/dynamic.hpp>

#include "tests/catch.hpp"
#include "tests/folder.hpp"
#include "tests/paths.hpp"
#include "tests/unit/dynamic/watched_copy.hpp"

namespace any_object_test {
namespace {

using hearsay::any_object;
using hearsay::kind;
using nlohmann::json;
using testing::watched_copy;
namespace common = hearsay::common;

json add(const std::string& key, std::int64_t by) { return {{"do", "add"}, {"key", key}, {"by", by}}; }
json set(const std::string& key, const json& value) {
  return {{"do", "set"}, {"key", key}, {"value", value}};
}
json lasting(json operation, std::int64_t milliseconds) {
  operation["lifetime"] = milliseconds;
  return operation;
}

TEST_CASE("kinds keep their names and their types") {
  const std::vector<std::pair<std::string, std::string>> table{
      {"counter", "pn_counter"},       {"counters", "counter_map<string>"},
      {"set", "or_set<string>"},       {"map", "lww_map<string,string>"},
      {"text", "product<text,marks>"}, {"expiring_map", "or_map<string,lww_field<string>>"},
      {"document", "document"},        {"tree", "tree<document>"}};
  REQUIRE(table.size() == hearsay::all_kinds.size());
  hearsay::node node(testing::quick_options());
  for (std::size_t at = 0; at < table.size(); ++at) {
    const kind each = hearsay::all_kinds.at(at);
    CHECK(to_string(each) == table[at].first);
    CHECK(hearsay::kind_named(table[at].first) == each);
    CHECK(hearsay::kind_of_type(table[at].second) == each);
    CHECK_FALSE(any_object::exists(node, each, "x"));
    const any_object object(node, each, "x");
    CHECK(object.type() == each);
    CHECK(object.name() == "x");
    CHECK(object.is_bottom());
  }
  CHECK_FALSE(hearsay::kind_named("Counter").has_value());
  CHECK_FALSE(hearsay::kind_of_type("text").has_value());
  CHECK_THROWS_AS(any_object(node, static_cast<kind>(8), "x"), std::invalid_argument);
  CHECK_THROWS_AS(any_object(node, kind::map, ""), std::invalid_argument);
}

TEST_CASE("a listener follows a document by its patches, also when the object is erased") {
  hearsay::node node(testing::quick_options()), peer(testing::quick_options({node.endpoint()}));
  any_object plan(node, kind::document, "plan");
  std::mutex mutex;
  json copy;
  const auto following = peer.open<hearsay::document>("plan").on_patch([&](const json& patch) {
    const std::lock_guard lock(mutex);
    copy.patch_inplace(patch);
  });
  const auto becomes = [&](const char* wanted) {
    return testing::eventually([&] {
      const std::lock_guard lock(mutex);
      return copy == json::parse(wanted);
    });
  };
  plan.apply(json::parse(
      R"({"do": "set", "path": "/l", "value": ["a", 1], "as": {"/0": "text", "/1": "counter"}})"));
  plan.apply({{"do", "splice"}, {"path", "/l/0"}, {"count", 0}, {"text", "b"}});
  CHECK(plan.apply({{"do", "add"}, {"path", "/l/1"}, {"by", 2}}).value == 3);
  CHECK(becomes(R"({"l": ["ab", 3]})"));
  CHECK(plan.query({{"ask", "kind"}, {"path", "/l/0"}})["kind"] == "text");
  CHECK_THROWS_AS(plan.apply({{"do", "erase"}, {"path", "/l"}, {"key", "x"}}), std::invalid_argument);
  CHECK(plan.at("/l/1") == 3);
  node.erase("plan");
  plan.apply({{"do", "set"}, {"path", "/new"}, {"value", 1}});
  CHECK(becomes(R"({"new": 1})"));
}

TEST_CASE("a typed handle and an any_object refer to the same object") {
  hearsay::node node(testing::quick_options());
  auto typed = node.open<common::counter>("visits");
  any_object visits(typed);
  CHECK(visits.type() == kind::counter);
  CHECK(visits.apply({{"do", "add"}, {"by", 5}}).value == 5);
  CHECK(typed.value() == 5);
  visits.as<common::counter>().update([](auto& counter, auto& me) { counter.decrement(me, 7); });
  CHECK(any_object(node, kind::counter, "visits").value() == -2);
  CHECK_THROWS_WITH(visits.as<common::map>(), "'visits' was opened with the kind counter, not map");
}

TEST_CASE("an operation of a document can depend on the kinds of paths") {
  hearsay::node node(testing::quick_options());
  any_object plan(node, kind::document, "plan");
  const auto set_if = [&](int value, const json& kinds) {
    plan.apply({{"do", "set"}, {"path", "/t/n"}, {"value", value}, {"only_if", kinds}});
  };
  set_if(1, {{"/t", "absent"}});
  set_if(2, {{"/t", "map"}, {"/u", "map"}});
  CHECK_THROWS_WITH(set_if(3, "/t"), Catch::Contains("only_if"));
  CHECK_THROWS_WITH(set_if(4, {{"/t", "dict"}}), Catch::Contains("only_if"));
  CHECK_THROWS_WITH(plan.apply({{"do", "erase"}, {"only_if", {{"/u", "map"}}}}), Catch::Contains("path"));
  CHECK(plan.at("/t/n") == 1);
}

TEST_CASE("the message of a wrong operation names the member, its value and what is right") {
  hearsay::node node(testing::quick_options());
  any_object map(node, kind::map, "x"), text(node, kind::text, "x");
  CHECK_THROWS_WITH(map.apply(add("k", 1)), R"(map: "do" has to be "set", not "add")");
  CHECK_THROWS_WITH(map.apply(set("k", 1)), R"(map: "value" has to be a string or null, not 1)");
  CHECK_THROWS_WITH(map.apply(lasting(set("k", "v"), 5)), R"(map: this operation takes no "lifetime")");
  CHECK_THROWS_WITH(map.apply({{"do", "set"}, {"key", "k"}}), R"(map: the operation needs "value")");
  CHECK_THROWS_WITH(map.apply({{"do", "\xff"}}), R"(map: "do" has to be "set", not "\ufffd")");
  CHECK_THROWS_WITH(text.apply({{"do", "replace"}, {"at", 0}, {"count", 2}, {"text", ""}}),
                    "text: cannot replace 2 characters at position 0, since there are only 0");
}

TEST_CASE("a text has marks and versions as JSON") {
  hearsay::node node(testing::quick_options());
  const any_object note(node, kind::text, "note");
  const auto restore = [&](const json& version) { note.apply({{"do", "restore"}, {"version", version}}); };
  const json version = json::parse(R"({"value": "😀 teh plan", "marks": [
      {"position": 2, "count": 3, "name": "link", "value": "/x", "grows": false}]})");
  restore(version);
  CHECK(note.query({{"ask", "snapshot"}}) == version);
  note.apply({{"do", "replace"}, {"at", 2}, {"count", 3}, {"text", "our"}});
  CHECK(note.query({{"ask", "marks"}}) == version["marks"]);
  const json now = note.query({{"ask", "snapshot"}});
  std::string parts;
  for (const json& each : note.query({{"ask", "difference"}, {"before", version}, {"after", now}}))
    parts += each["change"].get<std::string>() + "(" + each["value"].get<std::string>() + ")";
  CHECK(parts == "same(😀 )removed(teh)added(our)same( plan)");

  for (const char* wrong :
       {"1", R"({"value": "a"})", R"({"value": "a", "marks": [{"from": 0, "to": 1, "name": "b"}]})",
        R"({"value": "a", "marks": [{"position": 0, "count": 2, "name": "b"}]})"})
    CHECK_THROWS_AS(restore(json::parse(wrong)), std::invalid_argument);
  json too_long = version;
  too_long["marks"][0]["value"] = std::string(70'000, 'x');
  CHECK_THROWS_AS(restore(too_long), std::length_error);
  CHECK_THROWS_AS(note.query({{"ask", "keys"}}), std::invalid_argument);
  CHECK(note.query({{"ask", "snapshot"}}) == now);
}

TEST_CASE("what is too long changes nothing, and a long text is sent") {
  hearsay::node node(testing::quick_options()), peer(testing::quick_options({node.endpoint()}));
  const std::string large(70'000, 'x');
  for (const kind each : {kind::map, kind::expiring_map}) {
    any_object map(node, each, "x");
    CHECK_THROWS_AS(map.apply(set("k", large)), std::length_error);
    CHECK_THROWS_AS(map.apply(set(large, "v")), std::length_error);
    CHECK(map.is_bottom());
  }
  any_object(node, kind::text, "note").apply({{"do", "append"}, {"text", large}});
  const json whole{{"value", large}};
  CHECK((watched_copy(any_object(peer, kind::text, "note")).await(whole) == whole));
}

TEST_CASE("keys end with their lifetime, and listeners on all nodes hear of it") {
  const kind type = GENERATE(kind::counters, kind::expiring_map);
  const json value = type == kind::counters ? json(1) : json("v");
  const auto write = [&](const char* key) { return type == kind::counters ? add(key, 1) : set(key, "v"); };
  hearsay::node node(testing::quick_options()), peer(testing::quick_options({node.endpoint()}));
  any_object object(node, type, "x");
  const watched_copy here(object), there(any_object(peer, type, "x"));
  CHECK(object.apply(lasting(write("short"), 300)).value == value);
  object.apply(lasting(write("long"), 3'600'000));
  object.apply(lasting(write("longest"), std::numeric_limits<std::int64_t>::max()));
  object.apply(write("for ever"));
  const json rest{{"long", value}, {"longest", value}, {"for ever", value}};
  CHECK(here.await(rest) == rest);
  CHECK(there.await(rest) == rest);
  CHECK(object.at("short").is_null());
}

TEST_CASE("a listener hears of an erasure, and gets everything after it has thrown") {
  hearsay::node node(testing::quick_options());
  any_object counter(node, kind::counter, "x"), elements(node, kind::set, "x");
  counter.apply({{"do", "add"}, {"by", 5}});
  elements.apply(set("a", true));
  const watched_copy count(counter), copy(elements);
  CHECK(count.await({{"value", 5}}) == json{{"value", 5}});
  CHECK(copy.await({{"a", true}}) == json{{"a", true}});
  std::atomic<int> changes = 0;
  const auto counting = counter.on_change([&] { ++changes; });
  node.erase("x");
  CHECK(count.await({{"value", 0}}) == json{{"value", 0}});
  CHECK(copy.await(json::object()) == json::object());
  CHECK(testing::eventually([&] { return changes != 0; }));

  std::atomic<int> calls = 0, last = 0;
  const auto failing = counter.watch([&](const json& news) {
    if (calls++ == 0) throw std::runtime_error("the first call fails");
    last = news.at("values").at("value").get<int>();
  });
  REQUIRE(testing::eventually([&] { return calls != 0; }));
  counter.apply({{"do", "add"}, {"by", 3}});
  CHECK(testing::eventually([&] { return last == 3; }));
}

TEST_CASE("a count beyond 64 bits can be brought back or removed") {
  constexpr auto most = std::numeric_limits<std::int64_t>::max();
  hearsay::node node(testing::quick_options()), peer(testing::quick_options());
  for (hearsay::node* const each : {&node, &peer}) {
    any_object(*each, kind::counter, "one").apply({{"do", "add"}, {"by", each == &node ? most : 5}});
    any_object(*each, kind::counters, "many").apply(add("k", each == &node ? most : 5));
  }
  any_object counter(node, kind::counter, "one"), counters(node, kind::counters, "many");
  any_object(peer, kind::counters, "many").apply(add("other", 1));
  peer.add_peer(node.endpoint());
  const json over{{"value", "over 9223372036854775807"}};
  CHECK(watched_copy(counter).await(over) == over);
  CHECK_THROWS_AS(counter.value(), std::overflow_error);
  CHECK_THROWS_AS(counter.apply({{"do", "add"}, {"by", -1}}), std::overflow_error);
  CHECK(counter.apply({{"do", "add"}, {"by", -5}}).value == most);

  // A listener that has seen "k" before the peer's part arrived would keep that value.
  REQUIRE(testing::eventually([&] { return counters.at("other") == 1; }));
  CHECK(watched_copy(counters).await({{"other", 1}}) == json{{"other", 1}});
  CHECK_THROWS_AS(counters.at("k"), std::overflow_error);
  CHECK_THROWS_AS(counters.apply(add("k", -1)), std::overflow_error);
  CHECK(counters.apply(add("k", -5)).value == most);  // so the one before has changed nothing
  CHECK(counters.apply(set("k", nullptr)).existed);
}

TEST_CASE("any_object reads what releases have stored") {
  const testing::folder home;
  const auto stored = [&](const std::string& folder, kind type, const std::string& name) {
    auto options = testing::quick_options();
    options.data_dir = home.path(name);
    std::filesystem::copy(testing::source_path("tests/released" + folder), options.data_dir);
    std::filesystem::permissions(options.data_dir, std::filesystem::perms::owner_all);
    hearsay::node node(options);
    return any_object(node, type, name);
  };
  CHECK(stored("/0.1/agent/data", kind::counter, "visits").value() == 6);
  CHECK(stored("/0.1/agent/data", kind::set, "fruit").value() == json::array({"pear"}));
  CHECK(stored("/0.1/agent/data", kind::map, "prices").value() == json{{"apple", "1.20"}});
  CHECK(stored("/0.2/data/data", kind::counters, "counter_map").value() == json{{"fig", 293}, {"plum", 2}});
  const auto text = stored("/0.2/data/data", kind::text, "marks");
  CHECK(text.value() == "The uick fox.A azy dog.");
  CHECK(text.as<common::text>().read([](const auto& all) { return all->marks.spans(all->text); }).size() ==
        2);
}

}  // namespace
}  // namespace any_object_test
