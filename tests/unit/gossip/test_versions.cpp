// SPDX-License-Identifier: BSL-1.0
//
// Conversations with nodes of other versions. The later one does not exist yet, so its frames are made here.
#include <cstdint>
#include <string>
#include <vector>

#include <hearsay/crdt.hpp>

#include "tests/catch.hpp"
#include "tests/unit/gossip/network.hpp"

namespace versions_test {

using namespace test;
using gossip::event_kind;
using gossip::kind;
using hearsay::bytes;
using hearsay::replica_id;
namespace wire = hearsay::wire;
using numbers = hearsay::or_set<std::uint64_t>;

namespace {

constexpr std::uint8_t unknown_kind = 200;
const bytes appended = {std::byte{1}, std::byte{0xff}, std::byte{7}};

/// How many fields at the end of a frame were left out because they are 0. A later version writes them.
std::size_t left_out(const wire::frame& frame) {
  const auto any_has_receipts = [](const auto& items) {
    return std::ranges::any_of(items, [](const auto& each) { return each.receipts.has_value(); });
  };
  if (frame.kind == static_cast<std::uint8_t>(kind::offer))
    return wire::decode<gossip::offer>(frame.body).turn ? 3 : 4;
  if (frame.kind == static_cast<std::uint8_t>(kind::chunk)) {
    const auto body = wire::decode<gossip::chunk>(frame.body);
    return any_has_receipts(body.pieces) ? 2 : body.calm != 0 ? 3 : 4;
  }
  if (frame.kind == static_cast<std::uint8_t>(kind::confirmation))
    return wire::decode<gossip::confirmation>(frame.body).erasures.empty() ? 1 : 0;
  if (frame.kind != static_cast<std::uint8_t>(kind::fetch)) return 0;
  const auto body = wire::decode<gossip::fetch>(frame.body);
  return body.early                         ? 1
         : any_has_receipts(body.questions) ? 2
         : body.checked != 0                ? 3
         : body.receipts                    ? 4
         : body.strays != 0                 ? 5
                                            : 6;
}

/// The same frame from a later version, which has appended fields to the body.
bytes as_later(const bytes& frame, std::uint32_t cluster) {
  const auto opened = wire::open(frame, cluster).first;
  bytes body(opened.body.begin(), opened.body.end());
  body.resize(body.size() + left_out(opened));
  body.insert(body.end(), appended.begin(), appended.end());
  if (opened.kind == static_cast<std::uint8_t>(kind::chunk)) {
    // It begins with a checksum of everything behind it.
    const std::size_t size = wire::encode(wire::decode<std::uint32_t>(body, {}, wire::rest::ignored)).size();
    body.erase(body.begin(), body.begin() + static_cast<std::ptrdiff_t>(size));
    const bytes check = wire::encode(static_cast<std::uint32_t>(wire::hash(body)));
    body.insert(body.begin(), check.begin(), check.end());
  }
  return wire::seal(opened.kind, cluster, opened.sender, body);
}

/// A node of today and one of a later version.
struct pair {
  explicit pair(std::size_t log_bytes)
      : today(options("today", "later", log_bytes), hearsay::replica(replica_id{1}), 1, now),
        later(options("later", "today", log_bytes), hearsay::replica(replica_id{2}), 2, now) {}

  static gossip::options options(std::string endpoint, std::string seed, std::size_t log_bytes) {
    gossip::options made{.endpoint = std::move(endpoint), .seeds = {std::move(seed)}, .log_bytes = log_bytes};
    made.members.emplace();
    return made;
  }
  void add(gossip::engine& to, std::uint64_t first) {
    for (std::uint64_t i = 0; i < 100; ++i)
      to.update(
          to.open<numbers>("set", now), [&](auto& all, auto& me) { return all.add(me, first + i); }, now);
  }
  std::size_t size(gossip::engine& of) {
    return of.open<numbers>("set", now)->read([](const auto& all) { return all.size(); });
  }
  void run_for(duration time) {
    for (const instant end = now + time; now < end; now += 1ms) {
      for (gossip::engine* const each : {&today, &later}) {
        if (each->next_tick() <= now) each->tick(now);
        while (const auto next = each->poll()) {
          if (each == &today) {
            later.receive(next->frame, now);
          } else {
            today.receive(wire::seal(unknown_kind, cluster, replica_id{2}, appended), now);
            today.receive(as_later(next->frame, cluster), now);
          }
        }
      }
    }
  }

  const std::uint32_t cluster = wire::cluster_tag(gossip::options().cluster);
  instant now{1};
  gossip::engine today, later;
};

}  // namespace

TEST_CASE("a node talks to a later version with new kinds of messages and new fields") {
  const std::size_t log_bytes = GENERATE(std::size_t{1} << 20, 0);  // 0: the nodes compare their objects
  CAPTURE(log_bytes);
  pair nodes(log_bytes);
  nodes.add(nodes.today, 0);
  nodes.add(nodes.later, 1000);
  nodes.run_for(20s);
  CHECK(nodes.size(nodes.today) == 200);
  CHECK(nodes.size(nodes.later) == 200);
  CHECK(nodes.today.members().size() == 2);
  CHECK(nodes.today.stats().unknown_kinds > 0);
  CHECK(nodes.today.stats().refused == 0);
  CHECK((nodes.today.stats().transfers > 0) == (log_bytes == 0));
  CHECK_FALSE(has_event(nodes.today, event_kind::refused));
}

TEST_CASE("frames that need another wire version are reported with that version, once a minute") {
  const auto version = GENERATE(std::uint8_t{1}, std::uint8_t{3});
  pair nodes(1000);
  bytes frame = wire::seal(1, nodes.cluster, replica_id{2}, {});
  frame[2] = std::byte{version};
  CHECK((nodes.today.receive(frame, nodes.now) == wire::fault::version));
  const std::string text = "a frame of wire version " + std::to_string(version) + " was refused";
  CHECK(has_event(nodes.today, event_kind::other_version, text));
  nodes.today.receive(frame, nodes.now + 1s);
  CHECK_FALSE(has_event(nodes.today, event_kind::other_version));
  nodes.today.receive(frame, nodes.now + 61s);
  CHECK(has_event(nodes.today, event_kind::other_version, text));
}

TEST_CASE("names of tags that begin with hearsay. are reserved") {
  pair nodes(1000);
  CHECK_THROWS_AS(nodes.today.set_tags({{"hearsay.x", ""}}, nodes.now), std::invalid_argument);
  nodes.today.set_tags({{"hearsay", ""}, {"hearsay/x", ""}}, nodes.now);
  gossip::options options = pair::options("a", "b", 0);
  options.members->tags = {{"hearsay.x", ""}};
  CHECK_THROWS_AS(gossip::engine(options, hearsay::replica(replica_id{1}), 1, nodes.now),
                  std::invalid_argument);
}

}  // namespace versions_test
