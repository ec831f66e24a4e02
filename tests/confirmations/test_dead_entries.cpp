// SPDX-License-Identifier: BSL-1.0
//
// What the waits promise while a node that was away still has a key whose tombstone is gone everywhere.
#include "tests/confirmations/members.hpp"
#include "transport/gossip/ledger/records.hpp"

namespace confirmation_scenes::dead_keys {

const token_set live{1, 2};

/// The second member is cut off, and has missed the erasure of the key 0 ten hours ago.
struct absence : members {
  static constexpr std::size_t away = 1;

  /// With `is_off`, its process has ended, too.
  explicit absence(bool is_off, std::size_t count = 2, std::size_t value_bytes = 10,
                   const std::set<std::size_t>& absent = {away})
      : members(0) {
    options.log_bytes = 0;
    options.members->forget_after = 24h;
    while (size() < count) add(options);
    run_for(5s);
    tokens::overwrite((*this)[0], 2'000, value_bytes,
                      now());  // so that a comparison takes several round trips
    write(0, map, 0);
    REQUIRE(sync(0, count));
    for (std::size_t i = 0; i < count; ++i) REQUIRE(read(i, map) == token_set{0});
    cut(absent);
    for (const std::size_t each : absent) {
      if (is_off) crash(each);
    }
    (*this)[0].update((*this)[0].open<tokens::map>("map", now()),
                      [](auto& keys, auto& me) { keys.erase(me, 0); }, now());
    for (const tokens::token each : live) run_for(1s), write(0, map, each);
    run_for(1min);
    sleep_for(10h);
    run_for(2min);
    set({.latency_min = 20ms, .latency_max = 20ms});
  }
  void restart_away(bool opens) {
    restart_with_data(away, options);
    if (opens) read(away, map);
  }
  /// Lets the node return, until it has copied the new keys.
  void copy() {
    heal();
    REQUIRE(run_until(now() + 1min, [&] { return read(away, map).contains(2); }));
    REQUIRE(read(away, map).contains(0));
  }
  /// Cuts the node off, kills it, and reads its disk.
  token_set on_disk() {
    cut({away});
    restart_away(true);
    return read(away, map);
  }
  token_set exported(std::size_t from = away) {
    gossip::export_wait wait = (*this)[from].prepare_export(now());
    REQUIRE(run_until(now() + 5min, [&] { return wait.ready(now()); }));
    CHECK(wait.flaw().empty());
    CHECK(wait.warning().empty());
    return imported(from);
  }
  token_set imported(std::size_t from) {
    members fresh(1);
    tokens::import(fresh[0], disk_of(from).records(), fresh.now());
    return fresh.read(0, map);
  }
  /// Starts a process of a shared folder. The one that makes an export has a disk.
  std::size_t add_process(std::size_t keeper, bool with_disk) {
    gossip::options own = options;
    own.seeds = {name(keeper)};
    own.mirror = true;
    const std::size_t added = size();
    add(gossip::options());
    set_behind_nat(added);
    with_disk ? restart(added, own) : restart_without_disk(added, own);
    return added;
  }
  /// Waits until the status of a node says that its machine can be switched off.
  bool is_safe_to_stop(std::size_t i) {
    (*this)[i].begin_survey(now());
    return run_until(now() + 1min, [&] {
      if ((*this)[i].awaits_survey()) return false;
      if ((*this)[i].status(now()).objects_only_here == 0) return true;
      return (*this)[i].begin_survey(now()), false;
    });
  }
  bool has_note() {
    return disk_of(away).records().contains(gossip::records::key(gossip::records::kind::dead_entries));
  }
};

TEST_CASE("a node catches up without a dead key, whenever its first process has ended") {
  const bool opens = GENERATE(true, false);
  bool has_caught_up = false;
  for (gossip::duration lifetime = 0ms; !has_caught_up; lifetime += 20ms) {
    CAPTURE(opens, lifetime / 1ms);
    REQUIRE(lifetime < 5s);
    absence all(true);
    all.heal();
    all.restart_away(opens);
    all.run_for(lifetime);
    has_caught_up = all[1].caught_up();
    all.restart_away(opens);
    REQUIRE(all.run_until(all.now() + 10s, [&] { return all[1].caught_up(); }));
    CHECK(all.read(1, map) == live);
    all.run_for(1s);
    CHECK_FALSE(all.has_note());  // or each later process would ask, too
  }
}

TEST_CASE("the only node that knows of a dead key may end once a wait says so") {
  const std::string wait = GENERATE("leave", "sync", "status");
  const std::string restarts = GENERATE("never", "before the copy", "after the copy");
  CAPTURE(wait, restarts);
  absence all(restarts != "never");
  if (restarts != "never") all.restart_away(true);
  all.copy();
  if (restarts == "after the copy") {
    all.run_for(20ms);
    REQUIRE(all.has_note());
    all.restart_away(true);
  }
  if (wait == "leave") REQUIRE(all.leave(0));
  if (wait == "sync") REQUIRE(all.sync(0, 2));
  if (wait == "status") REQUIRE(all.is_safe_to_stop(0));
  CHECK(all.on_disk() == live);
}

TEST_CASE("the machine of a judge may be switched off once a process of its shared folder says so") {
  const std::string wait = GENERATE("sync", "status");
  CAPTURE(wait);
  absence all(false, 2, 600);
  const std::size_t process = all.add_process(0, false);
  all.cut({1});
  all.run_for(10s);
  all.set(1, 0, {.latency_min = 20ms, .latency_max = 20ms, .bytes_per_second = 500'000});
  all.heal();
  all.restart_away(false);
  REQUIRE(all.run_until(all.now() + 1min, [&] { return all.has_note(); }));
  if (wait == "sync") REQUIRE((all.write(process, set, 0), all.sync(process, 2, 1min)));
  if (wait == "status") REQUIRE(all.is_safe_to_stop(process));
  CHECK(all.on_disk() == live);
}

TEST_CASE("a keeper that waits for its judge goes on confirming the writes of its own processes") {
  absence all(false);
  all.set(1, 0, {.latency_min = 500ms, .latency_max = 500ms});
  all.heal();
  const std::size_t process = all.add_process(1, false);
  all.cut(process, 0);
  REQUIRE(all.run_until(all.now() + 1min, [&] { return all.has_note(); }));
  all.write(process, set, 0);
  REQUIRE(all.sync(process, 1));
  CHECK(all.has_note());
}

TEST_CASE("an export of a shared folder that has just returned has no dead key") {
  const bool restarts = GENERATE(false, true);
  const std::uint64_t speed = GENERATE(50'000U, 400'000U);
  const gossip::duration delay = GENERATE(0s, 2s);
  CAPTURE(restarts, speed, delay / 1s);
  absence all(restarts, 2, 600);
  all.set(1, 0, {.latency_min = 20ms, .latency_max = 20ms, .bytes_per_second = speed});
  all.heal();
  restarts ? all.restart_away(false) : all[1].reconnect(all.now());
  all.run_for(delay);
  const std::size_t copy = all.add_process(1, true);
  REQUIRE(all.run_until(all.now() + 5min, [&] { return all[copy].caught_up(); }));
  CHECK(all.exported(copy) == live);
}

TEST_CASE("a keeper that has copied from the node of its own export does not take that for its judge") {
  absence all(true);
  all.heal();
  all.restart_away(true);
  all.cut(0, absence::away), all.cut(absence::away, 0);
  const std::size_t copy = all.add_process(absence::away, true);
  const auto has_new_keys = [&](std::size_t i) { return all.read(i, map).contains(2); };
  REQUIRE(all.run_until(all.now() + 1min, [&] { return has_new_keys(copy); }));
  all.cut({0});  // so that the copy keeps the dead key
  REQUIRE(all.run_until(all.now() + 1min, [&] { return has_new_keys(absence::away); }));
  all.run_for(5s);
  CHECK(all.has_note());
  all.heal();
  REQUIRE(all.run_until(all.now() + 1min, [&] { return all[absence::away].caught_up(); }));
  CHECK(all.read(absence::away, map) == live);
}

TEST_CASE("an export that is disturbed while a judge checks its node has no dead key, or says so") {
  const std::string fault = GENERATE("the judge pauses", "the keeper restarts", "the keeper ends");
  const bool is_shared = fault != "the judge pauses" || GENERATE(false, true);
  CAPTURE(fault, is_shared);
  absence all(true, 2, 600);
  all.set(1, 0, {.latency_min = 20ms, .latency_max = 20ms, .bytes_per_second = 200'000});
  all.heal();
  all.restart_away(false);
  REQUIRE(all.run_until(all.now() + 2min, [&] { return all.has_note(); }));
  all.run_for(2s);
  const std::size_t exporter = is_shared ? all.add_process(1, true) : 1;
  REQUIRE((!is_shared || all.run_until(all.now() + 5min, [&] { return all[exporter].caught_up(); })));
  gossip::export_wait wait = all[exporter].prepare_export(all.now());
  REQUIRE_FALSE(all.run_until(all.now() + 2s, [&] { return wait.ready(all.now()); }));
  if (fault == "the judge pauses") all.pause(0), all.at(all.now() + 6s, [&] { all.resume(0); });
  if (fault == "the keeper restarts") all.restart_away(false);
  if (fault == "the keeper ends") all.crash(1);
  REQUIRE(all.run_until(all.now() + 10min, [&] { return wait.ready(all.now()); }));
  CHECK((all.imported(exporter) == live || !wait.flaw().empty() || !wait.warning().empty()));
}

TEST_CASE("a judge fetches each unopened map of two returning nodes only a few times") {
  absence all(true, 3, 600, {1, 2});
  all.set({.latency_min = 20ms, .latency_max = 20ms, .bytes_per_second = 1'000'000});
  all.options.seeds = {all.name(0)};
  all.heal();
  all.restart_away(false), all.restart_with_data(2, all.options);
  REQUIRE(all.run_until(all.now() + 1min, [&] { return all[1].caught_up() && all[2].caught_up(); }));
  CHECK(all.read(1, map) == live);
  CHECK(all.read(2, map) == live);
}

TEST_CASE("a node gives up on a judge that is busy for ever") {
  absence all(false);
  all.copy();
  const hearsay::replica_id judge = all[0].self().id();
  all.cut(1, 0);
  const auto busy =
      hearsay::wire::seal(static_cast<std::uint8_t>(gossip::offer::id), hearsay::wire::cluster_tag("hearsay"),
                          judge, hearsay::wire::encode(gossip::offer{.vector = {}, .answer = true}));
  const gossip::instant begun = all.now();
  for (all.run_for(20ms); all.has_note() && all.now() < begun + 20min; all.run_for(1s))
    all[1].receive(busy, all.now());
  CHECK((all.now() - begun > 10min && all.now() - begun < 11min));
}

TEST_CASE("a node waits for a judge that compares with another one for a long time") {
  absence all(true, 3, 600, {1, 2});
  all.set(1, 0, {.latency_min = 20ms, .latency_max = 20ms, .bytes_per_second = 30'000});
  all.heal();
  all.cut(1, 2), all.cut(2, 1);  // or node 2 might copy from the node that has missed the erasure, too
  all.restart_away(false);
  REQUIRE(all.run_until(all.now() + 2min, [&] { return all.has_note(); }));
  all.run_for(2s);
  const gossip::instant begun = all.now();
  all.restart_with_data(2, all.options), all.read(2, map);
  REQUIRE(all.run_until(all.now() + 20min, [&] { return all[2].caught_up(); }));
  CHECK(all.read(2, map) == live);
  CHECK(all.now() - begun > 20s);  // more than its requests last
}

TEST_CASE("an outage does not use up the requests to a judge") {
  const bool restarts = GENERATE(false, true);
  absence all(true);
  all.restart_away(true);
  all.copy();
  all.cut({1});
  all.run_for(GENERATE(20s, 120s));
  CHECK(all.has_note());
  if (restarts) all.restart_away(true);
  all.heal();
  REQUIRE(all.run_until(all.now() + 1min, [&] { return all[1].caught_up(); }));
  CHECK(all.read(1, map) == live);
}

TEST_CASE("an export at a node that has just returned has no dead key") {
  absence all(false);
  all.copy();
  CHECK(all.exported() == live);
}

TEST_CASE("another member takes the place of a judge that is lost") {
  absence all(false, 3);
  all.crash(2);
  all.copy();
  all.crash(0);
  all.restart_with_data(2, all.options), all.read(2, map);
  all.run_for(10s);
  CHECK_FALSE(all.has_note());
  CHECK(all.read(1, map) == live);
}

TEST_CASE("a job that has not opened the map is no judge while a member with a disk answers") {
  absence all(true);
  const std::size_t job = all.size();
  all.heal(), all.add(all.options), all.restart_without_disk(job, all.options);
  REQUIRE(all.run_until(all.now() + 1min, [&] { return all[job].caught_up(); }));
  all.run_for(10s);
  all.set(job, 1, {.bytes_per_second = 20'000});
  all.cut(0, 1), all.cut(1, 0);
  all.restart_away(GENERATE(false, true));
  REQUIRE(all.run_until(all.now() + 1min, [&] { return all[1].copies_from() == all[job].self().id(); }));
  all.heal(), all[1].add_peer(members::name(0), all.now());
  REQUIRE(all.run_until(all.now() + 1min, [&] { return all[1].caught_up(); }));
  REQUIRE(all.sync(0, 3, 2min));
  CHECK(all.on_disk() == live);
}

TEST_CASE("waits go on while the judge fetches an unopened map over a slow link") {
  absence all(false, 2, 600);
  all.set({.latency_min = 20ms, .latency_max = 20ms, .bytes_per_second = 100'000});
  all.heal();
  all.restart_away(false);
  REQUIRE(all.run_until(all.now() + 2min, [&] { return all[1].stats().transfers != 0; }));
  const gossip::instant begun = all.now();
  if (GENERATE(false, true)) {
    CHECK(all.exported() == live);
  } else {
    REQUIRE(all.leave(0));
    CHECK(all.on_disk() == live);
  }
  CHECK(all.now() - begun > 10s);  // twice the patience of each
}

TEST_CASE("a node that waits in vain for its judge is a copy for all others") {
  absence all(false);
  all.copy();
  all.crash(0);
  all.add(all.options);
  all.write(2, confirmation_scenes::set, 0);
  const gossip::instant begun = all.now();
  REQUIRE(all.sync(2, 2));
  CHECK(all.now() - begun < 3s);
  CHECK(all.has_note());
}

TEST_CASE("an old offline erase reaches the members, although its node only ever visits for two seconds") {
  const std::string obstacle = GENERATE("none", "late opening", "writes", "unopened here", "unopened there");
  CAPTURE(obstacle);
  absence all(false, 3, 10, {1, 2});
  if (obstacle.starts_with("unopened")) all.write(0, confirmation_scenes::set, 0);
  all.write(0, map, 2);
  all[0].compact_storage();  // so the tombstone leaves the disk, too
  all.run_for(1min);
  all.crash(0);
  all.heal();
  // It does not open the map, so it cannot tell which entries are dead.
  all.restart_with_data(0, all.options);
  REQUIRE(all.sync(0, 3));
  all.run_for(2s);
  all.crash(0);
  if (obstacle == "unopened here")
    all.read(1, confirmation_scenes::set), all.read(2, confirmation_scenes::set);
  if (obstacle == "writes") {
    all.options.log_bytes = 1 << 20;  // or each write would cause a comparison
    for (const std::size_t each : {1u, 2u}) all.restart_with_data(each, all.options), all.read(each, map);
  }
  all.run_for(5min + GENERATE(0s, 3s, 6s));
  REQUIRE(all.read(1, map).contains(0));
  all.restart_with_data(0, all.options);
  if (obstacle == "late opening") all.run_for(1s);
  if (obstacle == "unopened there") all.read(0, confirmation_scenes::set);
  all.read(0, map);
  for (int times = 0; times < 20; ++times, all.run_for(100ms)) {
    if (obstacle == "writes") all.write(1, map, 2);
  }
  all.crash(0);
  all.run_for(11min);  // the others have no hash if an object is unopened
  CHECK((all.read(1, map) == live && all.read(2, map) == live));
}

TEST_CASE("a brief node does not fetch an old map that its peer has not opened") {
  members all(1);
  tokens::overwrite(all[0], 200, 1'000, all.now());
  all.run_for(5s);
  all[0].compact_storage();
  all.run_for(1min);
  all.restart_with_data(0, all.options), all.read(0, map);  // without a log, so the peer gets a copy
  all.add(all.options);
  REQUIRE(all.sync(0, 2));
  all.run_for(1min);
  all.crash(0);
  all.sleep_for(10h), all.run_for(1min);
  for (int visits = 0; visits < 2; ++visits) {  // the first one has to catch up
    all.restart_with_data(0, all.options), all.read(0, map);
    all.run_for(5s);
  }
  REQUIRE(all[0].stats().frames_out[static_cast<std::size_t>(gossip::kind::fetch)] != 0);
  CHECK(all[0].stats().payload_in < 20'000);
}

}  // namespace confirmation_scenes::dead_keys
