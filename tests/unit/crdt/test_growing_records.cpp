// SPDX-License-Identifier: BSL-1.0
#include <array>
#include <stdexcept>

#include "tests/unit/crdt/crdt_test.hpp"

namespace growing_records_test {
using hearsay::field;
using hearsay::list;
using hearsay::lww_field;
using hearsay::named_fields;
using hearsay::or_map;
using hearsay::product;
using hearsay::record;
using hearsay::type_name;
using hearsay::wire::decode;
using hearsay::wire::encode;

struct flags_1 {
  lww_field<bool> done, starred;
};
struct flags_2 {  // sorted differently, and able to grow
  named_fields more;
  lww_field<bool> starred, done;
  using crdt_stored = hearsay::stored<&flags_2::done, &flags_2::starred>;
};

constexpr field<lww_field<int>> priority{"priority"};
constexpr field<lww_field<unsigned>> unsigned_priority{"priority"};
constexpr field<hearsay::or_set<std::string>> tags{"tags"};
constexpr field<hearsay::or_counter> votes{"votes"};
constexpr field<hearsay::text> notes{"notes"};

template <class Old, class New>
New upgraded(const Old& old) {
  CHECK(type_name<Old>() == type_name<New>());
  const New fresh = decode<New>(encode(old));
  CHECK(encode(fresh) == encode(old));
  const hearsay::summary_key key(encode(7));
  CHECK((hearsay::summary_of(fresh, {}, key) == hearsay::summary_of(old, {}, key)));
  return fresh;
}

void fill(auto& task, hearsay::replica& me) {
  task.update(me, &flags_1::done, [&](auto& done) { done.set(me, false); });
  task.update(me, &flags_1::starred, [&](auto& starred) { starred.set(me, true); });
}

TEMPLATE_TEST_CASE_SIG("version 2 reads a struct that it has sorted differently, and adds fields", "",
                       ((int Kind), Kind), 0, 1) {
  using old_type = std::conditional_t<Kind == 0, record<flags_1>, product<flags_1>>;
  using new_type = std::conditional_t<Kind == 0, record<flags_2>, product<flags_2>>;
  auto me = crdt_test::replica_with_id(1);
  old_type old;
  fill(old, me);
  auto task = upgraded<old_type, new_type>(old);
  CHECK_FALSE(*task.get(&flags_2::done).get());
  CHECK(*task.get(&flags_2::starred).get());
  CHECK_FALSE(task.get(priority).get());
  CHECK(fmt::to_string(task) == "(false, true)");

  new_type there = task;
  there.merge(task.update(me, priority, [&](auto& value) { value.set(me, 21); }));
  there.merge(
      task.update(me, tags, [&](auto& set) { set.add(me, "a"), set.add(me, "b"), set.remove(me, "a"); }));
  there.merge(task.update(me, votes, [&](auto& count) { count.increment(me, 3); }));
  there.merge(task.update(me, notes, [&](auto& body) { body.insert(me, 0, "soon"); }));
  CHECK(there == task);
  crdt_test::check_bytes(there);
  CHECK(*there.get(priority).get() == 21);
  CHECK_FALSE(there.get(unsigned_priority).get());
  CHECK(fmt::to_string(there.get(tags)) == "{b}");
  CHECK(there.get(votes).value() == 3);
  CHECK(there.get(notes) == "soon");
  CHECK(fmt::to_string(there) ==
        "(false, true, {notes: soon, priority:i32: 0x2a, tags:string: {0x0162}, votes: 3})");
  CHECK_THROWS_AS(decode<old_type>(encode(task)), hearsay::decode_error);
}

template <class Flags>
struct around {
  record<Flags> flags;
  hearsay::resettable_counter opened;
};

TEST_CASE("named fields change no hash, however deep the record lies") {
  auto me = crdt_test::replica_with_id(1);
  const auto filled = [&](auto& task) { fill(task, me); };
  or_map<int, record<flags_1>> map;
  list<record<flags_1>> rows;
  list<or_map<int, record<flags_1>>> pages;
  record<around<flags_1>> outer;
  for (int key = 0; key < 3; ++key) {
    map.update(me, key, filled);
    rows.push_back(me, filled);
    pages.push_back(me, [&](auto& page) { page.update(me, 1, filled), page.update(me, 2, filled); });
  }
  outer.update<0>(filled), outer.update<1>([&](auto& opened) { opened.increment(me, 3); });
  upgraded<decltype(map), or_map<int, record<flags_2>>>(map);
  upgraded<decltype(rows), list<record<flags_2>>>(rows);
  upgraded<decltype(pages), list<or_map<int, record<flags_2>>>>(pages);
  upgraded<decltype(outer), record<around<flags_2>>>(outer);
}

TEST_CASE("the hash of a list shows an erasure within a named text") {
  auto me = crdt_test::replica_with_id(1);
  list<record<flags_2>> rows;
  rows.push_back(me,
                 [&](auto& task) { task.update(me, notes, [&](auto& body) { body.insert(me, 0, "ab"); }); });
  auto other = rows;
  auto me_again = crdt_test::replica_with_id(1);
  rows.update(me, 0, [&](auto& task) { task.update(me, notes, [&](auto& body) { body.erase(me, 0, 1); }); });
  other.update(me_again, 0,
               [&](auto& task) { task.update(me, notes, [&](auto& body) { body.erase(me, 1, 1); }); });
  const hearsay::summary_key key(encode(7));
  CHECK((hearsay::summary_of(rows, {}, key) != hearsay::summary_of(other, {}, key)));
}

struct wrapper {
  static constexpr std::string_view crdt_name = "wrapper";
  product<flags_2> inner;
  void serialize(auto& archive) { archive(inner); }
};

TEST_CASE("a product with named fields is refused within a type of the program") {
  CHECK_THROWS_AS(type_name<wrapper>(), std::invalid_argument);
}

struct todo {
  lww_field<int> created;
  lww_field<bool> done;
  named_fields more;
  using crdt_required = hearsay::required<&todo::created, &todo::done>;
};

void create(record<todo>& task, hearsay::replica& me, int number) {
  task.update(me, &todo::created, [&](auto& created) { created.set(me, number); });
  task.update(me, &todo::done, [&](auto& done) { done.set(me, false); });
}

TEST_CASE("an erase takes the whole record, in any order of edits, moves and deltas") {
  const auto seed = GENERATE(Catch::Generators::range(1U, 41U));
  CAPTURE(seed);
  crdt_test::choices draw(seed);
  using both = std::pair<or_map<int, record<todo>>, list<record<todo>>>;
  std::array<both, 3> nodes;
  std::array writers{crdt_test::replica_with_id(1), crdt_test::replica_with_id(2),
                     crdt_test::replica_with_id(3)};
  std::vector<both> deltas;
  std::array<std::set<int>, 2> alive;  // created, and erased by nobody
  const auto shown = [](const both& state) {
    std::array<std::set<int>, 2> found;
    const auto add = [](std::set<int>& to, const auto& task) {
      REQUIRE((task.get(&todo::created).get() != nullptr && task.get(&todo::done).get() != nullptr));
      to.insert(*task.get(&todo::created).get());
    };
    for (const auto& each : state.first) add(found[0], each.second);
    for (const auto& each : state.second) add(found[1], each);
    REQUIRE(found[0].size() == state.first.size());
    REQUIRE(found[1].size() == state.second.size());
    return found;
  };
  const auto merge = [](both& to, const both& from) {
    to.first.merge(from.first), to.second.merge(from.second);
  };
  for (int step = 0; step < 120; ++step) {
    const auto i = draw.below(3);
    auto& [map, rows] = nodes[i];
    hearsay::replica& me = writers[i];
    const auto edit = [&](record<todo>& task) {
      if (draw.one_in(2)) task.update(me, &todo::done, [&](auto& done) { done.set(me, true); });
      task.update(me, votes, [&](auto& count) { count.increment(me); });
    };
    const auto fresh = [&](record<todo>& task) { create(task, me, step); };
    const auto keys = shown(nodes[i])[0];
    const auto what = keys.empty() || rows.empty() ? 0 : draw.below(4);
    if (what == 0) {
      deltas.emplace_back(map.update(me, step, fresh), rows.insert(me, draw.below(rows.size() + 1), fresh));
      alive[0].insert(step), alive[1].insert(step);
    } else {
      const int key = draw.of(std::vector(keys.begin(), keys.end()));
      const auto row = draw.below(rows.size());
      if (what == 1) alive[0].erase(key), alive[1].erase(*rows[row].get(&todo::created).get());
      deltas.emplace_back(what == 1 ? map.erase(me, key) : map.update(me, key, edit),
                          what == 1   ? rows.erase(me, row)
                          : what == 2 ? rows.move(me, row, 0)
                                      : rows.update(me, row, edit));
    }
    for (int n = 0; n < 3; ++n) merge(nodes[draw.below(3)], draw.of(deltas));
  }
  for (both& each : nodes) {
    for (const both& delta : deltas) merge(each, delta);
    CHECK(shown(each) == alive);
    CHECK(shown(decode<both>(encode(each))) == alive);
  }
}

TEST_CASE("a record that is created again inherits nothing") {
  auto ann = crdt_test::replica_with_id(1), bob = crdt_test::replica_with_id(2);
  or_map<int, record<todo>> here, there;
  there.merge(here.update(ann, 1, [&](auto& task) { create(task, ann, 1); }));
  here.erase(ann, 1);
  here.merge(there.update(
      bob, 1, [&](auto& task) { task.update(bob, priority, [&](auto& value) { value.set(bob, 2); }); }));
  REQUIRE(here.empty());
  SECTION("update") {
    here.update(ann, 1, [&](auto& task) { create(task, ann, 2); });
    CHECK_FALSE(here.get(1)->get(priority).get());
  }
  SECTION("erase frees the remains") { CHECK((here.erase(ann, 1), here.metrics().dots) == 0); }
  SECTION("clear frees the remains") { CHECK((here.clear(ann), here.metrics().dots) == 0); }
}

TEST_CASE("a new record without its required members is refused") {
  auto me = crdt_test::replica_with_id(1);
  const auto tick = [&](auto& task) {
    task.update(me, &todo::done, [&](auto& done) { done.set(me, true); });
  };
  or_map<int, record<todo>> map;
  list<record<todo>> rows;
  CHECK_THROWS_AS(map.update(me, 1, tick), std::invalid_argument);
  CHECK_THROWS_AS(map.put(me, 1, tick), std::invalid_argument);
  CHECK_THROWS_AS(rows.push_back(me, tick), std::invalid_argument);
  CHECK(map.metrics().dots + rows.metrics().dots == 0);
}

}  // namespace growing_records_test
