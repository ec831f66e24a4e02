// SPDX-License-Identifier: BSL-1.0
#include <csignal>

#include "tests/folder.hpp"
#include "tests/programs/agent/running_agent.hpp"

namespace program_test::leaving {

TEST_CASE("an agent that is leaving refuses writes, and hands over all that it has accepted") {
  const testing::folder home;
  const agent alpha(home.path("a"), {"--name", "alpha", "--data-dir", home.path("alpha")});
  agent beta(home.path("b"), {"--name", "beta", "--data-dir", home.path("beta"), "--seed", alpha.endpoint()});
  REQUIRE(in_time(60s, [&] { return names(alpha.ask({"members"})) == words{"alpha", "beta"}; }));
  outcome last = alpha({"incr", "visits", "--wait", "majority"});
  beta.process().send_signal(SIGSTOP);  // so the handover lasts

  testing::program leave(command(alpha.ipc(), {"leave"}));
  std::string accepted;
  for (; last.code == 0; last = alpha({"incr", "visits", "--wait", "disk"})) accepted = last.text;
  const outcome read = alpha({"get", "visits"});
  beta.process().send_signal(SIGCONT);

  CHECK_THAT(last.text, Catch::Contains("is leaving, so nothing was done"));
  CHECK(read.text == accepted);
  CHECK(leave.wait() == 0);
  CHECK(beta({"get", "visits"}).text == accepted);
}

}  // namespace program_test::leaving
