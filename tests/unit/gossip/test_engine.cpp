// SPDX-License-Identifier: BSL-1.0
#include <hearsay/crdt.hpp>

#include "tests/catch.hpp"
#include "tests/effort.hpp"
#include "tests/unit/gossip/network.hpp"

namespace engine_test {

using namespace test;
using hearsay::g_counter;
using names = hearsay::or_set<std::string>;
using scores = hearsay::lww_map<std::string, std::uint64_t>;

namespace {

std::uint64_t total(const network& net, std::uint64_t gossip::counters::*what) {
  std::uint64_t sum = 0;
  for (std::size_t i = 0; i < net.size(); ++i) sum += net[i].stats().*what;
  return sum;
}

/// A value that counts how often it is encoded or decoded.
struct counted {
  std::uint64_t value = 0;
  static constexpr std::string_view crdt_name = "counted";
  static inline std::size_t coded = 0;
  friend auto operator<=>(const counted&, const counted&) = default;

  template <class Archive>
  void serialize(Archive& archive) {
    ++coded;
    archive(value);
  }
};

}  // namespace

TEST_CASE("an update reaches every engine, and is rarely repeated if no frame is lost") {
  std::uint64_t repeated = 0;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    CAPTURE(seed);
    network net(seed);
    for (std::size_t i = 0; i < 6; ++i) net.add(network::defaults(6));
    net.run_for(1s);
    auto first = net[0].open<g_counter>("visits");
    net[0].update(
        first, [](auto& counter, auto& me) { return counter.increment(me, 5); }, net.now());
    REQUIRE(net.run_until(net.now() + 5s,
                          [&] { return net[5].versions().entries().size() == 1 && net.quiet(); }));
    for (std::size_t i = 0; i < net.size(); ++i) CHECK(net[i].open<g_counter>("visits")->read(value) == 5);
    CHECK(total(net, &gossip::counters::merged) == 5);
    CHECK(total(net, &gossip::counters::gaps) == 0);
    repeated += total(net, &gossip::counters::repeated);
  }
  CHECK(repeated <= 15);  // of 100
}

TEST_CASE("the first update after a pause takes one trip, and those that follow share a batch") {
  network net(2);
  for (std::size_t i = 0; i < 2; ++i) net.add(network::defaults(2));
  auto here = net[0].open<g_counter>("c"), there = net[1].open<g_counter>("c");
  net.run_for(1s);
  for (int i = 0; i < 2; ++i) {  // these rounds measure the trip
    net[0].update(here, one_more, net.now());
    net.run_for(1s);
  }
  for (std::uint64_t before = 2; before < 30; before += 3) {
    net.run_for(300ms);
    const std::uint64_t flushed = net[0].stats().flushed;
    net[0].update(here, one_more, net.now());
    net.run_for(1100us);
    CHECK(there->read(value) == before + 1);
    net[0].update(here, one_more, net.now());
    net.run_for(1ms);
    net[0].update(here, one_more, net.now());
    net.run_for(5ms);  // the rest of `flush_delay` and three trips, but less than `round_min`
    CHECK(there->read(value) == before + 3);
    CHECK(net[0].stats().flushed == flushed + 2);
  }
  CHECK(net[1].stats().repeated == 0);

  // A node stops when a peer has requested its last batch. This one has reached nobody.
  net.run_for(300ms);
  net.cut(0, 1);
  const std::uint64_t sent = net[0].stats().payload_out;
  net[0].update(here, one_more, net.now());
  net.run_for(1ms);
  CHECK(net[0].stats().payload_out > sent);
  net.heal();
  net.run_for(20ms);
  CHECK(there->read(value) == 33);
}

TEST_CASE("an update reaches the survivors within a second when nine of ten peers are gone", "[long]") {
  constexpr std::size_t nodes = 200;
  const std::size_t survivors = GENERATE(20u, 200u);
  for (std::uint64_t seed = 1; seed <= (survivors == nodes ? 1 : testing::scaled(3U)); ++seed) {
    CAPTURE(seed, survivors);
    network net(seed, {.latency_max = 5ms});
    for (std::size_t i = 0; i < nodes; ++i) net.add(network::defaults(nodes));
    net.run_for(3s);
    for (std::size_t i = survivors; i < nodes; ++i) net.crash(i);
    const auto hellos = [&] {
      return net[0].stats().frames_out[static_cast<std::size_t>(gossip::kind::hello)];
    };
    const std::uint64_t before = hellos();
    net[0].update(net[0].open<g_counter>("c"), one_more, net.now());
    net.run_for(1s);
    for (std::size_t i = 0; i < survivors; ++i) CHECK(net[i].open<g_counter>("c")->read(value) == 1);
    if (survivors == nodes) CHECK(hellos() - before < 20);  // a sample at most
  }
}

TEST_CASE("a million increments between two flushes are one batch of a few bytes") {
  network net(2);
  for (std::size_t i = 0; i < 2; ++i) net.add(network::defaults(2));
  net.run_for(1s);
  auto counter = net[0].open<g_counter>("c");
  for (int i = 0; i < 1'000'000; ++i) net[0].update(counter, one_more, net.now());
  REQUIRE(net.run_until(net.now() + 5s, [&] { return net.quiet(); }));
  CHECK(net[1].open<g_counter>("c")->read(value) == 1'000'000);
  CHECK(net[0].stats().flushed == 1);
  CHECK(net[1].stats().payload_in <= 40);
}

TEST_CASE("idle engines send one small digest a second and nothing else") {
  network net(3);
  for (std::size_t i = 0; i < 3; ++i) net.add(network::defaults(3));
  auto counter = net[0].open<g_counter>("c");
  net[0].update(counter, one_more, net.now());
  net.run_for(30s);
  const auto before = net[1].stats();
  net.run_for(60s);
  const auto after = net[1].stats();
  const std::uint64_t digests = after.frames_out[2] - before.frames_out[2];
  CHECK(digests >= 55);
  CHECK(digests <= 70);
  const std::uint64_t body =
      (after.bytes_out[2] - before.bytes_out[2]) / digests - hearsay::wire::frame_overhead;
  CHECK(body <= 24);
  for (const auto kind :
       {gossip::kind::vector, gossip::kind::exchange, gossip::kind::offer, gossip::kind::fetch}) {
    CHECK(after.frames_out[static_cast<std::size_t>(kind)] ==
          before.frames_out[static_cast<std::size_t>(kind)]);
  }
}

TEST_CASE("an engine sends hellos to a silent seed for ever, with pauses that double up to a limit") {
  std::vector<std::vector<duration>> all;
  for (const std::uint64_t seed : {1u, 2u}) {
    gossip::options options;
    options.seeds = {"nowhere"};
    instant now = 1h;
    gossip::engine one(options, hearsay::replica(hearsay::replica_id{seed}), seed, now);
    std::vector<duration> pauses;
    instant last = now;
    std::vector<instant> reported;
    for (; now < 3h; now = std::max(now, one.next_tick())) {
      one.tick(now);
      while (const auto sent = one.poll()) {
        CHECK(sent->endpoint == "nowhere");
        if (now > last) pauses.push_back(now - last);
        last = now;
      }
      if (has_event(one, gossip::event_kind::seed_silent, "nowhere")) reported.push_back(now);
    }
    const auto& given = one.options();
    duration least = given.hello_min;
    for (const duration pause : pauses) {
      CHECK(pause >= least);
      CHECK(pause <= least * 5 / 4 + 1ms);
      least = std::min(2 * least, given.hello_max);
    }
    CHECK(std::ssize(pauses) > 2h / (given.hello_max * 5 / 4));
    REQUIRE(reported.size() == 1);
    CHECK(reported[0] < 1h + 5s);
    all.push_back(std::move(pauses));
  }
  CHECK(all[0] != all[1]);  // the pauses are random, so that nodes do not act in step
}

TEST_CASE("an empty object that only one node has opened causes no repair") {
  network net(4);
  for (std::size_t i = 0; i < 3; ++i) net.add(network::defaults(3));
  net[0].open<hearsay::or_set<std::string>>("nothing in it");
  net[0].update(net[0].open<g_counter>("c"), one_more, net.now());
  for (std::size_t i = 1; i < 3; ++i) net[i].open<g_counter>("c");
  net.run_for(60s);
  CHECK(net.equal());
  CHECK(total(net, &gossip::counters::unequal_states) == 0);
  CHECK(total(net, &gossip::counters::offers) == 0);
}

TEST_CASE("push, pull and both together spread an update to all nodes") {
  for (const auto mode : {gossip::mode::push, gossip::mode::pull, gossip::mode::push_pull}) {
    for (const unsigned fanout : {1u, 3u}) {
      CAPTURE(static_cast<int>(mode), fanout);
      network net(4);
      auto options = network::defaults(8);
      options.mode = mode;
      options.fanout = fanout;
      for (std::size_t i = 0; i < 8; ++i) net.add(options);
      net.run_for(1s);
      auto counter = net[3].open<g_counter>("c");
      net[3].update(counter, one_more, net.now());
      CHECK(net.run_until(net.now() + 30s,
                          [&] { return net[0].versions().entries().size() == 1 && net.quiet(); }));
    }
  }
}

TEST_CASE("a node that was away longer than the log reaches receives what it lacks") {
  network net(5);
  auto options = network::defaults(3);
  options.log_bytes = 20'000;
  options.flush_bytes = 2'000;
  options.chunk_bytes = 3'000;
  options.hello_after = 1s;
  for (std::size_t i = 0; i < 3; ++i) net.add(options);
  for (std::size_t i = 0; i < 3; ++i) {
    for (const char* name : {"same", "names"}) net[i].open<names>(name);
    net[i].open<scores>("scores");
    net[i].open<g_counter>("counter");
  }
  auto same = net[0].open<names>("same");
  net[0].update(
      same, [](auto& set, auto& me) { return set.add(me, std::string(5'000, 's')); }, net.now());
  net.run_for(2s);
  REQUIRE(net.quiet());

  net.cut({2});
  auto set = net[0].open<names>("names");
  auto map = net[1].open<scores>("scores");
  auto counter = net[2].open<g_counter>("counter");
  std::size_t differing = 0;
  for (std::uint64_t i = 0; i < 2'000; ++i) {
    net[0].update(
        set, [&](auto& s, auto& me) { return s.add(me, "name " + std::to_string(i)); }, net.now());
    net[1].update(
        map, [&](auto& m, auto& me) { return m.put(me, "key " + std::to_string(i % 50), i); }, net.now());
    net[2].update(counter, one_more, net.now());
    net.run_for(5ms);
  }
  net.run_for(1s);
  REQUIRE(net[1].log().floor(net[0].self().id()) > 0);
  differing = set->read([](const auto& s) { return hearsay::wire::encode(s).size(); }) +
              map->read([](const auto& m) { return hearsay::wire::encode(m).size(); });
  const std::uint64_t before = net[2].stats().payload_in;
  net.heal();
  REQUIRE(net.run_until(net.now() + 60s, [&] { return net.quiet(); }));
  CHECK(net[2].stats().transfers >= 1);
  CHECK(net[2].open<names>("names")->read([](const auto& s) { return s.size(); }) == 2'000);
  CHECK(net[0].open<g_counter>("counter")->read(value) == 2'000);
  CHECK(net[2].open<names>("names")->try_turn()->hash({}) == set->try_turn()->hash({}));
  CHECK(net[2].open<scores>("scores")->try_turn()->hash({}) == map->try_turn()->hash({}));
  // Equal objects are not sent, and different ones about once.
  CHECK(net[2].stats().payload_in - before <= differing * 13 / 10);
}

TEST_CASE("a batch is encoded once, however full the log is") {
  gossip::options options;
  options.log_bytes = 20'000;
  gossip::engine one(options, hearsay::replica(hearsay::replica_id{1}), 1, 0s);
  auto map = one.open<hearsay::lww_map<std::uint64_t, counted>>("map");
  const auto coded_for = [&](std::uint64_t batches) {
    counted::coded = 0;
    for (std::uint64_t i = 0; i < batches; ++i) {
      one.update(
          map, [&](auto& m, auto& me) { return m.put(me, i, {i}); }, 0s);
      one.flush(0s);
    }
    return counted::coded;
  };
  const std::size_t once = coded_for(1);
  CHECK(coded_for(2'000) == 2'000 * once);
  CHECK(one.log().floor(one.self().id()) > 0);
}

TEST_CASE("a restarted process replaces the old peer at its endpoint at once") {
  network net(11);
  for (std::size_t i = 0; i < 3; ++i) net.add(network::defaults(3));
  auto counter = net[0].open<g_counter>("c");
  net[0].update(counter, one_more, net.now());
  net.run_for(2s);
  net.crash(2);
  net.run_for(1s);
  net.restart(2, network::defaults(3));
  REQUIRE(net.run_until(net.now() + 5s, [&] { return net[2].open<g_counter>("c")->read(value) == 1; }));
  net[2].update(net[2].open<g_counter>("c"), one_more, net.now());
  REQUIRE(net.run_until(net.now() + 5s, [&] { return counter->read(value) == 2; }));
  CHECK(net[0].peers().known() == 2);
}

TEST_CASE("a seed gets hellos again after its process, a member, has moved to another endpoint") {
  const gossip::options options;
  gossip::peer_table peers(options);
  gossip::peer_table::generator random(1);
  const hearsay::replica_id id{7};
  bool fresh = false;
  peers.add_seed("old", 0s);
  peers.on_hello(id, "old", 0s, fresh);
  peers.link(id, "old", 10, 0s);
  CHECK(peers.due_for_hello(random, 1h).empty());  // members get none
  peers.on_hello(id, "new", 1h, fresh);
  const auto due = peers.due_for_hello(random, 1h + 1s);
  REQUIRE(due.size() == 1);
  CHECK(due[0]->endpoint == "old");
}

TEST_CASE("two live replicas with the same id are reported by both nodes, and affect no other object") {
  network net(14);
  for (std::size_t i = 0; i < 2; ++i) net.add(network::defaults(2));
  for (std::size_t i = 0; i < 2; ++i) {
    net[i].update(
        net[i].open<names>("names"),
        [&](auto& s, auto&) {
          hearsay::replica copied(hearsay::replica_id{7});  // as in a copied process
          return s.add(copied, i == 0 ? "ann" : "bob");
        },
        net.now());
  }
  net.run_for(1s);
  for (std::size_t i = 0; i < 2; ++i) {
    CHECK(has_event(net[i], gossip::event_kind::id_collision, "0000000000000007:1"));
    CHECK(net[i].stats().collisions != 0);
    net[i].update(net[i].open<g_counter>("c"), one_more, net.now());
  }
  net.run_for(1s);
  CHECK(net[0].open<g_counter>("c")->read(value) == 2);
  CHECK(net[1].open<g_counter>("c")->read(value) == 2);
}

TEST_CASE("the parts of a third unfinished transfer reach everybody after their sender has died") {
  network net(14);
  auto options = network::defaults(3);
  options.log_bytes = 1'000;
  options.flush_bytes = 200;
  options.chunk_bytes = 300;
  for (std::size_t i = 0; i < 3; ++i) net.add(options);
  for (std::size_t i = 0; i < 3; ++i) net[i].open<names>("names");
  net.run_for(1s);
  net.cut({0});
  auto set = net[0].open<names>("names");
  for (int i = 0; i < 300; ++i) {
    net[0].update(
        set, [&](auto& s, auto& me) { return s.add(me, "name " + std::to_string(i)); }, net.now());
    net.run_for(10ms);
  }
  net.heal();
  // Node 0 fails three times after it has transferred a part of the set to node 1.
  for (int times = 1; times <= 3; ++times) {
    const std::uint64_t before = net[1].stats().payload_in;
    net.cut({2});
    REQUIRE(net.run_until(net.now() + 60s, [&] { return net[1].stats().payload_in > before + 1'000; }));
    net.cut({0});
    REQUIRE(net.run_until(net.now() + 60s, [&] { return !net[1].transferring(); }));
    CHECK(has_event(net[1], gossip::event_kind::partial_copy, "cut off") == (times == 3));
  }
  net.heal();
  net.restart(0, options);
  REQUIRE(net.run_until(net.now() + 5s, [&] { return net.quiet(); }));
  const auto size = [&](std::size_t i) {
    return net[i].open<names>("names")->read([](auto& s) { return s.size(); });
  };
  CHECK(net.run_until(net.now() + 200s,
                      [&] { return size(0) > 0 && size(0) == size(1) && size(1) == size(2); }));
  CHECK(size(0) < 300);
}

TEST_CASE("a node follows a peer that has no log and never stops writing") {
  network net(15);
  auto options = network::defaults(2);
  options.log_bytes = 0;
  for (std::size_t i = 0; i < 2; ++i) net.add(options);
  auto here = net[0].open<names>("names"), there = net[1].open<names>("names");
  const auto size = [](auto& set) { return set->read([](auto& s) { return s.size(); }); };
  std::size_t most_behind = 0;
  for (int i = 0; i < 24'000; ++i) {  // 200 in a second
    net[0].update(
        here, [&](auto& s, auto& me) { return s.add(me, std::to_string(i)); }, net.now());
    net.run_for(5ms);
    if (i >= 12'000) most_behind = std::max(most_behind, size(here) - size(there));
  }
  CHECK(most_behind < 25 * 200);  // two comparisons, each of which waits for 10 s
}

}  // namespace engine_test
