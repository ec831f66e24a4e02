// SPDX-License-Identifier: BSL-1.0
// A wrong clock ends entries only on its own node.
#include <hearsay/crdt.hpp>

#include "tests/catch.hpp"
#include "tests/unit/gossip/network.hpp"

namespace wrong_clocks_test {

using namespace test;
using sessions = hearsay::or_map<int, hearsay::lww_field<std::string>>;

namespace {

constexpr std::int64_t hour = 3'600'000;

/// Three nodes with disks, by default without logs, and 100 sessions of 30 minutes.
struct site : network {
  explicit site(std::size_t log_bytes = 0) : network(1) {
    options.log_bytes = log_bytes;
    use_disks(1ms);
    for (std::size_t i = 0; i < 3; ++i) add(options).open<sessions>("sessions");
    for (int id = 0; id < 100; ++id) set(0, id, "user", 30min);
    run_for(30s);
  }
  void set(std::size_t i, int id, const char* user, std::chrono::milliseconds time) {
    const auto change = [&](sessions& all, auto& me) {
      all.update(me, id, [&](auto& one) { one.set(me, user, me.time().after(time)); });
    };
    (*this)[i].update((*this)[i].open<sessions>("sessions"), change, now());
  }
  sessions state(std::size_t i) {
    return (*this)[i].open<sessions>("sessions", now())->read([](const sessions& all) { return all; });
  }

  gossip::options options = defaults(3);
};

}  // namespace

TEST_CASE("a fast clock ends no entry elsewhere, and its node gets them back") {
  site net;
  net.clock_of(0).offset = hour;
  net.run_for(3min);
  REQUIRE(net.state(0).empty());
  CHECK(net.state(1).size() == 100);
  const hearsay::replica_id before = net[0].self().id();
  net.clock_of(0).offset = 0;
  if (GENERATE(false, true)) {
    net.set(1, 200, "a checkpoint follows the copy", 2h);
    net.run_for(10s);
    net.restart_with_data(0, net.options);
    net.state(0);
  }
  net.run_for(90s);
  CHECK(net[0].self().id() != before);
  CHECK(net.state(0).size() >= 100);
  CHECK(net.equal());
  CHECK(net[0].health(net.now()).empty());
}

TEST_CASE("a node that copies from a fast one gets the entries from another node") {
  site net;
  net.options.audit_interval = 0s;
  net.clock_of(0).offset = hour;
  net.run_for(2min);
  net.cut({1});
  net.restart(2, net.options).open<sessions>("sessions");
  net.run_for(30s);
  CHECK(net.state(2).empty());
  CHECK(has_event(net[2], gossip::event_kind::incomplete, "wrong clock"));
  net.crash(0);
  net.heal();
  net.run_for(3min);
  CHECK(net.state(2).size() == 100);
  CHECK(net.state(1).size() == 100);
}

TEST_CASE("the notes about ended entries go when the peers have confirmed the time") {
  site net;
  const auto noted = [&] { return net[0].open<sessions>("sessions")->try_turn()->expired_until() != 0; };
  net.cut({0});
  net.run_for(45min);
  CHECK(noted());
  net.heal();
  net.run_for(3min);
  CHECK_FALSE(noted());
  CHECK(net.equal());
}

TEST_CASE("ended entries stay away after a restart, and leave no holes") {
  site net;
  net.options.checkpoint_bytes = 0;
  net.cut({0});
  net.restart_with_data(0, net.options).open<sessions>("sessions");
  net.run_for(31min);
  for (int id = 200; id < 400; ++id) net.set(0, id, "a checkpoint follows", 1s);
  net.run_for(500ms);
  const sessions before = net.state(0);
  net.run_for(1s);
  net.restart_with_data(0, net.options);
  CHECK(net.state(0).empty());
  CHECK(net.state(0).context() == before.context());
}

TEST_CASE("a write of a fast node replaces the old value at once, and takes no clock along") {
  site net(1 << 20);
  net.clock_of(0).offset = hour;
  net.run_for(2min);
  net.set(0, 500, "fast", 1h);
  net.run_for(5s);
  CHECK(*net.state(1).get(500)->get() == "fast");
  CHECK(has_event(net[0], gossip::event_kind::stamps_refused));
  net.set(1, 500, "right", 2h);
  CHECK_FALSE(net[1].self().time().is_future(net.state(1).newest()));
}

TEST_CASE("a new sum takes over no deadline that is later than the one asked for") {
  hearsay::replica fast, right, other;
  hearsay::counter_map<int> requests;
  const hearsay::deadline soon = right.time().after(1min);
  requests.increment(fast, 1, fast.time().after(24h));
  CHECK(requests.increment(right, 1, soon).next_deadline() == soon);
  CHECK(requests.increment(other, 1, other.time().after(2min)).next_deadline() == soon);
  requests.increment(fast, 2);
  CHECK(requests.increment(right, 2, soon).next_deadline() == hearsay::deadline());
}

TEST_CASE("a node that wakes up follows its clock as soon as a peer agrees") {
  network net(2);
  net.add(network::defaults(2));
  net.add(network::defaults(2));
  net.clock_of(1).offset = -8 * hour;
  net.restart(1, network::defaults(2));
  net.run_for(5s);
  net.clock_of(1).offset = 0;
  net.run_for(5s);
  CHECK(net[1].self().time().wall() == net[0].self().time().wall());
}

}  // namespace wrong_clocks_test
