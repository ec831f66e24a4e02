// SPDX-License-Identifier: BSL-1.0
//
// Clients that continue the writer ids of earlier ones. The storm checks that no dot is used twice.

#include "tests/spaces/one_server.hpp"
#include "transport/gossip/ledger/ticket_pool.hpp"
#include "transport/spaces/ticket_shelf.hpp"

namespace spaces_test::tickets_test {

struct jobs : one_server {
  /// Returns the id under which it has counted.
  replica_id run_job(device& job, duration idle = {}) {
    if (!job.engine) job.start();
    REQUIRE(all.run(1min, [&] { return job.engine->caught_up(); }));
    job.count(1);
    const replica_id writer = job.engine->writer().author();
    all.run(idle);
    job.stop();
    all.run(1s);
    return writer;
  }
  replica_id run_job() { return run_job(all.add_device()); }
};

TEST_CASE_METHOD(jobs, "jobs share one writer id, also if their space sleeps, and takes time to load") {
  const auto [sleeps, idle] = GENERATE(std::pair(false, 0min), std::pair(true, 0min), std::pair(true, 2min));
  all.work_time = 200ms;
  device& with_folder = all.add_device();
  const replica_id first = run_job(with_folder);
  for (int run = 1; run < 100; ++run) {
    if (sleeps) sleep();
    CAPTURE(run);
    REQUIRE(run_job(run % 3 == 0 ? all.add_device() : with_folder, idle) == first);
  }
  CHECK(joined().hits() == 100);
}

TEST_CASE_METHOD(jobs, "a server grants no writer id whose updates its disk may lack") {
  const replica_id first = run_job();
  sleep();
  const auto backup = server.disk.all;
  REQUIRE(run_job() == first);
  sleep();
  if (GENERATE(true, false)) {  // after a restore
    server.stop(), server.disk.all = backup, server.start();
  } else {  // if its disk has gone back while it ran
    server.disk.all = backup;
  }
  CHECK(run_job() != first);
}

TEST_CASE_METHOD(jobs, "a writer that has become a reader hands no id on, and its counts arrive later") {
  const replica_id first = run_job();
  device& ann = joined({.valid = 20s});
  REQUIRE(ann.engine->writer().author() == first);
  ann.link->set_online(false, all.now);
  ann.count(10);
  all.run(1min);
  ann.token.access = right::read;
  ann.link->set_online(true, all.now), ann.serve();
  REQUIRE(has_problem(ann, "stay here"));
  ann.stop();
  CHECK(run_job() != first);
  ann.token.access = right::write;
  ann.start();
  REQUIRE(ann.sync());
  CHECK(joined().hits() == 12);
}

TEST_CASE_METHOD(jobs, "a server without reuse_writers passes no id on") {
  server.crash();
  server.options.reuse_writers = false;
  server.start();
  const replica_id first = run_job();
  CHECK(run_job() != first);
}

TEST_CASE_METHOD(jobs, "pages hand their writer id on with one message, which wakes no space") {
  const bool sleeps = GENERATE(false, true);
  const replica_id first = run_job();
  device& page = all.add_device();
  for (int load = 0; load < 100; ++load) {  // so many that the server folds
    CAPTURE(sleeps, load);
    REQUIRE(all.run(1min, [&] { return page.engine->caught_up(); }));
    REQUIRE(page.engine->writer().author() == first);
    if (load % 4 != 0) page.count(1), page.sync();
    if (sleeps) sleep();
    const std::uint64_t loads = stats().loads;
    page.link->hand_over(all.now), page.serve(), page.crash();
    all.run(1s);
    REQUIRE(stats().loads == loads);
    page.start();
  }
  CHECK(joined().hits() == 76);
}

TEST_CASE_METHOD(jobs,
                 "a page that goes on after its handover has a new id, and an unsaved one keeps its id") {
  device& page = joined();
  const replica_id first = page.engine->writer().author();
  page.count(1);
  const bool saved = GENERATE(false, true) && page.sync();
  for (int left = 0; left < 2; ++left) page.link->hand_over(all.now), page.serve();
  CHECK((page.engine->writer().author() != first) == saved);
  all.run(1s);
  device &next = joined(), &third = joined();
  CHECK((next.engine->writer().author() == first) == saved);
  CHECK(third.engine->writer().author() != first);
  page.count(10), next.count(100);
  REQUIRE((page.sync() && next.sync()));
  CHECK(joined().hits() == 111);
}

TEST_CASE_METHOD(jobs, "a server takes no handover from a reader, or with batches that it lacks") {
  run_job();
  const auto [access, ahead] =
      GENERATE(std::pair(right::write, false), std::pair(right::write, true), std::pair(right::read, false));
  const device& holder = joined();
  device& sender = joined({.access = access});
  if (GENERATE(false, true)) sleep();
  const auto& had = holder.engine->versions().entries();
  gossip::grant left{.batches = {had.begin(), had.end()}, .tickets = {{{77}}}};
  if (ahead) left.batches.push_back({{5}, 1});
  sender.send(spaces::encode(spaces::handover{1, left}));
  all.run(1s);
  CHECK((run_job() == replica_id{77}) == (access == right::write && !ahead));
}

TEST_CASE_METHOD(jobs, "a server closes the connection for a ticket with too many traces") {
  device& sender = joined();
  const std::size_t count = gossip::ticket_pool::most_traces + GENERATE(0U, 1U);
  sender.send(spaces::encode(
      spaces::handover{1, {.tickets = {{{77}, {}, std::vector<gossip::writer_trace>(count)}}}}));
  all.run(1s);
  CHECK(sender.had(gossip::event_kind::server_lost) == (count > gossip::ticket_pool::most_traces));
}

TEST_CASE("the shelf adds to the tickets of a space, up to as many as an engine keeps") {
  spaces::ticket_shelf shelf;
  for (std::uint64_t id = 1; id < 1000; ++id) shelf.put("a", 1, {{{id}}});
  CHECK(shelf.take("a", 1).size() == gossip::ticket_pool::capacity);
}

TEST_CASE("beyond its memory, the shelf drops the tickets that have slept longest") {
  spaces::ticket_shelf shelf;
  std::vector<gossip::ticket> many(1);
  many[0].traces.resize(spaces::ticket_shelf::most_bytes / sizeof(gossip::writer_trace) * 2 / 5);
  for (const char* space : {"b", "a", "c"}) shelf.put(space, 1, many);
  CHECK(!shelf.has("b"));
  CHECK(shelf.take("a", 1).size() == many.size());
  CHECK((!shelf.has("a") && shelf.has("c")));
}

}  // namespace spaces_test::tickets_test
