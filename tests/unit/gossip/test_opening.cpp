// SPDX-License-Identifier: BSL-1.0
#include <map>
#include <memory>
#include <random>
#include <string>

#include <hearsay/crdt.hpp>

#include "tests/catch.hpp"
#include "tests/unit/gossip/network.hpp"
#include "transport/gossip/ledger/opening.hpp"

namespace opening_test {

using namespace test;
using prices = hearsay::lww_map<int, std::string>;
using plain = std::map<int, std::string>;

plain plain_of(const prices& all) {
  plain found;
  for (const auto& [key, text] : all) found.emplace(key, text);
  return found;
}

TEST_CASE("an object that is opened in steps has all writes, whatever happens between the steps") {
  const auto seed = GENERATE(Catch::Generators::range(1U, 25U));
  CAPTURE(seed);
  std::mt19937 random(seed);
  network net(seed);
  net.use_disks(1ms);
  auto options = network::defaults(2);
  options.flush_bytes = 200 + random() % 300;
  options.chunk_bytes = 300 + random() % 500;
  options.checkpoint_bytes = 2'000 + random() % 50'000;
  if (seed % 2 == 0) options.set_aside_bytes = 80'000;  // so that snapshots replace deltas
  net.add(options), net.add(options);
  const auto source = net[0].open<prices>("prices");
  plain expected;
  const auto write = [&](std::size_t most) {
    const auto change = [&](prices& all, auto& me) {
      for (auto left = 1 + random() % most; left > 0; --left) {
        const int key = static_cast<int>(random() % 500);
        if (random() % 4 == 0) {
          all.erase(me, key), expected.erase(key);
        } else {
          all.put(me, key, expected[key] = std::to_string(random()));
        }
      }
    };
    net[0].update(source, change, net.now());
    net.run_for(std::chrono::milliseconds(random() % 60));
  };
  for (int i = 0; i < 60; ++i) write(i % 20 == 0 ? 400 : 10);
  net.run_for(3s);
  if (seed % 3 == 0) net.restart_with_data(1, options);

  gossip::opening steps(std::make_shared<gossip::replicated<prices>>("prices", options.wire));
  std::shared_ptr<gossip::object> open;
  int count = 0;
  for (; !(open = net[1].open(steps, net.now())); steps.work(), ++count) {
    REQUIRE(count < 1'000);
    if (count == 2 && seed % 4 == 1) net[0].erase("prices", net.now()), expected.clear();
    if (count < 40) write(random() % 8 == 0 ? 400 : 3);
  }
  CHECK(count > 2);
  net.run_for(1s);
  CHECK(std::static_pointer_cast<gossip::replicated<prices>>(open)->read(plain_of) == expected);
  CHECK(source->read(plain_of) == expected);
  CHECK(net[1].objects().set_aside_bytes() == 0);
  CHECK(net[1].stats().unequal_states == 0);
}

TEST_CASE("opening in steps leaves the deltas from the future set aside, and merges those behind them") {
  network net(1);
  auto options = network::defaults(3);
  options.flush_bytes = options.chunk_bytes = 300;
  for (int i = 0; i < 3; ++i) net.add(options);
  net.clock_of(2).offset = 3'600'000;
  net.run_for(2min);
  const auto put = [&](std::size_t i, int key) {
    net[i].update(
        net[i].open<prices>("prices"), [key](prices& all, auto& me) { all.put(me, key, "value"); },
        net.now());
    net.run_for(100ms);
  };
  put(2, -1);
  for (int key = 0; key < 30; ++key) put(0, key);
  const auto late = net[1].open<prices>("prices", net.now());
  CHECK(late->read(plain_of).size() == 30);
  CHECK(net[1].objects().waits_for_time());
  net.run_for(61min);
  CHECK(late->read(plain_of).size() == 31);
}

TEST_CASE("a peer that keeps writing faster than an object merges does not keep it from being opened") {
  network net(1);
  auto options = network::defaults(2);
  options.flush_bytes = options.chunk_bytes = 200;
  options.set_aside_bytes = 40'000;
  net.add(options), net.add(options);
  const auto source = net[0].open<prices>("prices");
  int key = 0;
  const auto write = [&] {
    for (int i = 0; i < 8; ++i, net.run_for(20ms))
      net[0].update(
          source, [&](prices& all, auto& me) { all.put(me, ++key % 50, "value"); }, net.now());
  };
  write();
  gossip::opening steps(std::make_shared<gossip::replicated<prices>>("prices", options.wire));
  int count = 0;
  for (; count < 500 && !net[1].open(steps, net.now()); steps.work(), ++count) write();
  CHECK(count > 10);
  CHECK(count < 500);
}

}  // namespace opening_test
