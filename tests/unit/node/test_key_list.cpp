// SPDX-License-Identifier: BSL-1.0
#include <hearsay/laws.hpp>
#include <hearsay/laws/catch2.hpp>

#include "tests/catch.hpp"
#include "tests/unit/node/node_test.hpp"
#include "tests/unit/node/signed_statement.hpp"

namespace key_list_test {

using namespace testing;
using hearsay::key_list;
using hearsay::key_pair;
using hearsay::listed_key;
using hearsay::public_key;
using status = hearsay::listed_key::status;

namespace {

/// The same four keys in each run. The first is the cluster key.
const std::vector<key_pair>& some_keys() {
  static const std::vector<key_pair> keys = [] {
    std::vector<key_pair> made;
    for (const char each : {'A', 'B', 'C', 'D'}) made.emplace_back(std::string(42, each) + 'A');
    return made;
  }();
  return keys;
}

/// A list with a writer whose clock stands at `time`.
struct writer {
  std::uint64_t time = 1000;
  hearsay::replica me{hearsay::replica_id::random(), hearsay::clock([this] { return time; })};
  const key_pair cluster;
  key_list list;

  void trust(const key_pair& key, const std::string& name) { list.trust(me, cluster, key.id(), name); }
  void invite(const key_pair& key, std::chrono::seconds valid = 1h) {
    list.invite(me, cluster, key.id(), valid);
  }
  std::set<std::string> shown(status standing) const {
    std::set<std::string> names;
    for (const listed_key& each : list.keys(cluster.id(), time))
      if (each.standing == standing) names.insert(each.name.empty() ? each.key.text() : each.name);
    return names;
  }
  bool trusts(const key_pair& key) const {
    return std::ranges::any_of(list.keys(cluster.id(), time), [&](const listed_key& each) {
      return each.key == key.id() && each.accepted();
    });
  }
};

}  // namespace
}  // namespace key_list_test

template <>
struct hearsay::laws::mutate<hearsay::key_list> {
  static key_list apply(key_list& x, replica& me, source& c) {
    const auto& keys = key_list_test::some_keys();
    const auto any = [&]() -> const key_pair& { return keys[c.below(keys.size())]; };
    switch (c.below(4)) {
      case 0:
        return x.trust(me, any(), any().id(), "name");
      case 1:
        return x.invite(me, any(), any().id(), std::chrono::seconds(1 + c.below(3)));
      case 2:
        return x.replace(me, any(), any(), "name");
      default:
        return x.revoke(me, any(), any().id());
    }
  }
};

namespace key_list_test {

TEST_CASE("a key_list obeys the laws of a CRDT", "[key_list]") {
  hearsay::laws::sections(hearsay::laws::check<key_list>({.cases = 100}));
}

TEST_CASE("only the cluster key adds and revokes nodes", "[key_list]") {
  writer w;
  const key_pair ann, bob, eve;
  w.trust(ann, "ann");
  w.list.trust(w.me, ann, eve.id(), "eve");
  w.list.invite(w.me, ann, eve.id(), 1h);
  w.list.revoke(w.me, eve, ann.id());
  CHECK(w.shown(status::trusted) == std::set<std::string>{"ann"});
  CHECK(w.shown(status::invited).empty());
  CHECK(w.list.keys(eve.id(), w.time).empty());
  w.trust(bob, "bob");
  w.list.revoke(w.me, w.cluster, ann.id());
  CHECK(w.shown(status::trusted) == std::set<std::string>{"bob"});
  CHECK(w.shown(status::revoked) == std::set<std::string>{"ann"});
  w.time += 1;
  w.trust(ann, "ann");
  CHECK_FALSE(w.trusts(ann));
}

TEST_CASE("an invitation admits one node, in time", "[key_list]") {
  writer w;
  const key_pair invited, bob, eve;
  w.invite(invited, 60s);
  CHECK(w.shown(status::invited) == std::set<std::string>{invited.id().text()});
  SECTION("nobody came") {
    w.time += 60'000;
    CHECK(w.list.keys(w.cluster.id(), w.time).empty());
  }
  SECTION("two nodes came") {
    key_list elsewhere = w.list;
    w.time += 1;
    elsewhere.replace(w.me, invited, eve, "eve");
    w.time -= 1;
    w.list.replace(w.me, invited, bob, "bob");
    w.list.merge(elsewhere);
    CHECK(w.shown(status::trusted) == std::set<std::string>{"bob"});
    CHECK(w.shown(status::invited).empty());
    w.list.revoke(w.me, w.cluster, invited.id());
    CHECK(w.shown(status::revoked) == std::set<std::string>{"bob"});
  }
}

TEST_CASE("a node replaces its key, and the old one ends when the new one says so", "[key_list]") {
  writer w;
  const key_pair first, second, third, eve;
  w.trust(first, "ann");
  w.list.replace(w.me, first, second, "ann");
  CHECK(w.trusts(first));
  CHECK(w.trusts(second));
  w.list.revoke(w.me, eve, first.id());
  w.list.revoke(w.me, first, second.id());
  CHECK(w.trusts(first));
  CHECK(w.trusts(second));
  w.list.revoke(w.me, second, first.id());
  CHECK_FALSE(w.trusts(first));
  w.list.replace(w.me, second, third, "ann");
  w.time += 1;
  w.list.replace(w.me, second, eve, "eve");
  CHECK_FALSE(w.trusts(eve));
  w.list.revoke(w.me, w.cluster, third.id());
  CHECK_FALSE(w.trusts(second));
  CHECK_FALSE(w.trusts(third));
}

TEST_CASE("a node can replace its key by its own keys only, and in circles", "[key_list]") {
  writer w;
  const key_pair ann, bob;
  w.trust(ann, "ann");
  w.list.replace(w.me, ann, bob, "ann");
  w.list.replace(w.me, bob, ann, "ann");
  CHECK(w.trusts(ann));
  CHECK(w.trusts(bob));
  CHECK(w.list.successors(ann.id()) == std::vector{bob.id()});
  CHECK(w.list.successors(w.cluster.id()).empty());

  hearsay::bytes forged = hearsay::wire::encode(w.list);
  CHECK(hearsay::wire::decode<key_list>(forged) == w.list);
  for (std::size_t i = 0; i < forged.size(); i += 7) {
    forged[i] ^= std::byte{1};
    CHECK_THROWS_AS(hearsay::wire::decode<key_list>(forged), hearsay::decode_error);
    forged[i] ^= std::byte{1};
  }
}

TEST_CASE("a revoked node cannot return with a key that it prepared elsewhere", "[key_list]") {
  writer w;
  const key_pair first, second, hidden;
  w.trust(first, "eve");
  key_list elsewhere = w.list;
  w.time += 1000;
  w.list.replace(w.me, first, second, "eve");
  w.list.revoke(w.me, w.cluster, second.id());
  w.time -= 500;  // earlier than the other replacement, so this one counts
  elsewhere.replace(w.me, first, hidden, "eve");
  w.list.merge(elsewhere);
  for (const key_pair& each : {first, second, hidden}) CHECK_FALSE(w.trusts(each));
}

TEST_CASE("statements of later versions are kept and passed on, and change nothing", "[key_list]") {
  writer w;
  const key_pair ann;
  w.trust(ann, "ann");
  const auto before = w.list.keys(w.cluster.id(), w.time);
  using detail = hearsay::detail::key_statement;
  const auto of_kind = [](int kind) { return static_cast<detail::kind>(kind); };
  for (const int kind : {4, 255}) {
    const auto one = signed_statement({.what = of_kind(kind), .key = "any", .name = "new"}, w.cluster, &ann);
    w.list.merge(hearsay::wire::decode<key_list>(encoded_list(one)));
  }
  CHECK(w.list.size() == 3);
  CHECK(w.list.keys(w.cluster.id(), w.time) == before);
  CHECK(hearsay::wire::decode<key_list>(hearsay::wire::encode(w.list)) == w.list);
  auto forged = signed_statement({.what = of_kind(4), .key = "any"}, w.cluster);
  forged.name = "changed";
  CHECK_THROWS_AS(hearsay::wire::decode<key_list>(encoded_list(forged)), hearsay::decode_error);
}

TEST_CASE("statements about invalid keys, and with long names, are refused", "[key_list]") {
  const key_pair ann;
  const auto sent = [&](const std::string& key, const std::string& name) {
    return encoded_list(signed_statement({.key = key, .name = name}, ann));
  };
  CHECK(hearsay::wire::decode<key_list>(sent(raw(ann.id()), std::string(256, 'x'))).size() == 1);
  for (const hearsay::bytes& each : {sent(std::string(32, '\xff'), "x"), sent(std::string(32, '\0'), "x"),
                                     sent("short", "x"), sent(raw(ann.id()), std::string(257, 'x'))})
    CHECK_THROWS_AS(hearsay::wire::decode<key_list>(each), hearsay::decode_error);
  writer w;
  CHECK_THROWS_AS(w.trust(ann, std::string(257, 'x')), std::invalid_argument);
  CHECK_THROWS_AS(w.invite(ann, 0s), std::invalid_argument);
  CHECK_THROWS_AS(w.invite(ann, std::chrono::seconds::max()), std::invalid_argument);
}

}  // namespace key_list_test
