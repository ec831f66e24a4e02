// SPDX-License-Identifier: BSL-1.0
//
// A restore is one update, and an import keeps the era of its backup.
#include "tests/confirmations/members.hpp"

namespace confirmation_scenes::restores {

constexpr std::size_t keys = 300;

/// All have a map of 300 KB, and a backup of it. A later write has added token 1.
struct with_backup : members {
  explicit with_backup(gossip::options with = {}, std::uint64_t seed = 1)
      : members(4, std::move(with), seed) {
    tokens::overwrite((*this)[0], keys, 1'000, now());
    REQUIRE(sync(0, 4));
    backup = disk_of(0).records();
    write(0, map, 1);
    REQUIRE(sync(0, 4));
    for (std::size_t i = 0; i < size(); ++i) read(i, map);
    cluster::set({.bytes_per_second = 128 * 1024});
  }
  void restore() { tokens::import((*this)[0], backup, now(), true); }
  std::size_t keys_at(std::size_t i) {
    return (*this)[i].open<tokens::map>("map", now())->read([](const auto& all) { return all.size(); });
  }
  bool stays_whole(std::size_t i, gossip::duration time) {
    return !run_until(now() + time, [&] { return keys_at(i) < keys; });
  }

  std::map<std::string, hearsay::bytes> backup;
};

TEST_CASE("no node shows the erasure of a restore without its content, whatever its size") {
  gossip::options limits;
  limits.log_bytes = GENERATE(as<std::size_t>(), 0, 1 << 20);
  with_backup all(limits);
  if (GENERATE(false, true)) {
    all.options.update_bytes = all.options.set_aside_bytes = 50'000;
    all.run_for(10s);
    for (std::size_t i = 0; i < 4; ++i) {
      all.restart_with_data(i, all.options);
      all.read(i, map);
    }
    all.run_for(10s);
  }
  const auto held = GENERATE(false, true) ? all[2].open<tokens::map>("map") : nullptr;
  all.restore();
  all.write(2, map, 2);
  const auto asks_for_eras = all[2].sync(4, all.now());
  CHECK(all.stays_whole(2, 1min));
  CHECK(all.read(2, map).empty());
  CHECK_FALSE(asks_for_eras->discarded.empty());
}

TEST_CASE("a reader that has kept the object locked during a restore finds its content afterwards") {
  with_backup all;
  const auto held = all[2].open<tokens::map>("map");
  auto locked = held->try_turn();
  all.restore();
  all.run_for(20s);
  locked.reset();
  CHECK(all.keys_at(2) == keys);
}

TEST_CASE("a write that overtakes a restore erases nothing, and arrives with it") {
  gossip::options limits;
  // The order of the origins decides which batch is loaded first.
  with_backup all(limits, GENERATE(range<std::uint64_t>(1, 7)));
  if (GENERATE(false, true)) {  // so that the write finds no room to wait
    all.options.set_aside_bytes = 100;
    all.restart_with_data(2, all.options);
    all.read(2, map);
  }
  all.cut({2, 3});
  all.restore();
  REQUIRE(all.sync(0, 2));
  all.write(1, map, 2);
  all.heal();
  REQUIRE(
      all.run_until(all.now() + 20s, [&] { return all[2].objects().gaps().awaits_erasure().has_value(); }));
  all.cut({2, 3});
  all.run_for(1s);
  all.restart_with_data(2, all.options);
  CHECK(all.stays_whole(2, 30s));
  all.heal();
  CHECK(all.stays_whole(2, 2min));
  CHECK(all.read(2, map) == token_set{2});
  CHECK(all[2].objects().incomplete().empty());
}

TEST_CASE("a node keeps the old object while the program of its peer keeps the restored one locked") {
  with_backup all({.log_bytes = 0});
  all.cut({0});
  all.restore();
  all.run_for(1s);
  const auto held = all[0].open<tokens::map>("map");
  auto locked = held->try_turn();
  all.heal();
  CHECK(all.stays_whole(1, 30s));
  locked.reset();
  CHECK(all.stays_whole(1, 5min));
  CHECK(all.read(1, map).empty());
}

TEST_CASE("a job does not spread the erasure of a restore that only one node has") {
  with_backup all;
  all.cut({0, 3});
  all.crash(3);
  all.restore();
  all.run_for(2min);
  all.restart(3, all.options);
  all.write(3, map, 2);
  const auto asks_for_eras = all[3].sync(2, all.now());
  REQUIRE(all.run_until(all.now() + 1min, [&] { return all[3].objects().era("map") != 0; }));
  all.crash(0);
  all.heal();
  CHECK(all.stays_whole(1, 3min));
  CHECK(all.read(1, map) == token_set{2});
}

TEST_CASE("a job that writes once and ends delivers its write after a restore") {
  with_backup all({.log_bytes = GENERATE(as<std::size_t>(), 10'000, 1 << 20)});
  const bool long_ago = GENERATE(false, true);
  all.restore();
  all.run_for(long_ago ? 5min : 20s);
  all.restart_without_disk(3, all.options);
  all.write(3, map, 2);
  all[3].stop(std::nullopt, all.now());
  REQUIRE(all.run_until(all.now() + 1min, [&] { return all[3].stopped(); }));
  if (long_ago) CHECK(all[3].stats().payload_in < keys * 1'000);
  all.crash(3);
  all.run_for(30s);
  CHECK(all.read(0, map) == token_set{2});
}

TEST_CASE("a restore that a node has copied from a dying peer reaches the nodes that make no audits") {
  with_backup all({.log_bytes = 0});
  all.run_for(10s);
  all.restart_with_data(2, all.options);  // it opens nothing
  all.crash(3);
  // Without a log, its announcement only arrives with a copy of all its objects.
  REQUIRE(all.run_until(all.now() + 1min, [&] { return all[1].versions().at(all[2].self().id()) != 0; }));
  all.run_for(10s);
  all.cut({0, 1});
  all.restore();
  const auto fill = [](auto& to, auto& me) { to.put(me, tokens::token{0}, std::string(60'000, 'x')); };
  for (int i = 0; i < 10; ++i)
    all[0].update(all[0].open<tokens::map>("z" + std::to_string(i)), fill, all.now());
  REQUIRE(all.run_until(all.now() + 1min, [&] { return all[1].objects().era("map") != 0; }));
  all.crash(0);
  all.run_for(1min);
  const std::size_t origins = all[1].versions().entries().size();
  all.heal();
  all.run_for(2min);
  CHECK(all[2].versions().entries().size() == origins + 1);
  CHECK(all.keys_at(2) == keys);
}

TEST_CASE("a node that copies from a peer which waits for an erasure still gets the writes that wait there") {
  with_backup all({.log_bytes = 100'000});
  all.cut({2});
  all.restore();
  REQUIRE(all.sync(0, 3));
  all.run_for(10s);
  all.crash(3);
  all.write(1, map, 2);
  all.heal();
  REQUIRE(
      all.run_until(all.now() + 1min, [&] { return all[2].objects().gaps().awaits_erasure().has_value(); }));
  all.cut({2, 3});
  all[2].compact_storage();
  all.run_for(1min);
  // After the checkpoint, node 2 has the batch in no log.
  for (const std::size_t i : {2U, 3U}) all.restart_with_data(i, all.options);
  all.run_for(1min);
  CHECK_FALSE(all[3].objects().incomplete().empty());
  all.heal();
  all.run_for(3min);
  CHECK(all.read(3, map) == token_set{2});
}

TEST_CASE("a backup whose entries no node would show yet is not restored") {
  with_backup all;
  members ahead(1);
  ahead.clock_of(0).offset = day;
  ahead.restart(0, ahead.options);
  ahead.write(0, map, 2);
  ahead.run_for(1s);
  all.backup = ahead.disk_of(0).records();
  CHECK_THROWS_WITH(all.restore(), Catch::Contains("ahead of this node's clock"));
  CHECK(all.read(0, map) == token_set{1});
}

TEST_CASE("a backup is restored although a write from the future was waiting in it") {
  with_backup all({.checkpoint_bytes = GENERATE(as<std::size_t>(), 0, 1 << 20)});
  all.clock_of(3).offset = day;
  all.run_for(2min);
  all.write(3, map, 2);
  all.run_for(5s);
  all.crash(3);
  all.backup = all.disk_of(0).records();
  all.write(0, map, 3);
  all.restore();
  all.run_for(1min);
  for (std::size_t i = 0; i < 3; ++i) CHECK(all.read(i, map) == token_set{1});
  for (std::size_t i = 0; i < 3; ++i) all.clock_of(i).offset = day;
  all.run_for(5min);
  for (std::size_t i = 0; i < 3; ++i) CHECK(all.read(i, map) == token_set{1, 2});
}

/// Nodes 0 and 1 are a new cluster. In the old one, token 0 was erased before the backup. Node 2 is left of
/// it.
struct recovery : members {
  recovery(bool has_content, bool misses_erasure) : members(3) {
    write(0, confirmation_scenes::set, 0);
    REQUIRE(sync(0, 3));
    read(2, confirmation_scenes::set);
    if (misses_erasure) cut({2});
    (*this)[0].erase("set", now());
    if (has_content) write(0, confirmation_scenes::set, 1);
    run_for(5s);
    backup = disk_of(0).records();
    cut({2});
    for (const std::size_t i : {0U, 1U}) restart(i, options);
    run_for(10s);
  }
  std::vector<std::string> import() { return tokens::import((*this)[0], backup, now()); }

  std::map<std::string, hearsay::bytes> backup;
};

TEST_CASE("an old machine neither erases the writes of a recovered cluster, nor brings erased ones back") {
  const bool has_content = GENERATE(false, true);
  recovery all(has_content, GENERATE(false, true));
  CHECK(all.import().empty());
  all.write(1, set, 2);  // before it has heard of the import
  CHECK(all.discarded(1, 2).empty());
  all.run_for(5s);
  for (const std::size_t i : {0U, 1U}) all.restart_with_data(i, all.options);
  if (GENERATE(false, true)) all.restart_with_data(2, all.options);
  all.heal();
  all.run_for(2min);
  CHECK(all.read(2, set) == (has_content ? token_set{1, 2} : token_set{2}));
}

TEST_CASE("an old machine does not bring back an object that was dropped before a restored backup") {
  recovery all(/*has_content=*/false, /*misses_erasure=*/true);
  CHECK(tokens::import(all[0], all.backup, all.now(), /*restores=*/true).empty());
  all.heal();
  all.run_for(2min);
  for (std::size_t i = 0; i < all.size(); ++i) CHECK(all.read(i, set).empty());
}

TEST_CASE("an old machine does not undo a restore with a drop that is older than the backup") {
  members all(3);
  all.crash(0), all.crash(1);
  all.clock_of(2).offset = 240'000;
  all.restart_with_data(2, all.options);
  all.write(2, set, 0), all[2].erase("set", all.now()), all.run_for(1s);
  all.clock_of(2).offset = 0;
  all.restart_with_data(2, all.options);
  all.write(2, set, 1), all.run_for(1s);
  const auto backup = all.disk_of(2).records();
  all.cut({2});
  if (GENERATE(false, true)) {  // a lone node takes the era over from the backup
    gossip::options alone = all.options;
    alone.seeds.clear();
    all.restart(2, alone), all.run_for(1s);
    REQUIRE(tokens::import(all[2], backup, all.now()).empty());
  } else {
    all.restart_with_data(2, all.options);
  }
  for (const std::size_t i : {0U, 1U}) all.restart(i, all.options);
  all.run_for(10s);
  tokens::import(all[0], backup, all.now(), /*restores=*/true);
  all.write(0, set, 2);
  REQUIRE(all.sync(0, 2));
  all.heal(), all[0].add_peer(members::name(2), all.now());
  all.run_for(1min);
  for (std::size_t i = 0; i < all.size(); ++i) CHECK(all.read(i, set) == token_set{1, 2});
}

TEST_CASE("an import destroys no write of a process that has ended, although its node had not seen it") {
  recovery all(true, false);
  all.crash(2);
  all.cut({1});
  all.write(1, set, 2);
  all.run_for(100ms);
  all.restart_with_data(1, all.options);
  CHECK(all.import().empty());
  all.heal();
  all.run_for(1min);
  CHECK(all.read(0, set) == token_set{1, 2});
}

TEST_CASE("an import only merges, and warns, if the cluster may have content under the name") {
  recovery all(true, false);
  const std::string cause = GENERATE("has content", "not caught up", "is dead", "does not answer");
  if (cause == "has content") all.write(1, set, 2);
  if (cause != "has content") all.crash(1);
  if (cause == "not caught up") all.restart(0, all.options);
  all[0].begin_survey(all.now());
  all.run_for(cause == "is dead" ? 1min : 200ms);
  CHECK_THAT(all.import().at(0), Catch::Contains(cause));
  CHECK(all[0].objects().era("set") == 0);
  CHECK(all.read(0, set).contains(1));
}

TEST_CASE("an import and a write outlive a late erasure, without an entry that a peer has removed") {
  members source(1), all(3);
  for (const tokens::token each : {1U, 2U}) source.write(0, set, each);
  source.run_for(1s);
  all.cut({0});
  all[0].erase("set", all.now());
  all.run_for(2s);
  all.restart_with_data(2, all.options);
  all.run_for(3s);
  all.read(2, set);
  tokens::import(all[2], source.disk_of(0).records(), all.now());
  all.write(2, set, 9);
  REQUIRE(all.sync(2, 2));
  const auto remove = [](tokens::set& state, hearsay::replica& me) { return state.remove(me, 1); };
  all[1].update(all[1].open<tokens::set>("set", all.now()), remove, all.now());
  all.run_for(2s);
  all.crash(1);
  all.heal();
  all.run_for(1min);
  CHECK(all.read(0, set) == token_set{2, 9});
}

}  // namespace confirmation_scenes::restores
