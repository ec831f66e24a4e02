// SPDX-License-Identifier: BSL-1.0
#include <limits>

#include <hearsay/crdt.hpp>

#include "tests/catch.hpp"
#include "tests/unit/gossip/network.hpp"

namespace hostile_test {

using namespace test;
using namespace hearsay;
using gossip::event_kind;

namespace {

const replica_id stranger{0x1234};

/// An engine with a peer "n1" whose frames the test makes itself.
struct bench {
  gossip::options options;
  gossip::engine engine;
  instant now = 0s;
  std::vector<gossip::outgoing> sent;  // in response to the last frame

  explicit bench(bool members = false)
      : options(small(members)),
        engine(options,
               replica(replica_id{1}, hearsay::clock([] { return std::uint64_t{1'700'000'000'000}; })), 1,
               0s) {
    send(gossip::kind::hello, gossip::hello{"n1", true});
  }

  static gossip::options small(bool members) {
    gossip::options all;
    all.endpoint = "n0";
    all.max_objects = 10;
    all.set_aside_bytes = 1'000;
    all.max_origins = 20;
    if (members) all.members.emplace();
    return all;
  }

  wire::fault send(gossip::kind kind, const auto& body, replica_id sender = stranger) {
    return raw(kind, wire::encode(body), sender);
  }
  wire::fault raw(gossip::kind kind, const bytes& body, replica_id sender = stranger) {
    now += 1ms;
    const auto fault = engine.receive(
        wire::seal(static_cast<std::uint8_t>(kind), wire::cluster_tag(options.cluster), sender, body), now);
    sent.clear();
    while (auto next = engine.poll()) sent.push_back(std::move(*next));
    return fault;
  }
  wire::fault send_batch(std::uint64_t sequence, const bytes& body, replica_id origin = replica_id{9}) {
    gossip::exchange exchange;
    exchange.runs.push_back({origin, sequence, {body}});
    return send(gossip::kind::exchange, exchange);
  }
  wire::fault send_batch(std::uint64_t sequence, const gossip::batch& batch,
                         replica_id origin = replica_id{9}) {
    return send_batch(sequence, gossip::encode_batch(batch, {origin, sequence}), origin);
  }
  static gossip::batch counter_batch(const std::string& name, std::uint64_t amount) {
    replica by(replica_id{9});
    g_counter counter;
    gossip::batch batch;
    batch.deltas.push_back(
        {{name, gossip::type_tag("g_counter")}, "g_counter", wire::encode(counter.increment(by, amount))});
    return batch;
  }
  bool has_event(event_kind kind, const std::string& text = {}) {
    for (const auto& each : engine.take_events()) {
      if (each.kind == kind && each.text.find(text) != std::string::npos) return true;
    }
    return false;
  }
};

}  // namespace

TEST_CASE("frames of another cluster or version, damaged or oversized ones are refused and counted") {
  bench b;
  const bytes good = wire::seal(2, wire::cluster_tag("hearsay"), stranger, wire::encode(gossip::digest{}));
  CHECK(b.engine.receive(good, 1s) == wire::fault::none);
  CHECK(b.engine.receive(wire::seal(2, wire::cluster_tag("other"), stranger, {}), 1s) ==
        wire::fault::cluster);
  CHECK(b.engine.receive(bytes(b.options.wire.frame_bytes + 1), 1s) == wire::fault::too_large);
  for (std::size_t size = 0; size < good.size(); ++size) {
    CHECK(b.engine.receive(std::span(good).first(size), 1s) != wire::fault::none);
  }
  for (std::size_t bit = 0; bit < good.size() * 8; ++bit) {
    bytes flipped = good;
    flipped[bit / 8] ^= static_cast<std::byte>(1 << bit % 8);
    CHECK(b.engine.receive(flipped, 1s) != wire::fault::none);
  }
  CHECK(b.engine.stats().refused == 2 + good.size() + good.size() * 8);
}

TEST_CASE("a damaged batch changes nothing, and can be sent again") {
  bench b;
  auto counter = b.engine.open<g_counter>("c");
  const bytes good = gossip::encode_batch(bench::counter_batch("c", 7), {replica_id{9}, 1});
  for (std::size_t size = 0; size < good.size(); ++size) {
    CAPTURE(size);
    b.send_batch(1, bytes(good.begin(), good.begin() + static_cast<std::ptrdiff_t>(size)));
    REQUIRE(b.engine.versions().entries().empty());
  }
  CHECK(b.has_event(event_kind::refused, "batch 1 of 0000000000000009"));
  b.send_batch(2, good);  // these are the bytes of batch 1
  b.send_batch(1, good, replica_id{8});
  REQUIRE(b.engine.versions().entries().empty());
  b.send_batch(1, good);
  CHECK(counter->read([](auto& c) { return c.value(); }) == 7);
}

TEST_CASE("a malformed batch from its own origin is skipped, and later ones are merged") {
  bench b;
  auto counter = b.engine.open<g_counter>("c");
  b.send_batch(1, bytes(3), stranger);
  b.send_batch(2, bench::counter_batch("c", 7), stranger);
  CHECK(b.engine.versions().at(stranger) == 2);
  CHECK(counter->read([](auto& c) { return c.value(); }) == 7);
}

TEST_CASE("a malformed batch does not affect the rest of its frame") {
  bench b;
  auto counter = b.engine.open<g_counter>("c");
  b.engine.update(
      counter, [](auto& c, auto& me) { return c.increment(me); }, b.now);
  b.engine.flush(b.now);
  gossip::exchange exchange;
  exchange.runs.push_back({replica_id{8}, 1, {bytes(3)}});
  exchange.runs.push_back(
      {replica_id{9}, 1, {gossip::encode_batch(bench::counter_batch("c", 7), {replica_id{9}, 1})}});
  exchange.missing = {{b.engine.self().id(), 0}};
  b.send(gossip::kind::exchange, exchange);
  CHECK(counter->read([](auto& c) { return c.value(); }) == 8);
  CHECK(b.engine.versions().at(replica_id{8}) == 0);
  REQUIRE(b.sent.size() == 1);  // the answer to the request
  CHECK(static_cast<gossip::kind>(b.sent[0].frame[3]) == gossip::kind::exchange);

  // The peer did not make the batch, so rounds with it continue.
  b.engine.tick(b.now + 5s);
  const auto digest = b.engine.poll();
  REQUIRE(digest);
  CHECK(static_cast<gossip::kind>(digest->frame[3]) == gossip::kind::digest);
}

TEST_CASE("a malformed delta is set aside, and the rest of its batch is merged") {
  bench b;
  auto counter = b.engine.open<g_counter>("c"), other = b.engine.open<g_counter>("d");
  const gossip::object_key key = counter->key();
  gossip::batch batch = bench::counter_batch("c", 7);
  batch.deltas.push_back({key, {}, bytes(3)});
  batch.deltas.push_back(bench::counter_batch("d", 5).deltas.front());
  b.send_batch(1, batch);
  CHECK(counter->read([](auto& c) { return c.value(); }) == 0);  // both parts are one update
  CHECK(other->read([](auto& c) { return c.value(); }) == 5);
  CHECK(b.engine.versions().at(replica_id{9}) == 1);
  CHECK(b.has_event(event_kind::unreadable, "cannot be decoded"));
  REQUIRE(b.engine.objects().find(key)->waiting.all().size() == 1);
  b.send_batch(2, bench::counter_batch("c", 8));
  CHECK(counter->read([](auto& c) { return c.value(); }) == 8);
}

TEST_CASE("the sender of a malformed frame is demoted") {
  bench b;
  b.raw(gossip::kind::exchange, bytes(1));
  CHECK(b.has_event(event_kind::refused));
  b.engine.tick(b.now + 5s);
  for (auto out = b.engine.poll(); out; out = b.engine.poll()) {
    CHECK(static_cast<gossip::kind>(out->frame[3]) != gossip::kind::digest);
  }
}

TEST_CASE("replica id 0 is refused as member, sender and origin") {
  bench b(true);
  replica nobody(replica_id{0}, hearsay::clock([] { return std::uint64_t{1'700'000'000'000}; }));
  membership::members members;
  gossip::batch batch;
  batch.deltas.push_back({{gossip::engine::members_name, gossip::type_tag("members")},
                          {},
                          wire::encode(members.announce(nobody, {"n2", "n2", {}, {}}))});
  b.send_batch(1, batch);
  CHECK(b.has_event(event_kind::unreadable, "a member has id 0"));
  CHECK(b.engine.members().size() == 1);

  b.send_batch(1, bench::counter_batch("c", 7), nobody.id());
  CHECK(b.has_event(event_kind::refused, "the origin of a batch has id 0"));
  CHECK(b.engine.versions().at(nobody.id()) == 0);

  const auto peers = b.engine.peers().all().size();
  b.send(gossip::kind::hello, gossip::hello{"n3", true}, nobody.id());
  CHECK(b.has_event(event_kind::refused, "the sender of a frame has id 0"));
  CHECK(b.engine.peers().all().size() == peers);
}

/// The same body with the right checksum, if it can be decoded.
template <class Body>
bytes checked(bytes data) {
  try {
    auto body = wire::decode<Body>(data);
    body.check = checksum(body);
    return wire::encode(body);
  } catch (const decode_error&) {
    return data;
  }
}

TEST_CASE("truncated and changed bodies of every kind do not crash the engine") {
  replica by(replica_id{9});
  gossip::exchange exchange;
  exchange.runs.push_back({replica_id{9}, 1, {}});
  for (const std::uint64_t i : {1u, 2u})
    exchange.runs[0].batches.push_back(
        gossip::encode_batch(bench::counter_batch("c", 6 + i), {replica_id{9}, i}));
  exchange.request.add(2, 77, 3);
  exchange.missing = {{replica_id{3}, 4}, {replica_id{5}, 0}};
  gossip::digest digest{.hash = 12345, .wishes = 3, .hot = {}};
  digest.hot.add(0, 9, 2);
  digest.hot.add(5, 99, 2);
  const gossip::object_key counter{"c", gossip::type_tag("g_counter")};
  gossip::fetch fetch{
      .number = 1, .claims = true, .questions = {{.object = counter, .sum = 5}}, .others = {{{}, counter}}};
  fetch.questions[0].pieces.add(replica_id{3}, {1, 100}, 2);
  fetch.questions[0].sums = {1, 2};
  gossip::chunk chunk{.number = 1,
                      .claims = {{{{replica_id{3}, 4}}, {}, 0}},
                      .pieces = {{.object = counter, .parts = {bytes(9)}}}};
  chunk.check = checksum(chunk);
  const std::vector<std::pair<gossip::kind, bytes>> bodies = {
      {gossip::kind::hello, wire::encode(gossip::hello{"n1", false})},
      {gossip::kind::digest, wire::encode(digest)},
      {gossip::kind::vector, wire::encode(gossip::full_vector{3, {{replica_id{3}, 4}}})},
      {gossip::kind::exchange, wire::encode(exchange)},
      {gossip::kind::offer, wire::encode(gossip::offer{{{replica_id{3}, 4}}})},
      {gossip::kind::fetch, wire::encode(fetch)},
      {gossip::kind::chunk, wire::encode(chunk)},
  };
  std::mt19937_64 random(3);
  for (const auto& [kind, body] : bodies) {
    CAPTURE(static_cast<int>(kind));
    bench b;
    b.engine.open<g_counter>("c");
    REQUIRE(b.raw(kind, body) == wire::fault::none);
    REQUIRE(b.engine.stats().refused == 0);
    for (std::size_t size = 0; size < body.size(); ++size) {
      b.raw(kind, bytes(body.begin(), body.begin() + static_cast<std::ptrdiff_t>(size)));
      REQUIRE(b.engine.stats().refused == size + 1);
    }
    for (int i = 0; i < 3'000; ++i) {
      bytes changed = body;
      for (std::uint64_t n = random() % 3; n < 3; ++n) {
        changed[random() % changed.size()] = static_cast<std::byte>(random());
      }
      if (kind == gossip::kind::chunk) changed = checked<gossip::chunk>(std::move(changed));
      b.raw(kind, changed);
      b.engine.tick(b.now);
    }
    CHECK(b.engine.versions().entries().size() <= b.options.max_origins);
    CHECK(b.engine.objects().all().size() <= b.options.max_objects);
  }
}

TEST_CASE("the limits on objects, set-aside bytes, origins and peers hold, and are reported") {
  bench b;
  for (std::uint64_t i = 1; i <= 30; ++i)
    b.send_batch(i, bench::counter_batch("object " + std::to_string(i), 1));
  CHECK(b.engine.objects().all().size() == 10);
  CHECK(b.engine.versions().at(replica_id{9}) == 30);
  CHECK(b.has_event(event_kind::no_room));
  std::vector<std::shared_ptr<gossip::object>> handles(10);
  for (int i = 0; auto& each : handles)
    CHECK_NOTHROW(each = b.engine.open<g_counter>("mine " + std::to_string(i++)));
  CHECK(b.engine.objects().all().size() == 20);  // none was dropped for them
  CHECK_THROWS_AS(b.engine.open<g_counter>("one more"), std::length_error);
  CHECK_THROWS_AS(b.engine.open<g_counter>(""), std::invalid_argument);
  CHECK_THROWS_AS(b.engine.open<g_counter>(std::string(257, 'x')), std::invalid_argument);

  bench origins;
  origins.engine.open<g_counter>("c");
  for (std::uint64_t i = 2; i <= 40; ++i) origins.send_batch(1, bench::counter_batch("c", 1), replica_id{i});
  CHECK(origins.engine.versions().entries().size() == 20);

  bench raw;
  for (std::uint64_t i = 1; i <= 200; ++i) raw.send_batch(i, bench::counter_batch("never opened", i));
  CHECK(raw.engine.versions().at(replica_id{9}) == 200);
  CHECK(raw.engine.objects().set_aside_bytes() <= raw.options.set_aside_bytes);
  CHECK(raw.engine.stats().dropped > 0);

  bench peers;
  for (std::uint64_t i = 0; i < 1'000; ++i) {
    const bytes hello = wire::encode(gossip::hello{"e" + std::to_string(i), true});
    peers.engine.receive(wire::seal(1, wire::cluster_tag("hearsay"), replica_id{1'000 + i}, hello),
                         peers.now);
  }
  CHECK(peers.engine.peers().all().size() == peers.options.max_peers);
}

TEST_CASE("a comparison does not raise the version vector above max_origins") {
  bench b;
  for (std::uint64_t i = 0; i < 10; ++i) {
    gossip::claims claims;
    for (std::uint64_t j = 1; j <= 15; ++j) claims.vector.push_back({replica_id{100 * i + j}, 3});
    b.sent.clear();
    b.send(gossip::kind::offer, gossip::offer{claims.vector});
    for (int answers = 0; answers < 2; ++answers) {  // the first one, and the last one
      REQUIRE(static_cast<gossip::kind>(b.sent.back().frame[3]) == gossip::kind::fetch);
      const auto asked = wire::decode<gossip::fetch>(
          wire::open(b.sent.back().frame, wire::cluster_tag("hearsay")).first.body);
      gossip::chunk chunk{.number = asked.number, .claims = claims};
      chunk.check = checksum(chunk);
      b.send(gossip::kind::chunk, chunk);
    }
  }
  CHECK(b.engine.stats().transfers == 10);
  CHECK(b.engine.versions().entries().size() == 20);
}

TEST_CASE("a peer whose version vector exceeds max_origins is not refused") {
  bench b;
  gossip::full_vector body{3, {}};
  for (std::uint64_t i = 1; i <= 30; ++i) body.entries.push_back({replica_id{i}, 3});
  b.send(gossip::kind::vector, body);
  CHECK(b.engine.stats().refused == 0);
  REQUIRE(b.sent.size() == 1);  // a request for batches
  CHECK(static_cast<gossip::kind>(b.sent[0].frame[3]) == gossip::kind::exchange);
}

TEST_CASE("a batch after a gap is not merged, and a known batch is skipped") {
  bench b;
  auto counter = b.engine.open<g_counter>("c");
  const auto value = [&] { return counter->read([](auto& c) { return c.value(); }); };
  b.send_batch(2, bench::counter_batch("c", 3));
  CHECK(value() == 0);
  CHECK(b.engine.stats().gaps == 1);
  b.send_batch(1, bench::counter_batch("c", 2));
  CHECK(value() == 2);
  b.send_batch(1, bench::counter_batch("c", 2));
  CHECK(b.engine.stats().repeated == 1);
  b.send_batch(2, bench::counter_batch("c", 3));
  CHECK(value() == 3);
  CHECK(b.engine.versions().at(replica_id{9}) == 2);
}

TEST_CASE("a node whose id is in use elsewhere takes a new one, and keeps its data") {
  bench b;
  auto counter = b.engine.open<g_counter>("c");
  b.engine.update(
      counter, [](auto& c, auto& me) { return c.increment(me, 3); }, b.now);
  b.engine.flush(b.now);
  const replica_id before = b.engine.self().id();
  b.send(gossip::kind::vector, gossip::full_vector{3, {{before, 5}}});
  CHECK(b.has_event(event_kind::id_in_use));
  const replica_id after = b.engine.self().id();
  CHECK(after != before);
  b.engine.flush(b.now);
  CHECK(b.engine.versions().at(after) == 1);
  CHECK(b.engine.versions().at(before) == 1);
  CHECK(counter->read([](auto& c) { return c.value(); }) == 3);
  b.send_batch(2, bench::counter_batch("c", 4), before);  // from the other process
  CHECK(b.engine.versions().at(before) == 2);

  // A peer cannot force this again and again.
  b.send(gossip::kind::vector, gossip::full_vector{3, {{after, 5}}});
  CHECK(b.engine.self().id() == after);
}

TEST_CASE("the damage that a member does with batches in the name of others ends with it") {
  network net(31);
  auto options = network::defaults(4);
  options.audit_interval = 0s;  // nodes with unopened objects have none
  for (std::size_t i = 0; i < 4; ++i) net.add(options);
  std::vector<std::shared_ptr<gossip::replicated<g_counter>>> counts;
  for (std::size_t i = 0; i < 4; ++i) counts.push_back(net[i].open<g_counter>("n"));
  const auto write = [&] {
    for (const std::size_t i : {std::size_t{0}, std::size_t{1}})
      net[i].update(counts[i], one_more, net.now());
  };
  write();
  net.run_for(2s);
  const auto cluster = wire::cluster_tag(net[0].options().cluster);
  const auto lie = [&](std::size_t to, gossip::kind kind, const auto& body) {
    const auto frame = wire::seal(static_cast<std::uint8_t>(kind), cluster, stranger, wire::encode(body));
    net[to].receive(frame, net.now());
  };
  for (std::size_t to = 0; to < 4; ++to) lie(to, gossip::kind::hello, gossip::hello{"liar", true});
  for (const instant end = net.now() + 4s; net.now() < end; net.run_for(20ms)) {
    for (std::size_t to = 0; to < 4; ++to) {
      for (const std::size_t victim : {std::size_t{0}, std::size_t{1}}) {
        if (to == victim) continue;
        const replica_id by = net[victim].self().id();
        const std::uint64_t next = net[to].versions().at(by) + 1;
        gossip::exchange forged;
        forged.runs.push_back({by, next, {}});
        for (std::uint64_t i = next; i < next + 3; ++i)
          forged.runs.back().batches.push_back(gossip::encode_batch({}, {by, i}));
        lie(to, gossip::kind::exchange, forged);
      }
    }
    write();
  }
  const instant end = net.now();
  write();
  const auto equal = [&] {
    return std::ranges::all_of(counts,
                               [&](const auto& each) { return each->read(value) == counts[0]->read(value); });
  };
  CHECK(net.run_until(end + 10s, equal));
}

TEST_CASE("a forged dot with a counter near 2^64 does not prevent writes") {
  bench b;
  auto set = b.engine.open<or_set<std::uint64_t>>("set");
  causal_context seen;
  seen.insert({b.engine.self().id(), std::numeric_limits<std::uint64_t>::max()});
  bytes made_up = wire::encode(seen);
  for (const int each : {0, 1, 0}) made_up.push_back(static_cast<std::byte>(each));  // no live elements
  gossip::batch batch;
  batch.deltas.push_back({set->key(), {}, made_up});
  b.send_batch(1, batch);
  b.engine.update(
      set, [](auto& s, auto& me) { return s.add(me, 7); }, b.now);
  CHECK(set->read([](auto& s) { return s.contains(7); }));
  CHECK(b.engine.self().id() != replica_id{1});
}

TEST_CASE("a peer that asks for everything again and again is answered at a limited rate") {
  bench b;
  const auto set = b.engine.open<or_set<std::string>>("set");
  for (int i = 0; i < 100; ++i) {
    b.engine.update(
        set, [&](auto& s, auto& me) { return s.add(me, std::to_string(i) + std::string(5'000, 'x')); },
        b.now);
    b.engine.flush(b.now);
  }
  // Sends a request, and returns how much the engine has sent so far.
  const auto ask = [&](const auto& body) {
    b.engine.receive(wire::seal(static_cast<std::uint8_t>(body.id), wire::cluster_tag("hearsay"), stranger,
                                wire::encode(body)),
                     b.now);
    while (b.engine.next_tick() <= b.now) b.engine.tick(b.now);  // a long answer takes several steps
    return b.engine.stats().payload_out;
  };
  const gossip::demand all{.room = 255};
  SECTION("batches are sent again only when the first copy must have arrived") {
    const gossip::full_vector nothing{3, {}, all};
    const auto once = ask(nothing);
    CHECK(once >= b.engine.log().size_bytes() / 2);
    for (int i = 0; i < 10'000; ++i) CHECK(ask(nothing) == once);
    b.now += 10s;
    CHECK(ask(nothing) == 2 * once);
  }
  SECTION("objects are sent at `answer_rate`") {
    const gossip::fetch fetch{.questions = {{.object = b.engine.objects().all().begin()->first}},
                              .demand = all};
    const auto once = ask(fetch);
    CHECK(once > 0);
    for (int i = 0; i < 10'000; ++i) ask(fetch);
    CHECK(b.engine.stats().payload_out <= b.options.answer_rate / 10);
    b.now += 1s;
    const auto before = b.engine.stats().payload_out;
    CHECK(ask(fetch) == before + once);
  }
}

}  // namespace hostile_test
