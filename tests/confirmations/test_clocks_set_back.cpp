// SPDX-License-Identifier: BSL-1.0
//
// After the clock of a machine is set back, the processes of its folder go on showing its writes.
#include "tests/confirmations/clock_site.hpp"

namespace confirmation_scenes::clocks {

TEST_CASE("all processes of a folder show its writes after their clock is set back") {
  site all(1);
  const std::size_t writer = all.add_process(0), idle = all.add_process(0);
  if (GENERATE(false, true)) all.read(0, map);  // a keeper in C++ need not know the type
  all.run_for(10min);
  all.write(writer, map, 0);
  REQUIRE(all.sync(writer, 1));
  for (std::size_t i = 0; i < all.size(); ++i) all.clock_of(i).offset = -two_hours;
  all.run_for(3min);
  if (GENERATE(false, true)) all.restart_with_data(0, all.options), all.run_for(5s);
  CHECK(all.read(idle, map) == token_set{0});
  const std::size_t late = all.add_process(0);
  CHECK(all.read(late, map) == token_set{0});
  all.write(late, map, 1);
  all.run_for(1s);
  CHECK(all.read(writer, map) == token_set{0, 1});
}

TEST_CASE("a folder shows the write of a process that has not yet followed their clock back") {
  site all(1);
  all.read(0, map);
  const std::size_t writer = all.add_process(0), reader = all.add_process(0);
  all.read(reader, map);
  all.run_for(10min);
  for (const std::size_t each : {std::size_t{0}, reader}) all[each].self().time().correct(-two_hours);
  all.run_for(5s);
  all.write(writer, map, 0);
  all.run_for(100ms);
  CHECK(all.read(reader, map) == token_set{0});
  all.crash(writer), all.crash(reader);
  all.run_for(1s);
  all.clock_of(0).offset = -two_hours;
  all.restart_with_data(0, all.options);
  CHECK(all.read(all.add_process(0), map) == token_set{0});
}

TEST_CASE("a folder shows the write of a process that was stopped while their clock was set back") {
  site all(1);
  if (GENERATE(false, true)) all.read(0, map);
  const std::size_t writer = all.add_process(0), reader = all.add_process(0);
  all.read(reader, map);
  all.run_for(10min);
  for (const std::size_t each : {std::size_t{0}, reader}) all[each].self().time().correct(-two_hours);
  all.run_for(5min);
  all.write(writer, map, 0);
  all[writer].self().time().correct(-two_hours);
  REQUIRE(all.sync(writer, 1));
  all.crash(writer);
  all.run_for(100ms);
  CHECK(all.read(reader, map) == token_set{0});
  all.clock_of(0).offset = -two_hours;
  all.restart_with_data(0, all.options);
  CHECK(all.read(all.add_process(0), map) == token_set{0});
}

TEST_CASE("a keeper that starts after the clock was set back shows what a process has written before") {
  site all(1);
  all.read(0, map);
  const std::size_t writer = all.add_process(0);
  all.crash(0);
  all.run_for(10min);
  all.write(writer, map, 0);
  all[writer].self().time().correct(-two_hours / 100);
  all.run_for(1s);
  all.clock_of(0).offset = -two_hours / 100;
  all.restart_with_data(0, all.options);
  REQUIRE(all.sync(writer, 1));
  CHECK(all.read(all.add_process(0), map) == token_set{0});
}

TEST_CASE("a process whose clock alone was ahead does not take its folder to the future") {
  site all(2);
  all.read(0, map);
  const std::size_t job = all.add_process(0);
  all.run_for(5s);  // a new keeper believes it
  all[job].self().time().correct(two_hours);
  all.write(job, map, 0);
  all.run_for(1s);
  all[job].self().time().correct(-two_hours);
  all.run_for(5s);
  CHECK(all.read(0, map).empty());
}

TEST_CASE("a new process shows what its keeper has accepted from a machine that goes on with the old time") {
  site all(2);
  all.read(0, map);
  all.add_process(0);
  all[0].self().time().correct(-two_hours), all[2].self().time().correct(-two_hours);
  token_set written;
  for (tokens::token each = 0; each < 300; ++each, all.run_for(500ms))
    all.write(1, map, each % 50), written.insert(each % 50);
  all.write(1, map, 50), written.insert(50);
  all.run_for(1s);
  REQUIRE(all.read(0, map) == written);
  all.clock_of(0).offset = -two_hours;  // for the new process
  CHECK(all.read(all.add_process(0), map) == written);
}

}  // namespace confirmation_scenes::clocks
