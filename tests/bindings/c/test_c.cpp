// SPDX-License-Identifier: BSL-1.0
//
// What only C can reach. tests/fuzz/fuzz_c.cpp has wrong arguments, and the tests of Python use all
// functions.
#include <hearsay.h>
#include <nlohmann/json.hpp>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <memory>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "tests/catch.hpp"
#include "tests/folder.hpp"
#include "tests/paths.hpp"
#include "tests/process/process.hpp"
#include "tests/unit/node/node_test.hpp"

namespace {

using nlohmann::json;
using node_ptr = std::shared_ptr<hearsay_node>;
using object_ptr = std::shared_ptr<hearsay_object>;
using watch_ptr = std::shared_ptr<hearsay_watch>;
constexpr std::int64_t patience = 60'000;

std::string taken(char* text) {
  std::string copy = text;
  hearsay_free(text);
  return copy;
}

node_ptr start(const json& options = json::object()) {
  hearsay_node* made = nullptr;
  REQUIRE(hearsay_node_open(options.dump().c_str(), &made) == HEARSAY_OK);
  return {made, hearsay_node_close};
}

json info(const node_ptr& node, const char* topic) {
  char* text = nullptr;
  REQUIRE(hearsay_node_info(node.get(), topic, &text) == HEARSAY_OK);
  return json::parse(taken(text));
}

object_ptr open(const node_ptr& node, hearsay_kind kind, const char* name = "x") {
  hearsay_object* made = nullptr;
  REQUIRE(hearsay_open(node.get(), kind, name, &made) == HEARSAY_OK);
  return {made, hearsay_close};
}

watch_ptr watch(const object_ptr& object) {
  hearsay_watch* made = nullptr;
  REQUIRE(hearsay_watch_object(object.get(), &made) == HEARSAY_OK);
  return {made, hearsay_watch_close};
}

json next(const watch_ptr& from) {
  char* text = nullptr;
  REQUIRE(hearsay_watch_next(from.get(), patience, &text) == HEARSAY_OK);
  return json::parse(taken(text));
}

bool readable(const watch_ptr& watched, int timeout = 0) {
  pollfd wanted{hearsay_watch_fd(watched.get()), POLLIN, 0};
  return ::poll(&wanted, 1, timeout) == 1;
}

std::int64_t value(const object_ptr& counter) {
  std::int64_t total = 0;
  REQUIRE(hearsay_counter_get(counter.get(), &total) == HEARSAY_OK);
  return total;
}

TEST_CASE("handles can be closed in any order") {
  std::array<std::size_t, 3> order{0, 1, 2};
  do {
    std::array<std::shared_ptr<void>, 3> handles;
    {
      const auto node = start();
      const auto counter = open(node, HEARSAY_COUNTER);
      handles = {node, counter, watch(counter)};
      CHECK(hearsay_counter_add(counter.get(), 1, nullptr) == HEARSAY_OK);
    }
    for (const std::size_t each : order) handles.at(each).reset();
  } while (std::ranges::next_permutation(order).found);
}

TEST_CASE("a descriptor is readable just while an item waits, and after the end") {
  auto node = start();
  const auto counter = open(node, HEARSAY_COUNTER);
  const auto watching = watch(counter);
  CHECK(next(watching) == json::parse(R"({"all": true, "values": {"value": 0}})"));
  CHECK_FALSE(readable(watching));
  char* text = nullptr;
  CHECK(hearsay_watch_next(watching.get(), 1, &text) == HEARSAY_TIMEOUT);
  hearsay_counter_add(counter.get(), 2, nullptr);
  CHECK(readable(watching, patience));
  CHECK(next(watching)["values"]["value"] == 2);

  std::atomic<hearsay_status> waited = HEARSAY_OK;
  std::jthread waiter([&] { waited = hearsay_watch_next(watching.get(), HEARSAY_FOREVER, &text); });
  node.reset();
  waiter.join();
  CHECK(waited == HEARSAY_STOPPED);
  CHECK(readable(watching));
  CHECK(value(counter) == 2);
  CHECK(hearsay_counter_add(counter.get(), 1, nullptr) == HEARSAY_STOPPED);
}

TEST_CASE("a reader that misses many keys gets the whole value instead") {
  const auto node = start();
  const auto set = open(node, HEARSAY_SET);
  const auto slow = watch(set);
  next(slow);
  for (int i = 0; i < 70'000; ++i) hearsay_set_add(set.get(), std::to_string(i).c_str(), HEARSAY_STRLEN);
  hearsay_clear(set.get());
  hearsay_set_add(set.get(), "last", 4);
  json copy = json::object();
  while (copy != json{{"last", true}}) {
    const json news = next(slow);
    CHECK((news["all"] == true || news["values"].size() <= 65'536));
    if (news["all"]) copy = json::object();
    copy.merge_patch(news["values"]);
  }
}

TEST_CASE("each write that has succeeded while its node leaves reaches the peer") {
  const auto peer = start();
  const auto node = start({{"seeds", {info(peer, "self")["endpoint"]}}});
  REQUIRE(hearsay_node_catch_up(node.get(), patience, patience) == HEARSAY_OK);
  const auto here = open(node, HEARSAY_COUNTER), there = open(peer, HEARSAY_COUNTER);
  std::atomic<std::int64_t> written = 0;
  const auto write = [&] {
    while (hearsay_counter_add(here.get(), 1, nullptr) == HEARSAY_OK) ++written;
  };
  {
    const std::jthread one(write), two(write);
    CHECK(testing::eventually([&] { return written > 1000; }));
    CHECK(hearsay_node_leave(node.get()) == HEARSAY_OK);
  }
  CHECK(testing::eventually([&] { return value(there) == written; }));
}

TEST_CASE("JSON keeps every byte") {
  const auto node = start();
  const auto text_of = [&](const std::string& element) {
    const auto elements = open(node, HEARSAY_SET);
    hearsay_clear(elements.get());
    hearsay_set_add(elements.get(), element.data(), element.size());
    char* text = nullptr;
    REQUIRE(hearsay_to_json(elements.get(), &text) == HEARSAY_OK);
    return taken(text);
  };
  CHECK(text_of(std::string("\"\\\0\n\xc3\xa4", 6)) == "[\"\\\"\\\\\\u0000\\u000a\xc3\xa4\"]");
  CHECK(text_of("\xff\xc0\x80\xed\xa0\x80\xe2\x82") ==
        R"(["\udcff\udcc0\udc80\udced\udca0\udc80\udce2\udc82"])");
}

TEST_CASE("a put that names the versions of a key fails once another value has arrived") {
  const node_ptr here = start();
  const node_ptr there = start({{"seeds", {info(here, "self")["endpoint"]}}});
  const auto kind = GENERATE(HEARSAY_EXPIRING_MAP, HEARSAY_BYTES_MAP);
  const object_ptr mine = open(here, kind), theirs = open(there, kind);
  using values = std::vector<std::string>;
  const auto versions = [](const object_ptr& of) {
    hearsay_entry* found = nullptr;
    std::size_t count = 0;
    REQUIRE(hearsay_map_versions(of.get(), "k", 1, &found, &count) == HEARSAY_OK);
    values all;
    for (std::size_t i = 0; i < count; ++i) all.emplace_back(found[i].value, found[i].value_size);
    hearsay_free(found);
    return all;
  };
  const auto put_if = [](const object_ptr& to, const std::string& value, std::int64_t ttl,
                         const values& seen) {
    std::vector<hearsay_entry> all;
    for (const std::string& each : seen) all.push_back({"k", 1, each.data(), each.size(), 0});
    return hearsay_map_put_if(to.get(), "k", 1, value.data(), value.size(), ttl, all.data(), all.size());
  };
  const std::string first(kind == HEARSAY_BYTES_MAP ? 200'000 : 5, 'a');
  REQUIRE(hearsay_node_set_online(there.get(), 0) == HEARSAY_OK);
  CHECK(versions(mine).empty());
  CHECK(put_if(mine, first, 1'000'000, {}) == HEARSAY_OK);
  CHECK(put_if(mine, "again", 0, {}) == HEARSAY_NOT_FOUND);
  CHECK(put_if(theirs, "longer", 2'000'000, {}) == HEARSAY_OK);
  REQUIRE(hearsay_node_set_online(there.get(), 1) == HEARSAY_OK);
  const values both{"longer", first};
  REQUIRE(testing::eventually([&] { return versions(mine) == both && versions(theirs) == both; }));
  CHECK(put_if(mine, "stale", 0, {first}) == HEARSAY_NOT_FOUND);
  CHECK(put_if(mine, "stale", 0, {"longer"}) == HEARSAY_NOT_FOUND);
  CHECK(put_if(mine, "joined", 0, both) == HEARSAY_OK);
  CHECK(testing::eventually([&] { return versions(theirs) == values{"joined"}; }));
}

TEST_CASE("an error names its cause, but no secret") {
  const auto error_of = [](const char* options) {
    hearsay_node* made = nullptr;
    CHECK(hearsay_node_open(options, &made) == HEARSAY_INVALID);
    return std::string(hearsay_error());
  };
  CHECK_THAT(error_of(R"({"seed": []})"), Catch::Contains("no option 'seed'") && Catch::Contains("seeds"));
  CHECK_THAT(error_of(R"({"seeds": "lan"})"), Catch::Contains("'seeds'") && Catch::Contains("an array"));
  CHECK_THAT(error_of(R"({"secret": "hunter2)"), Catch::Contains("byte") && !Catch::Contains("hunter2"));
  CHECK_THAT(error_of(R"({"secret": "hunter2"})"), Catch::Contains("secret") && !Catch::Contains("hunter2"));
  std::string elsewhere = "?";
  std::thread([&] { elsewhere = hearsay_error(); }).join();
  CHECK(elsewhere.empty());
}

TEST_CASE("a child process cannot use the handles of its parent, but learns how to join it") {
  const auto node = start();
  const auto counter = open(node, HEARSAY_COUNTER);
  const auto watching = watch(counter);
  REQUIRE(readable(watching, patience));
  CHECK(info(node, "worker")["seeds"][0] == info(node, "self")["endpoint"]);
  const pid_t child = ::fork();
  if (child == 0) {
    char* text = nullptr;
    const bool refused = hearsay_counter_add(counter.get(), 1, nullptr) == HEARSAY_FORKED &&
                         hearsay_watch_next(watching.get(), 0, &text) == HEARSAY_FORKED &&
                         hearsay_node_sync(node.get(), 1, 0) == HEARSAY_FORKED;
    hearsay_watch_close(watching.get());
    hearsay_close(counter.get());
    hearsay_node_close(node.get());
    ::_exit(refused ? 0 : 1);
  }
  int status = -1;
  ::waitpid(child, &status, 0);
  CHECK(status == 0);
  CHECK(readable(watching));
}

TEST_CASE("a document takes any JSON at a path, and refuses all else") {
  const auto node = start();
  const auto plan = open(node, HEARSAY_DOCUMENT);
  const auto set = [&](std::string_view path, const char* value) {
    return hearsay_document_set(plan.get(), path.data(), path.size(), value);
  };
  const auto ask = [&](const char* what, const char* path) {
    char* text = nullptr;
    REQUIRE(hearsay_query(plan.get(), json{{"ask", what}, {"path", path}}.dump().c_str(), &text) ==
            HEARSAY_OK);
    return json::parse(taken(text));
  };
  for (const char* each : {R"("plain")", R"("")", R"("a\"b\u00e9")", "\"\xc3\xa9\"", " 1.5", "null", "[1]"}) {
    REQUIRE(set("/v", each) == HEARSAY_OK);
    CHECK(ask("value", "/v") == json::parse(each));
  }
  for (const char* each : {"", "\"", R"("a"b")", R"("a\")", "\"\n\"", "\"\xff\"", "1e999", "word"})
    CHECK(set("/v", each) == HEARSAY_INVALID);
  CHECK(set("/v", nullptr) == HEARSAY_INVALID);
  CHECK(hearsay_document_insert(plan.get(), "/v/0", HEARSAY_STRLEN, "0") == HEARSAY_OK);
  CHECK(hearsay_document_insert(plan.get(), "/v/3", HEARSAY_STRLEN, "0") == HEARSAY_NOT_FOUND);
  CHECK(ask("value", "/v") == json{0, 1});

  hearsay_apply(plan.get(), R"({"do": "set", "path": "/t", "value": "a", "as": {"": "text"}})", nullptr);
  CHECK(set("/t", R"("b")") == HEARSAY_OK);
  CHECK(ask("kind", "/t")["kind"] == "text");
  CHECK(hearsay_document_set(open(node, HEARSAY_TREE).get(), "", 0, "1") == HEARSAY_WRONG_KIND);
}

TEST_CASE("sync reports a discarded update once, and not as a broken disk") {
  const auto eraser = start(), writer = start({{"seeds", {info(eraser, "self")["endpoint"]}}});
  const auto hits = open(writer, HEARSAY_COUNTER, "hits");
  REQUIRE(hearsay_node_catch_up(writer.get(), patience, patience) == HEARSAY_OK);
  hearsay_node_set_online(writer.get(), 0);
  hearsay_counter_add(hits.get(), 1, nullptr);
  hearsay_node_erase(eraser.get(), "hits");
  hearsay_node_set_online(writer.get(), 1);
  CHECK(hearsay_node_sync(writer.get(), 2, patience) == HEARSAY_STORAGE);
  CHECK_THAT(hearsay_error(), Catch::StartsWith("erased: ") && Catch::Contains("'hits'"));
  CHECK(hearsay_node_sync(writer.get(), 2, patience) == HEARSAY_OK);
}

TEST_CASE("the example shows what another node writes, and hands its lines over") {
  const auto node = start();
  const auto said = open(node, HEARSAY_MAP, "said"), lines = open(node, HEARSAY_COUNTER, "lines");
  hearsay_map_put(said.get(), "ann", 3, "hello", 5, 0);
  const testing::folder home;
  const json options{{"seeds", {info(node, "self")["endpoint"]}}};
  // Its input ends when it has printed the line of the other node.
  testing::program chat({"/bin/bash", "-ec", R"(mkfifo "$2"; exec 4>&1; set -o pipefail
      { echo one; echo two; grep -q 'ann: hello.*bob: two' <&3; exec >&-; cat <&3 >&4; } 3<"$2" | "$0" bob "$1" >"$2")",
                         testing::build_path("examples/c/chat"), options.dump(), home.path("output")});
  CHECK(chat.wait() == 0);
  CHECK_THAT(chat.text(), Catch::Contains("2 lines in all"));
  CHECK(testing::eventually([&] { return value(lines) == 2; }));
}

}  // namespace
