// SPDX-License-Identifier: BSL-1.0
#include <list>
#include <optional>

#include "tests/catch.hpp"
#include "tests/process/descriptors.hpp"
#include "tests/process/process.hpp"
#include "tests/unit/node/stranger.hpp"
#include "transport/zmq/greeting.hpp"
#include "transport/zmq/security.hpp"

namespace two_way_test {

using namespace testing;
using hearsay::g_counter;
using hearsay::key_pair;
using hearsay::node;
using hearsay::node_options;
using hearsay::transport::greeting;
using hearsay::transport::security;

namespace {

const std::uint32_t cluster = hearsay::wire::cluster_tag("hearsay");

/// The options of a node that nobody can dial.
node_options dialling(std::vector<std::string> seeds, std::string name = {}) {
  node_options options = quick_options(std::move(seeds));
  options.advertise = "none";
  options.name = std::move(name);
  return options;
}

node_options named(std::string name, std::vector<std::string> seeds = {}) {
  node_options options = quick_options(std::move(seeds));
  options.name = std::move(name);
  return options;
}

node_options keyed(node_options options, const key_pair& key, std::set<hearsay::public_key> trusted) {
  options.key = key;
  options.trusted = std::move(trusted);
  return options;
}

/// Each node makes an update. Returns whether all get all of them.
bool share(std::initializer_list<node*> nodes) {
  static int round = 0;
  const std::string name = std::to_string(++round);
  for (node* each : nodes) each->open<g_counter>(name).update(plus(1));
  return std::ranges::all_of(nodes, [&](node* each) {
    return each->wait_for(
        deadline, [count = each->open<g_counter>(name), &nodes] { return count.value() == nodes.size(); });
  });
}

bool sees_leaves(node& here, std::size_t members, std::ptrdiff_t leaves) {
  return here.wait_for(deadline, [&] {
    const auto all = here.members();
    return all.size() == members &&
           std::ranges::count_if(all, [](const auto& each) { return each.second.is_leaf(); }) == leaves;
  });
}

bool counts(node& here, std::uint64_t hearsay::transport_counters::*counter, std::uint64_t least = 1) {
  return here.wait_for(deadline, [&] { return here.stats().transport.*counter >= least; });
}

/// A socket with the key of a node, which sends what a test tells it to.
class impostor {
 public:
  impostor(const key_pair& own, const hearsay::public_key& peer, zmq::socket_type type)
      : keys_(own, {peer}), socket_(context_, type) {
    socket_.set(zmq::sockopt::linger, 0);
    socket_.set(zmq::sockopt::rcvtimeo, 10);
    id = keys_.new_replica(salt);
  }
  std::string listen() {
    doorman_.emplace(context_, keys_);
    keys_.secure_inbox(socket_);
    socket_.bind("tcp://127.0.0.1:*");
    return socket_.get(zmq::sockopt::last_endpoint) + '/' + keys_.id().text();
  }
  void dial(const std::string& endpoint) {
    keys_.secure_link(socket_, hearsay::public_key(endpoint.substr(endpoint.rfind('/') + 1)));
    socket_.connect(endpoint.substr(0, endpoint.rfind('/')));
  }
  /// Returns false if no message arrives within 10 ms.
  bool receive() {
    if (doorman_) doorman_->answer();
    zmq::message_t part;
    if (!socket_.recv(part)) return false;
    if (part.more()) routing_id_ = part.to_string();
    while (part.more() && socket_.recv(part)) {
    }
    return true;
  }
  void send(const hearsay::bytes& frame) {
    if (doorman_) socket_.send(zmq::buffer(routing_id_), zmq::send_flags::sndmore);
    socket_.send(zmq::buffer(frame), zmq::send_flags::none);
  }

  static constexpr std::uint64_t salt = 77;
  hearsay::replica_id id;

 private:
  security keys_;
  zmq::context_t context_;
  std::optional<hearsay::transport::doorman> doorman_;
  zmq::socket_t socket_;
  std::string routing_id_;
};

/// A bare TCP server.
class raw_server {
 public:
  raw_server() {
    sockaddr_in at{};
    at.sin_family = AF_INET;
    at.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof at;
    REQUIRE(::bind(listening_, reinterpret_cast<sockaddr*>(&at), size) == 0);
    REQUIRE(::listen(listening_, 4) == 0);
    REQUIRE(::getsockname(listening_, reinterpret_cast<sockaddr*>(&at), &size) == 0);
    endpoint = "tcp://127.0.0.1:" + std::to_string(ntohs(at.sin_port));
  }
  raw_server(const raw_server&) = delete;
  raw_server& operator=(const raw_server&) = delete;
  ~raw_server() {
    ::close(accepted_);
    ::close(listening_);
  }
  /// Sends to the first client.
  void send(std::string_view text) {
    if (accepted_ < 0) accepted_ = ::accept(listening_, nullptr, nullptr);
    ::send(accepted_, text.data(), text.size(), MSG_NOSIGNAL);
  }

  std::string endpoint;

 private:
  const int listening_ = testing::new_socket(AF_INET, SOCK_STREAM);
  int accepted_ = -1;
};

}  // namespace

TEST_CASE("nodes that only dial out share updates through a node that they reach", "[two_way]") {
  const std::string secret = GENERATE(std::string(), key_pair().secret());
  const auto with_secret = [&](node_options options) { return options.secret = secret, options; };
  node hub(with_secret(quick_options()));
  node one(with_secret(dialling({hub.endpoint()}))), other(with_secret(dialling({hub.endpoint()})));
  CHECK(share({&hub, &one, &other}));
  CHECK(hub.stats().transport.dials == 0);
  CHECK(one.endpoint().starts_with("out:"));
  CHECK(one.endpoint().find('/') == std::string::npos);  // agents of version 0.2 would save it as a seed
  CHECK_THROWS_WITH(hub.add_peer(one.endpoint()), Catch::Contains("only dials out"));

  const auto here = one.open<g_counter>("last"), there = other.open<g_counter>("last");
  hub.open<g_counter>("last").update(plus(1));
  hub.stop();  // its last frames leave over a connection that it has not made
  CHECK(eventually([&] { return here.value() + there.value() > 0; }));
}

TEST_CASE("a seed is answered by a node that announces a useless endpoint", "[two_way]") {
  const std::string place = "tcp://127.0.0.1:" + std::to_string(free_port());
  node_options options = quick_options({}, place);
  options.advertise = "tcp://127.0.0.1:1";
  std::optional<node> hub(std::in_place, options);
  node leaf(dialling({place}));
  CHECK(share({&*hub, &leaf}));
  const auto hellos = [&] {
    return leaf.stats().gossip.frames_out[static_cast<std::size_t>(hearsay::gossip::kind::hello)];
  };
  // The seed would count as silent after six hellos.
  CHECK(eventually([&, before = hellos()] { return hellos() > before + 7 || !leaf.health().empty(); }));
  CHECK(leaf.health().empty());
  hub.reset();
  hub.emplace(options);
  CHECK(share({&*hub, &leaf}));
}

TEST_CASE("nodes that reach each other go on using their own connections", "[two_way]") {
  node first(quick_options()), second(quick_options({first.endpoint()}));
  CHECK(share({&first, &second}));
  CHECK(counts(first, &hearsay::transport_counters::connects));
  CHECK(share({&first, &second}));
  CHECK(first.stats().transport.dials == 1);
}

TEST_CASE("a large update passes between two nodes that only dial out", "[two_way]") {
  node hub(quick_options());
  node one(dialling({hub.endpoint()})), other(dialling({hub.endpoint()}));
  using words = hearsay::g_set<std::string>;
  one.open<words>("large").update([](auto& all, auto& me) {
    for (int i = 0; i < 200; ++i) all.add(me, std::to_string(i) + std::string(50'000, 'x'));
  });
  CHECK(other.wait_for(deadline, [large = other.open<words>("large")] {
    return large.read([](const words& all) { return all.size(); }) == 200;
  }));
  CHECK(hub.stats().transport.greedy + other.stats().transport.greedy == 0);
}

TEST_CASE("a member that only dials out counts in no majority", "[two_way]") {
  node first(named("first"));
  std::optional<node> second(std::in_place, named("second", {first.endpoint()}));
  std::list<node> leaves;
  for (const char* name : {"a", "b", "c"}) leaves.emplace_back(dialling({first.endpoint()}, name));
  REQUIRE(sees_leaves(first, 5, 3));
  first.open<g_counter>("n").update(plus(1));
  CHECK(first.sync(5, deadline).members == 5);
  CHECK(first.sync(node::majority, deadline).members == 2);

  node& leaf = leaves.front();
  leaf.open<g_counter>("n").update(plus(1));
  const auto hubs = leaf.sync(node::majority, deadline);  // its hub asks the other server
  CHECK(hubs.enough);
  CHECK(hubs.members == 2);
  CHECK(leaf.sync(5, deadline).members == 5);

  second->stop();  // without leaving
  first.open<g_counter>("n").update(plus(1));
  CHECK(first.sync(4, deadline).enough);
  CHECK_FALSE(first.sync(node::majority, 100ms).enough);
}

TEST_CASE("a node whose trust has ended gets nothing more over its own connection", "[two_way]") {
  const key_pair a, b;
  node hub(keyed(quick_options(), a, {b.id()}));
  node leaf(keyed(dialling({hub.endpoint()}), b, {a.id()}));
  REQUIRE(share({&hub, &leaf}));
  const bool hub_revokes = GENERATE(true, false);
  (hub_revokes ? hub : leaf).set_trusted({});
  hub.open<g_counter>("later").update(plus(1));
  CHECK(counts(
      hub_revokes ? hub : leaf,
      hub_revokes ? &hearsay::transport_counters::untrusted : &hearsay::transport_counters::dropped_endpoint,
      3));
  CHECK(leaf.open<g_counter>("later").value() == 0);
}

TEST_CASE("a trusted node cannot have the frames for another one sent to itself", "[two_way]") {
  const key_pair a, b, c;
  node hub(keyed(quick_options(), a, {b.id(), c.id()}));
  node leaf(keyed(dialling({hub.endpoint()}), b, {a.id()}));
  REQUIRE(share({&hub, &leaf}));
  impostor thief(c, a.id(), zmq::socket_type::dealer);
  thief.dial(hub.endpoint());
  thief.send(
      greeting{GENERATE(true, false) ? thief.id : leaf.id(), leaf.endpoint(), impostor::salt}.seal(cluster));
  CHECK(hub.wait_for(deadline, [&] { return hub.stats().gossip.refused == 1; }));
  CHECK(share({&hub, &leaf}));
  CHECK_FALSE(thief.receive());
}

TEST_CASE("an invited node gets no frames", "[two_way]") {
  const key_pair root, own;
  node_options options = keyed(quick_options(), own, {});
  options.cluster_key = root.id();
  hearsay::replica me;
  options.keys.trust(me, root, own.id(), "hub");
  node hub(options);
  const hearsay::invitation invited = hearsay::invite(hub, root);
  impostor guest(invited.key, own.id(), zmq::socket_type::dealer);
  guest.dial(hub.endpoint());
  guest.send(greeting{guest.id, "out:1:" + invited.key.id().text(), impostor::salt}.seal(cluster));
  CHECK(counts(hub, &hearsay::transport_counters::untrusted));
  CHECK(hub.stats().transport.frames_sent == 0);
}

TEST_CASE("frames that come back have to name the node that was dialled", "[two_way]") {
  const key_pair a, b, c;
  impostor seed(a, b.id(), zmq::socket_type::router);
  const std::string place = seed.listen();
  node here(keyed(dialling({place}), b, {a.id(), c.id()}));
  REQUIRE(eventually([&] { return seed.receive(); }));
  const auto hello_of = [&](hearsay::replica_id sender) {
    return hearsay::wire::seal(1, cluster, sender,
                               hearsay::wire::encode(hearsay::gossip::hello{place, false}));
  };
  const hearsay::replica_id other = security(c, {}).new_replica(impostor::salt);
  seed.send(hello_of(seed.id));                                     // before a greeting
  seed.send(greeting{other, place, impostor::salt}.seal(cluster));  // the id of another key
  seed.send(greeting{seed.id, "out:1:" + c.id().text(), impostor::salt}.seal(cluster));  // its endpoint
  CHECK(counts(here, &hearsay::transport_counters::untrusted, 3));
  CHECK(here.stats().peers == 0);

  seed.send(greeting{seed.id, place, impostor::salt}.seal(cluster));
  seed.send(hello_of(other));
  CHECK(here.wait_for(deadline,
                      [&] { return here.stats().transport.refused_for(hearsay::wire::fault::sender) == 1; }));
  CHECK(here.stats().peers == 1);
}

TEST_CASE("a stranger at the address of a seed learns nothing, and the log says what to check", "[two_way]") {
  node_options theirs = quick_options(), ours = quick_options();
  theirs.secret = key_pair().secret();
  node stranger(theirs);
  log_recorder log;
  ours.secret = key_pair().secret();
  ours.seeds = {stranger.endpoint().substr(0, stranger.endpoint().rfind('/')), "tcp://127.0.0.1:1"};
  ours.gossip.hello_min = 30ms;
  ours.log = log.sink();
  std::mutex mutex;
  std::string said;
  ours.on_event = [&](const hearsay::gossip::event& event) {
    const std::lock_guard lock(mutex);
    said += event.text;
  };
  node here(ours);
  CHECK(here.wait_for(deadline, [&] {
    const std::lock_guard lock(mutex);
    return said.find("has the same secret") != std::string::npos &&
           said.find("connection is refused") != std::string::npos;
  }));
  CHECK(log.await("does not answer") >= 1);
  CHECK(stranger.stats().transport.frames_received + here.stats().transport.frames_received == 0);
}

TEST_CASE("a message or a handshake without an end closes an outgoing connection", "[two_way]") {
  raw_server server;
  log_recorder log;
  node_options options = quick_options({server.endpoint});
  options.log = log.sink();
  options.handshake_timeout = std::chrono::hours(1);
  const bool encrypted = GENERATE(false, true);
  if (encrypted) options.secret = key_pair().secret();
  node here(options);
  std::string start = std::string("\xff\0\0\0\0\0\0\0\1\x7f\3\0", 12) + (encrypted ? "CURVE" : "NULL");
  start.resize(64);
  server.send(start);
  if (!system_counts_bytes()) {
    CHECK(log.await("does not count the bytes") == 1);
    return;
  }
  // A long command, or a complete handshake and then parts of a message.
  server.send(encrypted ? std::string("\x06\0\0\0\0\0\x0f\0\0", 9)
                        : std::string("\x04\x1c\5READY\x0bSocket-Type\0\0\0\6ROUTER", 30));
  if (encrypted) server.send(std::string(20'000, 'x'));
  if (!encrypted) REQUIRE(counts(here, &hearsay::transport_counters::connects));
  const std::string part = std::string("\x03\0\0\0\0\0\x0f\0\0", 9) + std::string(0xf0000, 'x');
  CHECK(eventually([&] {
    server.send(encrypted ? "x" : part);
    return here.stats().transport.greedy != 0;
  }));
}

}  // namespace two_way_test
