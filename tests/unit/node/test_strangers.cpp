// SPDX-License-Identifier: BSL-1.0
#include <list>
#include <random>

#include "tests/catch.hpp"
#include "tests/process/descriptors.hpp"
#include "tests/unit/node/stranger.hpp"
#include "transport/system/addresses.hpp"
#include "transport/zmq/connection_guard.hpp"

namespace strangers_test {

using namespace testing;
using hearsay::gossip::kind;
using hearsay::wire::fault;

namespace {

/// A node with a log, and a peer of it. `still_converges` checks that the two still exchange updates.
struct host {
  log_recorder log;
  hearsay::node_options options = [this] {
    auto o = quick_options();
    o.log = log.sink();
    o.handshake_timeout = 200ms;
    return o;
  }();
  hearsay::node node{options};
  hearsay::node peer{quick_options({node.endpoint()})};
  hearsay::shared<hearsay::g_counter> here = node.open<hearsay::g_counter>("n");
  hearsay::shared<hearsay::g_counter> there = peer.open<hearsay::g_counter>("n");
  std::uint64_t total = 0;

  bool still_converges() {
    here.update(plus(1));
    there.update(plus(1));
    total += 2;
    return node.wait_for(deadline, [&] { return here.value() == total; }) &&
           peer.wait_for(deadline, [&] { return there.value() == total; });
  }
  template <class Holds>
  bool eventually(Holds holds) {
    return node.wait_for(deadline, [&] { return holds(node.stats().transport); });
  }
  bool refused(fault why, std::uint64_t times = 1) {
    return eventually([&](const auto& t) { return t.refused_for(why) == times; });
  }
};

}  // namespace

TEST_CASE("malformed frames are counted by fault, and logged once", "[strangers]") {
  host host;
  stranger stranger(host.node.endpoint());
  const hearsay::bytes good = stranger.sealed(kind::hello, to_bytes("body"));

  hearsay::bytes magic = good;
  magic[0] = std::byte{'x'};
  hearsay::bytes version = good;
  version[2] = std::byte{99};
  hearsay::bytes checksum = good;
  checksum.back() ^= std::byte{1};
  const std::uint64_t times = GENERATE(1u, 5u);
  for (std::uint64_t i = 0; i < times; ++i) {
    stranger.send({});
    stranger.send(to_bytes("too short"));
    stranger.send(magic);
    stranger.send(version);
    stranger.send(stranger.sealed(kind::hello, to_bytes("body"), "another cluster"));
    stranger.send(checksum);
  }
  CHECK(host.refused(fault::too_short, 2 * times));
  CHECK(host.refused(fault::magic, times));
  CHECK(host.refused(fault::version, times));
  CHECK(host.refused(fault::cluster, times));
  CHECK(host.refused(fault::checksum, times));
  INFO(host.log.text());
  for (const auto why : {fault::too_short, fault::magic, fault::version, fault::cluster, fault::checksum}) {
    CHECK(host.log.await("from 127.0.0.1: " + std::string(to_string(why))) == 1);
  }
  CHECK(host.still_converges());
}

TEST_CASE("random frames of every length do no harm", "[strangers]") {
  host host;
  stranger stranger(host.node.endpoint());
  const auto seed = std::random_device{}();
  CAPTURE(seed);
  std::mt19937 random(seed);
  std::uint64_t sent = 0;
  for (std::size_t size = 0; size < 300; ++size, ++sent) {
    hearsay::bytes noise(size);
    for (auto& each : noise) each = static_cast<std::byte>(random());
    stranger.send(noise);
    // The same noise in a valid frame, so that the engine has to refuse the body.
    stranger.send(stranger.sealed(static_cast<kind>(random() % 10), noise));
    ++sent;
  }
  CHECK(host.eventually([&](const auto& t) { return t.frames_received >= sent; }));
  CHECK(host.node.wait_for(deadline, [&] { return host.node.stats().gossip.refused >= 300; }));
  CHECK(host.still_converges());
}

TEST_CASE("a malformed body is logged with its sender", "[strangers]") {
  host host;
  stranger stranger(host.node.endpoint());
  stranger.send_sealed(kind::hello, std::string("no hello"));
  CHECK(host.log.await("node 0000000000005757") == 1);
  CHECK(host.still_converges());
}

TEST_CASE("a hello with a forbidden or malformed endpoint is not answered", "[strangers]") {
  host host;
  CHECK(host.still_converges());
  const auto dials = host.node.stats().transport.dials;
  stranger stranger(host.node.endpoint());
  std::uint64_t sent = 0;
  for (const auto* place : {"tcp://192.0.2.1:7400", "tcp://example.org:7400", "inproc://hearsay-internal-1",
                            "nonsense", "tcp://127.0.0.1:7400;192.0.2.1:7400", "\x1b[2J"}) {
    CAPTURE(place);
    stranger.id.value += 1;
    stranger.send_sealed(kind::hello, hearsay::gossip::hello{place, false});
    ++sent;
    CHECK(host.eventually([&](const auto& t) { return t.dropped_endpoint >= sent; }));
  }
  INFO(host.log.text());
  CHECK(host.log.await("tcp://192.0.2.1:7400") >= 1);
  CHECK(host.log.count("a peer is not dialled: endpoint \"tcp://192.0.2.1:7400\"") ==
        0);  // quotes are escaped
  CHECK(host.log.count("\x1b") == 0);
  CHECK(host.node.stats().transport.dials == dials);
  CHECK(host.still_converges());
}

TEST_CASE("multipart messages are dropped completely", "[strangers]") {
  host host;
  CHECK(host.still_converges());
  stranger stranger(host.node.endpoint());
  const auto good =
      stranger.sealed(kind::hello, hearsay::wire::encode(hearsay::gossip::hello{"ipc:///nowhere", false}));
  stranger.send(good, true);
  stranger.send(good);
  for (int i = 0; i < 1000; ++i) stranger.send(good, true);
  stranger.send({});
  CHECK(host.eventually([](const auto& t) { return t.multipart == 2; }));
  CHECK(host.log.await("2 parts from 127.0.0.1") == 1);
  CHECK(host.node.stats().peers == 1);
  CHECK(host.still_converges());
}

TEST_CASE("a message without an end closes its connection", "[strangers]") {
  host host;
  CHECK(host.still_converges());
  if (!system_counts_bytes()) {
    CHECK(host.log.await("does not count the bytes") == 1);
    return;
  }
  raw_connection endless(port_of(host.node.endpoint()));
  endless.send(std::string("\xff\0\0\0\0\0\0\0\1\x7f\3\0NULL", 16) + std::string(48, '\0'));  // the greeting
  endless.send(std::string("\x04\x1c\5READY\x0bSocket-Type\0\0\0\6DEALER", 30));
  const std::string part =
      std::string("\x03\0\0\0\0\0\x0f\0\0", 9) + std::string(0xf0000, 'x');  // and more to come
  CHECK(eventually([&] {
    endless.send(part);
    return host.node.stats().transport.greedy != 0;
  }));
  CHECK(endless.closed());
  CHECK(host.log.await("messages without an end") == 1);
  CHECK(host.still_converges());
}

TEST_CASE("strangers cannot take all connections", "[strangers]") {
  log_recorder log;
  auto options = quick_options();
  options.max_incoming = 10;
  options.log = log.sink();
  hearsay::node node(options);
  hearsay::node peer(quick_options({node.endpoint()}));
  auto here = node.open<hearsay::g_counter>("n"), there = peer.open<hearsay::g_counter>("n");
  there.update(plus(1));
  CHECK(node.wait_for(deadline, [&] { return here.value() == 1; }));
  std::list<raw_connection> crowd;
  for (int i = 0; i < 30; ++i) crowd.emplace_back(port_of(node.endpoint()));
  CHECK(node.wait_for(deadline, [&] { return node.stats().transport.greedy >= 20; }));
  CHECK(crowd.front().closed());
  there.update(plus(1));
  CHECK(node.wait_for(deadline, [&] { return here.value() == 2; }));
  CHECK(peer.stats().transport.disconnects == 0);
}

TEST_CASE("a node closes the connection of a sender that exceeds the limit on frames", "[strangers]") {
  host host;
  raw_connection witness(port_of(host.node.endpoint()));
  CHECK(host.eventually([](const auto& t) { return t.closed == 1; }));  // since it sends nothing
  {
    stranger stranger(host.node.endpoint());
    const std::size_t limit = host.options.gossip.wire.frame_bytes;
    stranger.send(hearsay::bytes(limit));
    CHECK(host.refused(fault::magic));
    stranger.send(hearsay::bytes(limit + 1));
    CHECK(host.eventually([](const auto& t) { return t.closed == 2; }));
    CHECK(host.node.stats().transport.refused_for(fault::magic) == 1);
  }
  CHECK(host.still_converges());
}

TEST_CASE("connections that do not speak ZeroMQ do no harm", "[strangers]") {
  host host;
  const auto port = port_of(host.node.endpoint());
  CHECK(host.still_converges());

  SECTION("a silent connection is closed in time") {
    raw_connection silent(port);
    CHECK(silent.closed());
  }
  SECTION("a connection that stops after its greeting is closed in time") {
    raw_connection slow(port);
    slow.send(std::string("\xff\0\0\0\0\0\0\0\1\x7f\3", 11));
    CHECK(slow.closed());
  }
  SECTION("a connection that speaks HTTP") {
    raw_connection browser(port);
    browser.send("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n");
    // To ZeroMQ this looks like an early version of its protocol with a long message to come.
    browser.send(std::string(1000, 'x'));
    CHECK(host.still_converges());
    return;
  }
  SECTION("many connections that send noise") {
    const auto seed = std::random_device{}();
    CAPTURE(seed);
    std::mt19937 random(seed);
    std::list<raw_connection> crowd;
    for (int i = 0; i < 50; ++i) {
      std::string noise(random() % 2000, '\0');
      for (auto& each : noise) each = static_cast<char>(random());
      if (i % 2 == 0)
        noise = std::string("\xff\0\0\0\0\0\0\0\1\x7f\3\0NULL", 16) + std::string(48, '\0') + noise;
      crowd.emplace_back(port).send(noise);
    }
    CHECK(host.still_converges());
    crowd.clear();
    CHECK(host.still_converges());
    return;
  }
  CHECK(host.eventually([](const auto& t) { return t.handshakes_failed >= 1; }));
  CHECK(host.log.await("without a ZeroMQ handshake") == 1);
  CHECK(host.still_converges());
}

// If libzmq accepted it, such a connection could abort the process of a node that stops.
TEST_CASE("a connection that looks like an early version of ZMTP is closed at once", "[strangers]") {
  auto options = quick_options();
  options.handshake_timeout = 10min;
  const hearsay::node node(options);
  raw_connection browser(port_of(node.endpoint()));
  browser.send("GET / HTTP/1.1\r\n");
  CHECK(browser.closed());
}

TEST_CASE("nodes of another cluster stay apart", "[strangers]") {
  host host;
  auto options = quick_options({host.node.endpoint()});
  options.cluster = "another";
  hearsay::node foreign(options);
  auto theirs = foreign.open<hearsay::g_counter>("n");
  theirs.update(plus(1000));
  CHECK(host.eventually([](const auto& t) { return t.refused_for(fault::cluster) > 0; }));
  CHECK(host.still_converges());
  CHECK(theirs.value() == 1000);
  CHECK(foreign.stats().peers == 0);
}

TEST_CASE("a connection of the program is not taken for one that libzmq has just closed", "[strangers]") {
  const hearsay::node peer(quick_options());
  const int own = testing::new_socket(AF_INET, SOCK_STREAM);
  sockaddr_in to{};
  to.sin_family = AF_INET;
  to.sin_port = htons(port_of(peer.endpoint()));
  to.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  REQUIRE(::connect(own, reinterpret_cast<sockaddr*>(&to), sizeof to) == 0);
  sockaddr_in here{};
  socklen_t size = sizeof here;
  REQUIRE(::getsockname(own, reinterpret_cast<sockaddr*>(&here), &size) == 0);
  hearsay::transport::connection_guard guard(quick_options(), 0);
  guard.opened(own, {port_of(peer.endpoint())});
  CHECK(guard.check(1s) == 0);
  guard.opened(own, {ntohs(here.sin_port)});
  CHECK(guard.check(2s) == 1);
  ::close(own);
}

TEST_CASE("a connection that libzmq has just closed does not count as greedy", "[strangers]") {
  const hearsay::node peer(quick_options());
  const std::uint16_t port = port_of(peer.endpoint());
  const int own = testing::new_socket(AF_INET, SOCK_STREAM);
  auto to = hearsay::transport::socket_address::of("127.0.0.1", port).value();
  REQUIRE(::connect(own, to.get(), to.size) == 0);
  char first = 0;
  REQUIRE(::recv(own, &first, 1, 0) == 1);
  hearsay::transport::connection_guard guard(quick_options(), 1);
  guard.opened(own, {port, true});
  guard.delivered(own, "peer", {});
  CHECK(guard.check(1s) == 0);
  ::close(own);
  CHECK(guard.check(2s) == 0);
}

}  // namespace strangers_test
