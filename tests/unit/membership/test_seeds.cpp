// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "tests/catch.hpp"
#include "tests/unit/membership/group.hpp"

namespace seeds_test {

using namespace test;

namespace {

/// Members without seeds.
struct strangers : group {
  explicit strangers(std::size_t nodes) : group(1, nodes, {}, gossip::options::lan()) {}

  /// The endpoints to which node i says hello.
  std::set<std::string> seeds_of(std::size_t i) const {
    std::set<std::string> all;
    for (const auto& [endpoint, each] : (*this)[i].peers().all()) {
      if (each.seed) all.insert(endpoint);
    }
    return all;
  }
  std::string last_text() const { return events.back().second.text; }
};

}  // namespace

TEST_CASE("a seed with several endpoints is silent only if none of them answers", "[seeds]") {
  strangers all(2);
  all[0].set_seed("peers", {"gone", "n0", "n1"}, all.now());
  all.run_for(10s);
  CHECK(all.all_see(all.running()));
  CHECK(all.count[event_kind::seed_silent] == 0);
  CHECK(all[0].health(all.now()).empty());

  all[0].set_seed("peers", {"closed", "far"}, all.now());
  all[0].unreachable("closed", "the connection is refused");
  all.run_for(10s);
  CHECK(all.seeds_of(0) == std::set<std::string>{"closed", "far"});
  CHECK(all.all_see(all.running()));  // a member stays a member
  REQUIRE(all.count[event_kind::seed_silent] == 1);
  CHECK_THAT(
      all.last_text(),
      Catch::StartsWith(
          "the seed peers does not answer: tried closed: the connection is refused; tried far: check"));
  CHECK(all.events.back().second.seed == "peers");
  CHECK(all[0].health(all.now()).at(0).name == "peers");
}

TEST_CASE("a node that searches the local networks is no majority by itself", "[seeds]") {
  const bool searches = GENERATE(true, false);
  strangers all(2);
  const std::string seed = searches ? "lan" : "own name";
  all[0].set_seed(seed, {}, all.now());
  const auto copies = all[0].sync(gossip::copy_count::majority, all.now());
  all.run_for(5s);
  CHECK(copies->enough == !searches);

  all[0].set_seed(seed, {"n1"}, all.now());
  all.run_for(5s);
  CHECK(copies->enough);
}

TEST_CASE("an endpoint stays a seed while any seed stands for it", "[seeds]") {
  strangers all(1);
  all[0].set_seed("one", {"a", "b"}, all.now());
  all[0].set_seed("other", {"b", "c"}, all.now());
  all[0].add_peer("a", all.now());
  all[0].set_seed("one", {}, all.now());
  CHECK(all.seeds_of(0) == std::set<std::string>{"a", "b", "c"});
  all[0].set_seed("other", {}, all.now());
  CHECK(all.seeds_of(0) == std::set<std::string>{"a"});
}

TEST_CASE("of many endpoints, a node tries eight at a time until it has found the live one", "[seeds]") {
  strangers all(2);
  std::vector<std::string> endpoints{"n1"};
  for (int i = 0; i < 100; ++i) endpoints.push_back("gone " + std::to_string(i));
  while (all[0].members().size() < 2) {
    REQUIRE(all.now() < 10min);
    all[0].set_seed("peers", endpoints, all.now());
    REQUIRE(all.seeds_of(0).size() == 8);
    all.run_for(1s);
  }
  all[0].set_seed("peers", endpoints, all.now());
  CHECK(all.seeds_of(0).contains("n1"));
}

TEST_CASE("a name without addresses is reported once, until it has some", "[seeds]") {
  strangers all(1);
  for (int i = 0; i < 5; ++i) {
    all[0].set_seed("peers", {}, all.now());
    all[0].unreachable("peers", "the name is unknown");
    all.run_for(1s);
  }
  CHECK(all.count[event_kind::seed_silent] == 1);
  CHECK(all[0].health(all.now()).size() == 1);
  all[0].set_seed("peers", {"n0"}, all.now());
  CHECK(all[0].health(all.now()).empty());
}

TEST_CASE("a seed whose node announces another endpoint stays answered when a connection closes", "[seeds]") {
  group all(1, 2);
  REQUIRE(all.settle_and_rest());
  all[0].add_peer("second address", all.now());
  all[0].reached("second address", all[1].self().id(), all.now());
  all[0].lost("second address", all.now());
  for (int i = 0; i < 20;
       ++i) {  // the simulator cannot deliver the hellos to this address, so they are answered here
    const auto answer = hearsay::wire::encode(gossip::hello{"n1", true});
    all[0].receive(hearsay::wire::seal(1, hearsay::wire::cluster_tag("hearsay"), all[1].self().id(), answer),
                   all.now());
    all.run_for(1s);
  }
  CHECK(all.count[event_kind::seed_silent] == 0);
}

TEST_CASE("the report of a death says why the transport has failed", "[seeds]") {
  group all(1, 2);
  REQUIRE(all.settle_and_rest());
  all.crash(1);
  all[0].unreachable("n1", "the connection is refused");
  REQUIRE(all.run_until(all.now() + 1min, [&] { return all.count[event_kind::member_died] == 1; }));
  CHECK_THAT(all.events.back().second.text, Catch::EndsWith("dead. Tried n1: the connection is refused"));
}

}  // namespace seeds_test
