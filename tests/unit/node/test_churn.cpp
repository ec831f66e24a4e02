// SPDX-License-Identifier: BSL-1.0
#include <optional>
#include <set>
#include <stdexcept>
#include <string>
#include <vector>

#include "tests/catch.hpp"
#include "tests/unit/node/node_test.hpp"

namespace churn_test {

using namespace testing;

namespace {

hearsay::node_options member(const std::string& name, std::vector<std::string> seeds = {}) {
  hearsay::node_options options = quick_options(std::move(seeds));
  options.gossip.members.emplace().name = name;
  return options;
}

}  // namespace

TEST_CASE("jobs that follow each other count exactly, under one writer id", "[churn]") {
  const bool named = GENERATE(false, true);
  hearsay::node_options options = named ? member("server") : quick_options();
  options.gossip.max_peers = 4;
  hearsay::node server(options);
  const auto runs = server.open<hearsay::g_counter>("runs");
  server.open<hearsay::g_counter>("starts").update(
      plus(1));  // or it would take the id of the first job itself
  constexpr std::size_t jobs = 20;
  std::set<hearsay::replica_id> ids, writers;
  for (std::size_t i = 0; i < jobs; ++i) {
    hearsay::node job(named ? member("job" + std::to_string(i), {server.endpoint()})
                            : quick_options({server.endpoint()}));
    REQUIRE(job.catch_up(deadline));
    job.open<hearsay::g_counter>("runs").update([&](auto& counter, auto& me) {
      ids.insert(me.id());
      writers.insert(me.author());
      counter.increment(me);
    });
  }
  CHECK(server.wait_for(deadline, [&] { return runs.value() == jobs; }));
  CHECK(ids.size() == jobs);
  CHECK(writers.size() == 1);
  CHECK(eventually([&] { return server.stats().peers == 0; }));
}

TEST_CASE("a member without a folder leaves in its destructor, and one that stops can be forgotten",
          "[churn]") {
  hearsay::node server(member("server"));
  std::optional<hearsay::node> job(std::in_place, member("job", {server.endpoint()}));
  REQUIRE(server.wait_for(deadline, [&] { return server.members().size() == 2; }));
  REQUIRE(job->catch_up(deadline));
  job.reset();
  CHECK(server.wait_for(deadline, [&] { return server.members().size() == 1; }));

  job.emplace(member("gone", {server.endpoint()}));
  REQUIRE(server.wait_for(deadline, [&] { return server.members().size() == 2; }));
  CHECK_THROWS_AS(server.forget("gone"), std::invalid_argument);
  CHECK_THROWS_AS(server.forget("nobody"), std::invalid_argument);
  job->stop();
  job.reset();
  REQUIRE(server.wait_for(deadline, [&] { return server.members().size() == 1; }));
  server.open<hearsay::g_counter>("runs").update(plus(1));
  CHECK_FALSE(server.sync(hearsay::node::majority, 100ms).enough);
  server.forget("gone");
  CHECK(server.sync(hearsay::node::majority, deadline).enough);
  CHECK_THROWS_AS(hearsay::node(quick_options()).forget("gone"), std::logic_error);
}

}  // namespace churn_test
