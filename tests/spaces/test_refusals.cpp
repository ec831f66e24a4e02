// SPDX-License-Identifier: BSL-1.0
//
// When a wait for the server fails before its timeout.

#include "tests/spaces/one_server.hpp"

namespace spaces_test::refusals_test {

// As the `sync` of a node.
struct wait {
  wait(world& in, device& by) : all(in), at(by) { at.serve(); }

  std::string end(duration most) {
    for (const instant last = all.now + most; all.now < last; all.run(5ms)) {
      if (copies->enough) return "saved";
      if (at.link->refuses(since, all.now)) return "refused";
      at.serve();
    }
    return "timeout";
  }

  world& all;
  device& at;
  const instant since = all.now;
  const std::shared_ptr<const gossip::copy_count> copies = at.engine->sync(2, since);
};

struct small_space : one_server {
  small_space() : one_server({.space_bytes = 20'000}) {}
  std::string sync(duration most = 2s) { return wait(all, ann).end(most); }

  device& ann = joined();
};

TEST_CASE_METHOD(small_space, "a wait fails at once in a full space, but not for a refusal that is over") {
  ann.add(item(0, 30'000));
  CHECK(sync() == "refused");
  if (GENERATE(false, true)) sleep();
  ann.add("milk");
  CHECK(sync() == "refused");
  if (GENERATE(true, false)) {  // after erasing
    ann.remove(item(0, 30'000));
  } else {  // with a larger plan
    ann.token.bytes = 100'000;
  }
  CHECK(sync(10s) == "saved");
}

TEST_CASE_METHOD(small_space, "the refusal of a later update does not fail a wait") {
  server.disk_hangs = true;
  ann.add("milk");
  wait earlier(all, ann);
  all.run(500ms);
  ann.add(item(0, 30'000));
  CHECK(earlier.end(5s) == "timeout");
  server.disk_hangs = false;
  CHECK(earlier.end(5s) == "saved");
}

TEST_CASE_METHOD(small_space, "a wait fails at once without the right to write, and notices its return") {
  ann.link->set_online(false, all.now);
  ann.add("milk");
  all.run(25h);
  if (GENERATE(true, false)) {  // as a reader
    ann.token.access = right::read;
  } else {  // with a refused token
    ann.token.space = "other";
  }
  ann.link->set_online(true, all.now);
  CHECK(sync(3s) == "refused");
  all.run(10min);
  CHECK(sync() == "refused");
  ann.token = {};
  all.run(1ms);
  CHECK(sync() == "saved");
}

TEST_CASE_METHOD(small_space,
                 "a wait goes on while one server refuses the token, and the other one is down") {
  all.add_server().crash();
  device& bob = all.add_device({"bob"});
  bob.token.space = "other";
  bob.add("milk");
  CHECK(wait(all, bob).end(1min) == "timeout");
}

TEST_CASE("a client that waits in vain does not make the server load its space again and again") {
  one_server with({.space_bytes = 20'000, .sleep_after = 1s});
  device& ann = with.joined();
  ann.add(item(0, 30'000));
  CHECK(!ann.sync(1s));
  const std::uint64_t loads = with.stats().loads;
  CHECK(!ann.sync(30s));
  CHECK(with.stats().loads == loads);
}

}  // namespace spaces_test::refusals_test
