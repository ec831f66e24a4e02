// SPDX-License-Identifier: BSL-1.0
#include "tests/catch.hpp"
#include "tests/seeds.hpp"
#include "tests/unit/membership/group.hpp"

namespace cluster_test {

using namespace test;

namespace {

constexpr std::uint64_t seeds[] = {1, 2, 3};

TEST_CASE("nodes with a common seed all find each other, and suspect nobody afterwards", "[membership]") {
  for (const std::uint64_t seed : seeds) {
    INFO("seed " << seed);
    group all(seed, 32);
    CHECK(all.settle(2s));
    all.run_for(60s);
    CHECK(all.all_see(all.running()));
    CHECK(all.count[event_kind::member_joined] == 32 * 31);
    CHECK(all.count[event_kind::member_suspected] == 0);
    CHECK(all[5].detector()->health() == 0);
  }
}

TEST_CASE("a killed node is soon suspected, and soon after dead to all others", "[membership]") {
  for (const std::uint64_t seed : seeds) {
    INFO("seed " << seed);
    group all(seed, 16);
    REQUIRE(all.settle_and_rest());
    const replica_id killed = all[7].self().id();
    all.crash(7);
    CHECK(all.run_until(all.now() + 1600ms, [&] { return all.count[event_kind::member_suspected] != 0; }));
    CHECK(all.run_until(all.now() + 2s, [&] { return all.all_see(all.running()); }));
    CHECK(all.status_of(3, killed) == status::dead);
    CHECK(all.count[event_kind::member_died] == 15);
  }
}

TEST_CASE("a node suspects a silent member in time as soon as its health is good", "[membership]") {
  const membership::options defaults;
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    INFO("seed " << seed);
    group all(seed, 2);
    REQUIRE(all.run_until(all.now() + 5s,
                          [&] { return all.all_see(all.running()) && all[0].detector()->health() == 0; }));
    all.crash(1);
    CHECK(all.run_until(all.now() + defaults.probe_interval + defaults.probe_timeout,
                        [&] { return all.count[event_kind::member_suspected] != 0; }));
  }
}

TEST_CASE("if the connections to a member break, its neighbours on the ring probe it at once",
          "[membership]") {
  for (const std::uint64_t seed : seeds) {
    INFO("seed " << seed);
    group all(seed, 16);
    REQUIRE(all.settle_and_rest());
    all.run_for(2s);
    const auto all_lose = [&](std::size_t whom) {
      for (std::size_t i = 0; i < all.size(); ++i) {
        if (i != whom && all.alive(i)) all[i].lost(group::name(whom), all.now());
      }
    };
    const auto pings = [&] {
      std::uint64_t sent = 0;
      for (std::size_t i = 0; i < all.size(); ++i)
        sent += all[i].stats().frames_out[static_cast<std::size_t>(gossip::kind::ping)];
      return sent;
    };
    const auto before = pings();
    all_lose(3);
    all.run_for(0ms);
    CHECK(pings() - before == membership::options().confirmers);
    all.run_for(3s);
    CHECK(all.count[event_kind::member_suspected] == 0);
    all.crash(7);
    all_lose(7);
    CHECK(all.run_until(all.now() + 520ms, [&] { return all.count[event_kind::member_suspected] != 0; }));
    CHECK(all.run_until(all.now() + 600ms, [&] { return all.all_see(all.running()); }));
  }
}

// A confirmation shortens the timeout of a suspicion, so that the end can lie in the past. The node must not
// take this for a timer that fired late because the process stood still.
TEST_CASE("the end of a suspicion by a confirmation does not count as a late timer", "[membership][long]") {
  for (const std::uint64_t seed : {1u, 2u, 3u}) {
    INFO("seed " << seed);
    group all(seed, 64);
    REQUIRE(all.settle_and_rest());
    all.run_for(2s);
    all.crash(7);
    unsigned worst = 0;
    const auto everybody_knows = [&] {
      for (std::size_t i = 0; i < all.size(); ++i) {
        if (all.alive(i)) worst = std::max(worst, all[i].detector()->health());
      }
      return all.all_see(all.running());
    };
    CHECK(all.run_until(all.now() + 5s, everybody_knows));
    CHECK(worst == 0);
  }
}

TEST_CASE("idle members compare their states through probe answers, and send digests only for audits",
          "[membership]") {
  group all(6, 16);
  REQUIRE(all.settle_and_rest());
  all.run_for(10s);
  const auto sent = [&](gossip::kind kind) {
    std::uint64_t frames = 0;
    for (std::size_t i = 0; i < all.size(); ++i)
      frames += all[i].stats().frames_out[static_cast<std::size_t>(kind)];
    return frames;
  };
  const auto digests = sent(gossip::kind::digest), pings = sent(gossip::kind::ping);
  all.run_for(60s);
  CHECK(sent(gossip::kind::digest) - digests <= 16 * 7);
  CHECK(sent(gossip::kind::ping) - pings <= 16 * 61);
}

// Each contact with another member needs a connection.
TEST_CASE("an idle member contacts few others, even if there are many or most have died",
          "[membership][long]") {
  constexpr std::size_t nodes = 64, survivors = 16;
  group all(7, nodes);
  REQUIRE(all.settle_and_rest());
  std::map<std::size_t, std::set<std::size_t>> probed_by;
  std::set<std::pair<std::size_t, std::size_t>> contacts;
  all.on_frame = [&](std::size_t from, std::size_t to, const hearsay::bytes& frame) {
    contacts.emplace(from, to);
    const auto kind = hearsay::wire::open(frame, hearsay::wire::cluster_tag("hearsay")).first.kind;
    if (kind == static_cast<std::uint8_t>(gossip::kind::ping)) probed_by[to].insert(from);
  };
  const auto check = [&](std::size_t count) {
    all.run_for(2 * count * 7s);  // until the decks of before and those with all that lack a batch are empty
    for (std::size_t i = 0; i < nodes; ++i) {
      if (!all.alive(i)) continue;
      for (const auto& [who, missing] : all[i].unacknowledged()) CHECK(missing == 0);
    }
    probed_by.clear();
    contacts.clear();
    all.run_for(5min);
    CHECK(probed_by.size() == count);
    const std::size_t confirmers = membership::options().confirmers;
    for (const auto& [who, by] : probed_by) CHECK(by.size() == confirmers + 1);
    CHECK(contacts.size() <= count * 40);
  };
  check(nodes);
  for (std::size_t i = survivors; i < nodes; ++i) all.crash(i);
  CHECK(all.settle(2min));
  check(survivors);
}

TEST_CASE("an answer to a relay has no hash, so no version vectors are compared", "[membership]") {
  const membership::options options;
  hearsay::replica self, helper;
  membership::members all;
  all.announce(helper, {"b", "inproc://b", {}, {}});
  membership::detector detector(options, self.id(), "inproc://a", 1, 0s);
  detector.observe(all, helper.id(), 0s);
  detector.take(0s);
  const auto comparisons = [&](std::uint32_t hash) {
    const auto body = hearsay::wire::encode(membership::ack{.number = 1, .vector_hash = hash});
    detector.receive(all, membership::kind::ack, helper.id(), body, {}, {}, 0s);
    return std::ranges::count(detector.take(0s), membership::action::compare, &membership::intent::action);
  };
  CHECK(comparisons(5) == 1);
  CHECK(comparisons(0) == 0);
}

TEST_CASE("a paused member is suspected, and refutes that when it resumes", "[membership]") {
  group all(4, 16);
  REQUIRE(all.settle_and_rest());
  const replica_id slow = all[3].self().id();
  const auto before = all[3].known_members().find(slow)->incarnation;
  all.pause(3);
  REQUIRE(all.run_until(all.now() + 5s, [&] { return all.count[event_kind::member_suspected] != 0; }));
  all.resume(3);
  CHECK(all.settle(2s));
  CHECK(all.count[event_kind::member_cleared] > 0);
  CHECK(all.count[event_kind::member_died] == 0);
  CHECK(
      all.run_until(all.now() + 1s, [&] { return all[8].known_members().find(slow)->incarnation > before; }));
}

TEST_CASE("a member that was declared dead while paused comes back at once, and accuses nobody",
          "[membership]") {
  group all(5, 16);
  REQUIRE(all.settle_and_rest());
  all.pause(3);
  all.run_for(20s);
  CHECK(all.count[event_kind::member_died] == 15);
  all.resume(3);
  CHECK(all.settle(2s));
  CHECK(all.count[event_kind::member_died] == 15);
}

TEST_CASE("a restarted process replaces the old one at once", "[membership]") {
  for (const bool set_back : {false, true}) {
    INFO("clock set back: " << set_back);
    group all(6, 16);
    REQUIRE(all.settle_and_rest());
    const replica_id old = all[9].self().id();
    all.crash(9);
    if (set_back) all.clock_of(9).offset = -30'000;
    all.restart(9, group::default_options());
    CHECK(all.settle(500ms));
    // With its clock set back, it seems to be the older process. Then the death of the old one is detected as
    // usual.
    CHECK(all.run_until(all.now() + (set_back ? 4s : 500ms),
                        [&] { return all.status_of(1, old) == status::dead; }));
    if (!set_back) CHECK(all.count[event_kind::member_refused] == 0);
  }
}

TEST_CASE("a process at another address can take over the name of a dead one", "[membership]") {
  auto named = group::default_options();
  named.members->name = "the third";
  group all(7, 8);
  all.add(named);
  REQUIRE(all.settle_and_rest());
  all.crash(8);
  all.add(named);
  CHECK(all.settle(2s));
  CHECK(all.count[event_kind::member_refused] == 0);
}

TEST_CASE("a name that is in use is refused, and every node reports it", "[membership]") {
  auto named = group::default_options();
  named.members->name = "the third";
  group all(8, 8);
  all.add(named);
  REQUIRE(all.settle_and_rest());
  auto rightful = all.running();
  all.add(named);
  all.run_for(5s);
  CHECK(all.all_see(rightful));
  CHECK(all.count[event_kind::member_refused] > 0);
  all.run_for(10s);  // a member that has not heard from the owner waits to see whether that is dead
  CHECK(all.count[event_kind::member_refused] == 10);
  CHECK(all.count[event_kind::member_died] == 0);
  // The name is free once its owner is dead.
  all.crash(8);
  rightful = all.running();
  CHECK(all.run_until(all.now() + 5s, [&] { return all.all_see(rightful); }));
}

TEST_CASE("an address that is in use is refused", "[membership]") {
  group all(9, 8);
  REQUIRE(all.settle_and_rest());
  const auto rightful = all.running();
  // A stranger claims the address of node 7, which is alive.
  const auto hello = hearsay::wire::seal(static_cast<std::uint8_t>(gossip::kind::hello),
                                         hearsay::wire::cluster_tag("hearsay"), replica_id{77},
                                         hearsay::wire::encode(gossip::hello{"n7", false}));
  all[0].receive(hello, all.now());
  all.run_for(5s);
  CHECK(all.all_see(rightful));
  CHECK(all.count[event_kind::member_refused] == 1);
  CHECK(all.events.back().second.text.find("n7") != std::string::npos);
}

TEST_CASE("a node of another cluster is refused and reported", "[membership]") {
  group all(10, 3);
  auto other = group::default_options();
  other.cluster = "another";
  all.add(other);
  all.run_for(10s);
  CHECK(all[0].members().size() == 3);
  CHECK(all[3].members().size() == 1);
  CHECK(all.count[event_kind::other_cluster] >= 1);
  CHECK(all.count[event_kind::seed_silent] == 1);  // reported by the node of the other cluster
}

TEST_CASE("an incarnation far in the future is refused and reported", "[membership]") {
  group all(11, 3);
  REQUIRE(all.settle_and_rest());
  const auto rightful = all.running();
  all.add(group::default_options());
  all.crash(3);
  all.clock_of(3).offset = 3'600'000;
  all.restart(3, group::default_options());
  all.run_for(10s);
  CHECK(all[0].members().size() == 3);
  CHECK(all.count[event_kind::future_stamp] > 0);
}

TEST_CASE("seeds that are down are contacted until they answer", "[membership]") {
  group all(12);
  for (int i = 0; i < 5; ++i) all.add(group::default_options());
  all.crash(0);
  all.run_for(100s);
  CHECK(all[1].members().size() == 1);
  CHECK(all.count[event_kind::seed_silent] == 4);  // once each
  all.restart(0, group::default_options());
  CHECK(all.settle(45s));
}

TEST_CASE("changed tags reach all members, with an event", "[membership]") {
  auto tagged = group::default_options();
  tagged.members->tags = {{"zone", "a"}};
  group all(13, 8, {}, tagged);
  REQUIRE(all.settle_and_rest());
  CHECK(all.count[event_kind::member_changed] == 0);
  const auto sees_zone = [&](const std::string& zone) {
    return [&all, zone] {
      const auto* one = all[6].known_members().find(all[2].self().id());
      return one != nullptr && one->profile.tags.at("zone") == zone;
    };
  };
  CHECK(sees_zone("a")());
  all[2].set_tags({{"zone", "b"}}, all.now());
  CHECK(all.run_until(all.now() + 1s, sees_zone("b")));
  all.run_for(1s);
  CHECK(all.count[event_kind::member_changed] == 7);
  CHECK_THROWS_AS(all[2].set_tags({{"zone", std::string(5000, 'b')}}, all.now()), std::invalid_argument);
}

TEST_CASE("a leaving node hands over its last batch first", "[membership]") {
  for (const std::uint64_t seed : seeds) {
    INFO("seed " << seed);
    group all(seed, 16, {.latency_max = 5ms, .loss = 0.2});
    std::vector<std::shared_ptr<gossip::replicated<hearsay::g_counter>>> open;
    for (std::size_t i = 0; i < 16; ++i) open.push_back(all[i].open<hearsay::g_counter>("visits"));
    REQUIRE(all.settle(20s));
    const replica_id gone = all[4].self().id();
    all[4].update(
        open[4], [](auto& counter, auto& me) { return counter.increment(me, 5); }, all.now());
    all[4].leave(all.now());
    REQUIRE(all.run_until(all.now() + 3s, [&] { return all[4].left(all.now()); }));
    all.crash(4);
    CHECK(all.run_until(all.now() + 3s, [&] {
      for (std::size_t i = 0; i < 16; ++i) {
        if (i != 4 && open[i]->read([](const auto& counter) { return counter.value(); }) != 5) return false;
      }
      return true;
    }));
    CHECK(all.settle(5s));
    CHECK(all.status_of(0, gone) == status::left);
    CHECK(all.count[event_kind::member_died] == 0);
  }
}

TEST_CASE("a leaving node does not wait for a silent member", "[membership]") {
  for (const std::uint64_t seed : seeds) {
    INFO("seed " << seed);
    group all(seed, 3);
    REQUIRE(all.settle(20s));
    all.pause(1);
    all[2].leave(all.now());
    CHECK(all.run_until(all.now() + 1500ms, [&] { return all[2].left(all.now()); }));
  }
}

// A megabyte takes longer than a leaving node waits for progress.
TEST_CASE("members that leave at the same time do not wait for each other in vain") {
  for (const std::uint64_t seed : testing::seeds(50, 2000)) {
    INFO(hearsay::sim::replay(seed));
    group all(seed, 3);
    REQUIRE(all.settle_and_rest());
    const auto start = all.now();
    for (std::size_t i = 0; i < 3; ++i) {
      all.at(start + std::chrono::milliseconds(seed % 40 * i), [&all, i] { all[i].leave(all.now()); });
    }
    std::size_t handed_over = 0;
    const bool ended = all.run_until(start + 4s, [&] {
      std::size_t running = 0;
      for (std::size_t i = 0; i < 3; ++i) {
        if (!all.alive(i)) continue;
        ++running;
        if (!all[i].left(all.now())) continue;
        handed_over += all[i].handed_over();
        all.crash(i);  // the process ends
      }
      return running == 0;
    });
    CHECK(ended);
    CHECK(handed_over == 3);
  }
}

void leave_on_slow_links(std::uint64_t seed, std::size_t log_bytes) {
  auto options = group::default_options();
  options.log_bytes = log_bytes;
  options.flush_bytes = options.chunk_bytes = 4 * 1024;
  options.wire.frame_bytes = 16 * 1024;
  group all(seed, 2, {.latency_max = 5ms}, options);
  REQUIRE(all.settle(20s));
  const auto open = [&](std::size_t i) { return all[i].open<hearsay::g_set<std::string>>("words"); };
  const auto here = open(1), there = open(0);
  const auto size = [](const auto& words) { return words.size(); };
  all.set({.latency_max = 5ms, .bytes_per_second = 200'000, .queue_bytes = 64 * 1024});
  for (int i = 0; i < 1000; ++i) {
    const auto word = std::to_string(i) + std::string(1000, 'x');
    all[1].update(
        here, [&](auto& words, auto& me) { return words.add(me, word); }, all.now());
  }
  const auto start = all.now();
  all[1].leave(all.now());
  CHECK(all.run_until(start + 120s, [&] { return all[1].left(all.now()); }));
  CHECK(all[1].handed_over());
  CHECK(all.now() - start > membership::options().leave_timeout);
  all.crash(1);
  CHECK(there->read(size) == 1000);
}

TEST_CASE("a leaving node continues while a member still receives data", "[membership]") {
  for (const std::uint64_t seed : seeds) {
    INFO("seed " << seed);
    SECTION("batches " + std::to_string(seed)) { leave_on_slow_links(seed, gossip::options().log_bytes); }
    SECTION("whole objects " + std::to_string(seed)) { leave_on_slow_links(seed, 64 * 1024); }
  }
}

TEST_CASE("a leaving node gives up at its time limit, even if a member keeps asking", "[membership]") {
  auto options = group::default_options();
  options.members->leave_limit = 8s;
  group all(1, 2, {.latency_max = 5ms}, options);
  REQUIRE(all.settle(20s));
  const auto asks = hearsay::wire::seal(static_cast<std::uint8_t>(gossip::kind::fetch),
                                        hearsay::wire::cluster_tag("hearsay"), all[0].self().id(),
                                        hearsay::wire::encode(gossip::fetch{}));
  all.pause(0);
  all[1].leave(all.now());
  for (int i = 1; i < 20; ++i) all.at(all.now() + i * 1s, [&] { all[1].receive(asks, all.now()); });
  CHECK_FALSE(all.run_until(all.now() + 7900ms, [&] { return all[1].left(all.now()); }));
  CHECK(all.run_until(all.now() + 200ms, [&] { return all[1].left(all.now()); }));
  CHECK_FALSE(all[1].handed_over());
}

TEST_CASE("a leaving node gives up if nobody answers", "[membership]") {
  group all(1, 2);
  REQUIRE(all.settle(20s));
  all.pause(0);
  all[1].leave(all.now());
  CHECK_FALSE(all.run_until(all.now() + 4900ms, [&] { return all[1].left(all.now()); }));
  CHECK(all.run_until(all.now() + 200ms, [&] { return all[1].left(all.now()); }));
}

TEST_CASE("a leaving node with slow peers does not consider itself alone", "[membership]") {
  for (const bool before : {false, true}) {
    CAPTURE(before);
    group all(1, 2);
    REQUIRE(all.settle_and_rest());
    all.pause(0);
    if (before)
      CHECK(all.run_until(all.now() + 20s, [&] { return all.count[event_kind::member_died] != 0; }));
    all[1].leave(all.now());
    all.run_for(4s);
    CHECK_FALSE(all[1].handed_over());
    all.resume(0);
    CHECK(all.run_until(all.now() + 20s, [&] { return all[1].left(all.now()); }));
    CHECK(all[1].handed_over());
  }
}

// The engine finds by itself what a call has left to do.
TEST_CASE("whatever a program does reaches an idle cluster at once", "[membership]") {
  using hearsay::g_counter;
  const std::string type = hearsay::type_name<g_counter>();
  struct step {
    std::string name;
    std::function<void(gossip::engine&, instant)> take;
    std::function<bool(gossip::engine&)> arrived;
  };
  const auto has = [](std::uint64_t count) {
    return [count](gossip::engine& there) {
      return there.open<g_counter>("x")->read([](const auto& one) { return one.value(); }) == count;
    };
  };
  const std::vector<step> steps{
      {"update",
       [](auto& here, instant now) {
         here.update(
             here.template open<g_counter>("x"), [](auto& x, auto& me) { return x.increment(me); }, now);
       },
       has(1)},
      {"import",
       [&](auto& here, instant now) {
         hearsay::replica other(replica_id{7});
         here.import(
             {{{"x", gossip::type_tag(type)}, type, hearsay::wire::encode(g_counter().increment(other, 5))}},
             now);
       },
       has(6)},
      {"erase", [](auto& here, instant now) { here.erase("x", now); }, has(0)},
      {"set_tags",
       [](auto& here, instant now) {
         here.set_tags({{"role", "test"}}, now);
       },
       [](auto& there) {
         return std::ranges::any_of(there.members(),
                                    [](const auto& each) { return !each.second.profile.tags.empty(); });
       }},
      {"leave", [](auto& here, instant now) { here.leave(now); },
       [](auto& there) { return there.members().size() == 1; }},
  };
  for (const std::uint64_t seed : seeds) {
    group all(seed, 2, {.latency_min = 1ms, .latency_max = 1ms});
    REQUIRE(all.settle_and_rest());
    for (const std::size_t i : {0u, 1u}) all[i].open<g_counter>("x");
    for (const step& each : steps) {
      INFO("seed " << seed << ", " << each.name);
      all.run_for(30s);
      each.take(all[0], all.now());
      CHECK(all.run_until(all.now() + 50ms, [&] { return each.arrived(all[1]); }));
    }
  }
}

}  // namespace

}  // namespace cluster_test
