// SPDX-License-Identifier: BSL-1.0
//
// Copies of a map with writes that wait for their time, at the server that copies or at its partner.

#include <hearsay/crdt/lww_map.hpp>

#include "tests/spaces/one_server.hpp"

namespace spaces_test::early_writes_test {

constexpr std::int64_t minute = 60'000;

struct price_list {
  using prices = hearsay::lww_map<int, std::string>;

  price_list() {
    all.make_object = [](const std::string& name, std::uint32_t, const hearsay::wire::limits& most) {
      return std::make_shared<gossip::replicated<prices>>(name, most);
    };
    first = &all.add_server();
  }
  device& client(const std::string& user, const server_machine& at) {
    return all.add_device({.user = user, .valid = 900 * 24h}, {at.name});
  }
  auto open(device& at) { return at.engine->open<prices>("prices", all.now); }
  void change(device& at, const auto& how) { at.engine->update(open(at), how, all.now), at.serve(); }
  void put(device& at, int key, const std::string& value) {
    change(at, [&](prices& map, auto& me) { map.put(me, key, value); });
  }
  std::string get(device& at, int key) {
    return open(at)->read([&](const prices& map) { return map.contains(key) ? *map.get(key) : "none"; });
  }
  /// The server then has only the state on its disk.
  void end_log(device& at) {
    for (const char each : {'x', 'y', 'z'}) {
      put(at, -1, std::string(20'000, each));
      REQUIRE(at.sync());
    }
  }
  /// A device writes before it has taken the time of its server.
  void write_early(const server_machine& at, int from, int count, const std::string& value) {
    device& fast = all.add_device({.user = "fast"}, {at.name});
    fast.crash(), fast.clock_error = 60 * minute, fast.start();
    for (int key = from; key < from + count; ++key) put(fast, key, value);
    REQUIRE(fast.sync());
    fast.crash();
  }
  server_machine& add_follower(std::int64_t clock_error = 0) {
    all.run(2min);  // until the space sleeps
    server_machine& added = all.add_server();
    added.clock_error = clock_error;
    added.follow(*first);
    REQUIRE(all.run(1min,
                    [&] { return added.core->stats().partners == 1 && added.core->stats().comparing == 0; }));
    return added;
  }
  device& read_at(const server_machine& at) {
    device& reader = client("dan", at);
    open(reader), all.run(1min);
    return reader;
  }

  world all{1};
  server_machine* first = nullptr;
};

TEST_CASE_METHOD(price_list, "a new follower has the writes that its partner holds back") {
  const int rounds = GENERATE(1, 40);  // the latter take many answers
  const std::string later(1'000, 'n');
  device& bob = client("bob", *first);
  put(bob, 0, "old");
  REQUIRE(bob.sync());
  for (int round = 0; round < rounds; ++round) write_early(*first, 20 * round, 20, later);
  end_log(bob), bob.crash();
  server_machine& second = add_follower();
  first->crash(), second.crash(), second.start();

  CHECK(second.core->copy_of("list", all.now)()->objects().incomplete().empty());
  device& dan = read_at(second);
  CHECK(get(dan, 0) == "old");
  all.run(1h);
  for (device* const each : {&dan, &read_at(second)}) {
    int found = 0;
    for (int key = 0; key < 20 * rounds; ++key) found += get(*each, key) == later ? 1 : 0;
    CHECK(found == 20 * rounds);
  }
}

TEST_CASE("an erased key stays erased at a follower whose copy has a write that waits") {
  const bool is_slow = GENERATE(false, true), restarts = GENERATE(false, true);
  CAPTURE(is_slow, restarts);
  price_list scene;
  world& all = scene.all;
  device &carol = scene.client("carol", *scene.first), &bob = scene.client("bob", *scene.first);
  scene.put(carol, 1, "erased"), scene.put(carol, 2, "replaced");
  REQUIRE(all.run(1min, [&] { return scene.get(bob, 2) == "replaced"; }));
  carol.stop();
  scene.change(bob, [](auto& map, auto& me) { map.erase(me, 1); });
  for (int left = 3; left > 0; --left) {  // until the tombstone is gone
    scene.end_log(bob);
    bob.stop(), scene.first->stop(), all.run(40 * 24h), scene.first->start(), bob.start();
    scene.open(bob), all.run(3min);
  }
  is_slow ? scene.put(bob, 2, "new") : scene.write_early(*scene.first, 2, 1, "new");
  scene.end_log(bob), bob.stop();
  server_machine& second = scene.add_follower(is_slow ? -60 * minute : 0);
  scene.first->crash();
  if (restarts) second.crash(), second.start();

  carol.servers = {second.name};
  carol.start(), scene.open(carol), all.run(5min);
  device& dan = scene.read_at(second);
  for (device* const each : {&carol, &dan}) {
    CHECK(scene.get(*each, 1) == "none");
    // The receipts cover both keys, but this one must not vanish before the write that has replaced it.
    CHECK(scene.get(*each, 2) == (is_slow ? "new" : "replaced"));
  }
  all.run(1h);
  device& eve = scene.read_at(second);
  CHECK(scene.get(eve, 1) == "none");
  CHECK(scene.get(eve, 2) == "new");
}

TEST_CASE_METHOD(price_list, "partners that copy from each other keep each early write once") {
  constexpr int rounds = 12, keys = 40, size = 1'000;
  server_machine& second = add_follower();
  for (int round = 0; round < rounds; ++round) {
    server_machine &up = round % 2 == 0 ? *first : second, &down = round % 2 == 0 ? second : *first;
    down.stop();
    write_early(up, round * keys, keys, std::string(size, 'n'));
    all.run(1min), down.start(), all.run(90s);
  }
  for (server_machine* const each : {first, &second}) {
    const auto saved = each->core->copy_of("list", all.now)();
    CHECK(saved->objects().incomplete().empty());
    CHECK(saved->objects().set_aside_bytes() > rounds * keys * size);
    CHECK(saved->objects().set_aside_bytes() < rounds * keys * size * 5 / 4);
  }
}

}  // namespace spaces_test::early_writes_test
