// SPDX-License-Identifier: BSL-1.0
#include <dlfcn.h>
#include <zmq.h>

#include <atomic>

#include "tests/catch.hpp"
#include "tests/process/descriptors.hpp"
#include "tests/unit/node/stranger.hpp"
#include "transport/system/addresses.hpp"
#include "transport/zmq/connection_guard.hpp"

namespace idle_test {

// Calls of zmq_poll that have found nothing.
std::atomic<int> long_sleeps = 0;  // nodes that have just met still have short timers
std::atomic<int> without_waiting = 0;

}  // namespace idle_test

// Takes the place of libzmq's function in this program, to count the calls.
extern "C" int zmq_poll(zmq_pollitem_t* items, int count, long timeout) {
  static const auto real = reinterpret_cast<decltype(&zmq_poll)>(dlsym(RTLD_NEXT, "zmq_poll"));
  const int ready = real(items, count, timeout);
  if (ready == 0 && timeout >= 100) ++idle_test::long_sleeps;
  if (ready == 0 && timeout == 0) ++idle_test::without_waiting;
  return ready;
}

namespace idle_test {

using namespace testing;

TEST_CASE("idle nodes sleep between their timers", "[node]") {
  const auto quiet = [](std::string_view) {};
  hearsay::node here({.listen = "tcp://127.0.0.1:*", .log = quiet});
  hearsay::node there({.listen = "tcp://127.0.0.1:*", .seeds = {here.endpoint()}, .log = quiet});
  here.open<hearsay::g_counter>("n").update(plus(1));
  auto theirs = there.open<hearsay::g_counter>("n");
  REQUIRE(there.wait_for(deadline, [&] { return theirs.value() == 1; }));

  // A timer may be due already when a node goes to sleep. If the node then does not serve the timer, it calls
  // zmq_poll thousands of times without waiting.
  long_sleeps = without_waiting = 0;
  REQUIRE(eventually([] { return long_sleeps >= 6; }));
  CHECK(without_waiting < 200);
}

TEST_CASE("the two guards of a node do not keep waking each other", "[node]") {
  const hearsay::node peer(quick_options());
  const std::uint16_t port = port_of(peer.endpoint());
  const int own = testing::new_socket(AF_INET, SOCK_STREAM);
  auto to = hearsay::transport::socket_address::of("127.0.0.1", port).value();
  REQUIRE(::connect(own, to.get(), to.size) == 0);
  hearsay::transport::connection_guard of_inbox(quick_options(), 1), of_links(quick_options(), 1);
  of_inbox.opened(own, {port, true});
  of_links.opened(own, {port, true});

  // The node also checks the inbox between two calls of zmq_poll.
  hearsay::gossip::instant now = 1s + GENERATE(0ms, 1ms, 4ms);
  of_inbox.check(now);
  now += GENERATE(0ms, 2ms, 4ms);
  int wake_ups = 0;
  for (std::vector<zmq_pollitem_t> items; now < 1200ms; ++wake_ups) {
    of_inbox.check(now);
    of_links.check(now);
    now = std::min(of_inbox.add_to(items, now), of_links.add_to(items, now));
  }
  CHECK(wake_ups <= 2);
  ::close(own);
}

TEST_CASE("after two close messages, a guard ignores new bytes briefly, and then watches them again") {
  const hearsay::node peer(quick_options());
  const std::uint16_t port = port_of(peer.endpoint());
  const int own = testing::new_socket(AF_INET, SOCK_STREAM);
  auto to = hearsay::transport::socket_address::of("127.0.0.1", port).value();
  REQUIRE(::connect(own, to.get(), to.size) == 0);
  hearsay::transport::connection_guard guard(quick_options(), 1);
  guard.opened(own, {port, true});
  std::vector<zmq_pollitem_t> items;
  guard.delivered(own, "peer", 990ms);
  guard.check(990ms);
  guard.check(991ms);
  CHECK(guard.add_to(items, 991ms) > 1100ms);  // a single message causes no timer
  items.clear();
  guard.delivered(own, "peer", 1s);
  guard.check(1s);
  CHECK(guard.add_to(items, 1s) == 1015ms);
  CHECK(items.empty());
  guard.check(1015ms);
  const bool wakes = guard.add_to(items, 1015ms) != hearsay::gossip::instant::max();  // without epoll
  CHECK((wakes || items.size() == 1));
  ::close(own);
}

}  // namespace idle_test
