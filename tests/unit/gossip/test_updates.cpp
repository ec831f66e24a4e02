// SPDX-License-Identifier: BSL-1.0
// What a function that is passed to `update` may do to an object, and what the other nodes then receive.
#include <new>
#include <stdexcept>
#include <string>
#include <utility>

#include <hearsay/crdt.hpp>
#include <hearsay/gossip/object.hpp>

#include "tests/catch.hpp"

namespace updates_test {

using namespace hearsay;
using set = or_set<std::string>;
using sets = or_map<std::string, set>;

namespace {

/// Merges what is pending in one object into another one.
void send(gossip::object& from, gossip::object& to) {
  auto taken = from.try_flush().take();
  taken.encode(1 << 16, 0, {});
  for (const auto& delta : taken.deltas) {
    for (const bytes& each : delta.parts) to.try_turn()->merge({to.decode(each, {})}, 0);
  }
}

/// An object on the node that writes, and what another node makes of its updates.
template <class T>
struct pair_of {
  gossip::replicated<T> here{"x", wire::limits{}}, there{"x"};
  replica me;

  template <class Change>
  void update(Change&& change) {
    here.update(me, change, [] {});
  }
  /// Sends what is pending. Returns the state here, which must equal that of the other node.
  T sent() {
    send(here, there);
    const auto state = [](const T& x) { return x; };
    CHECK(here.read(state) == there.read(state));
    return here.read(state);
  }
};

struct fields {
  set tags;
  set names;
};

/// A type of a program. Its mutator reports.
struct tally {
  static constexpr std::string_view crdt_name = "tally";
  using reports_changes = tally;

  g_counter total;

  tally count(replica& by) {
    tally delta;
    delta.total = total.increment(by);
    return report(*this, std::move(delta));
  }
  void merge(const tally& other) {
    total.merge(other.total);
    report_merge(*this, other);
  }
  bool operator==(const tally&) const = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(total);
  }
};

/// The same, but its mutator only returns the delta.
struct plain_tally {
  static constexpr std::string_view crdt_name = "plain_tally";

  g_counter total;

  plain_tally count(replica& by) { return {total.increment(by)}; }
  void merge(const plain_tally& other) { total.merge(other.total); }
  bool operator==(const plain_tally&) const = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(total);
  }
};

}  // namespace

TEST_CASE("a writer learns of many additions or removals that wait for a flush, but not of many increments") {
  hearsay::replica me(hearsay::replica_id{1});
  gossip::replicated<hearsay::or_set<int>, gossip::no_mutex> words("set");
  gossip::replicated<hearsay::g_counter, gossip::no_mutex> counter("n");
  const auto tells = [&](auto& object, const auto& change) {
    bool told = false;
    for (int i = 0; i < 2000; i += 2)
      told |= object.update(
          me, [&](auto& all, auto& by) { change(all, by, i); }, [] {});
    return told;
  };
  CHECK_FALSE(tells(counter, [](auto& all, auto& by, int) { all.increment(by); }));
  CHECK(tells(words, [](auto& all, auto& by, int i) { all.add(by, i), all.add(by, i + 1); }));
  words.try_flush().take();
  CHECK(tells(words, [](auto& all, auto& by, int i) { all.remove(by, i); }));
  words.try_flush().take();
  CHECK_FALSE(tells(words, [](auto& all, auto& by, int i) { all.add(by, 5000 + i % 20); }));
}

// The object sends its delta out of its state, where the merge has changed the same sum.
TEST_CASE("a delta does not contain what was merged between its update and its flush") {
  using counters = counter_map<std::string>;
  pair_of<counters> both;
  both.update([](auto& all, auto& me) { all.increment(me, "a", 5), all.increment(me, "b", 7); });
  counters elsewhere = both.sent();
  both.update([](auto& all, auto& me) { all.increment(me, "a"); });
  replica other;
  both.here.try_turn()->merge({both.here.decode(wire::encode(elsewhere.clear(other)), {})}, 0);
  REQUIRE(both.here.read([](const counters& all) { return all.value("a"); }) == 1);
  send(both.here, both.there);
  CHECK(both.there.read([](const counters& all) { return fmt::to_string(all); }) == "{a: 6, b: 7}");
}

TEST_CASE("a delta does not remove an entry that has ended only by the writer's clock") {
  using sessions = or_map<int, lww_field<int>>;
  pair_of<sessions> both;
  both.update([](sessions& all, replica& me) {
    all.update(me, 1, [&](auto& one) { one.set(me, 7, deadline::from_milliseconds(1000)); });
  });
  both.here.try_turn()->expire(2000);
  REQUIRE(both.here.read([](const sessions& all) { return all.empty(); }));
  send(both.here, both.there);
  CHECK(both.there.read([](const sessions& all) { return all.contains(1); }));
}

// The same goes for an error, after which the object needs a gap.
TEST_CASE("an expiry leaves the outcome of a merge that a reader has finished to the next step") {
  gossip::replicated<set> here("x");
  set elsewhere;
  replica other;
  const gossip::decoded_parts parts{here.decode(wire::encode(elsewhere.add(other, "a")), {})};
  REQUIRE(here.try_turn()->merge(parts, 0, 0).unfinished);
  REQUIRE(here.read([](const set& all) { return all.size(); }) == 1);
  CHECK_FALSE(here.try_turn()->expire(2000).changed);
  CHECK(here.try_turn()->merge({}, 0).changed);
}

// A node of version 0.2 merges each part as it arrives.
TEST_CASE("the parts of a large delta have the new values before the removals of the old ones") {
  constexpr int keys = 20'000;
  pair_of<or_set<int>> both;
  const auto write = [](auto& all, auto& me) {
    for (int i = 0; i < keys; ++i) all.add(me, i);
  };
  both.update(write);
  or_set<int> old_node = both.sent();
  both.update(write);
  auto taken = both.here.try_flush().take();
  REQUIRE(taken.deltas.size() == 1);
  CHECK(taken.deltas[0].parts.size() > 2);
  for (const bytes& each : taken.deltas[0].parts) {
    CHECK(each.size() <= gossip::options().flush_bytes);
    old_node.merge(wire::decode<or_set<int>>(each));
    CHECK(old_node.size() == keys);
  }
  CHECK(both.here.read([&](const auto& all) { return all == old_node; }));
}

TEST_CASE("an update sends every change, and returns nothing", "[update]") {
  pair_of<set> fruit;
  fruit.update([](auto& all, auto& me) {
    all.add(me, "fig");
    all.add(me, "pear");
    all.remove(me, "fig");
  });
  CHECK(fruit.sent().size() == 1);
  fruit.update([](auto& all, auto& me) {
    all.add(me, "plum");
    return all.add(me, "apple");
  });
  CHECK(fruit.sent().size() == 3);
  CHECK_THROWS_AS(fruit.update([](auto& all, auto& me) {
    all.clear(me);
    all.add(me, "fig");
    throw std::runtime_error("stop");
  }),
                  std::runtime_error);
  CHECK(fruit.sent().size() == 1);
}

TEST_CASE("an update sends every change of nested values and fields", "[update]") {
  pair_of<sets> shops;
  shops.update([](auto& all, auto& me) {
    all.update(me, "north", [&](auto& one) { one.add(me, "fig"), one.add(me, "pear"); });
    all.update(me, "south", [&](auto& one) {
      one.add(me, "plum");
      return one.add(me, "apple");
    });
    all.put(me, "south", [&](auto& one) { one.add(me, "lemon"), one.add(me, "lime"); });
  });
  CHECK(shops.sent().get("south")->size() == 2);
  const auto interrupted = [](auto& one, auto& me) {
    one.add(me, "date"), one.remove(me, "fig");
    throw std::runtime_error("stop");
  };
  CHECK_THROWS(shops.update(
      [&](auto& all, auto& me) { all.update(me, "north", [&](auto& one) { interrupted(one, me); }); }));
  CHECK(shops.sent().get("north")->contains("date"));
  CHECK_THROWS(shops.update(
      [&](auto& all, auto& me) { all.put(me, "north", [&](auto& one) { interrupted(one, me); }); }));
  CHECK(shops.sent().get("north")->contains("pear"));  // the old value has stayed

  pair_of<product<fields>> both;
  both.update([](auto& all, auto& me) {
    all.update(&fields::tags, [&](auto& tags) { tags.add(me, "a"), tags.add(me, "b"); });
    all.template update<1>([&](auto& names) { names.add(me, "c"); });
  });
  CHECK(both.sent()->tags.size() == 2);

  pair_of<lexicographic<max_register<int>, g_counter>> votes;
  votes.update([](auto& all, auto& me) {
    all.update([&](auto& count) { count.increment(me), count.increment(me); });
    all.advance([&](auto& term) { term.raise(me, 1), term.raise(me, 2); });
    all.update([&](auto& count) { count.increment(me, 3), count.increment(me); });
  });
  CHECK(votes.sent().second().value() == 4);
}

TEST_CASE("an update can update another object, and its own", "[update]") {
  pair_of<set> a, b;
  a.update([&](auto& first, auto& me) {
    first.add(me, "1");
    b.update([&](auto& second, auto&) { second.add(me, "2"), first.add(me, "3"), second.add(me, "4"); });
    first.add(me, "5");
  });
  CHECK(a.sent().size() == 3);
  CHECK(b.sent().size() == 2);

  gossip::replicated<set, std::recursive_mutex> own("x");
  replica me;
  int flushes = 0;
  const auto notify = [&] { ++flushes; };
  own.update(
      me,
      [&](auto& all, auto&) {
        all.add(me, "1");
        own.update(
            me, [](auto& same, auto& by) { same.add(by, "2"); }, notify);
        all.add(me, "3");
      },
      notify);
  CHECK(flushes > 0);
  gossip::replicated<set> there("x");
  send(own, there);
  CHECK(there.read([](auto& all) { return all.size(); }) == 3);
}

TEST_CASE("an update can assign a changed copy", "[update]") {
  pair_of<sets> shops;
  shops.update([](auto& all, auto& me) {
    all.update(me, "north", [&](auto& one) { one.add(me, "fig"); });
    sets draft = all;
    draft.update(me, "south", [&](auto& one) { one.add(me, "plum"); });
    all = draft;
    all.update(me, "north", [&](auto& one) {
      set other = one;
      other.add(me, "pear"), other.remove(me, "fig");
      std::swap(one, other);
      one.add(me, "date");
    });
  });
  CHECK(shops.sent().get("north")->size() == 2);
  shops.update([](auto& all, auto& me) {
    sets draft = all;
    draft.clear(me);  // and not assigned
  });
  CHECK(shops.sent().size() == 2);
}

TEST_CASE("an assignment that would lose changes is undone", "[update]") {
  pair_of<sets> shops;
  shops.update([](auto& all, auto& me) {
    all.update(me, "north", [&](auto& one) { one.add(me, "fig"); });
    all.update(me, "south", [&](auto& one) { one.add(me, "plum"); });
  });
  const auto before = shops.sent();
  CHECK_THROWS_AS(shops.update([](auto& all, auto& me) {
    all.update(me, "north", [&](auto& one) {
      one = {};
      return one.add(me, "pear");
    });
  }),
                  std::logic_error);
  CHECK(shops.sent() == before);
  CHECK_THROWS_AS(shops.update([](auto& all, auto&) { all = {}; }), std::logic_error);
  CHECK(shops.sent() == before);

  pair_of<g_counter> visits;
  visits.update([](auto& all, auto& me) { all.increment(me, 5); });
  CHECK_THROWS_AS(visits.update([](auto& all, auto& me) {
    const auto old = std::exchange(all, {});
    all.increment(me, old.value() - 1);
  }),
                  std::logic_error);
  CHECK(visits.sent().value() == 5);
}

TEST_CASE("a function that changes a copy is refused", "[update]") {
  pair_of<set> fruit;
  fruit.update([](auto& all, auto& me) { all.add(me, "fig"); });
  CHECK_THROWS_AS(fruit.update([](auto all, auto& me) { return all.add(me, "pear"); }), std::logic_error);
  CHECK(fruit.sent().size() == 1);
}

TEST_CASE("a value that is too long to be sent is refused, and nothing changes", "[update]") {
  const std::string longest(wire::limits{}.string_bytes, 'x'), longer = longest + 'x';
  const auto refused = [](auto& object, auto&& change) {
    const auto before = object.sent();
    CHECK_THROWS_AS(object.update(change), std::length_error);
    CHECK(object.sent() == before);
  };
  pair_of<set> elements;
  elements.update([&](auto& x, auto& me) { x.add(me, longest); });
  refused(elements, [&](auto& x, auto& me) { x.add(me, longer); });
  pair_of<g_set<std::string>> growing;
  refused(growing, [&](auto& x, auto& me) { x.add(me, longer); });
  pair_of<two_phase_set<std::string>> phases;
  refused(phases, [&](auto& x, auto& me) { x.add(me, longer); });
  pair_of<rw_set<std::string>> removing;
  refused(removing, [&](auto& x, auto& me) { x.add(me, longer); });
  pair_of<lww_map<std::string, std::string>> map;
  refused(map, [&](auto& x, auto& me) { x.put(me, "key", longer); });
  refused(map, [&](auto& x, auto& me) { x.put(me, longer, "value"); });
  pair_of<lww_register<std::string>> latest;
  refused(latest, [&](auto& x, auto& me) { x.set(me, longer); });
  pair_of<max_register<std::string>> largest;
  refused(largest, [&](auto& x, auto& me) { x.raise(me, longer); });
  pair_of<mv_register<std::string>> all;
  refused(all, [&](auto& x, auto& me) { x.set(me, longer); });
  pair_of<list<std::string>> words;
  refused(words, [&](auto& x, auto& me) { x.push_back(me, longer); });
  pair_of<sets> nested;
  refused(nested, [&](auto& x, auto& me) { x.update(me, longer, [&](auto& one) { one.add(me, "fig"); }); });
  refused(nested, [&](auto& x, auto& me) { x.update(me, "fruit", [&](auto& one) { one.add(me, longer); }); });

  pair_of<lww_register<std::vector<std::uint64_t>>> numbers;
  numbers.update(
      [](auto& x, auto& me) { x.set(me, std::vector<std::uint64_t>(500'000, 1)); });  // a byte each
  refused(numbers, [](auto& x, auto& me) { x.set(me, std::vector<std::uint64_t>(500'000, 1 << 10)); });

  pair_of<text> note;  // is sent in parts
  note.update([&](auto& x, auto& me) { x.insert(me, 0, std::string(1 << 20, 'x')); });
  CHECK(note.sent().size() == 1 << 20);
}

TEST_CASE("types of a program report their changes, or return the delta", "[update]") {
  pair_of<tally> reporting;
  reporting.update([](auto& all, auto& me) { all.count(me), all.count(me); });
  reporting.update([](auto& all, auto& me) { return all.count(me); });
  CHECK(reporting.sent().total.value() == 3);
  pair_of<plain_tally> returning;
  returning.update([](auto& all, auto& me) { return all.count(me); });
  CHECK(returning.sent().total.value() == 1);
#ifndef NDEBUG
  CHECK_THROWS_AS(reporting.update([](auto& all, auto& me) { all.total.increment(me); }), std::logic_error);
  CHECK(reporting.sent().total.value() == 4);
  CHECK_THROWS_AS(returning.update([](auto& all, auto& me) {
    all.count(me);
    return plain_tally{};
  }),
                  std::logic_error);
  CHECK(returning.sent().total.value() == 2);
#endif
}

namespace {

/// A type whose merge fails on demand, as if memory were short.
struct fragile {
  static constexpr std::string_view crdt_name = "fragile";
  static inline bool failing = false;

  g_set<std::string> names;

  void merge(const fragile& other) {
    if (failing) throw std::bad_alloc();
    names.merge(other.names);
  }
  bool operator==(const fragile&) const = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(names);
  }
};

}  // namespace

TEST_CASE("updates stay pending if a flush fails to join them") {
  pair_of<fragile> both;
  both.update([](fragile& x, replica& me) { return fragile{x.names.add(me, "fig")}; });
  both.here.resend();
  both.update([](fragile& x, replica& me) { return fragile{x.names.add(me, "pear")}; });
  fragile::failing = true;
  CHECK_THROWS_AS(both.here.try_flush().take(), std::bad_alloc);
  fragile::failing = false;
  CHECK(both.sent().names.size() == 2);
}

}  // namespace updates_test
