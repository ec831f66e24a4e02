// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/crdt.hpp>

#include "tests/catch.hpp"
#include "tests/unit/gossip/network.hpp"
#include "transport/gossip/ledger/loader.hpp"
#include "transport/gossip/ledger/records.hpp"

namespace storage_test {

using namespace test;
using gossip::event_kind;
using hearsay::bytes;
using hearsay::g_counter;
using hearsay::or_set;
using hearsay::replica;
using hearsay::replica_id;

namespace {

/// Nodes with disks.
struct durable_network : network {
  explicit durable_network(std::size_t nodes, duration latency = 5ms, gossip::options with = {},
                           hearsay::sim::link link = {})
      : network(11, link), options(std::move(with)) {
    use_disks(latency);
    options.seeds = defaults(nodes).seeds;
    for (std::size_t i = 0; i < nodes; ++i) add(options);
    run_for(2s);
  }
  void count(std::size_t i, std::uint64_t by = 1) {
    auto& one = (*this)[i];
    one.update(
        one.open<g_counter>("n", now()), [by](auto& all, auto& me) { return all.increment(me, by); }, now());
  }
  std::uint64_t counted(std::size_t i) { return (*this)[i].open<g_counter>("n", now())->read(value); }
  void insert(std::size_t i, std::uint64_t number) {
    auto& one = (*this)[i];
    one.update(
        one.open<or_set<std::uint64_t>>("s", now()),
        [number](auto& all, auto& me) { return all.add(me, number); }, now());
  }
  std::size_t elements(std::size_t i) {
    return (*this)[i].open<or_set<std::uint64_t>>("s", now())->read([](const auto& all) {
      return all.size();
    });
  }
  void crash_all() {
    for (std::size_t i = 0; i < size(); ++i) crash(i);
  }
  void restart_all() {
    for (std::size_t i = 0; i < size(); ++i) restart_with_data(i, options);
  }

  gossip::options options;
};

/// A storage that confirms each write at once, and remembers them all.
struct history final : gossip::storage {
  void load(const reader& take) override {
    for (const auto& [key, value] : records) take(key, value);
  }
  void write(gossip::storage_write changes) override {
    apply(changes);
    writes.push_back(std::move(changes));
  }
  std::uint64_t confirmed() const override { return writes.size(); }

  void apply(const gossip::storage_write& changes) {
    for (const auto& [first, end] : changes.erased)
      records.erase(records.lower_bound(first), records.lower_bound(end));
    for (const auto& [key, value] : changes.records) records[key] = value;
  }

  std::vector<gossip::storage_write> writes;
  std::map<std::string, hearsay::bytes> records;
};

}  // namespace

TEST_CASE("a node can be killed after any write") {
  using names = or_set<std::uint64_t>;
  const auto all_writes = std::make_shared<history>();
  std::vector<std::pair<std::size_t, std::set<std::uint64_t>>> states;  // the contents after so many writes
  gossip::options options;
  options.checkpoint_bytes = 300;
  options.chunk_bytes = 100;
  options.storage = all_writes;
  const auto contents = [](auto& object) {
    return object->read([](const names& all) { return std::set<std::uint64_t>(all.begin(), all.end()); });
  };
  {
    gossip::engine node(options, hearsay::replica(hearsay::replica_id{1}), 1, 0s);
    const auto set = node.open<names>("s");
    for (std::uint64_t i = 0; i < 200; ++i) {
      const instant now = i * 10ms;
      node.update(
          set, [i](names& all, auto& me) { return i % 3 == 2 ? all.remove(me, i - 2) : all.add(me, i); },
          now);
      node.flush(now);
      states.emplace_back(all_writes->writes.size(), contents(set));
      node.tick(now);  // continues a checkpoint
    }
  }
  const auto checkpoints =
      std::ranges::count_if(all_writes->writes, [](const auto& each) { return !each.erased.empty(); });
  CHECK(checkpoints > 5);
  const auto disk = std::make_shared<history>();
  for (std::size_t count = 0; count <= all_writes->writes.size(); ++count) {
    CAPTURE(count);
    std::set<std::uint64_t> expected;
    for (const auto& [writes, state] : states) {
      if (writes <= count) expected = state;
    }
    const auto copy = std::make_shared<history>();
    copy->records = disk->records;
    gossip::options again = options;
    again.storage = copy;
    gossip::engine node(again, hearsay::replica(hearsay::replica_id{2}), 1, 10s);
    const auto set = node.open<names>("s");
    CHECK(contents(set) == expected);
    CHECK_FALSE(has_event(node, event_kind::storage_damaged));
    if (count < all_writes->writes.size()) disk->apply(all_writes->writes[count]);
  }
}

TEST_CASE("all nodes crash at once, and nothing that was confirmed is lost") {
  durable_network net(3);
  net.count(0, 5);
  net.count(1, 6);
  net.run_for(2s);
  REQUIRE(net.counted(2) == 11);
  const auto before = net[0].self().id();
  net.crash_all();
  net.restart_all();
  CHECK(net[0].self().id() != before);
  for (const std::size_t i : {0u, 1u, 2u}) CHECK(net.counted(i) == 11);
  net.count(0, 1);
  net.run_for(10s);
  for (const std::size_t i : {0u, 1u, 2u}) CHECK(net.counted(i) == 12);
  CHECK(net.equal());
}

TEST_CASE("peers see a batch when the storage has confirmed it, and not before") {
  durable_network net(2, 300ms);
  net.count(0, 5);
  net.run_for(250ms);
  CHECK(net[0].pending());
  CHECK(net.counted(1) == 0);
  net.run_for(1s);
  CHECK(net.counted(1) == 5);
  net.disk_of(0).stuck = true;
  net.count(0, 1);
  net.count(1, 10);
  net.run_for(5s);
  CHECK(net.counted(0) == 16);  // the node works, also with a disk that hangs
  CHECK(net.counted(1) == 15);
  net.crash(0);
  net.restart_with_data(0, net.options);
  net.run_for(5s);
  CHECK(net.counted(0) == net.counted(1));
}

TEST_CASE("checkpoints keep the storage small, and contain everything", "[long]") {
  gossip::options options;
  options.chunk_bytes = 10'000;
  durable_network net(2, 1ms, options);
  for (std::uint64_t i = 0; i < 40'000; ++i) {
    net.insert(i % 2, i);
    if (i >= 30'000) {
      auto& one = net[i % 2];
      one.update(
          one.open<or_set<std::uint64_t>>("s"),
          [i](auto& all, auto& me) { return all.remove(me, i - 20'000); }, net.now());
    }
    if (i % 10 == 0) net.run_for(3ms);
  }
  net.run_for(5s);
  REQUIRE(net.elements(0) == 30'000);
  REQUIRE(net.equal());
  std::size_t size = 0;
  for (const auto& [key, value] : net.disk_of(0).records()) size += key.size() + value.size();
  CHECK(size < 2'000'000);
  net.crash_all();
  net.restart_all();
  for (const std::size_t i : {0u, 1u}) CHECK(net.elements(i) == 30'000);
  net.run_for(5s);
  CHECK(net.equal());
}

TEST_CASE("an object that the program does not open any more stays on the disk", "[long]") {
  durable_network net(1);
  net.options.set_aside_bytes = 0;
  net.count(0, 7);
  net.run_for(1s);
  for (int restart = 0; restart < 3; ++restart) {
    net.restart_with_data(0, net.options);
    for (std::uint64_t i = 0; i < 40'000; ++i) net.insert(0, i), net.run_for(100us);
    net.run_for(1s);
  }
  CHECK(net.counted(0) == 7);
}

TEST_CASE("damaged records are reported, and peers repair the objects") {
  durable_network net(2);
  net.count(0, 5);
  for (std::uint64_t i = 0; i < 10; ++i) net.insert(0, i), net.run_for(100ms);
  net.crash(1);
  const std::string last = net.disk_of(1).records().rbegin()->first;
  net.disk_of(1).damage(last);
  net.restart_with_data(1, net.options);
  CHECK(has_event(net[1], event_kind::storage_damaged, "1 records"));
  net.run_for(10s);
  CHECK(net.counted(1) == 5);
  CHECK(net.elements(1) == 10);
}

TEST_CASE("records of a later version stay, so that one can return to it") {
  durable_network net(2);
  net.count(0, 5);
  net.run_for(1s);
  const std::string key = "z new";
  net.disk_of(0).write({.erased = {}, .records = {{key, bytes{std::byte{1}}}}});
  net.run_for(1s);
  for (int i = 0; i < 3; ++i) {
    net.crash(0);
    net.restart_with_data(0, net.options);
    CHECK_FALSE(has_event(net[0], event_kind::storage_damaged));
    for (std::uint64_t k = 0; k < 100; ++k) net.insert(0, k), net.run_for(10ms);
    CHECK(net.disk_of(0).records().contains(key));
  }
  CHECK(net.counted(0) == 5);
}

TEST_CASE("a node reports that it was away for longer than keep_removals has promised") {
  gossip::options options;
  options.members.emplace();
  options.members->forget_after = 20min;
  options.members->keep_removals = 10min;
  durable_network net(2, 5ms, options);
  net.crash(1);
  net.run_for(5min);
  net.restart_with_data(1, net.options);
  CHECK_FALSE(has_event(net[1], event_kind::storage_old));
  net.crash(1);
  net.run_for(2h);
  net.restart_with_data(1, net.options);
  CHECK(has_event(net[1], event_kind::storage_old, "2 hours"));
}

TEST_CASE("a new node is killed again and again while it copies a large object over a slow link") {
  durable_network net(2, 5ms, {},
                      {.latency_min = 200ms, .latency_max = 200ms, .bytes_per_second = 128 * 1024});
  net.crash(1);
  for (std::uint64_t i = 0; i < 100'000; ++i) {
    net.insert(0, i * i * i);
    if (i % 1000 == 0) net.run_for(10ms);
  }
  for (int kill = 0; kill < 5; ++kill) {
    net.restart_with_data(1, net.options);
    net.run_for(1s);
    net.insert(0, 5);
    net.insert(1, 6 + static_cast<std::uint64_t>(kill));
    net.run_for(500ms);
    net.crash(1);
  }
  net.restart_with_data(1, net.options);
  CHECK(net.elements(1) < 100'000);
  CHECK(net.run_until(net.now() + 30s, [&] { return net.equal(); }));
  const std::size_t all = net.elements(0);
  net.run_for(5s);
  net.crash_all();
  net.restart_all();
  CHECK(net.elements(0) == all);
  CHECK(net.elements(1) == all);
}

TEST_CASE("a node remembers after a restart which origins it has folded") {
  gossip::options options;
  options.checkpoint_bytes = GENERATE(0U, 1'000'000U);
  options.storage = std::make_shared<history>();
  gossip::counters stats;
  gossip::event_list events;
  const bytes body = gossip::encode_batch({}, {replica_id{7}, 1});
  const gossip::folds::list folded{{replica_id{7}, 1}};
  {
    gossip::identity first(replica(replica_id{1}));
    gossip::ledger before(options, first, stats, events);
    REQUIRE(before.batches.add(replica_id{7}, 1, body, {}, 0s) == gossip::batch_intake::outcome::added);
    before.folds.add(folded, true, 0s);
    before.durability.checkpoint(false, 0s);
  }
  gossip::identity second(replica(replica_id{2}));
  gossip::ledger after(options, second, stats, events);
  load(after, 0s);
  CHECK(std::ranges::equal(after.versions.entries(), std::array{gossip::fold_name(folded)}));
  CHECK(after.batches.add(replica_id{7}, 1, body, {}, 0s) == gossip::batch_intake::outcome::known);
}

// Each restart leaves a former process behind. Checkpoints keep only its entry as a writer.
TEST_CASE("disks grow by a few bytes for each restart", "[long][longest]") {
  gossip::options options;
  options.members.emplace();
  options.members->forget_after = 20min;
  options.members->keep_removals = 10min;
  options.checkpoint_bytes = 20'000;
  durable_network net(5, 5ms, options);
  // The batches come and go with the checkpoints, and would hide the growth of all other records.
  const auto disk_size = [&](bool batches) {
    std::size_t size = 0;
    for (std::size_t i = 0; i < net.size(); ++i) {
      for (const auto& [key, value] : net.disk_of(i).records()) {
        if (key.starts_with(static_cast<char>(gossip::records::kind::batch)) == batches) size += key.size() + value.size();
      }
    }
    return size;
  };
  // A checkpoint between a restart and the opening of the set has saved its deltas, which are as large as
  // batches.
  const auto compact_size = [&] {
    for (std::size_t i = 0; i < net.size(); ++i) net[i].compact_storage();
    net.run_for(1s);
    return disk_size(false);
  };
  std::size_t early = 0;
  for (std::uint64_t restart = 0; restart < 300; ++restart) {
    const std::size_t who = restart % net.size();
    net.crash(who);
    net.run_for(30s);
    net.restart_with_data(who, net.options);
    for (std::uint64_t i = 0; i < 20; ++i) {
      net.insert(i % net.size(), i);
      net.run_for(6s);
    }
    if (restart == 100) early = compact_size();
  }
  net.run_for(1min);
  CHECK(net.run_until(net.now() + 1min, [&] { return net.equal(); }));  // each node folds at its own time
  CHECK(disk_size(true) < net.size() * 2 * options.checkpoint_bytes);
  CHECK(compact_size() < early + 200 * net.size() * 32);
  CHECK(net[0].versions().entries().size() < 50);
}

}  // namespace storage_test
