// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <stdexcept>
#include <string>

#include <hearsay/crdt.hpp>
#include <hearsay/wire.hpp>

#include "tests/catch.hpp"
#include "tests/unit/crdt/crdt_test.hpp"

namespace tree_test {

using namespace hearsay;
using folders = tree<lww_field<std::string>>;

dot add(folders& to, replica& me, dot parent, const std::string& name) {
  const dot id = to.next_id(me);
  to.push_back(me, parent, [&](auto& field) { field.set(me, name); });
  return id;
}

std::string shown(const folders& all) {
  std::string text = fmt::format("{}", all);
  std::erase(text, '"');
  return text;
}

/// Two replicas with the same tree. Bob's clock is later.
struct two {
  replica alice{replica_id{1}, hearsay::clock([] { return 1000; })},
      bob{replica_id{2}, hearsay::clock([] { return 2000; })};
  folders here;
  dot a = add(here, alice, tree_root, "a"), home = add(here, alice, tree_root, "home"),
      b = add(here, alice, home, "b");
  folders there = here;

  std::string met() {
    here.merge(there), there.merge(here);
    REQUIRE(shown(here) == shown(there));
    REQUIRE(shown(wire::decode<folders>(wire::encode(here))) == shown(here));
    return shown(here);
  }
};

TEST_CASE_METHOD(two, "tree: children have the order in which they are put") {
  here.insert(alice, home, 0, [&](auto& name) { name.set(alice, "c"); });
  here.move(alice, a, home, 1);
  CHECK(shown(here) == "[home [c, a, b]]");
  here.move(alice, a, home, 2), here.move(alice, here.child(home, 0), b);
  CHECK(shown(here) == "[home [b [c], a]]");
  CHECK((here.position(a) == 1 && here.parent(a) == home && here.count(home) == 2 && here.size() == 4));
}

TEST_CASE_METHOD(two, "tree: of two moves that form a cycle, the later one has no effect") {
  here.move(alice, a, b), there.move(bob, b, a);
  CHECK(met() == "[home [b [a]]]");
  here.move(alice, a, tree_root);  // ends the cycle, and b stays where people have seen it
  CHECK(met() == "[home [b], a]");
}

TEST_CASE_METHOD(two,
                 "tree: an item that leaves an erased folder stays, and one that enters it can come back") {
  here.erase(alice, home), there.move(bob, b, tree_root), there.move(bob, a, home);
  CHECK(met() == "[b]");
  CHECK((!here.contains(a) && here.is_within(a, tree_trash)));
  here.move(alice, home, b);
  CHECK(met() == "[b [home [a]]]");
}

TEST_CASE_METHOD(two, "tree: an item whose folder was destroyed meanwhile is an orphan") {
  here.erase(alice, home), here.empty_trash(alice);
  const dot late = add(there, bob, home, "late");
  there.update(bob, b, [&](auto& name) { name.set(bob, "renamed"); });
  CHECK(met() == "[a]");
  CHECK(here.orphans() == std::vector{late});
  there.move(bob, late, a);
  CHECK(shown(there) == "[a [late]]");
  here.empty_trash(alice);
  CHECK((here.size() == 1 && here.metrics().items == 1));
}

TEST_CASE_METHOD(two, "tree: a change that is refused changes no item") {
  CHECK_THROWS_AS(here.move(alice, home, b), std::invalid_argument);
  CHECK_THROWS_AS(here.move(alice, home, home), std::invalid_argument);
  CHECK_THROWS_AS(here.move(alice, b, home, 1), std::out_of_range);
  CHECK_THROWS_AS(here.move(alice, tree_root, a), std::out_of_range);
  CHECK_THROWS_AS(add(here, alice, {{9}, 9}, "x"), std::out_of_range);
  CHECK(here == there);
  CHECK_THROWS_AS(here.push_back(alice, a, [&](auto& name) { name.set(alice, "x"), throw 1; }), int);
  CHECK((shown(here) == shown(there) && here.size() == 3));
  for (int i = 1; i < 1000; ++i) a = add(here, alice, a, "deep");
  CHECK_THROWS_AS(add(here, alice, a, "too deep"), std::length_error);
}

TEST_CASE("tree: an item whose counter is 0, like that of the root, does not show") {
  replica faulty(replica_id{7});
  tree<ew_flag> all;
  bytes sent = wire::encode(all.push_back(faulty, tree_root, [](ew_flag&) {}));
  const bytes id = wire::encode(all.children().front());
  std::find_end(sent.begin(), sent.end(), id.begin(), id.end())[std::ssize(id) - 1] =
      std::byte{0};  // its counter
  const auto received = wire::decode<tree<ew_flag>>(sent);
  CHECK((received.metrics().items == 1 && received.children().empty()));
}

TEST_CASE_METHOD(two, "tree: nothing remains of the trash") {
  const std::size_t bytes = wire::encode(here).size();
  const dot full = add(here, alice, tree_root, "full");
  for (int i = 0; i < 3000; ++i) add(here, alice, full, "secret");
  here.erase(alice, full);
  there.merge(here);
  there.merge(here.empty_trash(alice));
  for (const folders* each : {&here, &there})
    CHECK((wire::encode(*each).size() < bytes + 10 && each->metrics().bytes < 5000));
}

}  // namespace tree_test
