// SPDX-License-Identifier: BSL-1.0
#include <set>
#include <string>
#include <vector>

#include "tests/churn/site.hpp"

namespace churn::tickets_test {

std::size_t sums(site& all, std::size_t i) { return all.hits(i)->read(hearsay::metrics_of<counters>).dots; }

TEST_CASE("processes that follow each other share one interval in the receipts of an lww_map") {
  using prices = hearsay::lww_map<int, int>;
  site all(false);
  const auto map = all[0].open<prices>("prices");
  for (int i = 0; i < 20; ++i, all.run_for(100ms)) {
    all.start_job();
    if (i % 3 != 1) all.update<prices>(site::job, "prices", [i](auto& to, auto& me) { to.put(me, i, i); });
    all.end(site::job);
  }
  CHECK(map->read([](const prices& now) { return now.size(); }) == 13);
  CHECK(map->try_turn()->all_receipts().intervals() == 1);
}

TEST_CASE("a server that is put back to a snapshot of its memory hands no id out twice") {
  site original(false), snapshot(false);  // both runs have the same seed
  for (site* const each : {&original, &snapshot}) {
    each->await_servers();
    each->run_jobs(1);
  }
  const hearsay::replica_id in_use = original.start_job().writer().author();
  REQUIRE(in_use != original[site::job].self().id());
  original.run_for(1s);
  const auto known = original[1].versions().entries();
  const gossip::full_vector shown{3, {known.begin(), known.end()}};
  snapshot[0].receive(hearsay::wire::seal(static_cast<std::uint8_t>(gossip::kind::vector),
                                          hearsay::wire::cluster_tag(snapshot.options.cluster),
                                          original[1].self().id(), hearsay::wire::encode(shown)),
                      snapshot.now());
  CHECK(snapshot.start_job().writer().author() != in_use);
}

TEST_CASE("processes go on continuing ids after one of them has had a fast clock") {
  site all(true);
  all.await_servers();
  for (int i = 0; i < 10; ++i) {
    all.clock_of(site::job).offset = i == 1 ? 86'400'000 : 0;
    all.start_job();
    all.update<hearsay::lww_map<int, int>>(site::job, "prices",
                                           [i](auto& to, auto& me) { to.put(me, i, i); });
    all.count(site::job);
    all.end(site::job);
    all.run_for(100ms);
  }
  CHECK(all.value(0) == 10);
  CHECK(all.writers(0) == 2);
}

TEST_CASE("a process keeps its own writer id if it must") {
  site all(false);
  all.run_jobs(1);
  const auto has_own_id = [](gossip::engine& node) { return node.writer().author() == node.self().id(); };
  SECTION("not by default, and its id stays its own") {
    gossip::engine& job = all.start_job();
    CHECK_FALSE(has_own_id(job));
    CHECK(job.writer().id() == job.self().id());
  }
  SECTION("once it opens an object with rights") {
    gossip::engine& job = all.start_job();
    job.open<hearsay::bounded_counter>("seats");
    CHECK(has_own_id(job));
    all.end(site::job);
    CHECK_FALSE(has_own_id(all.start_job()));  // the ticket was not lost
  }
  SECTION("with keep_writer") {
    gossip::engine& job = all.start_job(false);
    job.keep_writer();
    all.run_for(1s);
    CHECK((job.caught_up() && has_own_id(job)));
  }
  SECTION("without reuse_writers") {
    all.options.reuse_writers = false;
    CHECK(has_own_id(all.start_job()));
  }
  SECTION("if the stamps of the ticket are in its future") {
    all.clock_of(site::job).offset = 3'600'000;
    all.start_job();
    all.update<hearsay::lww_register<int>>(site::job, "late", [](auto& to, auto& me) { to.set(me, 1); });
    all.end(site::job);
    all.clock_of(site::job).offset = 0;
    CHECK(has_own_id(all.start_job()));
  }
  SECTION("after the servers have restarted, since no disk has a ticket") {
    for (std::size_t i = 0; i < site::servers; ++i) all.restart_with_data(i, all.options);
    CHECK(has_own_id(all.start_job()));
  }
}

TEST_CASE("a server that stops hands its spare ids on") {
  site all(GENERATE(false, true));
  for (std::size_t i = 0; i < 6; ++i) {
    all.run_jobs(2);
    all.end(i % site::servers);
    all.restart_with_data(i % site::servers, all.options_for(site::name(i % site::servers)));
    all.count(i % site::servers, "early");  // so that it takes no id for itself
    all.run_for(2s);
  }
  CHECK(all.value(0) == 12);
  CHECK(all.writers(0) <= 1 + 6 + 3);
  CHECK(all.totals().tickets_used >= 11);
}

TEST_CASE("the children of jobs continue ids, although they know only their parent") {
  site all(GENERATE(false, true));
  all.await_servers();
  const std::size_t child = all.size();
  all.add(gossip::options());
  for (int i = 0; i < 8; ++i, all.run_for(100ms)) {
    all.start_job();
    all.count(site::job);
    gossip::options own = all.options_for(fmt::format("child {}", i));
    own.seeds = {site::name(site::job)};
    gossip::engine& node = all.restart_without_disk(child, own);
    REQUIRE(all.run_until(all.now() + 10s, [&] { return node.caught_up(); }));
    all.count(child);
    all.end(child);
    all.end(site::job);
  }
  CHECK(all.value(0) == 16);
  CHECK(all.writers(0) == 2);
}

TEST_CASE("an update that runs while its process retires reaches the next holder of the id") {
  site all(false);
  gossip::engine& job = all.start_job();
  all.update<counters>(site::job, "hits", [&](counters& hits, hearsay::replica& me) {
    job.retire(all.now());
    all.run_for(500ms);
    hits.increment(me, "a");
  });
  all.run_for(2s);
  all.run_jobs(1);
  CHECK(all.value(0) == 2);
  CHECK(all.writers(0) == 1);
}

TEST_CASE("the erased sums of a writer id that was handed on are removed") {
  site all(false);
  all.run_jobs(3);
  if (GENERATE(false, true)) {  // the last server finds no peer that takes the id
    for (const std::size_t i : {2U, 1U, 0U}) all.end(i);
    for (std::size_t i = 0; i < site::servers; ++i) all.restart_with_data(i, all.options), all.hits(i);
  }
  all.update<counters>(1, "hits", [](auto& hits, auto& me) { hits.erase(me, "a"); });
  all.run_for(5s);
  REQUIRE(sums(all, 1) == 1);
  all.sleep_for(2h);
  all.run_for(2min);
  CHECK(sums(all, 1) == 0);
}

TEST_CASE("the last node has lost no updates if it has only kept the ids of others") {
  site all(false);
  for (std::size_t i = 1; i < site::servers; ++i) all.crash(i);
  all.restart_without_disk(0, gossip::options());
  all.hits(0);
  all.run_jobs(2);
  REQUIRE(all.writers(0) == 1);
  all[0].retire(all.now());
  all[0].stop(std::nullopt, all.now());
  REQUIRE(all.run_until(all.now() + 10s, [&] { return all[0].stopped(); }));
  CHECK(all[0].close(all.now()).empty());
}

TEST_CASE("a job has lost no updates if no peer takes its id") {
  gossip::options refusing;
  refusing.reuse_writers = false;
  site all(GENERATE(false, true), refusing);
  all.options.reuse_writers = true;
  gossip::engine& job = all.start_job();
  all.count(site::job);
  job.retire(all.now());
  job.stop(std::nullopt, all.now(), true);
  REQUIRE(all.run_until(all.now() + 1s, [&] { return job.stopped(); }));
  CHECK(job.close(all.now()).empty());
}

TEST_CASE("an id is not handed on after writes with TTLs to more objects than a ticket can name") {
  site all(false);
  all.await_servers();
  const int objects = GENERATE(64, 65);
  all.start_job();
  for (int i = 0; i < objects; ++i) {
    all.update<counters>(site::job, std::to_string(i),
                         [](auto& hits, auto& me) { hits.increment(me, "a", me.time().after(1h)); });
  }
  all.end(site::job);
  all.run_for(1s);
  CHECK(all.start_job().stats().tickets_used == (objects == 64 ? 1 : 0));
}

// Runs a job whose clock is behind, so that it does not know which entries have ended.
template <class T, class Change>
void run_late_job(site& all, const std::string& object, Change change) {
  all.clock_of(site::job).offset = -3000;
  all.start_job();
  all.update<T>(site::job, object, change);
  all.end(site::job);
  all.run_for(1min);
}

struct two_maps {
  counters leases, log;
};

TEST_CASE("a new dot in one field of a product does not hide an ended one in another field") {
  using both = hearsay::product<two_maps>;
  site all(false);
  const auto shown = all[0].open<both>("both", all.now());
  for (const std::size_t i : {1U, 2U}) all[i].open<both>("both", all.now());
  all.run_jobs(70);  // after a fold, new nodes copy the objects
  all.start_job();
  all.update<both>(site::job, "both", [](both& to, auto& me) {
    to.update(&two_maps::leases, [&](auto& map) { return map.increment(me, "short", me.time().after(1s)); });
  });
  all.end(site::job);
  all.run_for(1300ms);
  for (int i = 0; i < 600; ++i, all.run_for(3ms)) all.count(0);
  all.start_job();
  all.update<both>(site::job, "both", [](both& to, auto& me) {
    to.update(&two_maps::log, [&](auto& map) { return map.increment(me, "x"); });
  });
  all.end(site::job);
  all.run_for(100ms);
  run_late_job<both>(all, "both", [](both& to, auto& me) {
    to.update(&two_maps::leases, [&](auto& map) { return map.increment(me, "long", 7); });
  });
  CHECK(shown->read([](const both& of) { return of->leases.value("long"); }) == 7);
}

TEST_CASE("an update of two objects has one writer, although a ticket arrives meanwhile") {
  site all(false);
  all.run_jobs(70);
  gossip::engine& job = all.start_job(false);
  const auto claims = [&] { return job.stats().bytes_out.at(static_cast<std::size_t>(gossip::kind::claim)); };
  REQUIRE(all.run_until(all.now() + 5s, [&] { return claims() != 0; }));
  int calls = 0;
  const auto writer = [&]() -> hearsay::replica& {
    if (++calls == 2) all.run_until(all.now() + 5s, [&] { return job.caught_up(); });  // as another thread
    return job.writer();
  };
  gossip::update_together(
      all.hits(site::job), job.open<counters>("other", all.now()), writer,
      [](counters& hits, counters&, auto& me) { hits.increment(me, "short", me.time().after(1s)); },
      [&](const auto& each) { job.touched(each, all.now()); });
  all.end(site::job);
  all.run_for(2s);
  run_late_job<counters>(all, "hits", [](auto& hits, auto& me) { hits.increment(me, "long", 7); });
  CHECK(all.value(0, "long") == 7);
}

TEST_CASE("an update of two objects with different eras has a new author after each erasure") {
  site all(false);
  all.run_jobs(1);
  all[0].erase("second", all.now());
  all.run_for(1s);
  gossip::engine& job = all.start_job();
  const auto second = job.open<counters>("second", all.now());
  std::set<hearsay::replica_id> authors;
  for (int era = 0; era < 3; ++era, all.run_for(1s)) {
    const auto count = [&](counters& first, counters&, hearsay::replica& me) {
      first.increment(me, "a");
      authors.insert(me.author());
    };
    job.update(job.open<counters>("first", all.now()), second, count, all.now());
    all.run_for(1s);
    job.erase("first", all.now());
  }
  CHECK(authors.size() == 3);
}

TEST_CASE("a job gets its ticket, although it has a fold that the granting server still lacks") {
  site all(true);
  for (int i = 0; i < 1500; ++i) {
    const gossip::instant begun = all.now();
    all.start_job();
    all.count(site::job);
    all.end(site::job);
    all.run_for(std::max<gossip::duration>(begun + 40ms - all.now(), 5ms));
  }
  CHECK(all.writers(0) == 1);
}

TEST_CASE("a node keeps at most 256 spare ids") {
  constexpr std::size_t jobs = 260;
  sim::cluster all(1);
  gossip::options options;
  options.seeds = {"n0"};
  options.max_peers = 2 * jobs;
  for (std::size_t i = 0; i <= jobs; ++i) all.add(options);
  all.run_for(3s);
  for (std::size_t i = 1; i <= jobs; ++i, all.run_for(20ms)) all[i].retire(all.now());
  for (std::size_t i = 1; i <= jobs; ++i) all.crash(i);
  for (std::size_t i = 1; i <= jobs; ++i, all.run_for(20ms)) all.restart(i, options);
  all.run_for(3s);
  CHECK(all.totals().tickets_used == 256);
}

}  // namespace churn::tickets_test
