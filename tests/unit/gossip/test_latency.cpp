// SPDX-License-Identifier: BSL-1.0
//
// The frames and the waits between an update and its confirmation.
#include <memory>
#include <string>
#include <vector>

#include <hearsay/crdt.hpp>

#include "tests/catch.hpp"
#include "tests/unit/gossip/network.hpp"
#include "transport/gossip/delivery/inquiries.hpp"

namespace latency_test {

using namespace test;
using gossip::kind;
using hearsay::g_counter;

constexpr duration trip = 200us;

hearsay::sim::link lan() {
  hearsay::sim::link made;
  made.latency_min = made.latency_max = trip;
  return made;
}

struct members : network {
  explicit members(std::size_t count, duration disk = {}) : network(1, lan()) {
    if (disk != duration{}) use_disks(disk);
    auto options = defaults(count);
    options.members.emplace();
    while (size() < count) add(options);
    for (std::size_t i = 0; i < count; ++i) write(i), run_for(2s);
  }
  void write(std::size_t i) { (*this)[i].update((*this)[i].open<g_counter>("n"), one_more, now()); }
  std::uint64_t count(std::size_t i) { return (*this)[i].open<g_counter>("n")->read(value); }
  std::uint64_t frames(kind which) const { return totals().frames_out[static_cast<std::size_t>(which)]; }
  bool sync(std::size_t i, std::size_t copies, duration within) {
    return run_until(now() + within, [count = (*this)[i].sync(copies, now())] { return count->enough; });
  }
};

// The node 0 is the keeper of three processes.
struct folder : members {
  folder() : members(1, 1ms) {
    for (auto options = defaults(1); size() < 4;) {
      options.members.emplace();
      options.mirror = true;
      add(options);
      set_behind_nat(size() - 1);
      restart_without_disk(size() - 1, options);
    }
    run_for(2s);
    for (std::size_t i = 1; i < size(); ++i) write(i), run_for(2s);
  }
  bool all_count(std::uint64_t wanted, duration within) {
    return run_until(now() + within,
                     [&] { return count(1) == wanted && count(2) == wanted && count(3) == wanted; });
  }
};

TEST_CASE("a keeper passes a small update on in one frame for each process") {
  folder all;
  const std::uint64_t exchanges = all.frames(kind::exchange);
  all.write(1);
  CHECK(all.all_count(5, 2 * trip));
  CHECK(all.frames(kind::exchange) - exchanges == 2);
}

TEST_CASE("a keeper repairs the loss of that frame") {
  folder all;
  all.cut(0, 3);
  all.write(1);
  all.run_for(4ms);
  all.heal();
  CHECK(all.all_count(5, 80ms));
}

TEST_CASE("a new process does not wait for the batches that have died with their writer") {
  folder all;
  all.add(all[1].options());
  all.set_behind_nat(4);
  all.restart_without_disk(4, all[1].options());
  const hearsay::replica_id writer = all[1].self().id();
  const gossip::inquiry asked{1, writer, all[4].self().id(), {{writer, 99}}};
  const hearsay::bytes frame =
      hearsay::wire::seal(static_cast<std::uint8_t>(kind::inquiry), hearsay::wire::cluster_tag("hearsay"),
                          writer, hearsay::wire::encode(asked));
  for (const auto end = all.now() + 2s; !all[4].has_joined() && all.now() < end; all.run_for(trip / 2))
    all[0].receive(frame, all.now());
  CHECK(all[4].has_joined());
  CHECK(all.count(4) == 4);
}

TEST_CASE("a process that makes a large update misses no small one of another") {
  folder all;
  for (std::uint64_t turn = 0; turn < 30; ++turn, all.run_for(700ms)) {
    CAPTURE(turn);
    const auto add = [&](auto& set, auto& me) {
      return set.add(me, std::to_string(turn) + std::string(5000, 'x'));
    };
    all[1].update(all[1].open<hearsay::g_set<std::string>>("large"), add, all.now());
    all.run_for(turn * 100us);
    all.write(2);
    REQUIRE(all.all_count(5 + turn, 15ms));
  }
}

TEST_CASE("between two nodes, each of 250 updates a second takes one frame and one trip") {
  members both(2);
  const std::size_t writers = GENERATE(1U, 2U);
  const auto with_batches = [&] { return both.frames(kind::exchange) + both.frames(kind::update); };
  const std::uint64_t before = with_batches(), digests = both.frames(kind::digest);
  for (std::size_t i = 0; i < 200; ++i, both.run_for(4ms - 2 * trip)) {
    both.write(i % writers);
    both.run_for(2 * trip);
    REQUIRE(both.count(0) == both.count(1));
  }
  CHECK(with_batches() - before <= 205);
  CHECK(both.frames(kind::digest) - digests <= 6);
}

TEST_CASE("the last of regular updates is repaired when the next one is overdue") {
  members both(2);
  const duration pause = GENERATE(4ms, 20ms, 70ms);
  const std::uint64_t digests = both.frames(kind::digest);
  for (int i = 0; i < 10; ++i, both.run_for(pause)) both.write(0);
  CHECK(both.frames(kind::digest) - digests <= 3);
  both.cut(0, 1);
  both.write(0);
  both.run_for(1ms);
  both.heal();
  both.run_for(std::clamp<duration>(2 * pause, 10ms, 80ms));
  CHECK(both.count(1) == 13);
}

TEST_CASE("a lost update of some kilobytes is sent again once it would have arrived on a slow link") {
  using words = hearsay::g_set<std::string>;
  members both(2);
  const std::size_t size = GENERATE(1000U, 3500U);
  const auto there = both[1].open<words>("words");
  both.cut(0, 1);
  const auto add = [&](words& set, auto& me) { return set.add(me, std::string(size, 'x')); };
  both[0].update(both[0].open<words>("words"), add, both.now());
  both.run_for(1ms);
  both.heal();
  both.run_for(size * 16us + 5ms);
  CHECK(there->read([](const words& set) { return set.size(); }) == 1);
}

TEST_CASE("an update whose only frame was lost arrives with the next one, or soon after") {
  members both(2);
  both.cut(0, 1);
  both.write(0);
  both.run_for(5ms);
  both.heal();
  const bool more = GENERATE(true, false);
  if (more) both.write(0);
  both.run_for(more ? 4 * trip : 11ms);
  CHECK(both.count(1) == (more ? 4 : 3));
}

TEST_CASE("sync takes one frame, one round trip, and one write on each of the two disks") {
  constexpr duration disk = 10ms;
  members all(GENERATE(2U, 3U), disk);
  all.write(0);
  REQUIRE(all.sync(0, 2, 1s));
  for (int i = 0; i < 20; ++i) {
    CAPTURE(all.size(), i);
    const std::uint64_t before = all.frames(kind::inquiry);
    all.write(0);
    REQUIRE(all.sync(0, 2, 3 * disk + 2 * trip));
    CHECK(all.frames(kind::inquiry) - before <=
          2 * (all.size() - 2));  // between two, it is part of the update
  }
}

TEST_CASE("a peer that has not said that it takes updates gets exchanges and inquiries") {
  members both(2, 1ms);
  both.write(0);
  REQUIRE(both.sync(0, 2, 1s));  // a member that was new at its last answer is asked twice
  both[0].receive(
      hearsay::wire::seal(static_cast<std::uint8_t>(kind::hello), hearsay::wire::cluster_tag("hearsay"),
                          both[1].self().id(),
                          hearsay::wire::encode(gossip::hello{
                              .endpoint = "n1",
                              .answer = true,
                              .abilities = gossip::hello::of_engine & ~gossip::hello::takes_updates})),
      both.now());
  const std::uint64_t updates = both.frames(kind::update), inquiries = both.frames(kind::inquiry);
  both.write(0);
  REQUIRE(both.sync(0, 2, 4ms));
  CHECK(both.frames(kind::update) == updates);
  CHECK(both.frames(kind::inquiry) == inquiries + 1);
}

TEST_CASE("a member whose disk hangs answers repeated inquiries, and confirms nothing") {
  members both(2, 1ms);
  both.disk_of(1).stuck = true;
  both.write(0);
  const std::uint64_t before = both.frames(kind::confirmation);
  CHECK_FALSE(both.sync(0, 2, 1s));
  CHECK(both.frames(kind::confirmation) - before > 10);
}

TEST_CASE("a node with many objects audits them rarely, until they change") {
  members both(2);
  std::vector<std::shared_ptr<gossip::object>> held;
  while (held.size() < 8000) held.push_back(both[0].open<g_counter>(std::to_string(held.size())));
  both.run_for(1min);
  std::size_t audits = 0;
  both.on_frame = [&](std::size_t from, std::size_t, const hearsay::bytes& data) {
    const auto frame = hearsay::wire::open(data, hearsay::wire::cluster_tag("hearsay")).first;
    if (from == 0 && static_cast<kind>(frame.kind) == kind::digest)
      audits += hearsay::wire::decode<gossip::digest>(frame.body).states ? 1U : 0U;
  };
  REQUIRE(both.run_until(both.now() + 45s, [&] { return audits == 1; }));
  both.run_for(39s);
  CHECK(audits == 1);
  REQUIRE(both.run_until(both.now() + 5s, [&] { return audits == 2; }));
  both.write(0);
  both.run_for(13s);
  CHECK(audits == 3);
}

TEST_CASE("only so many inquiries wait for the disk") {
  members both(2, 1ms);
  both.disk_of(1).stuck = true;
  both.write(0);
  both.run_for(20ms);
  const hearsay::replica_id hub = both[0].self().id();
  const std::uint64_t before = both.frames(kind::confirmation);
  for (std::uint64_t asker = 1; asker <= gossip::inquiries::most_unanswered + 3; ++asker) {
    const gossip::inquiry asked{1, {asker}, both[1].self().id(), {{hub, both[0].sealed()}}};
    both[1].receive(
        hearsay::wire::seal(static_cast<std::uint8_t>(kind::inquiry), hearsay::wire::cluster_tag("hearsay"),
                            hub, hearsay::wire::encode(asked)),
        both.now());
  }
  CHECK(both.frames(kind::confirmation) - before == 3);
}

}  // namespace latency_test
