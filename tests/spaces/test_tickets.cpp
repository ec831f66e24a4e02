// SPDX-License-Identifier: BSL-1.0
//
// Clients that continue the writer ids of earlier ones. The storm checks that no dot is used twice.

#include "tests/spaces/one_server.hpp"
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

TEST_CASE("beyond its memory, the shelf drops the tickets that have slept longest") {
  spaces::ticket_shelf shelf;
  const std::vector<gossip::ticket> many(spaces::ticket_shelf::most_bytes / sizeof(gossip::ticket) * 2 / 5);
  for (const char* space : {"b", "a", "c"}) shelf.put(space, 1, many);
  CHECK(!shelf.has("b"));
  CHECK(shelf.take("a", 1).size() == many.size());
  CHECK((!shelf.has("a") && shelf.has("c")));
}

}  // namespace spaces_test::tickets_test
