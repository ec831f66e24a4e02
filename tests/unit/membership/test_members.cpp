// SPDX-License-Identifier: BSL-1.0
#include <hearsay/laws/catch2.hpp>
#include <hearsay/membership/detail/detector.hpp>
#include <hearsay/membership/members.hpp>

#include "tests/catch.hpp"
#include "tests/scaled_laws.hpp"
#include "tests/unit/crdt/orders.hpp"
#include "tests/unit/membership/members_model.hpp"

namespace members_test {

CHECK_SCALED_LAWS(hearsay::membership::members);

namespace {

using hearsay::replica;
using hearsay::replica_id;
using hearsay::timestamp;
using hearsay::membership::members;
using hearsay::membership::status;

/// Replicas with stopped clocks, so that their times differ only in the logic bits.
struct world {
  replica one(std::uint64_t id, std::uint64_t wall = 1000) const {
    return replica(replica_id{id}, hearsay::clock([wall] { return wall; }));
  }
  replica a = one(1), b = one(2), c = one(3);
  hearsay::membership::profile profile = {"a", "inproc://a", {}, {}};
};

TEST_CASE("accusations and refutations converge in every order of arrival", "[members]") {
  world w;
  members seen_by_b, seen_by_c;
  const auto joined = seen_by_b.announce(w.a, w.profile);
  members own = joined;
  seen_by_c.merge(joined);
  const auto first = seen_by_b.accuse(w.b, w.a.id());
  const auto second = seen_by_c.accuse(w.c, w.a.id());
  const auto buried = seen_by_b.declare_dead(w.b, w.a.id());
  own.merge(first);
  const auto refuted = own.refute(w.a);
  const auto tagged = own.retag(w.a, {{"zone", "x"}});
  seen_by_c.merge(refuted);
  const auto again = seen_by_c.accuse(w.c, w.a.id());
  const auto expect = [&](status state, std::size_t accusers) {
    return [=, &w](const members& x) {
      const auto* found = x.find(w.a.id());
      REQUIRE(found != nullptr);
      CHECK(found->status == state);
      CHECK(found->accusers.size() == accusers);
      CHECK(found->profile.endpoint == "inproc://a");
    };
  };
  crdt_test::in_all_orders<members>({joined, first, second, buried}, expect(status::dead, 0));
  crdt_test::in_all_orders<members>({joined, first, second, buried, refuted, tagged},
                                    expect(status::alive, 0));
  crdt_test::in_all_orders<members>({joined, first, second, buried, refuted, again},
                                    expect(status::suspect, 1));
}

TEST_CASE("a suspicion lists its accusers, up to a limit", "[members]") {
  world w;
  members x;
  x.announce(w.a, w.profile);
  for (std::uint64_t id = 20; id > 2; --id) {
    auto accuser = w.one(id);
    members other = x;
    x.merge(other.accuse(accuser, w.a.id()));
    x.merge(other.accuse(accuser, w.a.id()));
  }
  const auto& accusers = x.find(w.a.id())->accusers;
  REQUIRE(accusers.size() == hearsay::membership::max_accusers);
  CHECK(accusers.front() == replica_id{3});
  CHECK(accusers.back() == replica_id{10});
}

TEST_CASE("merging an older state does not bring back a forgotten member", "[members]") {
  world w;
  auto late = w.one(4, 5000);
  members x;
  x.announce(w.a, w.profile);
  x.announce(late, w.profile);
  const members before = x;
  x.declare_dead(w.b, w.a.id());
  const auto forgot = x.forget(w.b, timestamp::from_milliseconds(2000));
  CHECK(x.find(w.a.id()) == nullptr);
  x.merge(before);
  CHECK(x.find(w.a.id()) == nullptr);
  members there = before;
  there.merge(forgot);
  CHECK(there == x);
  // A member that was alive all the time comes back with a later incarnation.
  x.announce(w.a, w.profile);
  CHECK(x.find(w.a.id())->here());
}

TEST_CASE("parts that are read while a member is forgotten add up to the new state", "[members]") {
  for (const std::size_t max_bytes : {0u, 1u}) {
    CAPTURE(max_bytes);
    world w;
    auto late = w.one(1, 5000);
    members x;
    x.announce(late, w.profile);
    x.announce(w.b, w.profile);
    x.declare_dead(late, w.b.id());
    const members before = x;
    hearsay::cursor at;
    members parts = x.part(at, max_bytes);
    CHECK_FALSE(x.forget(late, timestamp::from_milliseconds(2000)).is_bottom());
    while (!at.end) parts.merge(x.part(at, max_bytes));
    CHECK(parts == x);
    parts.merge(before);
    CHECK(parts == x);
  }
}

TEST_CASE("a present member is not forgotten", "[members]") {
  world w;
  members x;
  x.announce(w.a, w.profile);
  auto late = w.one(4, 5000);
  x.announce(late, w.profile);
  x.declare_dead(w.b, late.id());
  CHECK(x.forget(w.b, timestamp::from_milliseconds(9000)).is_bottom());
  x.leave(w.a);
  CHECK_FALSE(x.forget(w.b, timestamp::from_milliseconds(9000)).is_bottom());
  CHECK(x.all().empty());
}

TEST_CASE("a member whose profile was lost with its process is forgotten, though nobody declares it dead",
          "[members]") {
  world w;
  members joined, accused;
  joined.announce(w.a, w.profile);
  accused.merge(joined.accuse(w.b, w.a.id()));
  REQUIRE(accused.find(w.a.id())->status == status::suspect);
  CHECK_FALSE(accused.forget(w.b, timestamp::from_milliseconds(9000)).is_bottom());
  CHECK(accused.all().empty());
}

TEST_CASE("an invalid profile is refused and changes nothing", "[members]") {
  world w;
  members x;
  CHECK_THROWS_AS(x.announce(w.a, {"a", "", {}, {}}), std::invalid_argument);
  CHECK_THROWS_AS(x.announce(w.a, {std::string(257, 'n'), "e", {}, {}}), std::invalid_argument);
  CHECK(x.is_bottom());
  x.announce(w.a, w.profile);
  const members before = x;
  CHECK_THROWS_AS(x.retag(w.a, {{"key", std::string(4094, 'v')}}), std::invalid_argument);
  CHECK(x == before);
  CHECK_FALSE(x.retag(w.a, {{"key", std::string(4093, 'v')}}).is_bottom());
}

TEST_CASE("damaged bytes are refused, or are the canonical encoding of another state", "[members]") {
  world w;
  members x;
  x.announce(w.a, w.profile);
  x.announce(w.b, w.profile);
  x.accuse(w.b, w.a.id());
  auto bytes = hearsay::wire::encode(x);
  CHECK(hearsay::wire::decode<members>(bytes) == x);
  std::size_t refused = 0;
  for (std::size_t at = 0; at < bytes.size(); ++at) {
    auto damaged = bytes;
    damaged[at] ^= std::byte{0x80};
    try {
      const auto read = hearsay::wire::decode<members>(damaged);
      CHECK(hearsay::wire::encode(read) == damaged);
    } catch (const hearsay::decode_error&) {
      ++refused;
    }
  }
  CHECK(refused > 0);
}

TEST_CASE("a member whose status the horizon has passed does not count again by its later tags",
          "[members]") {
  world w;
  members list;
  list.announce(w.a, w.profile);
  const timestamp joined = list.newest();
  list.retag(w.a, {{"zone", "x"}});
  list.declare_dead(w.b, w.a.id());
  list.declare_left(w.b, w.a.id());
  list.prune(w.b, joined, {});
  REQUIRE(list.find(w.a.id()) != nullptr);
  CHECK(list.by_name().empty());
}

TEST_CASE("an accusation without the profile of its member adds no name", "[members]") {
  world w;
  members list;
  list.announce(w.a, w.profile);
  const members accusation = list.accuse(w.b, w.a.id());
  REQUIRE(accusation.find(w.a.id()) != nullptr);
  CHECK(accusation.by_name().empty());
}

TEST_CASE("a member whose status the horizon has passed gives up its name", "[members]") {
  world w;
  members list;
  list.announce(w.a, w.profile);
  const timestamp joined = list.newest();
  list.retag(w.a, {{"zone", "x"}});
  replica successor = w.one(4, 2000);
  list.announce(successor, {"a", "inproc://a", joined, {}});
  const hearsay::membership::options options;
  hearsay::membership::detector watching(options, w.c.id(), "inproc://c", 1, {});
  for (const auto& [who, each] : list.all()) watching.observe(list, who, {});
  REQUIRE(watching.refused(list, successor.id()));
  list.declare_dead(w.b, w.a.id());
  list.prune(w.b, joined, {});
  watching.sweep(list, {});
  CHECK_FALSE(watching.refused(list, successor.id()));
}

}  // namespace

}  // namespace members_test
