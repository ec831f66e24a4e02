// SPDX-License-Identifier: BSL-1.0
#include "tests/catch.hpp"
#include "tests/process/descriptors.hpp"
#include "tests/unit/node/stranger.hpp"
#include "transport/system/system.hpp"
#include "transport/zmq/network.hpp"

namespace link_pool_test {

using namespace testing;
using namespace hearsay::transport;

namespace {

/// A link pool in virtual time. Only the work of ZeroMQ takes real time.
struct bench {
  hearsay::node_options options = quick_options();
  zmq::context_t context;
  hearsay::transport_counters count;
  log_recorder book;
  reporter log{book.sink()};
  std::optional<link_pool> pool;
  hearsay::gossip::instant now = 1h;

  bench() { open(); }
  void open() { pool.emplace(context, options, nullptr, count, log, 42); }
  void send(const std::string& to, std::string_view text) { pool->send(to, to_bytes(text), now); }

  /// Lets ZeroMQ work until `holds` returns true. Returns false after `deadline`.
  bool until(const std::function<bool()>& holds) {
    const auto end = std::chrono::steady_clock::now() + deadline;
    while (!holds()) {
      const auto left =
          std::chrono::ceil<std::chrono::milliseconds>(end - std::chrono::steady_clock::now()).count();
      if (left <= 0) return false;
      std::vector<zmq_pollitem_t> items;
      pool->add_to(items, now);
      if (holds()) break;               // that has ended a broken connection
      if (items.empty()) return false;  // no socket is left to wait for
      zmq_poll(items.data(), static_cast<int>(items.size()), static_cast<long>(left));
      pool->on_poll(items, now);
      pool->receive(now, [](auto&&...) {});
    }
    return true;
  }
  void tick() {
    now = std::max(now, pool->next_tick());
    pool->tick(now);
  }
};

/// A socket that receives frames.
struct listener {
  zmq::socket_t socket;
  std::string endpoint;
  explicit listener(zmq::context_t& context, const std::string& at = "tcp://127.0.0.1:*")
      : socket(context, zmq::socket_type::router) {
    socket.set(zmq::sockopt::linger, 0);
    socket.set(zmq::sockopt::rcvtimeo, static_cast<int>(std::chrono::milliseconds(deadline).count()));
    socket.bind(at);
    endpoint = socket.get(zmq::sockopt::last_endpoint);
  }
  std::string receive() {
    zmq::message_t part;
    while (socket.recv(part)) {
      if (!part.more()) return part.to_string();
    }
    return "nothing";
  }
};

}  // namespace

TEST_CASE("frames arrive over tcp, ipc and inproc", "[link_pool]") {
  bench bench;
  const std::string place = GENERATE_COPY(std::string("tcp://127.0.0.1:*"), "ipc://" + socket_path(),
                                          std::string("inproc://somewhere"));
  listener listener(bench.context, place);
  bench.send(listener.endpoint, "one");
  CHECK(bench.until([&] { return bench.count.connects == 1; }));
  bench.send(listener.endpoint, "two");
  CHECK(listener.receive() == "one");
  CHECK(listener.receive() == "two");
  CHECK(bench.count.dials == 1);
  CHECK(bench.count.frames_sent == 2);
  CHECK(bench.count.bytes_sent == 6);
  if (place.starts_with("ipc://")) std::filesystem::remove(place.substr(6));
}

TEST_CASE("until a connection is established, only the newest frame is kept", "[link_pool]") {
  bench bench;
  const std::string place = "ipc://" + socket_path();
  for (const auto* text : {"one", "two", "three"}) bench.send(place, text);
  CHECK(bench.count.dropped_waiting == 2);
  CHECK(bench.until([&] { return bench.count.dial_failures == 1; }));
  bench.send(place, "four");  // during the pause before the next dial
  CHECK(bench.count.dials == 1);
  CHECK(bench.count.dropped_waiting == 3);

  listener listener(bench.context, place);
  bench.tick();
  CHECK(bench.until([&] { return bench.count.connects == 1; }));
  CHECK(listener.receive() == "four");
  bench.send(place, "five");
  CHECK(listener.receive() == "five");
  CHECK(bench.count.dials == 2);
  std::filesystem::remove(place.substr(6));
}

TEST_CASE("pauses between dials double, with jitter and a cap", "[link_pool]") {
  bench bench;
  bench.options.backoff_min = 100ms;
  bench.options.backoff_max = 1s;
  bench.open();
  bench.send("ipc://" + socket_path(), "hello");
  std::uint64_t failures = 0;
  for (const auto pause : {100ms, 200ms, 400ms, 800ms, 1000ms, 1000ms}) {
    ++failures;
    REQUIRE(bench.until([&] { return bench.count.dial_failures == failures; }));
    const auto wait = bench.pool->next_tick() - bench.now;
    CAPTURE(failures, wait.count());
    CHECK(wait >= pause * 3 / 4);
    CHECK(wait <= pause * 5 / 4);
    bench.pool->tick(bench.now);
    CHECK(bench.count.dials == failures);  // not before the pause is over
    bench.tick();
  }
  CHECK(bench.count.dials == failures + 1);
}

TEST_CASE("a broken connection is dialled again only when there is something to send", "[link_pool]") {
  bench bench;
  std::optional<listener> there(bench.context);
  const std::string place = there->endpoint;
  bench.send(place, "one");
  CHECK(bench.until([&] { return bench.count.connects == 1; }));
  CHECK(there->receive() == "one");
  there.reset();
  CHECK(bench.pool->take_lost().empty());
  CHECK(bench.until([&] { return bench.count.disconnects == 1; }));
  CHECK(bench.pool->take_lost() == std::vector<std::string>{place});
  there.emplace(bench.context, place);
  bench.tick();
  CHECK(bench.count.dials == 1);  // nothing to send
  bench.send(place, "two");
  CHECK(bench.until([&] { return bench.count.connects == 2; }));
  CHECK(there->receive() == "two");
}

TEST_CASE("the frames that have come back are read before a broken connection ends", "[link_pool]") {
  bench bench;
  {
    zmq::context_t elsewhere;
    listener there(elsewhere);
    bench.send(there.endpoint, "question");
    REQUIRE(bench.until([&] { return bench.count.connects == 1; }));
    zmq::message_t routing_id;
    REQUIRE(there.socket.recv(routing_id));
    there.socket.send(routing_id, zmq::send_flags::sndmore);
    there.socket.send(zmq::str_buffer("last words"));
    there.socket.set(zmq::sockopt::linger, -1);
  }
  // libzmq handles the end of that connection before it finds that nobody listens here.
  bench.send("tcp://127.0.0.1:1", "anybody?");
  REQUIRE(eventually([&] {
    std::vector<zmq_pollitem_t> items;
    bench.pool->add_to(items, bench.now);
    zmq_poll(items.data(), static_cast<int>(items.size()), 10);
    bench.pool->on_poll(items, bench.now);
    return bench.count.dial_failures == 1;
  }));
  hearsay::bytes last;
  bench.pool->receive(bench.now,
                      [&](const auto&, auto&, auto frame) { last.assign(frame.begin(), frame.end()); });
  CHECK(last == to_bytes("last words"));
  CHECK(bench.until([&] { return bench.count.disconnects == 1; }));
}

TEST_CASE("the connection to a peer that reads nothing is closed after a while", "[link_pool]") {
  bench bench;
  bench.options.send_queue = 2;
  bench.open();
  listener lazy(bench.context);
  bench.send(lazy.endpoint, "hello");
  REQUIRE(bench.until([&] { return bench.count.connects == 1; }));
  const hearsay::bytes large(100'000);
  // At some point the buffers of both sides are full. Any frame that is still accepted restarts the timeout.
  std::uint64_t in_a_row = 0;
  while (bench.count.stalled == 0) {
    const auto dropped = bench.count.dropped_full;
    bench.pool->send(lazy.endpoint, hearsay::bytes(large), bench.now);
    in_a_row = bench.count.dropped_full > dropped ? in_a_row + 1 : 0;
    if (bench.count.stalled == 0) bench.now += bench.options.stall_timeout / 4;
  }
  CHECK(in_a_row >= 5);  // more if the peer's kernel has still acknowledged bytes meanwhile
  CHECK(bench.count.disconnects == 1);
  bench.send(lazy.endpoint, "again");
  CHECK(bench.count.dials == 1);  // after a pause
}

TEST_CASE("a peer that accepts a connection but never completes the handshake is given up", "[link_pool]") {
  bench bench;
  bench.options.handshake_timeout = 100ms;
  bench.open();
  const int mute = testing::new_socket(AF_INET, SOCK_STREAM);
  sockaddr_in at{};
  at.sin_family = AF_INET;
  at.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof at;
  REQUIRE(::bind(mute, reinterpret_cast<sockaddr*>(&at), size) == 0);
  REQUIRE(::listen(mute, 4) == 0);
  REQUIRE(::getsockname(mute, reinterpret_cast<sockaddr*>(&at), &size) == 0);
  bench.send("tcp://127.0.0.1:" + std::to_string(ntohs(at.sin_port)), "hello");
  CHECK(bench.until([&] { return bench.count.dial_failures == 1; }));
  CHECK(bench.count.connects == 0);

  // The pool also gives up by time, without an event from ZeroMQ.
  bench.tick();
  CHECK(bench.count.dials == 2);
  bench.tick();
  CHECK(bench.count.dial_failures == 2);
  ::close(mute);
}

TEST_CASE("a full pool closes the connection used least recently", "[link_pool]") {
  bench bench;
  bench.options.max_connections = 2;
  bench.open();
  listener a(bench.context), b(bench.context), c(bench.context);
  for (listener* each : {&a, &b, &a, &c, &a, &b}) {
    bench.now += 1ms;
    const auto before = bench.count.frames_sent;
    bench.send(each->endpoint, "hello");
    CHECK(bench.until([&] { return bench.count.frames_sent == before + 1; }));
    CHECK(each->receive() == "hello");
  }
  CHECK(bench.count.evicted == 2);  // b for c, then c for b
  CHECK(bench.count.connects == 4);
}

TEST_CASE("a connection without frames is closed after ten minutes, and opened again for the next one",
          "[link_pool]") {
  bench bench;
  listener listener(bench.context);
  const auto arrives = [&](std::uint64_t number) {
    bench.send(listener.endpoint, "hello");
    return bench.until([&] { return bench.count.frames_sent == number; }) && listener.receive() == "hello";
  };
  CHECK(arrives(1));
  bench.now += 9min;
  CHECK(arrives(2));
  CHECK(bench.pool->next_tick() == bench.now + 10min);
  bench.now += 9min;
  bench.pool->tick(bench.now);
  CHECK(arrives(3));
  CHECK(bench.count.connects == 1);
  bench.tick();
  CHECK(bench.pool->next_tick() == hearsay::gossip::instant::max());
  CHECK(arrives(4));
  CHECK(bench.count.connects == 2);
  CHECK(bench.count.disconnects + bench.count.evicted == 0);
}

TEST_CASE("links that are being closed do not use up the sockets for new ones", "[link_pool]") {
  auto options = quick_options();
  options.max_connections = 2;
  options.gossip.hello_min = options.gossip.hello_max = 1h;  // one hello to each
  for (int i = 1; i <= 100; ++i) options.seeds.push_back("tcp://127.0.1." + std::to_string(i) + ":9");
  hearsay::node here(options);
  CHECK(here.wait_for(deadline, [&] { return here.stats().transport.dials >= 100; }));
  CHECK(here.stats().transport.open_failures == 0);
}

TEST_CASE("a link for which no socket is free is counted and logged, and opened later", "[link_pool]") {
  bench bench;
  bench.context.set(zmq::ctxopt::max_sockets, 3);  // enough for one link
  zmq::context_t elsewhere;
  listener a(elsewhere), b(elsewhere);
  bench.send(a.endpoint, "one");
  bench.send(b.endpoint, "two");
  CHECK(bench.count.open_failures == 1);
  CHECK(bench.book.count("cannot dial " + b.endpoint + ": Too many open files") == 1);
  CHECK(bench.until([&] { return bench.count.connects == 1; }));
  CHECK(a.receive() == "one");

  a.socket.close();
  CHECK(bench.until([&] { return bench.count.disconnects == 1; }));
  const auto end = std::chrono::steady_clock::now() + deadline;
  while (bench.count.connects == 1 && std::chrono::steady_clock::now() < end) {
    bench.tick();  // fails until libzmq has freed the sockets of the first link
    bench.until([&] { return bench.count.connects == 2; });
  }
  CHECK(b.receive() == "two");
}

TEST_CASE("frames that are too large or have a forbidden destination are not sent", "[link_pool]") {
  bench bench;
  bench.send("tcp://192.0.2.1:7400", "hello");
  bench.send("tcp://192.0.2.1:7400", "hello");
  CHECK(bench.count.dropped_endpoint == 2);
  CHECK(bench.book.count("192.0.2.1") == 1);
  network whole(bench.options, nullptr, bench.count, bench.log);
  whole.send({"tcp://127.0.0.1:1", hearsay::bytes(bench.options.gossip.wire.frame_bytes + 1)}, bench.now);
  CHECK(bench.count.dropped_oversized == 1);
  CHECK(bench.count.dials == 0);
  CHECK(bench.pool->next_tick() == hearsay::gossip::instant::max());
}

TEST_CASE("a socket that is connected to itself is recognized", "[link_pool]") {
  const int loop = testing::new_socket(AF_INET, SOCK_STREAM);
  sockaddr_in at{};
  at.sin_family = AF_INET;
  at.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof at;
  REQUIRE(::bind(loop, reinterpret_cast<sockaddr*>(&at), size) == 0);
  REQUIRE(::getsockname(loop, reinterpret_cast<sockaddr*>(&at), &size) == 0);
  CHECK_FALSE(connected_to_itself(loop));
  REQUIRE(::connect(loop, reinterpret_cast<sockaddr*>(&at), size) == 0);
  CHECK(connected_to_itself(loop));
  ::close(loop);
  CHECK_FALSE(connected_to_itself(loop));
}

TEST_CASE("the log reports each subject once a minute, with the number of lines left out", "[reporter]") {
  log_recorder book;
  reporter log(book.sink());
  log.write("a", "line a", 1s);
  for (int i = 0; i < 5; ++i) log.write("a", "line a", 2s);
  log.write("b", "line b", 3s);
  CHECK(book.count("line a") == 1);
  CHECK(book.count("line b") == 1);
  log.write("a", "line a", 62s);
  CHECK(book.count("line a (and 5 more like this)") == 1);
  log.write("a", "line a", 63s);
  log.write("a", "line a", 200s);
  CHECK(book.count("line a") == 3);
  for (int i = 0; i < 5000; ++i) log.write(std::to_string(i), "flood", 300s);
  CHECK(book.count("flood") <= 1024);
  log.write("later", "flood", 400s);
  CHECK(book.count("flood") <= 1025);
  CHECK(book.count("flood") > 1000);
}

TEST_CASE("a socket file is removed with its owner, unless another socket has replaced it", "[system]") {
  const std::string path = socket_path();
  zmq::context_t context;
  CHECK_FALSE(ipc_in_use(path));
  std::optional<listener> first(std::in_place, context, "ipc://" + path);
  CHECK(ipc_in_use(path));
  {
    const ipc_file mine(path);
    first.reset();
  }
  CHECK_FALSE(std::filesystem::exists(path));

  first.emplace(context, "ipc://" + path);
  {
    const ipc_file mine(path);
    first.reset();
    std::filesystem::rename(path, path + "-old");  // so that the inode number is not used again
    first.emplace(context, "ipc://" + path);
  }
  CHECK(std::filesystem::exists(path));
  first.reset();
  std::filesystem::remove(path);
  std::filesystem::remove(path + "-old");
}

// A process of a shared folder that was made anew can read the note of its keeper before that keeper's secret.
TEST_CASE("a link uses the key in its endpoint once that is trusted", "[link_pool]") {
  const hearsay::key_pair own, other;
  hearsay::node_options of_keeper = quick_options();
  of_keeper.secret = other.secret() + ',' + own.secret();
  const hearsay::node keeper(of_keeper);
  security keys(own, {});
  bench bench;
  bench.options.secret = own.secret();
  bench.options.key = own;
  bench.pool.emplace(bench.context, bench.options, &keys, bench.count, bench.log, 42);
  bench.send(keeper.endpoint(), "hello");
  REQUIRE(bench.until([&] { return bench.count.dial_failures == 1; }));
  keys.set_trusted({other.id()});
  bench.tick();
  CHECK(bench.until([&] { return bench.count.connects == 1; }));
}

}  // namespace link_pool_test
