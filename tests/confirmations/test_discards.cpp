// SPDX-License-Identifier: BSL-1.0
//
// Which writes an erasure discards, and how their node reports that.
#include "tests/confirmations/members.hpp"
#include "transport/gossip/ledger/erased_names.hpp"

namespace confirmation_scenes::discards {

using Catch::Contains;

/// All have token 0 in a set, which the last node has opened.
struct writers : members {
  explicit writers(std::size_t count = 3, gossip::options with = {}) : members(count, std::move(with)) {
    write(0, confirmation_scenes::set, 0);
    REQUIRE(sync(0, count));
    read(count - 1, confirmation_scenes::set);
  }
  void erase(std::size_t i = 0) {
    run_for(10ms);
    (*this)[i].erase("set", now());
    run_for(1s);
  }
  void end(std::size_t i) {
    (*this)[i].retire(now());
    (*this)[i].stop(std::nullopt, now(), true);
    REQUIRE(run_until(now() + 1min, [&] { return (*this)[i].stopped(); }));
    crash(i);
  }
  void run_jobs_until(const std::function<bool()>& done) {
    add(options);
    for (int left = 200; left > 0 && !done(); --left) {
      restart_without_disk(size() - 1, options);
      write(size() - 1, map, 1);
      end(size() - 1);
      run_for(10s);
    }
    REQUIRE(done());
  }
};

TEST_CASE("one sync fails for a write that an erasure has discarded, also in a later process") {
  writers all(3, {.log_bytes = GENERATE(as<std::size_t>(), 0, 1 << 20),
                  .checkpoint_bytes = GENERATE(as<std::size_t>(), 0, 1 << 20)});
  all.cut({2});
  all.erase();
  all.write(2, set, 1);
  all.run_for(1s);
  if (GENERATE(false, true)) all.restart_with_data(2, all.options);
  all.heal();
  if (GENERATE(false, true)) {
    all.run_for(1min);
    all.restart_with_data(2, all.options);
  }
  CHECK_THAT(all.discarded(2), Contains("'set'"));
  CHECK(all.discarded(2).empty());
  all.run_for(1s);
  all.restart_with_data(2, all.options);
  CHECK(all.discarded(2).empty());
  CHECK(all.read(2, set).empty());
}

TEST_CASE("the next process does not report a discard again, although a copy has held the checkpoint up") {
  writers all(3, {.log_bytes = 0});
  all.cut({2});
  all.erase();
  tokens::overwrite(all[0], 2'000, 1'000, all.now());
  all.write(2, set, 1);
  all.run_for(1s);
  all.set({.bytes_per_second = 128 * 1024});
  all.heal();
  REQUIRE(all.run_until(all.now() + 1min, [&] { return all[2].objects().era("set") != 0; }));
  CHECK_THAT(all.discarded(2, 1), Contains("'set'"));
  all.run_for(100ms);
  all.restart_with_data(2, all.options);
  all.set({});
  all.run_for(1min);
  CHECK(all.discarded(2).empty());
}

TEST_CASE("leave and each waiting sync fail for a discarded write") {
  writers all;
  all.cut({2});
  all.erase();
  all.write(2, set, 1);
  const auto first = all[2].sync(2, all.now()), second = all[2].sync(2, all.now());
  all.heal();
  CHECK_FALSE(all.leave(2));
  CHECK_FALSE((first->enough || second->enough));
}

TEST_CASE("a sync that began before a discarded write does not use up its report") {
  writers all;
  all.cut({2});
  all.erase();
  all.write(2, map, 1);
  const auto earlier = all[2].sync(2, all.now());
  all.write(2, set, 1);
  all.heal();
  all.run_for(1min);
  CHECK_THAT(all.discarded(2), Contains("'set'"));
}

TEST_CASE("a write that waits for its flush is reported, too") {
  writers all(3, {.flush_delay = 10s});
  all.write(2, map, 1);
  all[2].flush(all.now());
  all.write(2, set, 1);
  all[0].erase("set", all.now());
  REQUIRE(all.sync(0, 3));
  CHECK_THAT(all.discarded(2), Contains("'set'"));
}

TEST_CASE("an update of two objects outlives an erasure of the second, or is reported") {
  writers all;
  const bool opened_later = GENERATE(false, true);
  all.cut({2});
  all.erase();
  if (opened_later) all.restart_with_data(2, all.options);
  const auto add_both = [](auto& first, auto& second, auto& me) {
    first.add(me, tokens::token{1});
    second.add(me, tokens::token{1});
  };
  all[2].update(all[2].open<tokens::set>("first"), all[2].open<tokens::set>("set"), add_both, all.now());
  all.heal();
  CHECK(all.discarded(2, 3).empty() == opened_later);
  CHECK(all.read(0, set).contains(1) == opened_later);
}

TEST_CASE("what an erasure has seen stays erased and fails no sync, whatever the clocks say") {
  writers all(3, {.log_bytes = GENERATE(as<std::size_t>(), 0, 1 << 20), .checkpoint_bytes = 0});
  all.clock_of(2).offset = GENERATE(as<std::int64_t>(), -50'000, 50'000);
  all.erase();
  all.restart(2, all.options);
  all.run_for(10s);
  all.write(2, set, 1);
  REQUIRE(all.run_until(all.now() + 10s, [&] { return all.read(0, set).contains(1); }));
  all.cut({2});
  all.erase();
  for (const std::size_t i : {0U, 1U}) all.restart_with_data(i, all.options);
  all.heal();
  CHECK(all.discarded(2, 3).empty());
  CHECK(all.read(0, set).empty());
}

TEST_CASE("jobs can write and erase after an erasure from next year") {
  writers all;
  all[0].take_over(
      gossip::object_delta{
          {"set", 0, gossip::next_era("set", 0, all[0].self().time().wall() + 365 * day)}, {}, {}},
      all.now());
  all.run_for(1s);
  all.restart_without_disk(2, all.options);
  all.write(2, set, 1);
  CHECK(all.discarded(2, 3).empty());
  CHECK(all.read(0, set) == token_set{1});
  all.restart_without_disk(2, all.options);
  all[2].erase("set", all.now());
  all.write(2, set, 2);
  CHECK(all.discarded(2, 3).empty());
  CHECK(all.read(0, set) == token_set{2});
}

TEST_CASE("two erasures at once both succeed, but a restore overrules one") {
  writers all;
  const bool restores = GENERATE(false, true);
  all.cut({2});
  all.erase(2);
  if (restores) tokens::import(all[0], all.disk_of(0).records(), all.now(), true);
  if (!restores) all.erase();
  all.heal();
  CHECK(all.discarded(2, 3).empty() == !restores);
}

TEST_CASE("a job that erases before it has caught up fails no sync of an earlier writer") {
  writers all;
  all.run_for(1s);
  all.restart_without_disk(2, all.options);
  all[2].erase("set", all.now());
  all.run_for(1s);
  CHECK(all.discarded(0).empty());
  CHECK(all.read(0, set).empty());
}

TEST_CASE("a write after the erasure of a job is reported, although an unaware peer has taken it") {
  writers all(4);
  const bool wrong_clock = GENERATE(false, true);
  all.cut({2, 3});
  all.clock_of(1).offset = wrong_clock ? 50'000 : 0;
  all.restart(1, all.options);
  all[1].erase("set", all.now());
  all.run_for(1s);
  all.write(3, set, 1);
  REQUIRE(all.sync(3, 2));
  all.run_for(15s);
  if (!wrong_clock) all.restart_with_data(3, all.options);
  all.heal();
  CHECK_THAT(all.discarded(3, 4), Contains("'set'"));
}

TEST_CASE("the last receipt of a process is no write that anybody misses") {
  writers all(3, {.reuse_writers = false});
  const auto count = [](auto& counts, auto& me) { counts.increment(me); };
  all[2].update(all[2].open<hearsay::or_counter>("set"), count, all.now());
  REQUIRE(all.sync(2, 3));
  all.cut({2});
  all.end(2);
  all.erase();
  all.heal();
  all.restart_with_data(2, all.options);
  CHECK(all.discarded(2).empty());
}

TEST_CASE("batches of others that a node sends again from its disk outlive no erasure") {
  members all(3);
  const auto write = [&](tokens::token which) {
    all.write(0, set, which);
    REQUIRE(all.sync(0, 3));
    return gossip::records::key(gossip::records::kind::batch, all[0].self().id().value, all[0].sealed());
  };
  const std::string first = write(0);
  write(1);
  all.crash(2);
  all.disk_of(2).damage(first);  // so that the second batch has no predecessor
  all[0].erase(tokens::names[set], all.now());
  all.run_for(1s);
  all.cut({2}), all.restart_with_data(2, all.options);
  REQUIRE(all.read(2, set) == token_set{1});
  const bool writes_offline = GENERATE(false, true);
  if (writes_offline) all.write(2, set, 2), all.run_for(1s), all.restart_with_data(2, all.options);
  all.heal(), all.run_for(10s);
  CHECK(all.read(0, set).empty());
  if (writes_offline) CHECK_THAT(all.discarded(2), Contains("set"));
}

TEST_CASE("the reset of a counter that outlives an erasure brings back no count that arrived after it") {
  members all(3);
  const auto change = [&](std::size_t i, int amount) {
    const auto count = [&](auto& counts, auto& me) {
      amount != 0 ? counts.increment(me, amount) : counts.reset(me);
    };
    all[i].update(all[i].open<hearsay::or_counter>("hits"), count, all.now());
  };
  change(0, 1);
  REQUIRE(all.sync(0, 3));
  all.cut({2});
  change(0, 10);
  REQUIRE(all.sync(0, 2));
  all.cut({0});
  all[0].erase("hits", all.now());
  all.clock_of(2).offset = 10;
  change(2, 0);
  all.run_for(10s);
  all.heal();
  all.run_for(1min);
  CHECK(all[0].open<hearsay::or_counter>("hits")->read([](const auto& hits) { return hits.value(); }) == 0);
}

TEST_CASE("the write of an earlier process stays erased if only the first of two erasures has seen it") {
  writers all;
  all.cut({1});
  all.clock_of(1).offset = 50'000;
  all.restart_with_data(1, all.options);
  all.cut({2});
  all.restart_with_data(2, all.options);
  all.write(2, set, 1);
  all.run_for(1s);
  const auto offline = all.disk_of(2).records();
  all.cut({1});
  REQUIRE(all.sync(2, 2));
  all.crash(2);
  all.erase(0);
  all.erase(1);
  all.heal();
  REQUIRE(all.sync(1, 2));
  all.disk_of(2).restore(offline);
  all.restart_with_data(2, all.options);
  all.run_for(1min);
  CHECK(all.read(0, set).empty());
}

TEST_CASE("a fold hides no discarded write, and invents none") {
  writers all(5, {.max_origins = 32});
  const bool seen = GENERATE(false, true);
  if (!seen) all.cut({3, 4});
  all.write(4, set, 1);
  all.run_for(1min);
  const hearsay::replica_id writer = all[4].self().id();
  if (seen) all.crash(4);
  all.run_jobs_until([&] { return all[0].versions().at(writer) == 0; });
  all.erase();
  all.heal();
  if (seen) all.restart_with_data(4, all.options);
  CHECK(all.discarded(4, 5).empty() == seen);
}

TEST_CASE("the writes of one node outlive one missed erasure after the other") {
  writers all(3, {.checkpoint_bytes = 0});
  for (tokens::token each = 1; each < 4; ++each) {
    all[2].compact_storage();
    all.run_for(10s);
    all.miss_erasure(2, set);
    all.write(2, set, each);
    all.heal();
    CHECK(all.discarded(2, 3).empty());
    CHECK(all.read(0, set) == token_set{each});
  }
}

TEST_CASE("a discarded write is reported after more processes than a checkpoint remembers") {
  writers all(3, {.checkpoint_bytes = 0});
  all.cut({2});
  all.write(2, set, 1);
  all.erase();
  for (tokens::token each = 0; each < gossip::own_writes::most_runs + 2; ++each) {
    all.restart_with_data(2, all.options);
    all.write(2, set, 10 + each);
    all.churn(2, 5);
  }
  all.heal();
  CHECK_THAT(all.discarded(2, 3), Contains("'set'"));
  CHECK(all.read(0, set).size() == gossip::own_writes::most_runs + 2);
}

TEST_CASE("many erasures take bounded memory, and the error names some of their objects") {
  constexpr std::size_t count = 20'000;
  writers all;
  all.cut({2});
  const auto add = [](auto& to, auto& me) { to.add(me, tokens::token{1}); };
  for (std::size_t i = 0; i < 2 * gossip::discards::most_names; ++i)
    all[2].update(all[2].open<tokens::set>(std::to_string(i)), add, all.now());
  for (std::size_t i = 0; i < count; ++i) all[0].erase(std::to_string(i), all.now());
  all.run_for(5s);
  CHECK(all[0].written().objects.size() <= gossip::own_writes::most_erasures + 1);
  CHECK_FALSE(gossip::erasure::decode(erasure_of(all[0].objects(), "0"), 0).seen);
  CHECK(gossip::erasure::decode(erasure_of(all[0].objects(), std::to_string(count - 1)), 0).seen);
  all.heal();
  CHECK_THAT(all.discarded(2), Contains("' and others"));
}

TEST_CASE("a sync fails if an erased write has replaced one that outlives the erasure") {
  writers all(4);
  all.cut({2, 3});
  all.erase();
  all.restart_with_data(2, all.options);
  all.write(2, set, 1);
  REQUIRE(all.sync(2, 2));
  all.write(3, set, 1);
  REQUIRE(all.sync(3, 2));
  all.crash(3);
  all.heal();
  CHECK_THAT(all.discarded(2, 3), Contains("'set'"));
}

TEST_CASE("a key that a peer has erased stays erased, however long its writer misses an erasure") {
  members all(3);
  all.miss_erasure(2, map);
  all.cut({0});
  all.crash(1), all.restart(1, all.options);
  all.run_for(1min);
  all.write(2, map, 1), all.write(2, map, 2);
  REQUIRE(all.sync(2, 2));
  const auto erase = [](tokens::map& state, hearsay::replica& me) { state.erase(me, 1); };
  all[1].update(all[1].open<tokens::map>("map", all.now()), erase, all.now());
  all.run_for(2s);
  all.crash(1);
  all.sleep_for(GENERATE(0h, 30h));
  all.run_for(3min);
  all.heal();
  all.run_for(2min);
  CHECK(all.read(0, map) == token_set{2});
  CHECK(all.read(2, map) == token_set{2});
}

TEST_CASE("a write that only the next process delivers does not pass for older than the erasure") {
  writers all(4);
  all.cut({2, 3});
  all.restart(0, all.options);
  all[0].erase("set", all.now());  // it has not caught up, so its vector proves nothing
  all.run_for(20s);
  all.pause(3);
  all.write(2, set, 1);
  REQUIRE(all.sync(2, 1));
  all.restart_with_data(2, all.options);
  all.resume(3);
  REQUIRE(all.sync(2, 2));
  all.heal();
  CHECK_THAT(all.discarded(2, 4), Contains("'set'"));
}

TEST_CASE("only one wait fails for a write that the node has adopted during that wait") {
  writers all(4);
  all.cut({2, 3});
  all.erase();
  all.write(3, set, 1);
  // Like a tab, node 3 does not learn that the other one has the write.
  REQUIRE(all.run_until(all.now() + 1min, [&] { return all.read(2, set).contains(1); }));
  const gossip::wait_start first = all[2].start_wait(all.now());
  all[2].adopt_writes_of(all[3]);
  all.heal();
  REQUIRE(all.run_until(all.now() + 1min, [&] { return all.read(2, set).empty(); }));
  CHECK_THAT(all[2].take_discarded(first), Contains("'set'"));
  CHECK(all.discarded(2).empty());
}

TEST_CASE("an erasure of an earlier version, or with nonsense in it, is judged by what peers had") {
  writers all;
  const bool seen = GENERATE(false, true);
  const hearsay::bytes told(GENERATE(as<std::size_t>(), 0, 40), std::byte{0xff});
  if (!seen) all.cut({2});
  all.write(2, set, 1);
  all.run_for(10s);
  all[0].take_over(
      gossip::object_delta{{"set", 0, gossip::next_era("set", 0, all[0].self().time().wall())}, {}, told},
      all.now());
  all.heal();
  CHECK(all.discarded(2, 3).empty() == seen);
  CHECK(all.read(2, set).empty());
}

}  // namespace confirmation_scenes::discards
