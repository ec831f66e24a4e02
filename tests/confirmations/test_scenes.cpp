// SPDX-License-Identifier: BSL-1.0
//
// Cases that the storms do not reach, because they need days, wrong clocks or certain links.
#include <hearsay/gossip/inquiry.hpp>
#include <hearsay/gossip/message.hpp>

#include "tests/confirmations/members.hpp"

namespace confirmation_scenes {

TEST_CASE("a leaf that reaches one server gets a majority") {
  members all(5);
  all.add(all.options);
  all.set_behind_nat(5);
  for (std::size_t i = 1; i < 5; ++i) all.cut(5, i);
  all.write(5, set, 1);
  REQUIRE(all.sync(5, gossip::copy_count::majority));
  std::size_t copies = 0;
  for (std::size_t i = 0; i < 5; ++i) copies += all.read(i, set).size();
  CHECK(copies >= 3);
}

TEST_CASE("a majority includes the members that only a holder knows") {
  members all(1);
  all.add(all.options);
  all.set_behind_nat(1, GENERATE(false, true));
  all.miss_growth();
  all.write(1, set, 1);
  CHECK_FALSE(all.sync(1, gossip::copy_count::majority));
  all.heal();
  all.run_for(1min);
  CHECK(all.sync(1, gossip::copy_count::majority));
}

TEST_CASE("a majority shrinks although a holder has counted members that have left since") {
  members all(6);
  all.add(all.options);
  all.set_behind_nat(6);
  all.run_for(1min);
  all.write(0, set, 1);
  REQUIRE(all.sync(0, 7));
  for (const std::size_t i : {3U, 4U, 5U}) REQUIRE(all.leave(i));
  all.cut(0, 2), all.cut(2, 0);  // so this member cannot correct its count
  CHECK(all.sync(0, gossip::copy_count::majority));
}

TEST_CASE("a late version vector keeps what a new mirror has confirmed") {
  members all(1);
  const hearsay::replica_id keeper = all[0].self().id();
  all.write(0, set, 1);
  REQUIRE(all.sync(0, 1));
  all.cut({1});
  all.options.mirror = true;
  all.add(all.options);
  gossip::engine& mirror = all.restart_without_disk(1, all.options);
  const auto deliver = [&]<class Body>(const Body& body) {
    namespace wire = hearsay::wire;
    const auto kind = static_cast<std::uint8_t>(Body::id);
    mirror.receive(wire::seal(kind, wire::cluster_tag("hearsay"), keeper, wire::encode(body)), all.now());
  };

  // The inquiry about the write overtakes the vector from before the keeper's first batch.
  deliver(gossip::hello{sim::cluster::name(0), true});
  deliver(gossip::inquiry{
      .number = 1, .asker = keeper, .holder = mirror.self().id(), .batches = {{keeper, all[0].sealed()}}});
  REQUIRE(mirror.stats().frames_out[static_cast<std::size_t>(gossip::kind::confirmation)] == 1);
  deliver(gossip::full_vector{static_cast<std::uint8_t>(gossip::wish::request), {}, {}});
  all.heal();
  REQUIRE(all.run_until(all.now() + 10s, [&] { return mirror.caught_up(); }));
  CHECK(all.read(1, set) == token_set{1});
}

TEST_CASE("sync covers the writes of earlier processes that the members have forgotten") {
  members all(2);
  all.cut({1});
  for (tokens::token each = 0; each < 3; ++each, all.run_for(30min)) {
    all.write(1, set, each);
    REQUIRE(all.sync(1, 1));
    all.restart_with_data(1, all.options);
  }
  all.heal();
  all.restart_with_data(1, all.options);
  REQUIRE(all.sync(1, 2));
  all.crash(1);
  all.restart_with_data(0, all.options);
  CHECK(all.read(0, set) == token_set{0, 1, 2});
}

TEST_CASE("a node that has caught up stays so when origins are folded") {
  members all(3);
  all.restart(1, all.options);
  all.run_for(90min);
  for (std::size_t i = 0; i < 3; ++i) CHECK(all[i].caught_up());
}

TEST_CASE("a store compacts an object through one writer after the other") {
  members all(2, {.log_bytes = 10'000, .set_aside_bytes = 30'000});
  token_set all_tokens;
  for (tokens::token each = 0; each < 30; ++each) {
    all.restart(1, all.options);
    all.write(1, map, *all_tokens.insert(each).first);
    all.churn(1, 40);
    REQUIRE(all.sync(1, 2));
    CHECK(all[0].objects().set_aside_bytes() <= 30'000);
    all.crash(1);
    all.run_for(2min);
    if (each % 7 == 0) all.restart_with_data(0, all.options);
  }
  CHECK(all.read(0, map) == all_tokens);
}

TEST_CASE("a store compacts the batches of a forgotten origin although its request to merge them was lost") {
  const auto seed = GENERATE(range<std::uint64_t>(1, 9));
  CAPTURE(seed);
  members all(2, {.set_aside_bytes = 30'000}, seed);
  all.cut({0});
  all.churn(1, 18);
  all.restart_with_data(1, all.options);  // no node has the map open
  all.heal();
  all.run_for(90min);
  REQUIRE(all[0].objects().set_aside_bytes() > 20'000);
  all.set({.loss = 0.4});
  all.read(1, map);
  all.run_for(5min);
  all.set({});
  all.run_for(5min);
  CHECK(all[0].objects().set_aside_bytes() < 15'000);
}

TEST_CASE("the snapshot of an unopened map brings back no entry whose tombstone has expired") {
  members all(2, {.log_bytes = 0, .checkpoint_bytes = 0});
  all.write(1, map, 1);
  REQUIRE(all.sync(1, 2));
  all.crash(1);
  all[0].update(
      all[0].open<tokens::map>("map", all.now()), [](auto& left, auto& me) { left.erase(me, 1); }, all.now());
  all.run_for(9h);
  all.churn(0, 10);  // a checkpoint saves the map without the tombstone
  for (const std::size_t i : {0U, 1U}) all.restart_with_data(i, all.options);
  all.write(1, map, 2);
  REQUIRE(all.sync(1, 2));
  CHECK(all.read(0, map) == token_set{2});
}

TEST_CASE("a store at its limit keeps what it has confirmed, and restarts give it no more room") {
  members all(2, {.set_aside_bytes = 30'000});
  all.write(1, map, 1);
  REQUIRE(all.sync(1, 2));
  for (int start = 0; start < 4; ++start) {
    tokens::overwrite(all[1], 40, 1'000, all.now());
    CHECK_FALSE(all.sync(1, 2));
    CHECK_THAT(all[0].health(all.now()).at(0).text, Catch::Contains("set_aside_bytes"));
    all.restart_with_data(0, all.options);
    CHECK(all[0].objects().set_aside_bytes() <= 30'000);
  }
  all.restart(1, all.options);
  all.run_for(10s);
  CHECK(all.read(1, map) == token_set{1});
}

TEST_CASE("what a store has refused stays unconfirmed when its origin is folded, until the store has room") {
  members all(2, {.set_aside_bytes = 30'000});
  tokens::overwrite(all[1], 40, 1'000, all.now());
  all.write(1, map, 1);
  REQUIRE_FALSE(all.sync(1, 2));
  all.restart_with_data(1, all.options);
  all.read(1, map);
  all.run_for(30min);
  CHECK_FALSE(all.sync(1, 2));
  all.options.set_aside_bytes = 300'000;
  all.restart_with_data(0, all.options);
  REQUIRE(all.sync(1, 2));
  CHECK(all[0].health(all.now()).empty());
  all.crash(1);
  all.restart_with_data(0, all.options);
  CHECK(all.read(0, map) == token_set{1});
}

TEST_CASE("an import outlives an erasure that the disk of its node has missed") {
  members all(2);
  all.write(0, set, 1);
  REQUIRE(all.sync(0, 2));
  const auto backup = all.disk_of(0).records();
  all.crash(1);
  all[0].erase("set", all.now());
  all.run_for(1min);
  all.restart_with_data(1, all.options);
  if (GENERATE(false, true)) all.read(1, set);
  tokens::import(all[1], backup, all.now());
  REQUIRE(all.sync(1, 2));
  CHECK(all.read(0, set) == token_set{1});
}

TEST_CASE("offline processes keep their writes if they have started after the erasure") {
  members all(2, {.checkpoint_bytes = GENERATE(as<std::size_t>(), 0, 1 << 20)});
  const std::size_t object = GENERATE(as<std::size_t>(), 0, 1, 2);
  all.write(0, object, 0);
  REQUIRE(all.sync(0, 2));
  all.cut({1});
  for (tokens::token each = 1; each < 5; ++each, all.run_for(30min)) {
    all.restart_with_data(1, all.options);
    all.write(1, object, each);
    REQUIRE(all.sync(1, 1));
    if (object != map) all.churn(1, 10);
    if (each == 2) all[0].erase(tokens::names.at(object), all.now());
  }
  all.heal();
  all.restart_with_data(1, all.options);
  if (GENERATE(false, true)) all.read(1, object);
  CHECK_THAT(all.discarded(1), Catch::Contains(tokens::names.at(object)));  // the first two
  REQUIRE(all.sync(1, 2));
  CHECK(all.read(0, object) == token_set{3, 4});
  all.restart_with_data(1, all.options);
  CHECK(all.read(1, object) == token_set{3, 4});
}

TEST_CASE("what an offline process has removed stays removed when its writes outlive an erasure") {
  members all(2);
  all.miss_erasure(1, set);
  for (tokens::token each = 1; each < 4; ++each) all.write(1, set, each);
  for (tokens::token each = 1; each < 3; ++each) {
    REQUIRE(all.sync(1, 1));
    all.restart_with_data(1, all.options);
    all[1].update(
        all[1].open<tokens::set>("set", all.now()), [&](auto& left, auto& me) { left.remove(me, each); },
        all.now());
  }
  all.heal();
  REQUIRE(all.sync(1, 2));
  CHECK(all.read(0, set) == token_set{3});
}

TEST_CASE("offline writes survive a crash at any moment after the node has learned of the erasure") {
  members all(2);
  all.miss_erasure(1, set);
  for (tokens::token each = 1; each < 3; ++each) {
    all.restart_with_data(1, all.options);
    all[1].update(
        all[1].open<tokens::set, sim::mutex>("set", all.now()),
        [&](auto& left, auto& me) { left.add(me, each); }, all.now());
    REQUIRE(all.sync(1, 1));
  }
  sim::hold busy;
  if (GENERATE(false, true))
    all[1].open<tokens::set, sim::mutex>("set", all.now())->read([&](const auto&) { busy.mark(); });
  busy.begin();
  all.heal();
  REQUIRE(all.run_until(all.now() + 1min, [&] { return all[1].objects().era("set") != 0; }));
  all.run_for(GENERATE(as<gossip::duration>(), 0us, 300us, 600us, 1ms, 100ms));
  busy.end();
  all.restart_with_data(1, all.options);
  REQUIRE(all.sync(1, 2));
  CHECK(all.read(0, set) == token_set{1, 2});
}

TEST_CASE("the batches of many peers do not push the spared ones out of the log") {
  gossip::batch_log log(1'000);
  log.spare({1});
  for (std::uint64_t origin = 1; origin < 50; ++origin) log.append({origin}, 1, hearsay::bytes(100));
  CHECK(log.floor({1}) == 0);
  for (std::uint64_t sequence = 2; sequence < 50; ++sequence) log.append({1}, sequence, hearsay::bytes(100));
  CHECK(log.size_bytes() <= 1'000);
  CHECK(log.floor({49}) == 0);
}

TEST_CASE("a node reports offline writes that were too many to outlive an erasure") {
  members all(2, {.log_bytes = 20'000, .checkpoint_bytes = 1'000});
  all.miss_erasure(1, map);
  for (int left = 50; left > 0; --left) {
    all.churn(1, 5);
    all.restart_with_data(1, all.options);
  }
  CHECK(std::ranges::count_if(all.disk_of(1).records(),
                              [](const auto& each) { return each.first[0] == 'd'; }) < 5);
  all.heal();
  all.run_for(10s);
  CHECK(std::ranges::count(all[1].take_events(), gossip::event_kind::updates_lost, &gossip::event::kind) ==
        1);
}

TEST_CASE("a write from the future waits across a restart, and delays no confirmation") {
  members all(2, {.log_bytes = GENERATE(as<std::size_t>(), 0, 1 << 20),
                  .checkpoint_bytes = GENERATE(as<std::size_t>(), 0, 1 << 20)});
  all.read(1, map);
  all.clock_of(0).offset = day;
  all.run_for(2min);
  all.write(0, map, 1);
  all.run_for(1s);
  all.clock_of(0).offset = 0;
  all.run_for(3min);
  all.restart_with_data(1, all.options);
  CHECK(all.read(1, map).empty());
  all.write(0, set, 1);
  CHECK(all.sync(0, 2));
  for (int start = 0; start < 3; ++start, all.run_for(5s)) all.restart_with_data(0, all.options);
  CHECK(all.read(0, map) == token_set{1});
}

TEST_CASE("only a long lock is a problem") {
  members all(2);
  sim::hold busy;
  all[1].open<tokens::set, sim::mutex>("set", all.now())->read([&](const auto&) { busy.mark(); });
  busy.begin();
  all.write(0, set, 1);
  all.run_for(1s);
  CHECK(all[1].health(all.now()).empty());
  all.run_for(2s);
  CHECK(all[1].health(all.now()).size() == 1);
  busy.end();
}

TEST_CASE("an update of an erased object and a bounded counter has new dots, and the rights of the node") {
  members all(1);
  const auto orders = all[0].open<tokens::set>("set", all.now());
  const auto stock = all[0].open<hearsay::bounded_counter>("stock", all.now());
  all[0].update(
      orders, stock,
      [](auto& open, auto& left, auto& me) { open.add(me, tokens::token{1}), left.increment(me, 5); },
      all.now());
  all.run_for(1s);
  const auto backup = all.disk_of(0).records();
  all[0].erase("set", all.now());
  all[0].update(
      orders, stock,
      [](auto& open, auto& left, auto& me) {
        open.add(me, tokens::token{2}), left.decrement(me, left.rights(me.id()));
      },
      all.now());
  tokens::import(all[0], backup, all.now());
  CHECK(all.read(0, set) == token_set{1, 2});
  CHECK(stock->read([](const auto& left) { return left.value(); }) == 0);
}

TEST_CASE("an import adds the sums of a bounded counter to those from after its erasure") {
  members all(1);
  const auto stock = all[0].open<hearsay::bounded_counter>("stock", all.now());
  const hearsay::replica_id self = all[0].self().id(), other{7};
  const auto trade = [&](int scale) {
    all[0].update(
        stock,
        [&](auto& left, auto& me) {
          left.increment(me, 7 * scale);
          left.decrement(me, scale);
          left.transfer(me, other, 2 * scale);
        },
        all.now());
    all.run_for(1s);
  };
  trade(10);
  const auto backup = all.disk_of(0).records();
  all[0].erase("stock", all.now());
  trade(1);
  tokens::import(all[0], backup, all.now());
  stock->read([&](const auto& left) {
    CHECK(left.value() == 66);
    CHECK(left.rights(self) == 44);
    CHECK(left.rights(other) == 22);
    CHECK(left.holders() == std::set{self, other});
  });
}

TEST_CASE("an inquiry about more objects than fit into a frame finds the erased one") {
  gossip::options options{.flush_bytes = 500, .chunk_bytes = 500};
  options.wire.frame_bytes = 2'000;
  members all(1, options);
  all[0].erase("set", all.now());
  all.run_for(1s);
  all.options.mode = gossip::mode::push;
  all.add(all.options);
  for (int i = 0; i < 200; ++i)
    all[1].update(
        all[1].open<hearsay::g_counter>(std::to_string(i), all.now()),
        [](auto& count, auto& me) { count.increment(me); }, all.now());
  all.write(1, set, 1);
  REQUIRE(all.sync(1, 2));
  CHECK(all.read(0, set) == token_set{1});
}

}  // namespace confirmation_scenes
