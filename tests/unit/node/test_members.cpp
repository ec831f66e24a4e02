// SPDX-License-Identifier: BSL-1.0
#include <unistd.h>

#include <atomic>
#include <optional>

#include "tests/catch.hpp"
#include "tests/unit/node/node_test.hpp"

namespace members_test {

namespace {

using namespace std::chrono_literals;

hearsay::node_options member(const std::string& name, std::vector<std::string> seeds = {}) {
  hearsay::node_options options;
  options.seeds = std::move(seeds);
  options.log = [](std::string_view) {};
  options.gossip.members.emplace();
  options.gossip.members->name = name;
  return options;
}

TEST_CASE("nodes with a common seed see each other, their tags and departures", "[members]") {
  std::atomic<int> left = 0;
  auto first = member("first");
  first.on_event = [&](const hearsay::gossip::event& event) {
    if (event.kind == hearsay::gossip::event_kind::member_left && event.object == "third") ++left;
  };
  hearsay::node a(first);
  hearsay::node b(member("second", {a.endpoint()}));
  std::optional<hearsay::node> c;
  c.emplace(member("third", {a.endpoint()}));
  CHECK(b.wait_for(10s, [&] { return b.members().size() == 3; }));
  c->set_tags({{"zone", "x"}});
  CHECK(b.wait_for(10s, [&] {
    for (const auto& [id, one] : b.members()) {
      if (one.profile.name == "third") return one.profile.tags.contains("zone");
    }
    return false;
  }));
  auto counter = c->open<hearsay::g_counter>("visits");
  auto same = b.open<hearsay::g_counter>("visits");
  counter.update([](auto& now, auto& me) { return now.increment(me, 7); });
  CHECK(c->leave());
  c.reset();
  CHECK(b.wait_for(10s, [&] { return same.value() == 7 && b.members().size() == 2; }));
  CHECK(a.wait_for(10s, [&] { return left == 1; }));
}

TEST_CASE("leave() hands over all updates, even right after many writes", "[members]") {
  hearsay::node a(member("first"));
  hearsay::node b(member("second", {a.endpoint()}));
  auto here = a.open<hearsay::g_set<std::string>>("words");
  auto there = b.open<hearsay::g_set<std::string>>("words");
  CHECK(b.wait_for(10s, [&] { return b.members().size() == 2; }));
  constexpr std::size_t many = 20'000;
  for (std::size_t i = 0; i < many; ++i) {
    const auto word = std::to_string(i) + std::string(500, 'x');
    there.update([&](auto& words, auto& me) { return words.add(me, word); });
  }
  CHECK(b.leave());
  CHECK(here.read([](const auto& words) { return words.size(); }) == many);
}

TEST_CASE("a member does not leave with the only copy of what a node without a name wrote", "[members]") {
  hearsay::node seed;
  seed.open<hearsay::g_counter>("visits").update([](auto& now, auto& me) { now.increment(me); });
  hearsay::node job(member("job", {seed.endpoint()}));
  const auto visits = job.open<hearsay::g_counter>("visits");
  REQUIRE(job.wait_for(60s, [&] { return visits.value() == 1; }));
  seed.stop();
  CHECK_FALSE(job.leave());
}

TEST_CASE("the last member does not leave if its storage lacks an update", "[members]") {
  struct full_storage final : hearsay::gossip::storage {
    void load(const reader&) override {}
    void write(hearsay::gossip::storage_write) override {}
    std::uint64_t confirmed() const override { return 0; }
  };
  hearsay::node_options options = member("only", {});
  options.gossip.storage = std::make_shared<full_storage>();
  options.stop_timeout = 10ms;
  hearsay::node only(options);
  only.open<hearsay::g_counter>("visits").update([](auto& now, auto& me) { now.increment(me); });
  CHECK_FALSE(only.leave());
}

TEST_CASE("a member whose seed has no name leaves only if that seed takes its updates", "[members]") {
  const bool seed_runs = GENERATE(true, false);
  hearsay::node seed;
  hearsay::node job(member("job", {seed.endpoint()}));
  REQUIRE(job.catch_up(60s));
  if (!seed_runs) seed.stop();
  job.open<hearsay::g_counter>("visits").update([](auto& now, auto& me) { now.increment(me, 7); });
  CHECK(job.leave() == seed_runs);
  CHECK(seed.open<hearsay::g_counter>("visits").value() == (seed_runs ? 7 : 0));
}

std::size_t members_here(const hearsay::node& node) { return node.members().size(); }

TEST_CASE("a node that was offline comes back with the same endpoint and the same state", "[members]") {
  hearsay::node a(member("first"));
  auto second = member("second", {a.endpoint()});
  // Until its first probe is answered, a new node would wait nine times as long for others.
  second.gossip.members->max_health = 0;
  hearsay::node b(second);
  auto here = a.open<hearsay::g_counter>("visits");
  auto there = b.open<hearsay::g_counter>("visits");
  const auto count = [](auto& now, auto& me) { return now.increment(me, 1); };
  CHECK(a.wait_for(10s, [&] { return members_here(a) == 2 && members_here(b) == 2; }));
  CHECK(a.online());

  const auto endpoint = b.endpoint();
  b.set_online(false);
  b.set_online(false);
  CHECK_FALSE(b.online());
  here.update(count);
  there.update(count);
  CHECK(a.wait_for(20s, [&] { return members_here(a) == 1; }));
  CHECK(b.wait_for(20s, [&] { return members_here(b) == 1; }));
  CHECK(a.known_members().size() == 2);
  CHECK(here.value() == 1);
  CHECK(there.value() == 1);
  there.update(count);

  b.set_online(true);
  CHECK(b.online());
  CHECK(b.endpoint() == endpoint);
  // At once, without waiting up to 30 s for the next hello.
  CHECK(a.wait_for(10s, [&] { return here.value() == 3 && members_here(a) == 2; }));
  CHECK(b.wait_for(10s, [&] { return there.value() == 3 && members_here(b) == 2; }));
}

TEST_CASE("unacknowledged() counts the batches that a member has not acknowledged", "[members]") {
  hearsay::node a(member("first"));
  hearsay::node b(member("second", {a.endpoint()}));
  CHECK(a.wait_for(10s, [&] { return members_here(a) == 2 && members_here(b) == 2; }));
  CHECK(a.wait_for(10s, [&] { return a.unacknowledged() == std::map{std::pair(b.id(), std::uint64_t{0})}; }));
  b.set_online(false);
  auto here = a.open<hearsay::g_counter>("visits");
  here.update([](auto& now, auto& me) { return now.increment(me, 1); });
  // Only until the member is declared dead. After that unacknowledged() leaves it out.
  CHECK(
      a.wait_for(10s, [&] { return !a.unacknowledged().empty() && a.unacknowledged().begin()->second > 0; }));
  CHECK(a.stats().unacknowledged.contains(b.id()));
  b.set_online(true);
  CHECK(a.wait_for(20s, [&] { return a.unacknowledged() == std::map{std::pair(b.id(), std::uint64_t{0})}; }));
}

TEST_CASE("going online fails if the endpoint is in use or the node has stopped", "[node]") {
  hearsay::node a(member("first"));
  a.set_online(false);
  {
    hearsay::node_options taker;
    taker.listen = a.endpoint();
    hearsay::node squatter(taker);
    CHECK_THROWS_AS(a.set_online(true), std::runtime_error);
    CHECK_FALSE(a.online());
  }
  a.set_online(true);
  CHECK(a.online());
  a.stop();
  CHECK_FALSE(a.online());
  CHECK_THROWS_AS(a.set_online(true), std::logic_error);
}

TEST_CASE("inproc and ipc endpoints are released offline and bound again online", "[node][linux]") {
  const std::string pid = std::to_string(getpid());
  for (const std::string& where : {"inproc://switched" + pid, "ipc://@hearsay-switched-" + pid}) {
    CAPTURE(where);
    auto first = member("first");
    first.listen = where;
    hearsay::node a(first);
    for (int i = 0; i < 20; ++i) {
      a.set_online(false);
      a.set_online(true);
    }
    hearsay::node b(member("second", {where}));
    CHECK(b.wait_for(10s, [&] { return members_here(b) == 2; }));
  }
}

TEST_CASE("a node that stops without leaving is found to be dead", "[members]") {
  hearsay::node a(member("first"));
  hearsay::node b(member("second", {a.endpoint()}));
  {
    hearsay::node c(member("third", {a.endpoint()}));
    CHECK(b.wait_for(10s, [&] { return b.members().size() == 3; }));
  }
  CHECK(b.wait_for(20s, [&] { return b.members().size() == 2; }));
}

}  // namespace

}  // namespace members_test
