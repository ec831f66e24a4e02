// SPDX-License-Identifier: BSL-1.0
//
// Runs two engines over a transport of its own, as docs/transport.md teaches, and prints what differs. The
// time is virtual.
#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <iostream>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include <hearsay/crdt/or_set.hpp>
#include <hearsay/gossip.hpp>

using namespace std::chrono_literals;
namespace gossip = hearsay::gossip;
using words = hearsay::or_set<std::string>;

static int failures = 0;
static void expect(bool holds, const char* what, int line) {
  if (holds) return;
  ++failures;
  std::cout << "main.cpp:" << line << ": does not hold any more: " << what << "\n";
}
#define EXPECT(...) expect(static_cast<bool>(__VA_ARGS__), #__VA_ARGS__, __LINE__)

constexpr std::size_t frame_bytes = 65'507;
static gossip::instant now = 1s;

/// A storage in memory. It confirms its writes when the caller says so.
struct disk : gossip::storage {
  std::map<std::string, hearsay::bytes> records;
  std::uint64_t taken = 0, safe = 0;

  void load(const reader& take) override {
    taken = safe = 0;
    for (const auto& [key, value] : records) take(key, value);
  }
  void write(gossip::storage_write changes) override {
    for (const auto& each : changes.erased)
      records.erase(records.lower_bound(each.first), records.lower_bound(each.end));
    for (const auto& each : changes.records) records[each.key] = each.value;
    ++taken;
  }
  std::uint64_t confirmed() const override { return safe; }
};

static gossip::options options_of(const std::string& endpoint, const std::string& seed) {
  gossip::options options{.endpoint = endpoint, .seeds = {seed}};
  options.wire.frame_bytes = frame_bytes;
  options.flush_bytes = options.chunk_bytes = frame_bytes / 4;
  return options;
}

/// Carries the frames of one engine to the other one. Loses every fifth frame, and repeats some.
static void carry(gossip::engine& from, gossip::engine& to) {
  static unsigned count = 0;
  while (const std::optional<gossip::outgoing> out = from.poll()) {
    EXPECT(out->endpoint == to.options().endpoint && out->frame.size() <= frame_bytes);
    if (++count % 5 == 0) continue;
    EXPECT(to.receive(out->frame, now) == hearsay::wire::fault::none);
    if (count % 3 == 0) to.receive(out->frame, now, gossip::verified_peer{from.self().id(), ""});
  }
}

int main() {
  const auto saved = std::make_shared<disk>();
  gossip::options with_disk = options_of("a", "b");
  with_disk.storage = saved;
  {
    gossip::engine a(with_disk, hearsay::replica({1}), 1, now);
    gossip::engine b(options_of("b", "a"), hearsay::replica({2}), 2, now);
    const auto here = a.open<words>("words", now), there = b.open<words>("words", now);
    const auto size = [](const auto& object) {
      return object->read([](const words& all) { return all.size(); });
    };
    const auto run_until = [&](const auto& done) {
      for (int step = 0; step < 100'000 && !done(); ++step) {
        carry(a, b);
        carry(b, a);
        if (saved->safe < saved->taken) {
          saved->safe = saved->taken;
          a.stored(now);
        }
        const gossip::duration pause = std::min(a.next_tick(), b.next_tick()) - now;
        now += std::clamp<gossip::duration>(pause, 0ms, 1ms);
        if (a.next_tick() <= now) a.tick(now);
        if (b.next_tick() <= now) b.tick(now);
      }
      return done();
    };
    int calls = 0;
    there->on_change([&](const auto&) { ++calls; });

    a.update(
        here, [](auto& all, auto& me) { all.add(me, "apple"); }, now);
    b.update(
        there, [](auto& all, auto& me) { all.add(me, "pear"); }, now);
    EXPECT(run_until([&] { return size(here) == 2 && size(there) == 2 && calls > 0; }));
    EXPECT(std::ranges::any_of(b.take_events(), [](const gossip::event& each) {
      return each.kind == gossip::event_kind::peer_joined && !each.text.empty();
    }));
    EXPECT(b.receive(hearsay::bytes(3), now) == hearsay::wire::fault::too_short);

    a.lost("b", now);
    a.reconnect(now);
    const auto add_more_than_a_frame = [](auto& all, auto& me) {
      for (int i = 0; i < 100; ++i) all.add(me, std::to_string(i) + std::string(1000, 'x'));
    };
    a.update(here, add_more_than_a_frame, now);
    EXPECT(run_until([&] { return size(there) == 102; }));
  }
  gossip::engine again(with_disk, hearsay::replica({3}), 3, now);
  EXPECT(again.open<words>("words", now)->read([](const words& all) { return all.size(); }) == 102);
  std::cout << (failures == 0 ? "All calls work.\n" : "Some calls have other results.\n");
  return failures == 0 ? 0 : 1;
}
