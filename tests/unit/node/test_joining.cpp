// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <future>
#include <optional>

#include "tests/catch.hpp"
#include "tests/unit/node/node_test.hpp"

namespace joining_test {

using namespace testing;
using hearsay::invitation;
using hearsay::key_list;
using hearsay::key_pair;

namespace {

/// A cluster that shares a list of keys and a counter.
struct closed_cluster {
  const key_pair key;
  struct machine {
    std::string name;
    key_pair key;
    hearsay::node node;
    hearsay::shared<hearsay::g_counter> count = node.open<hearsay::g_counter>("n");
  };
  machine first{"first", {}, hearsay::node(options(first.key, {}))};

  closed_cluster() { trust(first); }

  hearsay::node_options options(const key_pair& own, std::vector<std::string> seeds) const {
    auto o = quick_options(std::move(seeds));
    o.key = own;
    o.cluster_key = key.id();
    return o;
  }
  void trust(machine& one) {
    first.node.keys().update(
        [&](key_list& list, auto& me) { return list.trust(me, key, one.key.id(), one.name); });
  }
  std::unique_ptr<machine> join(const std::string& name) {
    const invitation invited(hearsay::invite(first.node, key).text());
    const key_pair own;
    hearsay::join_cluster(invited, own, name);
    return std::unique_ptr<machine>(new machine{name, own, hearsay::node(options(own, invited.seeds))});
  }
};

bool receives(closed_cluster::machine& one, std::uint64_t value) {
  return one.node.wait_for(deadline, [&] { return one.count.value() == value; });
}

}  // namespace

TEST_CASE("an invited node joins a cluster, and its invitation ends", "[joining]") {
  closed_cluster all;
  const invitation invited(hearsay::invite(all.first.node, all.key).text());
  CHECK(invited.cluster == all.key.id());
  CHECK(invited.seeds == std::vector{all.first.node.endpoint()});
  const key_pair own, other;
  hearsay::join_cluster(invited, own, "second");
  hearsay::join_cluster(invited, own, "second");  // as after a crash
  CHECK_THROWS_AS(hearsay::join_cluster(invited, other, "third"), std::runtime_error);

  hearsay::node second(all.options(own, invited.seeds));
  auto count = second.open<hearsay::g_counter>("n");
  count.update(plus(1));
  CHECK(receives(all.first, 1));
  all.first.count.update(plus(1));
  CHECK(second.wait_for(deadline, [&] { return count.value() == 2; }));
  CHECK(second.keys().value() == all.first.node.keys().value());
}

TEST_CASE("a new node trusts its seed while the list arrives in parts", "[joining]") {
  const key_pair cluster, oldest, older, present, own;
  hearsay::replica me;
  key_list whole;
  const std::vector<key_list> parts{
      whole.trust(me, cluster, own.id(), "fresh"), whole.trust(me, cluster, oldest.id(), "seed"),
      whole.replace(me, older, present, "seed"), whole.replace(me, oldest, older, "seed")};
  auto options = quick_options();
  options.key = present;
  options.trusted = {own.id()};
  hearsay::node seed(options);
  auto sent = seed.open<key_list>(hearsay::gossip::key_list_name);
  auto filling = seed.open<hearsay::or_set<std::string>>("between the parts");
  for (const key_list& part : parts) {
    sent.update([&](key_list& list, auto&) { list.merge(part); });
    for (int count = 0; count != 100; ++count)
      filling.update(
          [&](auto& set, auto& by) { set.add(by, std::to_string(set.size()) + std::string(5000, 'x')); });
  }
  options = quick_options({seed.endpoint()});
  options.key = own;
  options.cluster_key = cluster.id();
  hearsay::node fresh(options);
  CHECK(fresh.wait_for(deadline, [&] { return fresh.keys().value() == whole; }));
}

TEST_CASE("a node joins with an invitation that reaches the member after it", "[joining]") {
  closed_cluster all;
  const key_pair guest, own;
  const invitation invited(all.key.id(), guest, {all.first.node.endpoint()});
  auto joining = std::async(std::launch::async, [&] { hearsay::join_cluster(invited, own, "second"); });
  // The member has refused both the invitation and the node's own key.
  REQUIRE(eventually([&] { return all.first.node.stats().transport.untrusted >= 2; }));
  all.first.node.keys().update(
      [&](key_list& list, auto& me) { return list.invite(me, all.key, guest.id(), std::chrono::hours(1)); });
  CHECK_NOTHROW(joining.get());
}

TEST_CASE("an invitation needs the cluster key, and is one word", "[joining]") {
  closed_cluster all;
  CHECK_THROWS_AS(hearsay::invite(all.first.node, key_pair()), std::invalid_argument);
  const std::string line = hearsay::invite(all.first.node, all.key).text();
  CHECK(line.find_first_not_of("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_") ==
        std::string::npos);
  CHECK(line.size() < 300);
  for (const std::string& wrong :
       {std::string(), line.substr(1), line.substr(0, line.size() - 4), line + "A"})
    CHECK_THROWS_AS(invitation(wrong), std::invalid_argument);
  hearsay::node open(quick_options());
  CHECK_THROWS_AS(open.keys(), std::logic_error);
}

TEST_CASE("an invited client can only register its own key", "[joining]") {
  closed_cluster all;
  const invitation invited = hearsay::invite(all.first.node, all.key);
  // As a node, it could read and write.
  hearsay::node guest(all.options(invited.key, invited.seeds));
  auto count = guest.open<hearsay::g_counter>("n");
  count.update(plus(1));
  CHECK(all.first.node.wait_for(deadline, [&] { return all.first.node.stats().transport.untrusted > 0; }));
  CHECK(all.first.count.value() == 0);
  CHECK(all.first.node.stats().peers == 0);
}

TEST_CASE("every node refuses a revoked key, on open connections, too", "[joining]") {
  closed_cluster all;
  const auto second = all.join("second"), third = all.join("third");
  third->count.update(plus(1));
  CHECK(receives(*second, 1));
  second->node.add_peer(third->node.endpoint());
  CHECK(eventually([&] { return third->node.stats().peers == 2; }));
  all.first.node.keys().update(
      [&](key_list& list, auto& me) { return list.revoke(me, all.key, third->key.id()); });
  for (auto* const one : {&all.first, second.get()}) {
    CHECK(one->node.wait_for(deadline, [&] {
      third->count.update(plus(1));
      return one->node.stats().transport.untrusted > 0;
    }));
  }
  // The revocation reaches the two at different times, and each passes on what it has accepted until then.
  const auto before = std::max(all.first.count.value(), second->count.value());
  third->count.update(plus(1));
  second->count.update(plus(1000));
  CHECK(receives(all.first, before + 1000));
  CHECK(third->count.value() < 1000);
}

TEST_CASE("a node replaces its key, and the cluster survives a restart of all", "[joining]") {
  closed_cluster all;
  auto second = all.join("second");
  const key_pair fresh;
  second->node.keys().update(
      [&](key_list& list, auto& me) { return list.replace(me, second->key, fresh, "second"); });
  second->count.update(plus(1));
  CHECK(receives(all.first, 1));  // the old key is still valid
  CHECK(all.first.node.wait_for(
      deadline, [&] { return all.first.node.keys().value() == second->node.keys().value(); }));
  const key_list saved = all.first.node.keys().value();
  const key_pair first_key = all.first.key;
  const hearsay::public_key old_key = second->key.id();
  const std::string seed = all.first.node.endpoint(), listen = seed.substr(0, seed.rfind('/'));
  all.first.node.stop();
  second.reset();

  auto again = all.options(first_key, {});
  again.keys = saved;
  again.listen = listen;
  hearsay::node first(again);
  again = all.options(fresh, {seed});
  again.keys = saved;
  hearsay::node renewed(again);
  auto here = first.open<hearsay::g_counter>("n"), there = renewed.open<hearsay::g_counter>("n");
  there.update(plus(5));
  CHECK(first.wait_for(deadline, [&] { return here.value() == 5; }));
  const auto listed = first.keys().value().keys(all.key.id(), 0);
  CHECK(listed.size() == 2);
  for (const hearsay::listed_key& each : listed) CHECK(each.standing == hearsay::listed_key::status::trusted);
  CHECK(first.keys().value().covers(all.key.id(), old_key));
  CHECK_FALSE(first.keys().value().covers(all.key.id(), key_pair().id()));
}

}  // namespace joining_test
