// SPDX-License-Identifier: BSL-1.0
// An update arrives as a whole. tests/sim/test_oracle.cpp searches for further cases.
#include <hearsay/crdt.hpp>

#include "tests/catch.hpp"
#include "tests/unit/gossip/network.hpp"

namespace whole_test {

using namespace test;
using hearsay::g_counter;
using hearsay::sim::hold;
using table = hearsay::or_map<int, hearsay::lww_field<std::string>>;
using words = hearsay::or_set<std::string>;
using gossip::event_kind;

namespace {

constexpr int keys = 300;

/// Nodes with small batches on slow links, so that an update of all keys takes many frames.
struct tables : network {
  explicit tables(std::size_t nodes, const std::function<void(gossip::options&)>& change = {})
      : network(1, {.bytes_per_second = 100'000}), options(defaults(nodes)) {
    options.flush_bytes = 1'000;
    options.chunk_bytes = 2'000;
    if (change) change(options);
    use_disks(1ms);
    for (std::size_t i = 0; i < nodes; ++i) add(options).open<table>("rows");
  }
  auto rows(std::size_t i) { return (*this)[i].open<table>("rows"); }
  void write(std::size_t i, char letter) {
    const auto all_keys = [&](table& all, auto& me) {
      for (int key = 0; key < keys; ++key)
        all.update(me, key, [&](auto& one) { one.set(me, std::string(200, letter)); });
    };
    (*this)[i].update(rows(i), all_keys, now());
  }
  /// The first letters of all values, each once, and the number of keys.
  std::string shown(std::size_t i) {
    return rows(i)->read([](const table& all) {
      std::set<char> letters;
      for (const auto& [key, one] : all) letters.insert(one.get()->front());
      return std::string(letters.begin(), letters.end()) + std::to_string(all.size());
    });
  }
  /// Runs until node i has received about a third of an update.
  void run_to_middle(std::size_t i) {
    const std::uint64_t before = (*this)[i].stats().payload_in;
    REQUIRE(run_until(now() + 10s, [&] { return (*this)[i].stats().payload_in > before + 15'000; }));
  }
  bool settle() {
    return run_until(now() + 2min, [&] { return equal(); });
  }

  gossip::options options;
};

auto word(const char* which) {
  return [which](words& set, auto& me) { set.add(me, which); };
}

template <class Object>
std::string text_of(const Object& object) {
  return object->read([](const auto& state) { return fmt::format("{}", state); });
}

}  // namespace

TEST_CASE("a writer that dies in the middle of a train leaves the old values") {
  tables net(2);
  net.write(0, 'a');
  REQUIRE(net.settle());
  std::size_t calls = 0;
  net.rows(1)->on_erase([&](const auto&) { ++calls; });
  net.rows(1)->on_change([&](const auto&) { ++calls; });
  const auto before = net[1].versions();
  net.write(0, 'b');
  net.run_to_middle(1);
  net.crash(0);
  net.run_for(2min);
  CHECK(net.shown(1) == "a300");
  CHECK(calls == 0);
  CHECK(net[1].versions() == before);
  net.restart_with_data(0, net.options).open<table>("rows");
  REQUIRE(net.settle());
  CHECK(net.shown(1) == "b300");
  CHECK(calls == 1);
}

TEST_CASE("another peer sends the rest of a train, and nothing is sent twice") {
  tables net(3);
  net.run_for(5s);
  net.cut({2});
  net.write(0, 'a');
  net.run_for(5s);
  net.cut({1});
  net.run_to_middle(2);
  net.crash(0);
  net.heal();
  REQUIRE(net.settle());
  CHECK(net.shown(2) == "a300");
  CHECK(net[2].stats().payload_in < net[1].stats().payload_in * 3 / 2);
}

TEST_CASE("the removals of a train come last, for nodes that merge each batch at once") {
  tables net(1);
  net.write(0, 'a');
  net.run_for(1s);
  table old_node = net.rows(0)->read([](const table& all) { return all; });
  const hearsay::replica_id id = net[0].self().id();
  const std::uint64_t first = net[0].sealed() + 1;
  net.write(0, 'b');
  net.run_for(1s);
  REQUIRE(net[0].sealed() > first + 10);
  for (std::uint64_t sequence = first; sequence <= net[0].sealed(); ++sequence) {
    const auto contents = gossip::decode_batch(*net[0].log().find(id, sequence), {id, sequence}, {});
    CHECK(contents.train == (sequence == first ? 1 : sequence == net[0].sealed() ? 2 : 3));
    for (const auto& each : contents.deltas) old_node.merge(hearsay::wire::decode<table>(each.delta));
    CHECK(old_node.size() == keys);
  }
}

TEST_CASE("if a peer of version 0.2 has merged half a train, a node merges it too in the end") {
  tables net(2);
  const hearsay::replica_id writer = net[0].self().id();
  net.write(0, 'a');
  net.run_to_middle(1);
  net.crash(0);
  const auto send = [&](const auto& body) {
    net[1].receive(
        hearsay::wire::seal(static_cast<std::uint8_t>(body.id), hearsay::wire::cluster_tag("hearsay"),
                            hearsay::replica_id{7}, hearsay::wire::encode(body)),
        net.now());
  };
  send(gossip::hello{"old"});
  send(gossip::full_vector{3, {{writer, 5}}});
  net.run_for(20s);
  CHECK(net.shown(1) == "0");
  net.run_for(20s);
  CHECK(net[1].versions().at(writer) >= 5);
  CHECK(has_event(net[1], event_kind::partial_copy, "a peer has merged"));
}

TEST_CASE("trains of several writers arrive although there is room for only one") {
  tables net(4, [](auto& options) { options.set_aside_bytes = 10'000; });
  for (std::size_t i = 0; i < 3; ++i) net.write(i, static_cast<char>('a' + i));
  REQUIRE(net.settle());
  CHECK(net.shown(3).ends_with("300"));
  CHECK_FALSE(has_event(net[3], event_kind::partial_copy));
}

TEST_CASE("an update above update_bytes is reported, and arrives in pieces") {
  tables net(2, [](auto& options) { options.update_bytes = 20'000; });
  net.write(0, 'a');
  REQUIRE(net.settle());
  CHECK(has_event(net[0], event_kind::update_split, "update_bytes"));
  net.write(0, 'b');
  const auto all_keys_stay = [&] {
    REQUIRE(net.shown(1).ends_with("300"));
    return net.equal();
  };
  REQUIRE(net.run_until(net.now() + 1min, all_keys_stay));
  CHECK(net.shown(1) == "b300");
}

TEST_CASE("a writer encodes a large delta itself, and asks for a flush") {
  hearsay::replica me;
  gossip::replicated<words> set("set");
  const auto add = [&](char letter) {
    return set.update(
        me, [&](words& all, auto& by) { all.add(by, std::string(400'000, letter)); }, [] {});
  };
  CHECK_FALSE(add('a'));
  CHECK_FALSE(add('b'));
  CHECK(add('c'));
  CHECK(set.try_flush().take().deltas.size() == 1);
  for (int i = 0; i < 60; ++i) add('a');                 // and nobody flushes
  CHECK(set.try_flush().take().deltas.size() == 8 + 1);  // the flush encodes the rest
}

TEST_CASE("a damaged record drops its whole train") {
  tables net(1);
  net.write(0, 'a');
  net.write(0, 'a');
  net.run_for(1s);
  net.write(0, 'b');
  net.run_for(1s);
  net.crash(0);
  net.disk_of(0).damage(std::prev(net.disk_of(0).records().lower_bound("5"), 2)->first);
  net.restart_with_data(0, net.options);
  CHECK(net.shown(0) == "a300");
}

TEST_CASE("a node that copies an object shows nothing of it until it has all") {
  tables net(2, [](auto& options) { options.log_bytes = 0; });
  net.crash(1);
  net.write(0, 'a');
  net.run_for(1s);
  net.restart(1, net.options).open<table>("rows");
  net.run_to_middle(1);
  CHECK(net[1].transferring());
  CHECK(net.shown(1) == "0");
  REQUIRE(net.settle());
  CHECK(net.shown(1) == "a300");
}

TEST_CASE("a copy that exceeds the room for it is merged in parts, and reported") {
  tables net(2, [](auto& options) {
    options.log_bytes = 0, options.set_aside_bytes = options.update_bytes = 10'000;
  });
  net.write(0, 'a');
  REQUIRE(net.settle());
  CHECK(has_event(net[1], event_kind::partial_copy, "set_aside_bytes"));
}

TEST_CASE("a slow update of one object does not delay the copy of another one") {
  network net(2);
  auto options = network::defaults(2);
  options.log_bytes = 0;
  const auto slow = net.add(options).open<words, hearsay::sim::mutex>("a slow one");
  const auto other = net[0].open<words>("other");
  net[0].update(other, word("fig"), net.now());
  net.run_for(1s);
  hold busy;
  net[0].update(
      slow, [&](words& set, auto& me) { set.add(me, "slow"), busy.mark(); }, net.now());
  busy.begin();
  const auto copy = net.add(options).open<words>("other");
  const auto slow_copy = net[1].open<words>("a slow one");
  net.run_for(2s);
  CHECK(text_of(copy) == "{fig}");
  net[0].update(other, word("pear"), net.now());
  net.run_for(30s);
  CHECK(text_of(copy) == "{fig, pear}");
  CHECK_FALSE(net[1].caught_up());
  busy.end();
  CHECK(
      net.run_until(net.now() + 2min, [&] { return text_of(slow_copy) == "{slow}" && net[1].caught_up(); }));
}

TEST_CASE("an erasure during a read takes effect before the next update") {
  network net(3);
  const auto room = net.add(network::defaults(1)).open<words, hearsay::sim::mutex>("room");
  net[0].update(room, word("old"), net.now());
  net.run_for(1s);
  room->read([&](const words& set) {
    net[0].erase("room", net.now());
    CHECK(text_of(room) == "{old}");
    CHECK(set.size() == 1);
  });
  net[0].update(room, word("new"), net.now());
  net.run_for(1s);
  CHECK(text_of(room) == "{new}");
}

TEST_CASE("own updates outlive an earlier erasure that arrives during a read") {
  network net(4);
  for (int i = 0; i < 2; ++i) net.add(network::defaults(2));
  net.cut({1});
  const auto there = net[0].open<words>("room");
  net[0].update(there, word("old"), net.now());
  net[0].erase("room", net.now());
  net.run_for(1s);
  const auto here = net[1].open<words, hearsay::sim::mutex>("room");
  net[1].update(here, word("mine"), net.now());
  net.run_for(1s);
  hold busy;
  here->read([&](const words&) { busy.mark(); });
  busy.begin();
  net.heal();
  REQUIRE(net.run_until(net.now() + 1min, [&] { return net[1].objects().era("room") != 0; }));
  busy.end();
  net[1].update(here, word("later"), net.now());
  net.run_for(5s);
  CHECK(text_of(here) == "{later, mine}");
  CHECK(text_of(there) == "{later, mine}");
}

TEST_CASE("a removal from before an erasure does not hit a new element") {
  network net(4);
  net.use_disks(1ms);
  for (int i = 0; i < 2; ++i) net.add(network::defaults(2));
  const auto there = net[0].open<words>("room");
  net[0].update(there, word("old"), net.now());
  net.run_for(1s);
  net.cut({1});
  net[0].erase("room", net.now());
  net[0].update(there, word("new"), net.now());  // with the dot of "old"
  net.run_for(1s);
  const auto here = net.restart_with_data(1, network::defaults(2)).open<words>("room");
  net[1].update(
      here, [](words& set, auto& me) { set.remove(me, "old"), set.add(me, "mine"); }, net.now());
  net.run_for(1s);
  net.heal();
  net.run_for(1min);
  CHECK(text_of(there) == "{mine, new}");
}

TEST_CASE("an update of two objects is flushed for both or neither") {
  network net(5);
  const auto a = net.add(network::defaults(1)).open<words, hearsay::sim::mutex>("a");
  const auto b = net[0].open<g_counter, hearsay::sim::mutex>("b");
  net[0].update(
      b, a, [](g_counter& count, words& set, auto& me) { count.increment(me), set.add(me, "fig"); },
      net.now());
  hold busy;
  net[0].update(
      b, [&](g_counter& count, auto& me) { count.increment(me), busy.mark(); }, net.now());
  busy.begin();
  net.run_for(1s);
  CHECK(net[0].sealed() == 0);
  busy.end();
  net.run_for(1s);
  const hearsay::replica_id id = net[0].self().id();
  REQUIRE(net[0].sealed() == 1);
  CHECK(gossip::decode_batch(*net[0].log().find(id, 1), {id, 1}, {}).deltas.size() == 2);
}

}  // namespace whole_test
