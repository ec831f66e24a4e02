// SPDX-License-Identifier: BSL-1.0
#include <map>
#include <string>

#include <hearsay/crdt.hpp>

#include "tests/catch.hpp"
#include "tests/unit/gossip/network.hpp"
#include "transport/gossip/ledger/exports.hpp"

namespace fragments_test {
using namespace test;
using gossip::event_kind;
using gossip::kind;
using hearsay::bytes;
using hearsay::g_counter;
using strings = hearsay::lww_map<int, std::string>;

/// A type of a program, which cannot be divided.
struct pages {
  static constexpr std::string_view crdt_name = "pages";
  std::map<int, std::string> all;

  void merge(const pages& other) { all.insert(other.all.begin(), other.all.end()); }
  bool operator==(const pages&) const = default;
  void serialize(auto& archive) { archive(all); }
};

// Adds 50 kB for each page, in one update.
void write_pages(network& net, std::size_t node, int first, int count) {
  pages fresh;
  for (int i = first; i < first + count; ++i)
    fresh.all[i] = std::string(50'000, static_cast<char>('a' + i % 26));
  net[node].update(
      net[node].open<pages>("book"), [&](pages& book, auto&) { return book.merge(fresh), fresh; }, net.now());
}
std::size_t pages_at(network& net, std::size_t node) {
  return net[node].open<pages>("book")->read([](const pages& book) { return book.all.size(); });
}
std::uint64_t visits_at(network& net, std::size_t node) {
  return net[node].open<g_counter>("visits")->read(value);
}
void visit(network& net, std::size_t node) {
  net[node].update(net[node].open<g_counter>("visits"), one_more, net.now());
}

gossip::options members(std::size_t nodes) {
  gossip::options options = network::defaults(nodes);
  options.members.emplace();
  return options;
}

TEST_CASE("large values cross a slow link once, and nobody is taken for dead") {
  const auto [rate, count, size] =
      GENERATE(table<std::uint64_t, int, std::size_t>({{16'000, 5, 60'000}, {250'000, 1, 4'000'000}}));
  CAPTURE(rate);
  network net(1,
              {.latency_min = 20ms, .latency_max = 20ms, .bytes_per_second = rate, .queue_bytes = 8 << 20});
  gossip::options options = members(3);
  options.wire = {.frame_bytes = 32 << 20, .string_bytes = 4 << 20, .elements = 32 << 20};
  for (int i = 0; i < 3; ++i) net.add(options).open<strings>("values");
  net.run_for(20s);
  for (int i = 0; i < count; ++i) {
    net[0].update(
        net[0].open<strings>("values"),
        [&, length = size](auto& map, auto& me) { map.put(me, i, std::string(length, 'x')); }, net.now());
    net.run_for(10ms);
  }
  const duration least = 1s * count * size / rate;
  const instant begin = net.now();
  net.run_for(3s);
  visit(net, 1);
  CHECK(net.run_until(net.now() + 2s, [&] { return visits_at(net, 0) + visits_at(net, 2) == 2; }));
  const auto arrived = [&](std::size_t node) {
    return net[node].open<strings>("values")->read([](const auto& map) { return map.size(); });
  };
  CHECK(net.run_until(begin + least * 3 / 2, [&, values = count] {
    return arrived(1) + arrived(2) == 2U * static_cast<unsigned>(values);
  }));
  CHECK(net.totals().payload_out < static_cast<std::uint64_t>(count) * size * 22 / 10);
  for (std::size_t i = 0; i < 3; ++i) CHECK_FALSE(has_event(net[i], event_kind::member_died));
}

TEST_CASE("transfers become fast again after the round trip has become much longer") {
  const auto [count, size] = GENERATE(table<int, std::size_t>({{3, 4'000'000}, {12'000, 1000}}));
  const duration delay = GENERATE(150ms, 300ms, 600ms);
  CAPTURE(count, delay / 1ms);
  network net(1, {.latency_min = 1ms, .latency_max = 1ms});
  gossip::options options = members(2);
  options.wire = {.frame_bytes = 32 << 20, .string_bytes = 4 << 20, .elements = 32 << 20};
  for (int i = 0; i < 2; ++i) net.add(options).open<strings>("values");
  for (int i = 0; i < 10; ++i) visit(net, 0), net.run_for(1s);
  net.set(0, 1, {.latency_min = delay, .latency_max = delay, .bytes_per_second = 1'000'000});
  for (int i = 0; i < count; ++i) {
    net[0].update(
        net[0].open<strings>("values"),
        [&, length = size](auto& map, auto& me) { map.put(me, i, std::string(length, 'x')); }, net.now());
    net.run_for(1ms);
  }
  CHECK(net.run_until(net.now() + 150s, [&, values = count] {
    return net[1].open<strings>("values")->read([&](const auto& map) { return std::ssize(map) == values; });
  }));
}

TEST_CASE("an export waits for eight minutes while a large update arrives") {
  const auto [count, size] = GENERATE(table<int, std::size_t>({{3, 1'000'000}, {3000, 1000}}));
  const auto [rate, in_time] = GENERATE(table<std::uint64_t, bool>({{30'000, true}, {5000, false}}));
  CAPTURE(count, rate);
  network net(1, {.bytes_per_second = rate, .queue_bytes = 8 << 20});
  net.use_disks(1ms);
  gossip::options options = network::defaults(2);
  options.wire = {.frame_bytes = 32 << 20, .string_bytes = 4 << 20, .elements = 32 << 20};
  for (int i = 0; i < 2; ++i) net.add(options).open<strings>("values");
  visit(net, 0);
  net.run_for(20s);
  const auto put_all = [values = count, length = size](auto& map, auto& me) {
    for (int i = 0; i < values; ++i) map.put(me, i, std::string(length, 'x'));
  };
  net[0].update(net[0].open<strings>("values"), put_all, net.now());
  net.run_for(5s);
  const instant begin = net.now();
  gossip::export_wait wait = net[1].prepare_export(begin);
  REQUIRE(net.run_until(begin + 490s, [&] { return wait.ready(net.now()); }));
  CHECK(wait.flaw().empty() == in_time);
  CHECK(net.now() - begin > (in_time ? 90s : 470s));
}

TEST_CASE("a type that cannot be divided reaches a new node, over a link that loses and reorders") {
  const std::size_t log_bytes = GENERATE(std::size_t{0}, std::size_t{64} << 20);
  CAPTURE(log_bytes);
  network net(2, {.latency_max = 10ms, .loss = 0.1, .duplicate = 0.05});
  net.use_disks(1ms);
  gossip::options options = network::defaults(2);
  options.log_bytes = log_bytes;
  net.add(options);
  write_pages(net, 0, 0, 60);
  net.run_for(1s);
  net.restart_with_data(0, options);
  REQUIRE(pages_at(net, 0) == 60);
  net.add(options);
  CHECK(net.run_until(net.now() + 30s, [&] { return pages_at(net, 1) == 60; }));
}

TEST_CASE("another peer continues a large batch whose sender has died") {
  network net(3, {.bytes_per_second = 500'000});
  for (int i = 0; i < 3; ++i) net.add(network::defaults(3));
  net.run_for(2s);
  net.cut({2});
  write_pages(net, 0, 0, 40);
  REQUIRE(net.run_until(net.now() + 20s, [&] { return pages_at(net, 1) == 40; }));
  net.heal();
  std::size_t sender = 0;
  net.on_frame = [&](std::size_t from, std::size_t to, const bytes& frame) {
    sender = to == 2 && frame.size() > 1000 ? from : sender;
  };
  const auto received = [&] { return net[2].stats().bytes_in[static_cast<std::size_t>(kind::fragment)]; };
  REQUIRE(net.run_until(net.now() + 60s, [&] { return received() > 1'500'000; }));
  net.crash(sender);
  CHECK(net.run_until(net.now() + 20s, [&] { return pages_at(net, 2) == 40; }));
  CHECK(received() < 2'300'000);
}

TEST_CASE("an object beyond the limit keeps no other object from a new node") {
  network net(4);
  gossip::options options = network::defaults(2);
  options.log_bytes = 0;
  options.update_bytes = 1 << 20;
  net.add(options);
  for (int i = 0; i < 30; ++i) write_pages(net, 0, i, 1), net.run_for(10ms);
  visit(net, 0);
  net.add(options).open<pages>("book");
  net.run_for(5s);
  CHECK(visits_at(net, 1) == 1);
  CHECK(has_event(net[0], event_kind::too_large, "update_bytes"));
  CHECK(has_event(net[1], event_kind::incomplete));
}

TEST_CASE("a peer that takes no fragments gets none, and gets all that fits into its frames") {
  network net(5);
  for (int i = 0; i < 2; ++i) net.add(network::defaults(2));
  const std::uint32_t cluster = hearsay::wire::cluster_tag("hearsay");
  const bytes old_hello = hearsay::wire::seal(1, cluster, net[1].self().id(),
                                              hearsay::wire::encode(gossip::hello{network::name(1), true}));
  net.after_step = [&](std::size_t node) {
    const gossip::peer& other = net[0].peers().all().at(network::name(1));
    if (node == 0 && other.takes_fragments == true) net[0].receive(old_hello, net.now());
  };
  net.on_frame = [](std::size_t, std::size_t, const bytes& frame) { REQUIRE(frame.size() <= 1 << 20); };
  net.run_for(1s);
  write_pages(net, 0, 0, 10);
  CHECK(net.run_until(net.now() + 5s, [&] { return pages_at(net, 1) == 10; }));
  write_pages(net, 0, 10, 40);
  net.run_for(10ms);
  visit(net, 0);
  CHECK(net.run_until(net.now() + 5s, [&] { return visits_at(net, 1) == 1; }));
  CHECK(has_event(net[0], event_kind::too_large, "upgrade"));
  CHECK(net[0].stats().frames_out[static_cast<std::size_t>(kind::fragment)] == 0);
}

TEST_CASE("nonsense in fragments damages no batch") {
  const auto seed = GENERATE(1U, 2U, 3U, 4U, 5U, 6U);
  CAPTURE(seed);
  network net(seed, {.bytes_per_second = 2'000'000});
  for (int i = 0; i < 3; ++i) net.add(network::defaults(3)).open<pages>("book");
  net.run_for(1s);
  net.cut({2});
  write_pages(net, 0, 0, 30);
  REQUIRE(net.run_until(net.now() + 20s, [&] { return pages_at(net, 1) == 30; }));
  net.heal();
  net.corrupt(1, 0.3);
  net.run_for(10s);
  net.corrupt(1, 0);
  CHECK(net.run_until(net.now() + 120s, [&] { return net.equal(); }));
  CHECK(pages_at(net, 2) == 30);
}

struct task_1 {
  hearsay::lww_field<int> due;
};
struct task_2 {
  hearsay::lww_field<int> due;
  hearsay::named_fields more;
};

TEST_CASE("programs with and without named fields share an object, and fall silent") {
  using old_tasks = hearsay::list<hearsay::record<task_1>>;
  using new_tasks = hearsay::list<hearsay::record<task_2>>;
  network net(6);
  net.use_disks(1ms);
  for (int i = 0; i < 2; ++i) net.add(network::defaults(2));
  const auto add = [](auto& tasks, auto& me) {
    tasks.push_back(me, [&](auto& task) { task.template update<0>(me, [&](auto& due) { due.set(me, 1); }); });
  };
  net[0].update(net[0].open<old_tasks>("tasks"), add, net.now());
  const auto fresh = net[1].open<new_tasks>("tasks");
  net[1].update(fresh, add, net.now());
  net.run_for(10min);
  CHECK(net.equal());
  CHECK(net.totals().transfers + net.totals().unequal_states == 0);

  constexpr hearsay::field<hearsay::lww_field<int>> priority{"priority"};
  net[1].update(
      fresh,
      [&](auto& tasks, auto& me) {
        tasks.update(me, 0,
                     [&](auto& task) { task.update(me, priority, [&](auto& field) { field.set(me, 2); }); });
      },
      net.now());
  net.run_for(5s);
  CHECK(has_event(net[0], event_kind::unreadable));
  net.crash(1);
  const auto upgraded = net.restart_with_data(0, network::defaults(2)).open<new_tasks>("tasks", net.now());
  net.run_for(1s);
  CHECK(upgraded->read([&](const new_tasks& tasks) { return tasks[0].get(priority).get().value_or(0); }) ==
        2);
}

}  // namespace fragments_test
