// SPDX-License-Identifier: BSL-1.0
//
// Comparisons of objects between nodes whose logs do not have what one of them lacks.
#include <string>

#include <hearsay/crdt.hpp>

#include "tests/catch.hpp"
#include "tests/unit/gossip/network.hpp"

namespace comparison_test {

using namespace test;
using namespace hearsay;
using names = or_set<std::string>;

TEST_CASE("a node that has batches of others gets the log from a new peer, and can relay it") {
  using values = hearsay::lww_map<int, std::string>;
  network all(1);
  gossip::options alone, with_first;
  with_first.seeds = {network::name(0)};
  const auto write = [&](std::size_t i, int times) {
    const auto put = [](values& map, auto& me) { return map.put(me, 1, std::string(1000, 'x')); };
    for (; times > 0; --times, all.run_for(20ms))
      all[i].update(all[i].open<values>("values"), put, all.now());
  };
  all.add(alone), all.add(with_first), all.add(with_first);
  write(0, 1);
  all.run_for(1s);
  all.crash(0);
  write(1, 100);
  all[2].open<values>("values");
  all[2].add_peer(network::name(1), all.now());
  all.run_for(5s);
  CHECK(all[2].versions().hash() == all[1].versions().hash());
  CHECK(all[2].stats().transfers == 0);
}

TEST_CASE("a node that copies in a busy cluster makes no other node copy") {
  using values = hearsay::lww_map<std::size_t, std::string>;
  constexpr std::size_t count = 24;
  network all(1);
  gossip::options slow = network::defaults(count);
  slow.round_min = slow.round_max = 100ms;
  while (all.size() < count) all.add(slow);
  all.run_for(2s);
  const auto write_for = [&](int steps) {
    for (std::size_t i = 1; steps-- > 0; i = i % (count - 1) + 1, all.run_for(10ms)) {
      const auto put = [&](values& map, auto& me) { return map.put(me, i, std::string(100, 'x')); };
      all[i].update(all[i].open<values>("values"), put, all.now());
    }
  };
  for (int times = 0; times < 3; ++times) {
    write_for(200);
    const gossip::engine& fresh = all.restart_without_disk(0, slow);
    write_for(200);
    CHECK(fresh.stats().transfers >= 1);
  }
  for (std::size_t i = 1; i < count; ++i) CHECK(all[i].stats().transfers == 0);
}

TEST_CASE("among many peers, a node copies what no log has") {
  constexpr std::size_t count = 10;
  network all(1);
  gossip::options small = network::defaults(count);
  small.log_bytes = 1000;
  while (all.size() < count) all.add(small);
  const auto count_at = [&](std::size_t i) {
    all[i].update(all[i].open<hearsay::g_counter>("n"), one_more, all.now());
  };
  for (std::size_t i = 0; i < count; ++i) count_at(i), all.run_for(200ms);
  all.cut({0});
  for (int i = 0; i < 100; ++i, all.run_for(20ms)) count_at(1);
  all.heal();
  const auto there = all[0].open<hearsay::g_counter>("n");
  CHECK(all.run_until(all.now() + 3s, [&] { return there->read(value) == count + 100; }));
  CHECK(all[0].stats().transfers == 1);
}

TEST_CASE("among many distant peers, a node that stops hands over what its log lacks") {
  constexpr std::size_t count = 10;
  hearsay::sim::link far;
  far.latency_min = far.latency_max = 40ms;
  network all(1, far);
  gossip::options small = network::defaults(count);
  small.log_bytes = 1000;
  while (all.size() < count) all.add(small);
  const auto count_at = [&](std::size_t i) {
    all[i].update(all[i].open<hearsay::g_counter>("n"), one_more, all.now());
  };
  for (std::size_t i = 0; i < count; ++i) count_at(i), all.run_for(500ms);
  all.cut({0});
  for (int i = 0; i < 50; ++i, all.run_for(2ms)) count_at(0);
  all.heal();
  all[0].stop(std::nullopt, all.now());
  REQUIRE(all.run_until(all.now() + 1min, [&] { return all[0].stopped(); }));
  all.crash(0);
  const auto there = all[1].open<hearsay::g_counter>("n");
  CHECK(all.run_until(all.now() + 1min, [&] { return there->read(value) == count + 50; }));
}

TEST_CASE("updates arrive at once while a new node copies a large object") {
  network net(3, {.latency_min = 5ms, .latency_max = 5ms, .bytes_per_second = 4'000'000});
  auto options = network::defaults(2);
  options.log_bytes = 100'000;
  if (GENERATE(false, true)) options.members.emplace();
  for (int i = 0; i < 2; ++i) net.add(options);
  auto set = net[0].open<names>("large");
  for (int i = 0; i < 20'000; ++i) {
    net[0].update(
        set, [&](auto& all, auto& me) { return all.add(me, std::string(100, 'x') + std::to_string(i)); },
        net.now());
    if (i % 100 == 0) net.run_for(5ms);
  }
  net.restart(1, options);
  auto copy = net[1].open<names>("large");
  auto here = net[0].open<g_counter>("counter"), there = net[1].open<g_counter>("counter");
  const auto size = [&] { return copy->read([](const auto& all) { return all.size(); }); };
  REQUIRE(net.run_until(net.now() + 10s, [&] { return net[1].stats().payload_in > 10'000; }));
  std::uint64_t updates = 0;
  for (; size() < 20'000; ++updates) {
    net[0].update(here, one_more, net.now());
    const auto begin = net.now();
    REQUIRE(net.run_until(begin + 1s, [&] { return there->read(value) == updates + 1; }));
    CHECK(net.now() - begin < 300ms);  // behind what is on the link already
  }
  CHECK(updates > 5);
  REQUIRE(net.run_until(net.now() + 20s, [&] { return net.equal(); }));
}

TEST_CASE("a copy of a large map that was cut off is dropped, and made again by the next comparison") {
  using texts = lww_map<std::uint64_t, std::string>;
  network net(4);
  auto options = network::defaults(2);
  options.log_bytes = 1'000;
  for (int i = 0; i < 2; ++i) net.add(options);
  net.crash(1);
  net[0].update(
      net[0].open<texts>("map"),
      [](auto& all, auto& me) {
        for (std::uint64_t i = 0; i < 100'000; ++i) all.put(me, i, std::string(300, 'x'));
      },
      net.now());
  net.run_for(1s);
  auto copy = net.restart(1, options).open<texts>("map");
  const auto size = [&] { return copy->read([](const auto& all) { return all.size(); }); };
  REQUIRE(net.run_until(net.now() + 60s, [&] { return net[1].stats().payload_in > 10'000'000; }));
  net.pause(0);
  net.run_for(20s);
  REQUIRE(size() == 0);
  net.resume(0);
  CHECK(net.run_until(net.now() + 60s, [&] { return net.equal(); }));
  CHECK(size() == 100'000);
}

TEST_CASE("a node that stops within a comparison saves the objects that it has got so far") {
  network net(1, {.latency_min = 5ms, .latency_max = 5ms, .bytes_per_second = 1'000'000});
  net.use_disks(1ms);
  auto options = network::defaults(2);
  options.log_bytes = 1'000;
  for (int i = 0; i < 2; ++i) net.add(options);
  net.crash(1);
  constexpr std::size_t count = 100;
  const auto fill = [](names& all, auto& me) { return all.add(me, std::string(50'000, 'x')); };
  for (std::size_t i = 0; i < count; ++i)
    net[0].update(net[0].open<names>(std::to_string(i)), fill, net.now());
  net.run_for(1s);
  const auto filled = [&] {
    std::size_t sum = 0;
    for (std::size_t i = 0; i < count; ++i)
      sum += net[1].open<names>(std::to_string(i))->read([](const names& all) { return all.size(); });
    return sum;
  };
  net.restart_with_data(1, options);
  REQUIRE(net.run_until(net.now() + 1min, [&] { return filled() != 0; }));
  net.pause(0);
  net[1].stop(0s, net.now());
  REQUIRE(net.run_until(net.now() + 1s, [&] { return net[1].stopped(); }));
  const std::size_t shown = filled();
  REQUIRE(shown < count);
  for (int turn = 0; turn < 100; ++turn, net.run_for(2ms)) net[1].stored(net.now());
  CHECK(net[1].is_written());
  net.restart_with_data(1, options);
  CHECK(filled() == shown);
}

TEST_CASE("requests for the rest of a backlog do not distort the round-trip time") {
  sim::cluster net(1, {.latency_min = 1ms, .latency_max = 1ms});
  net.add(sim::ring(2));
  net.run_for(30s);
  net[0].update(
      net[0].open<or_set<int>>("set"),
      [](auto& all, auto& me) {
        for (int i = 0; i < 100'000; ++i) all.add(me, i);
      },
      net.now());
  net.run_for(100ms);
  CHECK(net[0].stats().partial_answers > 0);
  CHECK(net[0].versions().hash() == net[1].versions().hash());
  CHECK(net[0].peers().all().begin()->second.rtt < 3ms);
}

TEST_CASE("removals that exceed one answer are sent without the elements that stay") {
  using words = or_set<std::string>;
  network net(5);
  auto options = network::defaults(2);
  options.log_bytes = 0;
  options.wire.frame_bytes = 16'384;
  options.flush_bytes = options.chunk_bytes = 4'096;
  for (int i = 0; i < 2; ++i) net.add(options);
  const auto word = [](int i) { return std::string(20, 'x') + std::to_string(i); };
  const auto change = [&](auto how) {
    net[0].update(net[0].open<words>("set"), how, net.now());
    net.run_for(1s);
    REQUIRE(net.run_until(net.now() + 60s, [&] { return net.equal(); }));
  };
  net[1].open<words>("set");
  change([&](auto& all, auto& me) {
    for (int i = 0; i < 20'000; ++i) all.add(me, word(i));
  });
  const auto whole = net.totals().payload_out;
  change([&](auto& all, auto& me) {
    for (int i = 0; i < 20'000; i += 10) all.remove(me, word(i));
  });
  CHECK(net.totals().payload_out - whole < whole / 20);
}

namespace {

/// What two equal nodes without a log send for a change of one of them.
template <class T>
struct cost_of {
  std::uint64_t questions = 0, bytes = 0;

  cost_of(const auto& fill, const auto& change) {
    network net(6);
    auto options = network::defaults(2);
    options.log_bytes = 0;
    for (int i = 0; i < 2; ++i) net.add(options).template open<T>("x");
    const auto spread = [&](const auto& how) {
      net[0].update(net[0].open<T>("x"), how, net.now());
      net.run_for(1s);
      REQUIRE(net.run_until(net.now() + 60s, [&] { return net.equal(); }));
      constexpr auto fetch = std::size_t(gossip::kind::fetch), chunk = std::size_t(gossip::kind::chunk);
      const auto sent = net.totals();
      questions = sent.frames_out[fetch] - questions;
      bytes = sent.bytes_out[fetch] + sent.bytes_out[chunk] - bytes;
    };
    spread(fill);
    spread(change);
  }
};

}  // namespace

TEST_CASE("one difference in a large object takes four questions and 2 kB") {
  const auto fill = [](int count) {
    return [count](auto& all, auto& me) {
      for (int i = 0; i < count; ++i) all.add(me, i);
    };
  };
  const auto check = [](const auto& cost) {
    CHECK(cost.questions <= 4);
    CHECK(cost.bytes <= 2'000);
  };
  check(cost_of<or_set<int>>(fill(140'000), [](auto& all, auto& me) { all.remove(me, 7); }));
  check(cost_of<g_set<int>>(fill(20'000), [](auto& all, auto& me) { all.add(me, -1); }));
  check(cost_of<product<std::pair<g_counter, or_set<int>>>>(
      [&](auto& both, auto& me) { both.template update<1>([&](auto& all) { fill(20'000)(all, me); }); },
      [](auto& both, auto& me) { both.template update<1>([&](auto& all) { all.remove(me, 7); }); }));
}

/// The mutex of an object that the program uses at every fifth attempt of the engine.
struct often_taken : gossip::no_mutex {
  bool try_lock() { return ++attempts % 5 != 0; }
  unsigned attempts = 0;
};

TEST_CASE("a comparison ends although the program interrupts its steps again and again") {
  network net(7);
  auto options = network::defaults(2);
  options.log_bytes = 0;
  options.audit_interval = 0s;
  for (int i = 0; i < 2; ++i) net.add(options);
  const auto here = net[0].open<g_set<int>, often_taken>("x"),
             there = net[1].open<g_set<int>, often_taken>("x");
  for (const int count : {30'000, 30'001}) {  // eight steps
    const auto fill = [&](auto& all, auto& me) {
      for (int i = 0; i < count; ++i) all.add(me, i);
    };
    net[0].update(here, fill, net.now());
    net.run_for(3s);
    CHECK(there->read([](const auto& all) { return std::ssize(all); }) == count);
  }
}

}  // namespace comparison_test
