// SPDX-License-Identifier: BSL-1.0
//
// What a node claims to have while it copies a peer, and afterwards.
#include <hearsay/crdt/lww_map.hpp>

#include "tests/confirmations/members.hpp"
#include "transport/gossip/ledger/ledger.hpp"

namespace confirmation_scenes::copy_gaps {

using entries = std::vector<gossip::version_vector::entry>;

/// A ledger with five batches of a writer.
struct copier {
  copier() { all.origins.skip_to(writer, 5, {}); }
  void lack(hearsay::dot batch) { all.gaps.add(key, batch, gossip::gap_cause::no_room, {}); }

  const hearsay::replica_id writer{2};
  const gossip::version_vector::entry fold{{3}, gossip::version_vector::fold_sequence};
  const gossip::object_key key{"set", 1};
  gossip::options options;
  gossip::identity self{hearsay::replica({1}, hearsay::clock([] { return day; }))};
  gossip::counters stats;
  gossip::event_list events;
  gossip::ledger all{options, self, stats, events};
};

TEST_CASE_METHOD(copier, "an abandoned copy leaves no gap beyond the version vector") {
  all.origins.look_ahead(entries{{writer, 8}});
  all.origins.merged_ahead({writer, 9});
  lack({writer, 4});
  lack({writer, 9});
  all.copied.abandon();
  CHECK(all.gaps.of(key).batches.max(writer) == 4);
}

TEST_CASE_METHOD(copier, "an object that has all of a fold lacks no batch that the fold covers") {
  lack({writer, 4});
  all.origins.skip_to(fold.origin, fold.sequence, {});
  const bool whole = GENERATE(false, true);
  if (!whole) lack({fold.origin, 1});
  all.folds.cover(entries{{writer, 5}}, {});
  CHECK(all.gaps.all().empty() == whole);
}

TEST_CASE_METHOD(copier, "a node names a postponed fold in place of its entries, and does not claim it") {
  all.origins.promise(fold.origin, entries{{writer, 5}});
  CHECK(all.origins.offered() == entries{{fold.origin, 1}});
}

/// Node 1 has written much, and no log has it.
struct much_written : members {
  explicit much_written(std::size_t count) : members(count, {.chunk_bytes = 256, .log_bytes = 0}) {
    using numbers = hearsay::or_set<int>;
    write(1, confirmation_scenes::set, 1);
    const auto fill = [](numbers& its, hearsay::replica& me) {
      for (int each = 0; each < 5000; ++each) its.add(me, each);
    };
    (*this)[1].update((*this)[1].open<numbers>("very large", now()), fill, now());
    run_for(1min);
    options.log_bytes = gossip::options().log_bytes;  // a new node then has no reason to compare objects
  }
  void await_first_object(std::size_t i) {
    REQUIRE(run_until(now() + 1min, [&] { return !read(i, confirmation_scenes::set).empty(); }));
  }
};

/// Node 0 has a new disk, and has begun to copy over a slow link.
struct half_copied : much_written {
  half_copied() : much_written(2) {
    set(1, 0, {.latency_min = 1400ms, .latency_max = 1400ms});  // node 0 learns to wait long for an answer
    restart(0, options);
    await_first_object(0);
  }
};

TEST_CASE("a node hands over what it has copied from a source that has just died") {
  half_copied all;
  all.set(1, 0, {});
  all.restart(1, all.options);
  all.run_for(GENERATE(0ms, 1500ms, 2100ms, 8000ms));
  REQUIRE(all.leave(0));
  CHECK(all.read(1, set) == token_set{1});
}

TEST_CASE("a job does not wait for the dead source of its copy if another member has everything") {
  much_written all(3);
  constexpr std::size_t job = 3;
  all.add(gossip::options());
  std::array<std::size_t, job + 1> sent{};
  all.on_frame = [&](std::size_t from, std::size_t to, const hearsay::bytes& frame) {
    sent.at(from) += to == job ? frame.size() : 0;
  };
  for (std::size_t i = 0; i < job; ++i) all.set(i, job, {.latency_min = 200ms, .latency_max = 200ms});
  all.restart_without_disk(job, all.options);
  all.await_first_object(job);
  all.run_for(3s);
  REQUIRE(all[job].transferring());
  all.write(job, map, 2);
  all.crash(static_cast<std::size_t>(std::ranges::max_element(sent) - sent.begin()));
  all.run_for(1500ms);
  const gossip::instant called = all.now();
  CHECK(all.leave(job));
  CHECK(all.now() - called < 2s);
}

TEST_CASE("a request for the status announces what a node has copied from a source that has died") {
  half_copied all;
  all.crash(1);
  all.run_for(5min);
  const std::size_t origins = all[0].versions().entries().size();
  all[0].begin_survey(all.now());
  CHECK(all[0].versions().entries().size() == origins + 1);  // which each peer then lacks
}

TEST_CASE("the data of an interrupted copy reach a node without open objects, also after a restart") {
  using numbers = hearsay::or_set<int>;
  members all(3, {.chunk_bytes = 256, .log_bytes = 0});
  all.options.members.reset();  // their batches would give node 2 a reason to compare
  for (std::size_t i = 0; i < all.size(); ++i) all.restart_with_data(i, all.options);
  all.write(0, map, 1);  // with an unopened object, node 2 takes part in no audit
  all.run_for(1min);
  all.cut({1});
  all.write(1, set, 1);
  const auto fill = [](numbers& its, hearsay::replica& me) {
    for (int each = 0; each < 5000; ++each) its.add(me, each);
  };
  all[1].update(all[1].open<numbers>("very large", all.now()), fill, all.now());
  all.run_for(1min);
  all.heal();
  all.cut({2});
  REQUIRE(all.run_until(all.now() + 1min, [&] { return !all.read(0, set).empty(); }));
  REQUIRE(all[0].versions() == all[2].versions());
  all.crash(1);
  all.run_for(1min);
  all.restart_with_data(0, all.options);
  REQUIRE(all.read(0, set) == token_set{1});
  all.heal();
  all.run_for(1min);
  all.crash(0);
  CHECK(all.read(2, set) == token_set{1});
}

// A node sends the maps back that it has not opened, so each pass changes the objects of both.
TEST_CASE("two members that copy large maps from each other both finish") {
  using texts = hearsay::lww_map<int, std::string>;
  const bool both_write = GENERATE(false, true);
  members all(0, {.log_bytes = 0}, GENERATE(1U, 2U, 3U));
  all.options.members->forget_after = 24h;
  while (all.size() < 3) all.add(all.options);
  all.run_for(5s);
  const auto put = [&](std::size_t i, const std::string& name, int key) {
    all[i].update(
        all[i].open<texts>(name, all.now()),
        [&](texts& each, auto& me) { each.put(me, key, std::string(1'000, '.')); }, all.now());
  };
  for (std::size_t i = 0; i < all.size(); ++i) all[i].open<texts>("prices", all.now());
  put(0, "prices", 1);
  REQUIRE(all.sync(0, 3));
  all.cut({1});
  for (const char* const name : {"a", "z0", "z1", "z2", "z3", "z4", "z5"}) {
    for (int key = 0; key < 300; ++key, all.run_for(5ms)) {
      put(0, name, key);
      if (both_write) put(1, name + std::string("y"), key);
    }
  }
  all.run_for(3min);
  put(2, "prices", 1);
  REQUIRE(all.sync(2, 2));
  all.crash(2), all.churn(0, 100), all.heal(), all.run_for(10s);
  CHECK(all[0].versions() == all[1].versions());
  CHECK(all[1].stats().payload_in < 25'000'000);
}

// Each member has opened only its own maps, so it keeps the others as the parts in which they have arrived.
TEST_CASE("members that were all apart copy from each other over slow links, and finish", "[long]") {
  using texts = hearsay::lww_map<int, std::string>;
  constexpr std::size_t count = 5, maps = 4 * count;
  constexpr int keys = 200;
  members all(count, {.log_bytes = 100'000}, GENERATE(1U, 2U));
  const auto link_all = [&](const sim::link& how) {
    for (std::size_t i = 0; i < count * count; ++i) all.set(i / count, i % count, how);
  };
  const auto open = [&](std::size_t i, std::size_t which) {
    return all[i].open<texts>(std::to_string(which), all.now());
  };
  link_all({.loss = 1});
  for (int key = 0; key < keys; ++key, all.run_for(5ms)) {
    const auto put = [&](texts& each, auto& me) { each.put(me, key, std::string(1'000, '.')); };
    for (std::size_t i = 0; i < maps; ++i) all[i % count].update(open(i % count, i), put, all.now());
  }
  all.run_for(3min);
  link_all({.bytes_per_second = 128 << 10});
  const auto agree = [&] {
    for (std::size_t i = 1; i < count; ++i) {
      if (all[i].versions() != all[0].versions()) return false;
    }
    return true;
  };
  REQUIRE(all.run_until(all.now() + 15min, agree));
  CHECK(all[0].objects().set_aside_bytes() < maps * keys * 1'000);  // no map twice
  for (std::size_t i = 0; i < count * maps; ++i) {
    const auto copy = open(i % count, i / count);
    all.run_for(100ms);
    CHECK(copy->read([](const texts& each) { return each.size(); }) == keys);
  }
}

TEST_CASE("an idle member fetches no snapshot again that equals its only delta") {
  using texts = hearsay::lww_map<int, std::string>;
  members all(2, {.set_aside_bytes = 1 << 20, .update_bytes = 1 << 19});
  for (int i = 0; i < 100; ++i, all.run_for(20ms)) {
    const auto put = [](texts& each, auto& me) { each.put(me, 0, std::string(7'000, '.')); };
    all[0].update(all[0].open<texts>(std::to_string(i), all.now()), put, all.now());
  }
  all.run_for(2min);
  const std::uint64_t before = all[1].stats().payload_in;
  all.run_for(10min);
  CHECK(all[1].stats().payload_in - before < 7'000);
}

}  // namespace confirmation_scenes::copy_gaps
