// SPDX-License-Identifier: BSL-1.0
// What listeners receive. The storm of tests/sim/test_oracle.cpp keeps copies of all types from `watch`.
#include <hearsay/crdt.hpp>

#include "tests/catch.hpp"
#include "tests/unit/gossip/network.hpp"

namespace watch_test {

using namespace test;
using scores = hearsay::lww_map<std::string, std::uint64_t>;
using counts = hearsay::counter_map<std::string>;
using names = hearsay::or_set<std::string>;
using keys = std::vector<std::string>;

namespace {

/// A node with one object.
template <class T>
struct alone : network {
  alone() : network(1) { object = add(gossip::options()).template open<T>("x"); }
  void update(const auto& change) { (*this)[0].update(object, change, now()); }

  std::shared_ptr<gossip::replicated<T>> object;
};

/// A listener that runs when the test says so.
template <class T, class Inbox>
struct slow {
  slow(alone<T>& node, auto options) : object(*node.object), box(std::make_shared<Inbox>(options)) {
    object.subscribe(box, [this] { return woken = true; });
  }
  void call(auto listen) {
    REQUIRE(std::exchange(woken, false));
    object.deliver(*box, listen);
  }

  gossip::replicated<T>& object;
  std::shared_ptr<Inbox> box;
  bool woken = false;
};

template <class T>
std::string text_of(const hearsay::news<T>& news) {
  std::string out = news.again ? "again" : "";
  for (const auto& each : news.entries) {
    out += fmt::format(" {}={}", each.key, each.value ? fmt::to_string(*each.value) : "none");
    if (each.old) out += fmt::format("(was {})", *each.old);
  }
  return out;
}

}  // namespace

TEST_CASE("watch reports totals, erased keys, ended keys and an erased object") {
  alone<counts> node;
  node.update([](counts& all, auto& me) { all.increment(me, "a", 100); });
  std::vector<std::string> told;
  node.object->watch([&](const auto& news) { told.push_back(text_of(news)); }, {.old = true});
  node.update(
      [](counts& all, auto& me) { all.increment(me, "a"), all.increment(me, "b", me.time().after(1s)); });
  node.update([](counts& all, auto& me) { all.increment(me, "c"), all.erase(me, "c"); });
  node.run_for(2s);
  node[0].erase("x", node.now());
  CHECK(told == keys{"again a=100", " a=101(was 100) b=1", " b=none(was 1)", "again a=none(was 101)"});
}

TEST_CASE("watch reports what an assignment within an update has changed") {
  alone<names> node;
  node.update([](names& all, auto& me) { all.add(me, "a"), all.add(me, "b"); });
  std::string told;
  node.object->watch([&](const auto& news) { told = text_of(news); });
  node.update([](names& all, auto& me) {
    names draft = all;
    draft.remove(me, "a");
    draft.add(me, "c");
    all = draft;
  });
  CHECK(told == " a=none c=c");
}

TEST_CASE("watch reports the fields of a record that have changed") {
  struct fields {
    hearsay::lww_field<int> size;
    names tags;
  };
  alone<hearsay::record<fields>> node;
  std::vector<std::size_t> told;
  node.object->watch([&](const auto& news) {
    for (const auto& each : news.entries) told.push_back(each.value->index());
  });
  node.update(
      [](auto& one, auto& me) { one.update(me, &fields::tags, [&](names& tags) { tags.add(me, "a"); }); });
  node.update([](auto& one, auto& me) {
    one.update(me, &fields::size, [&](auto& size) { size.set(me, 1, me.time().after(1s)); });
  });
  node.run_for(2s);
  CHECK(told == std::vector<std::size_t>{0, 1, 1, 0, 0});
}

TEST_CASE("watch reports the fields of a product, and not the keys of its first field") {
  struct fields {
    scores points;
    hearsay::g_counter games;
  };
  alone<hearsay::product<fields>> node;
  std::vector<std::size_t> told;
  node.object->watch([&](const auto& news) {
    for (const auto& each : news.entries) told.push_back(each.key);
  });
  node.update(
      [](auto& one, auto& me) { one.update(&fields::points, [&](scores& all) { all.put(me, "a", 1); }); });
  CHECK(told == std::vector<std::size_t>{0, 1, 0});
}

TEST_CASE("a watcher that has thrown gets all entries, except for a total beyond 64 bits") {
  alone<counts> node;
  std::string told;
  node.object->watch([&](const auto& news) {
    if ((told = text_of(news)) == " a=1") throw std::runtime_error("no");
  });
  CHECK_THROWS(node.update([](counts& all, auto& me) { all.increment(me, "a"); }));
  node.update([](counts& all, auto& me) {
    hearsay::replica other;
    all.increment(me, "b");
    all.increment(me, "huge");
    all.merge(counts().increment(other, "huge", INT64_MAX));
  });
  CHECK(told == "again a=1 b=1");
}

TEST_CASE("a blocked watcher keeps no more keys than the object has") {
  alone<names> node;
  slow<names, gossip::watch_inbox<names>> watcher(node, hearsay::watch_options());
  watcher.call([](const auto&) {});
  const auto come_and_go = [&](int count) {
    for (int i = 0; i < count; ++i)
      node.update(
          [&](names& all, auto& me) { all.add(me, std::to_string(i)), all.remove(me, std::to_string(i)); });
  };
  come_and_go(1000);
  watcher.call([](const auto& news) { CHECK((!news.again && news.entries.size() == 1000)); });
  come_and_go(1100);
  node.update([](names& all, auto& me) { all.add(me, "last"); });
  std::string told;
  watcher.call([&](const auto& news) { told = text_of(news); });
  CHECK(told == "again last=last");
}

TEST_CASE("on_erase names a key of an lww_map, and the keys of an erased object") {
  alone<scores> node;
  keys named;
  std::size_t changes = 0;
  node.object->on_erase([&](const keys& gone) { named.insert(named.end(), gone.begin(), gone.end()); },
                        {.local = true});
  node.object->on_change([&](const scores&) { ++changes; });
  node.update([](scores& all, auto& me) { all.put(me, "a", 1), all.put(me, "b", 2); });
  node.update([](scores& all, auto& me) { all.erase(me, "a"), all.erase(me, "never there"); });
  CHECK(named == keys{"a"});
  node[0].erase("x", node.now());
  CHECK(named == keys{"a", "b"});
  CHECK(changes == 1);
}

TEST_CASE("on_erase does not name an erased key again at its deadline") {
  alone<counts> node;
  std::size_t named = 0;
  node.object->on_erase([&](const keys& gone) { named += gone.size(); }, {.local = true});
  node.update([](counts& all, auto& me) { all.increment(me, "a", me.time().after(1s)); });
  node.update([](counts& all, auto& me) { all.erase(me, "a"); });
  node.run_for(3s);
  CHECK(named == 1);
}

TEST_CASE("on_erase and on_change take turns, and on_erase leaves out keys that are back") {
  alone<names> node;
  const gossip::listen_options local{.local = true};
  slow<names, gossip::change_inbox<names>> changes(node, local);
  slow<names, gossip::erase_inbox<names>> erasures(node, local);
  node.update([](names& all, auto& me) { all.add(me, "a"), all.add(me, "b"); });
  changes.call([&](const names&) {
    node.update([](names& all, auto& me) { all.clear(me); });
    CHECK_FALSE(erasures.woken);
  });
  if (changes.woken) changes.call([](const names&) {});
  node.update([](names& all, auto& me) { all.add(me, "a"); });
  CHECK_FALSE(changes.woken);
  keys named;
  erasures.call([&](const keys& gone) { named = gone; });
  CHECK(named == keys{"b"});
  CHECK(changes.woken);
}

}  // namespace watch_test
