// SPDX-License-Identifier: BSL-1.0
//
// Records show whole or not at all.
#include <algorithm>
#include <vector>

#include <hearsay/crdt/detail/slice.hpp>
#include <hearsay/crdt/tree.hpp>

#include "tests/unit/document/document_test.hpp"

namespace records_test {

using namespace hearsay;
using namespace document_test;

json trip(const char* title = "Rome") {
  return {{"title", title}, {"tags", {"may"}}, {"note", as_text("Book")}, {"votes", as_counter(10)}};
}
json plain_trip(const char* title = "Rome") { return two(trip(title)).a.get(); }

// What version 0.4 makes of a change: it writes no notes, and no flag into its timestamps.
document as_older(const document& delta) {
  document older;
  detail::causal_access::context(older) = delta.context();
  delta.context().for_each_interval([&](replica_id by, interval within) {
    detail::causal_access::store(delta).for_each(
        by, within, [&](interval run, detail::path_store::leaf each) {
          if ((*each.in)[each.at].is_element && (*each.in)[each.at].birth.empty()) return true;
          const detail::json_item yes(detail::json_item::yes, 0, {}, timestamp::from_milliseconds(1));
          if (auto* item = std::get_if<const detail::json_item*>(&each.inner);
              item && (*item)->what() == yes.what())
            *item = &yes;
          return detail::causal_access::store(older).insert(by, run, each), true;
        });
  });
  return older;
}

TEST_CASE("document: beside the erase of a map, only whole records stay") {
  // The map, the path within it that Bob sets, his value, and what stays.
  const json all = parsed(R"([
    [{"title": "x"}, "/due", 3, null],
    [{"title": "x", "at": {"x": 1}}, "/at", {"x": 2}, null],
    [{"title": "x"}, "/at", {"x": 2}, null],
    [{"at": {"x": 1}, "size": {"w": 1}}, "/at", {"x": 2}, null],
    [{"name": "x", "tasks": {}}, "/tasks/t1", {"a": 1}, null],
    [{"t1": {"a": 1, "b": 1}}, "/t1/a", 2, null],
    [{"t1": {"a": 1}}, "/t2", {"b": 2}, {"t2": {"b": 2}}],
    [{"t1": {"a": 1}, "t2": {"a": 1}}, "/t2", {"a": 2}, {"t2": {"a": 2}}],
    [{"ann": {"t1": {"a": 1}}, "bob": {}}, "/ann/t2", {"a": 2}, {"ann": {"t2": {"a": 2}}}],
    [{}, "/first", 1, {"first": 1}]
  ])");
  for (const json& each : all) {
    CAPTURE(each.dump());
    two both({{"m", each[0]}});
    both.a.erase(both.alice, "/m"), both.b.set(both.bob, "/m" + each[1].get<std::string>(), each[2]);
    CHECK(both.met()["m"] == each[3]);
  }
}

TEST_CASE("document: an old copy adds its new records to an erased collection") {
  two both(parsed(R"({"m": {"t1": {"a": 1, "b": 1}}})"));
  const json before = both.a.get();
  both.a.erase(both.bob, "/m");
  both.a.assign(both.alice, "", before, parsed(R"({"m": {"t1": {"a": 2, "b": 1}, "t2": {"a": 3}}})"));
  CHECK(both.a.get() == parsed(R"({"m": {"t2": {"a": 3}}})"));
}

TEST_CASE("document: without its repair, a set loses against an erase of the record, but not of a field") {
  two both({{"t", trip()}});
  const bool whole = GENERATE(true, false);
  both.a.erase(both.alice, whole ? "/t" : "/t/tags");
  both.a.merge(both.b.set(both.bob, "/t", trip("Naples")));
  CHECK(both.a.contains("/t/title") != whole);
  CHECK(both.met()["t"] == plain_trip("Naples"));
}

TEST_CASE("document: a repair that overtakes all that it follows shows no record") {
  two both({{"t", trip()}});
  const document erase = both.a.erase(both.alice, "/t");
  both.b.set(both.bob, "/t", trip("Naples"));
  document fresh;
  merge_and_repair(fresh, merge_and_repair(both.b, erase));
  CHECK_FALSE(fresh.contains("/t"));
  merge_and_repair(fresh, both.b);
  CHECK(fresh.get("/t") == plain_trip("Naples"));
}

TEST_CASE("document: a record that has outlived an erase can lose keys") {
  two both({{"t", trip()}});
  both.a.erase(both.alice, "/t"), both.b.set(both.bob, "/t", trip()), both.b.erase(both.bob, "/t/note");
  both.meet();
  both.a.erase(both.alice, "/t/tags"), both.b.erase(both.bob, "/t/votes");
  CHECK(both.met()["t"] == json{{"title", "Rome"}});
  both.a.erase(both.alice, "/t"), both.b.erase(both.bob, "/t/title");
  CHECK(both.met() == json::object());
}

TEST_CASE("document: a second erase that overtakes the first leaves no record without its votes") {
  two both({{"t", trip()}});
  replica carol;
  const document first = document(both.a).erase(carol, "/t");
  both.a.set(both.alice, "/t", trip()), merge_and_repair(both.a, first),
      both.a.increment(both.alice, "/t/votes");
  both.b.set(both.bob, "/t", trip());
  merge_and_repair(both.b, both.a.erase(both.alice, "/t"));
  merge_and_repair(both.b, first);
  CHECK(both.b.find("/t/votes").value_or(10) >= 10);
}

TEST_CASE("document: an erase of the votes that an earlier erase has left may overtake that one") {
  two both({{"all", {{"t", trip()}}}});
  replica carol;
  const document first = document(both.a).erase(carol, "/all");
  both.a.increment(both.alice, "/all/t/votes"), merge_and_repair(both.a, first);
  const document saved = both.b.set(both.bob, "/all/t", trip());
  if (GENERATE(true, false)) merge_and_repair(both.a, saved);
  both.b.set(both.bob, "/all/t", trip("Oslo"));
  merge_and_repair(both.b, both.a.set(both.alice, "/all/u", 1));  // which replaces what is left of "/all"
  merge_and_repair(both.b, first);
  CHECK(both.met()["all"]["t"] == plain_trip("Oslo"));
}

TEST_CASE("document: an erase of the votes that an earlier erase has left takes them from a rescued record") {
  two both({{"all", {{"t", trip()}}}});
  replica carol;
  const document first = document(both.a).erase(carol, "/all");
  const document vote = both.a.increment(both.alice, "/all/t/votes");
  both.b.set(both.bob, "/all/t", trip("Oslo"));
  merge_and_repair(both.a, first), merge_and_repair(both.b, first), merge_and_repair(both.b, vote);
  merge_and_repair(both.b, both.a.set(both.alice, "/all/u", 1));
  CHECK(both.met()["all"]["t"] == plain_trip("Oslo"));
}

TEST_CASE("document: a vote after an undo may overtake the erase") {
  two both({{"t", trip()}});
  replica carol;
  document_history hers;
  document third = both.a;
  const document erase = hers.erase(third, carol, "/t");
  hers.undo(third, carol), merge_and_repair(both.a, third);
  both.b.set(both.bob, "/t", trip());
  merge_and_repair(both.b, both.a.increment(both.alice, "/t/votes")), merge_and_repair(both.b, erase);
  CHECK(both.met()["t"]["votes"] == 11);
}

TEST_CASE("document: a rescued counter does not grow with each reset") {
  two both({{"votes", as_counter(10)}});
  document_history mine;
  mine.erase(both.a, both.alice, "/votes"), mine.undo(both.a, both.alice);
  const auto count_and_reset = [&] {
    both.a.increment(both.alice, "/votes", 5), both.a.assign(both.alice, "/votes", 0);
    const detail::path_store& store = detail::causal_access::store(both.a);
    return store[store.find(store.root(), {false, "votes"})].more->sums.size();
  };
  const std::size_t first = count_and_reset();
  CHECK(count_and_reset() == first);
}

TEST_CASE("document: the erase of an undo leaves no field that was set beside the first erase") {
  two both({{"t", {{"tags", {"may"}}, {"at", {{"x", 1}}}}}});
  replica carol;
  document_history mine;
  document third = both.a;
  merge_and_repair(third, mine.erase(both.a, both.alice, "/t"));
  merge_and_repair(both.a, both.b.set(both.bob, "/t/at", {{"x", 2}}));
  merge_and_repair(third, mine.undo(both.a, both.alice));
  merge_and_repair(both.a, third.erase(carol, "/t"));
  CHECK(both.met() == json::object());
}

TEST_CASE("document: after two undos of erases, the undo of its creation removes a whole record") {
  two both({{"other", 1}});
  document_history mine, theirs;
  const auto step = [&](const document& delta) { return mine.end_step(), delta; };
  both.b.merge(step(mine.set(both.a, both.alice, "/t", {{"tags", {"may"}}, {"title", "Rome"}})));
  theirs.erase(both.b, both.bob, "/t");
  const document undo = theirs.undo(both.b, both.bob);
  step(mine.erase(both.a, both.alice, "/t")), mine.undo(both.a, both.alice);
  step(mine.erase(both.a, both.alice, "/t"));  // with the copy that Bob's undo has made, too
  both.a.merge(undo);
  REQUIRE_FALSE(both.a.contains("/t"));
  mine.undo(both.a, both.alice);
  REQUIRE(both.a.get("/t") == json{{"tags", {"may"}}, {"title", "Rome"}});
  mine.undo(both.a, both.alice);
  CHECK(both.a.get() == json{{"other", 1}});
}

TEST_CASE("document: the erase of a set that has overtaken an undo leaves no empty record") {
  const json record{{"title", "Rome"}, {"at", {{"x", 1}}}};
  two both({{"t", record}});
  replica carol;
  document_history mine;
  document third = both.a;
  mine.erase(both.a, both.alice, "/t"), mine.undo(both.a, both.alice), both.meet();
  merge_and_repair(third, both.b.set(both.bob, "/t", record));
  merge_and_repair(both.a, third.erase(carol, "/t"));
  CHECK(both.met() == json::object());
}

TEST_CASE("document: nothing stays of a counter that was erased twice") {
  two both({{"votes", as_counter(10)}, {"title", "Rome"}});
  both.b.erase(both.bob, "/votes"), both.a.increment(both.alice, "/votes");
  REQUIRE(both.met()["votes"] == 1);
  both.a.erase(both.alice, "/votes");
  detail::collection sweep{.by_age = false};
  sweep.finished = [](replica_id) { return true; };
  both.a.collect(sweep);
  const detail::path_store& left = detail::causal_access::store(both.a);
  CHECK(left.find(left.root(), {false, "votes"}) == detail::no_slot);
}

TEST_CASE("document: a stored remnant stays, whoever makes the document strict") {
  two both({{"t", trip()}});
  const document erase = document(both.a).erase(both.bob, "/t");
  const std::string by = GENERATE("tick", "key", "set");
  if (by == "tick") both.a.set(both.alice, "/t/done", true);
  if (by == "key") both.a.splice(both.alice, "/t/note", 0, 0, "!");
  if (by == "set") both.a.set(both.alice, "/t/note", as_text("Book it"));
  merge_and_repair(both.a, erase), both.a = as_older(both.a);
  const json shown = both.a.get();
  both.b = GENERATE(true, false) ? both.a : document();
  replica carol;
  both.b.set(carol, "/other/key", 1), both.b.erase(carol, "/other");
  CHECK(both.met() == shown);
  CHECK(both.a.remnants() == std::vector<json_path>{"/t"});
}

TEST_CASE("document: a record shows if version 0.4 has filled its remnant again") {
  two both({{"m", {{"t", trip()}}}});
  both.a.erase(both.alice, GENERATE("/m", "/m/t"));
  both.a.merge(as_older(both.b.set(both.bob, "/m/t/done", true)));
  CHECK_FALSE(both.a.contains("/m/t"));
  both.a.merge(as_older(both.b.set(both.bob, "/m/t/urgent", true)));
  CHECK(both.a.get("/m/t") == json{{"done", true}, {"urgent", true}});
  CHECK(sent(both.a).get() == both.a.get());
}

TEST_CASE("document: a record that waits for its marker keeps its votes when its collection is erased") {
  two both({{"all", {{"old", trip()}}}});
  both.a.erase(both.alice, "/all/old"), both.meet();
  const document made = both.a.set(both.alice, "/all/t", trip());
  causal_context marker;
  marker.insert({both.alice.id(), both.b.context().next(both.alice.id())});
  both.b.merge(detail::slice<document>{made, made.context().minus(marker)}.copy());
  REQUIRE(both.b.get("/all") == json::object());
  both.b.erase(both.bob, "/all");
  CHECK(both.met()["all"]["t"] == plain_trip());
}

TEST_CASE("document: a field that arrives in an earlier piece than its notes is no stored remnant") {
  two both({{"t", trip()}});
  causal_context field;
  field.insert({both.bob.id(), 1});
  both.b.set(both.bob, "/t/done", true), both.a.erase(both.alice, "/t"), both.meet();
  both.b = wire::decode<document>(wire::encode(detail::slice<document>{both.a, field}));
  replica carol;
  if (GENERATE(true, false)) both.b.set(carol, "/other/key", 1), both.b.erase(carol, "/other");
  CHECK(both.met() == json::object());
}

TEST_CASE(
    "document: assign writes a missing target whole, since the program may have read its own fallback") {
  two both({{"t", trip()}});
  both.a.erase(both.alice, "/t");
  both.a.assign(both.alice, "/look", {{"theme", "light"}, {"size", 9}}, {{"theme", "dark"}, {"size", 9}});
  both.a.assign(both.alice, "/scores/ann", 0, 5);
  CHECK(both.met() == parsed(R"({"look": {"theme": "dark", "size": 9}, "scores": {"ann": 5}})"));
}

TEST_CASE("document: a repair that overtakes its record is no stored remnant") {
  two both({{"t", trip()}});
  both.b.set(both.bob, "/t", trip());
  const document erase = both.a.erase(both.alice, "/t");
  document fresh = merge_and_repair(both.b, erase), without_copies;
  fresh.context().for_each_interval([&](replica_id by, interval run) {
    if (by != both.bob.id()) detail::causal_access::context(without_copies).insert(by, run);
  });
  if (GENERATE(true, false)) fresh.merge(without_copies);
  replica carol;
  merge_and_repair(fresh, both.a.set(carol, "/other/key", 1));
  merge_and_repair(fresh, both.a.erase(carol, "/other"));
  CHECK(fresh.get() == json::object());
}

TEST_CASE("document: assign follows the id of a record whose index has changed") {
  two both(parsed(R"({"l": [{"id": 2}, {"id": 1}]})"));
  for (const int id : {1, 3}) both.a.assign(both.alice, "/l/0", {{"id", id}}, {{"id", id}, {"done", true}});
  CHECK(both.met()["l"] == parsed(R"([{"id": 2}, {"id": 1, "done": true}])"));
}

TEST_CASE("document: ordinary edits of records, colours and blank rows keep their elements") {
  two both(parsed(R"({"l": [{"title": "milk", "done": false}, {"name": "box", "x": 1, "y": 1}],
                      "colour": [255, 128, 0], "rows": [["", ""]]})"));
  both.a.assign(both.alice, "/l/0", {{"title", "oats"}, {"done", false}}),
      both.b.set(both.bob, "/l/0/done", true);
  both.a.set(both.alice, "/l/1", {{"name", "box"}, {"x", 2}, {"y", 2}});
  both.b.set(both.bob, "/l/1", {{"name", "box"}, {"x", 3}, {"y", 3}});
  both.a.set(both.alice, "/colour", {0, 255, 64}), both.b.set(both.bob, "/colour", {10, 20, 30});
  both.a.set(both.alice, "/rows", parsed(R"([["a", "b"]])")),
      both.b.set(both.bob, "/rows", parsed(R"([["c", "d"]])"));
  CHECK(both.met() == parsed(R"({"l": [{"title": "oats", "done": true}, {"name": "box", "x": 3, "y": 3}],
                                 "colour": [10, 20, 30], "rows": [["c", "d"]]})"));
}

TEST_CASE("document: undo brings a text back in its order, and a scalar in place of hidden fields") {
  two both({{"t", {{"l", {as_text("a")}}, {"k", {{"x", 1}}}}}});
  const document start = both.a;
  for (std::uint64_t id = 3; id < 10; ++id) {
    replica other(replica_id{id});
    both.a.merge(document(start).splice(other, "/t/l/0", 1, 0, std::to_string(id)));
  }
  both.a.set(both.alice, "/t/k", nullptr), both.b.set(both.bob, "/t/k/x", 2);
  const json before = both.met();
  document_history mine;
  mine.erase(both.a, both.alice, "/t"), mine.undo(both.a, both.alice);
  CHECK(both.met() == before);
}

TEST_CASE(
    "document: the undo of a creation leaves what others have put into a parent or a default, or have "
    "saved") {
  two both;
  document_history mine;
  const json board = parsed(R"({"name": "", "tasks": {}})");
  mine.set(both.a, both.alice, "/chat/lines/-", "hi"), mine.set(both.a, both.alice, "/t", trip());
  mine.record(both.a, both.alice, "/board", [&] { both.a.set_default(both.alice, "/board", board); }),
      both.meet();
  both.b.set(both.bob, "/t", trip()), both.meet();
  both.b.set(both.bob, "/chat/lines/-", "essay"), both.b.set(both.bob, "/board/tasks/u", trip());
  while (mine.can_undo()) mine.undo(both.a, both.alice);
  json end = both.met();
  CHECK(end["chat"]["lines"] == json{"essay"});
  CHECK(end["board"]["tasks"]["u"] == plain_trip());
  CHECK(end["t"] == plain_trip());
}

TEST_CASE("document: typing skips a default that has given way") {
  two both;
  both.a.set_default(both.alice, "/note", as_text("Untitled"));
  std::string wanted = fmt::format("trip {}", GENERATE(1, 2, 3, 4, 5, 6, 7, 8));
  both.b.set(both.bob, "/note", as_text(wanted)), both.meet();
  both.b.merge(document().set(both.alice, "/note", as_text("more"))), wanted = both.met()["note"];
  for (std::size_t at = 0; at <= wanted.size(); ++at) {
    for (std::size_t count = 0; at + count <= wanted.size(); ++count) {
      document edited = both.b;
      edited.splice(both.bob, "/note", at, count, "x");
      CHECK(edited.get("/note") == std::string(wanted).replace(at, count, "x"));
    }
  }
}

TEST_CASE("document: a change that arrives before its record is hidden, and not destroyed") {
  two both;
  replica carol;
  both.a.set(both.alice, "/m/other", json::object()), both.a.erase(both.alice, "/m/other");
  document late = both.a;
  both.b = both.a;
  const document creation = both.b.set(both.bob, "/m/t", trip());
  late.merge(both.b.set(both.alice, "/m/t/title", "Naples"));
  CHECK_FALSE(late.contains("/m/t"));
  const std::string by = GENERATE("set", "erase", "default");
  CAPTURE(by);
  if (by == "set") late.set(carol, "", late.get());
  if (by == "erase") late.erase(carol, "/m");
  if (by == "default") late.set_default(carol, "/m/t", {{"title", ""}});
  late.merge(creation);
  CHECK(late.get("/m/t") == plain_trip("Naples"));
}

TEST_CASE("document: a map at the longest path gets no notes") {
  two both;
  const json_path path = json_path() / std::string(detail::most_path_bytes - 1, 'k');
  both.a.set(both.alice, path, {{"a", 1}}), both.meet();
  both.a.set(both.alice, path, {{"a", 2}}), both.b.erase(both.bob, path), both.meet();
  CHECK(both.b.get(path / "a") == 2);
}

TEST_CASE("document: undo and a repair bring a record back once, with its new title") {
  two both({{"t", trip()}});
  document_history mine;
  both.b.set(both.bob, "/t", trip());
  merge_and_repair(both.b, GENERATE(true, false) ? mine.erase(both.a, both.alice, "/t")
                                                 : mine.set(both.a, both.alice, "/t", nullptr));
  mine.undo(both.a, both.alice);
  both.b.set(both.bob, "/t/title", "Naples");
  CHECK(both.met()["t"] == plain_trip("Naples"));
  for (int round = 0; round < 70; ++round)
    mine.redo(both.a, both.alice), mine.undo(both.a, both.alice);  // past the last seal
  CHECK(both.a.get("/t") == plain_trip("Naples"));
}

TEST_CASE("document: a replica that has all deltas of an erase and its undo needs no repair of another one") {
  two both;
  document_history mine;
  std::vector<document> deltas{both.a.set(both.alice, "/t", trip())};
  both.b.merge(deltas.front());
  deltas.push_back(mine.erase(both.a, both.alice, "/t"));
  deltas.push_back(mine.undo(both.a, both.alice));
  deltas.push_back(merge_and_repair(both.b, sent(both.a)));
  REQUIRE_FALSE(deltas.back().is_bottom());
  std::vector<std::size_t> order{0, 1, 2, 3};
  do {
    CAPTURE(order);
    document late;
    for (const std::size_t each : order) merge_and_repair(late, sent(deltas[each]));
    CHECK(late.get() == both.a.get());
  } while (std::ranges::next_permutation(order).found);
}

TEST_CASE("document: the undo of an erase loses against an earlier change that it has not seen") {
  two both({{"t", trip()}});
  document_history mine;
  both.b.set(both.bob, "/t/title", "Naples");
  mine.erase(both.a, both.alice, "/t"), mine.undo(both.a, both.alice);
  CHECK(both.met()["t"] == plain_trip("Naples"));
}

TEST_CASE("document: a copy stays if it arrives in an earlier piece of the state than its claim") {
  two both(trip());
  document_history mine;
  mine.erase(both.a, both.alice, "/votes"), mine.undo(both.a, both.alice);
  document fresh = GENERATE(true, false) ? both.a : document();
  for (const char* key : {"/tags", "/note", "/votes"})
    mine.erase(both.a, both.alice, key), mine.undo(both.a, both.alice);
  causal_context own;
  own.insert(both.alice.id(), {1, both.a.context().max(both.alice.id())});
  for (const causal_context& piece : {both.a.context().minus(own), own})
    merge_and_repair(fresh, wire::decode<document>(wire::encode(detail::slice<document>{both.a, piece})));
  CHECK(fresh.get() == plain_trip());
}

TEST_CASE("document: a second copy that overtakes the first erase doubles nothing") {
  two both({{"t", trip()}});
  document_history mine;
  const document first = mine.erase(both.a, both.alice, "/t");
  mine.undo(both.a, both.alice), mine.redo(both.a, both.alice);
  if (GENERATE(true, false)) {
    merge_and_repair(both.b, mine.undo(both.a, both.alice));
    CHECK(both.b.get("/t") == plain_trip());
  } else {
    both.b.merge(mine.undo(both.a, both.alice));
  }
  merge_and_repair(both.b, first);
  CHECK(both.met()["t"] == plain_trip());
}

TEST_CASE("document: a set of all fields of an element keeps its texts and counters") {
  two both({{"l", {{{"note", as_text("Book")}, {"votes", as_counter(10)}}}}});
  both.a.set(both.alice, "/l/0", {{"note", "Book it"}, {"votes", 11}}),
      both.b.increment(both.bob, "/l/0/votes");
  CHECK(both.met()["l"] == parsed(R"([{"note": "Book it", "votes": 12}])"));
}

TEST_CASE("document: undo leaves the keys of others in a parent that it has made on its way") {
  two both;
  document_history mine;
  mine.set(both.a, both.alice, "/likes/alice", true), both.a.set(both.bob, "/likes/bob", true);
  mine.undo(both.a, both.alice);
  CHECK(both.a.get("/likes") == json{{"bob", true}});
}

TEST_CASE("document: the repairs of a list and of a list within it bring the content back once") {
  two both(parsed(R"({"l": [{"in": ["a"]}]})"));
  for (int writers = GENERATE(0, 20); writers > 0; --writers) {
    replica other;
    both.a.set(other, "/x", 1);
  }
  both.meet();
  replica carol, dave;
  both.a.set(carol, "/l/0/in/-", "b"), both.meet();
  const document inner = document(both.a).erase(dave, "/l/0/in"), outer = document(both.a).erase(dave, "/l");
  both.a.set(both.alice, "/l/0/in", {"a", "b"}), both.a.set(both.alice, "/l", both.a.get("/l")),
      both.b.set(both.bob, "/l", both.b.get("/l"));
  merge_and_repair(both.a, inner), merge_and_repair(both.a, outer), merge_and_repair(both.b, outer);
  CHECK(both.met()["l"] == parsed(R"([{"in": ["a", "b"]}])"));
}

TEST_CASE("document: a new record stays whole beside the erase of one with equal fields") {
  two both({{"m", json::object()}});
  const int way = GENERATE(0, 1, 2);
  const auto create = [&](document& in, replica& by, const json& record) {
    if (way == 0) return void(in.set(by, "/m/t", record));
    if (way == 1) in.set(by, "/m/t", {{"tags", json::array()}, {"note", as_text()}});
    for (const auto& each : record.items()) in.set(by, "/m/t/" + each.key(), each.value());
  };
  create(both.a, both.alice, trip()), both.a.erase(both.alice, "/m/t");
  create(both.b, both.bob, trip("Naples"));
  document without_bob = both.a;  // he may have been a job that has ended
  merge_and_repair(without_bob, sent(both.b));
  CHECK(without_bob.get("/m/t") == plain_trip("Naples"));
  CHECK(both.met()["m"]["t"] == plain_trip("Naples"));
  both.a.erase(both.alice, "/m/t");
  CHECK(both.met()["m"] == json::object());
}

TEST_CASE("document: a record that two people have created stays whole until both undo that") {
  two both;
  document_history of_alice, of_bob;
  of_alice.set(both.a, both.alice, "/t", trip()), of_bob.set(both.b, both.bob, "/t", trip("Naples"));
  both.meet();
  of_alice.undo(both.a, both.alice);
  if (GENERATE(true, false)) CHECK(both.met()["t"] == plain_trip("Naples"));
  of_bob.undo(both.b, both.bob);
  CHECK(both.met() == json::object());
}

TEST_CASE("document: an erase that overtakes a set does not bring the first content back") {
  two both({{"t", trip()}});
  document third = both.a;
  const document saved = both.b.set(both.bob, "/t", trip());
  both.a.merge(saved);
  for (const document& each : {both.a.erase(both.alice, "/t"), both.a.set(both.alice, "/t", trip()), saved})
    merge_and_repair(third, each);
  CHECK(third.get("/t") == plain_trip());
}

TEST_CASE("document: a changed default brings no part of an erased record back") {
  const bool nested = GENERATE(false, true), whole = GENERATE(true, false);
  const auto defaults = [&](int version) {
    return json{{"version", version}, {"t", nested ? json{{"title", "x"}, {"plan", trip()}} : trip()}};
  };
  pair_of<document> both;
  both.a.set_default(both.alice, "", defaults(1));
  both.a.erase(both.alice, whole ? "/t" : nested ? "/t/plan/tags" : "/t/tags");
  both.b.set_default(both.bob, "", defaults(2));
  both.meet();
  REQUIRE(both.a.contains("/t") != whole);
  both.a.erase(both.alice, "/t"), both.a.set_default(both.alice, "/t", defaults(2)["t"]);
  both.meet();
  CHECK(both.b.get(nested ? "/t/plan" : "/t") == plain_trip());
}

TEST_CASE("document: records stay whole beyond the limits of their notes") {
  json wide = json::object();
  for (int key = 0; key < 300; ++key) wide[std::to_string(key)] = {"x"};
  pair_of<document> both;
  both.a.set_default(both.alice, "", {{"t", wide}, {"u", wide}});
  both.a.erase(both.alice, "/t");
  both.b.set_default(both.bob, "", {{"t", wide}, {"u", wide}, {"version", 2}});
  both.meet();
  CHECK_FALSE(both.a.contains("/t"));

  const auto dots = [&] { return detail::causal_access::store(both.b).dots(); };
  const std::uint64_t before = dots();
  for (std::uint64_t id = 10; id < 110; ++id) {
    replica writer(replica_id{id});
    both.b.set(writer, "/u/at/x", id);
  }
  CHECK(dots() < before + 20);
  both.a.erase(both.alice, "/u");
  both.meet();
  CHECK(both.a.get() == json{{"version", 2}});
}

TEST_CASE("document: erasing a record whose set has overtaken its creation leaves no empty one") {
  two both({{"t", {{"title", "x"}, {"at", {{"x", 1}}}}}});
  replica carol;
  document third = both.b.set(both.bob, "/t", {{"title", "y"}, {"at", {{"x", 2}}}});
  both.a.merge(third.erase(carol, "/t"));
  CHECK(both.met() == json::object());
  const json state = {{"other", 1}};
  both.a.set(both.alice, "", state);
  CHECK(both.met() == state);
  both.a.set(both.alice, "/t/at", json::object());
  CHECK(both.met()["t"] == json{{"at", json::object()}});
}

TEST_CASE("tree: without its repair, a moved item does not show, and its children are orphans") {
  pair_of<tree<document>> both;
  const dot item = both.a.next_id(both.alice);
  both.a.push_back(both.alice, tree_root, [&](document& to) { to.set(both.alice, "", trip()); });
  both.meet();
  both.a.erase(both.alice, item), both.a.empty_trash(both.alice);
  both.b.move(both.bob, item, tree_root), both.b.push_back(both.bob, item, [](document&) {});
  both.a.merge(both.b);
  CHECK((both.a.get(item) == nullptr && both.a.orphans().size() == 1));
  SECTION("the repair comes") {
    both.meet();
    CHECK(both.a.get(item)->get() == plain_trip());
  }
  SECTION("it never does") {
    both.a.empty_trash(both.alice);
    CHECK(both.a.metrics().dots == 0);
  }
}

}  // namespace records_test
