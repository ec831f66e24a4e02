// SPDX-License-Identifier: BSL-1.0
#include <chrono>
#include <cstdint>
#include <limits>
#include <string>

#include <hearsay/crdt/pn_counter.hpp>
#include <hearsay/crdt/text.hpp>
#include <hearsay/node.hpp>

#include "tests/catch.hpp"
#include "tests/folder.hpp"
#include "web/pages.hpp"

namespace pages_test {

using web::json;

// After a restart of the node, a page compares the text with its own. If it received an old one, words that
// it had deleted meanwhile came back.
TEST_CASE("a page that begins to follow a text receives changes that the node has not reported yet") {
  hearsay::node node;
  web::pages pages(node);
  auto note = node.open<hearsay::text>("note");
  pages.share("note", note);
  const auto stream = pages.open_stream("page");
  node.stop();  // it reports nothing any more
  note.update([](hearsay::text& all, hearsay::replica& me) { return all.insert(me, 0, "hello"); });
  const json follow{
      {"page", "page"}, {"id", "1"}, {"do", "follow"}, {"stream", stream}, {"objects", {{"note", 0}}}};
  pages.ask(follow.dump());
  const auto news = pages.next(stream, std::chrono::steady_clock::now() + std::chrono::seconds(20));
  REQUIRE(news);
  CHECK(json::parse(*news).at("note").at("text") == "hello");
}

TEST_CASE("a counter above 64 bits is shown as text, and can be shared") {
  hearsay::node node;
  web::pages pages(node);
  auto likes = node.open<hearsay::pn_counter>("likes");
  hearsay::replica other;
  const auto count = [](hearsay::replica& by) {
    return hearsay::pn_counter().increment(by, std::numeric_limits<std::int64_t>::max());
  };
  likes.update([&](hearsay::pn_counter& all, hearsay::replica& me) {
    auto both = count(me);
    both.merge(count(other));
    all.merge(both);
    return both;
  });
  pages.share("likes", likes);
  const auto stream = pages.open_stream("page");
  pages.ask(
      json{{"page", "page"}, {"id", "1"}, {"do", "follow"}, {"stream", stream}, {"objects", {{"likes", 0}}}}
          .dump());
  const auto news = pages.next(stream, std::chrono::steady_clock::now() + std::chrono::seconds(20));
  REQUIRE(news);
  CHECK(json::parse(*news).at("likes").at("values").at("value") == "over 9223372036854775807");
}

TEST_CASE("a request that is saved leaves the report of a discarded update to the program") {
  const testing::folder here;
  hearsay::node node({.data_dir = here.path("data")}), eraser;
  web::pages pages(node, {.save = true});
  auto likes = node.open<hearsay::pn_counter>("likes");
  likes.update([](hearsay::pn_counter& all, hearsay::replica& me) { return all.increment(me, 1); });
  eraser.erase("likes");
  node.add_peer(eraser.endpoint());
  REQUIRE(node.wait_for(std::chrono::seconds(30), [&] { return likes.value() == 0; }));
  CHECK_NOTHROW(pages.ask(json{{"page", "page"}, {"id", "1"}, {"do", "here"}, {"name", "Ann"}}.dump()));
  CHECK_THROWS_AS(node.sync(), hearsay::gossip::discarded_error);
}

}  // namespace pages_test
