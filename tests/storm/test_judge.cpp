// SPDX-License-Identifier: BSL-1.0
//
// Each rule of the judge excuses its own case, and not the one beside it.
#include <hearsay/sim/invariants.hpp>

#include "tests/catch.hpp"
#include "tests/storm/judge.hpp"

namespace storm::judge_test {

struct court : judge {
  /// A change of a new process, which these copies confirm.
  void tell(const change& what, const copies& by = {}, promise::held_by how = promise::held_by::each) {
    const copy process = new_copy();
    did(process, 0, "x", what);
    if (!by.empty()) confirm(process, 0, now(), {how, by});
  }
  bool accepts(const view& shown) const try {
    check_all("x", shown);
    return true;
  } catch (const hearsay::sim::violation&) {
    return false;
  }

  copy a = new_copy(), b = new_copy(), c = new_copy();
};

TEST_CASE_METHOD(court, "the judge demands a confirmed write once, while a confirming copy survives") {
  tell({.adds = {1}}, {a, b});
  tell({.adds = {2}});
  CHECK(accepts({1}));
  CHECK(accepts({1, 2}));
  CHECK_FALSE(accepts({1, 1}));
  CHECK_FALSE(accepts({1, 3}));
  lose(a);
  CHECK_FALSE(accepts({}));
  hand_over(b, now(), {c});
  lose(b);
  CHECK_FALSE(accepts({}));
  lose(c);
  CHECK(accepts({}));
}

TEST_CASE_METHOD(court, "the judge lets a removed key show an older value whose replacement is unconfirmed") {
  const bool confirmed = GENERATE(false, true);
  tell({.adds = {1, 2}}, {a});
  tell({.adds = {3}, .removes = {2}, .revives = {1}}, confirmed ? copies{a} : copies());
  tell({.removes = {1, 3}}, {a});
  CHECK(accepts({1, 2}) != confirmed);
  CHECK_FALSE(accepts({1}));
  CHECK_FALSE(accepts({1, 3}));
}

TEST_CASE_METHOD(court, "the judge lets a write win late only against a removal that has not seen it") {
  const bool seen = GENERATE(false, true);
  if (GENERATE(false, true)) tell({.erases = true}, {a});
  settle("x", {}, {a}, {a});
  tell({.adds = {1, 2}}, {a});
  tell({.adds = {3}, .removes = {2}, .revives = {1}, .places = {{3, {1, "title"}}}}, {a});
  settle("x", {1, 3}, {a}, {a});
  tell({.removes = seen ? marks{1, 3} : marks{1, 2}}, {a});
  settle("x", {}, {a}, {a});
  CHECK(accepts({1, 3}) != seen);
}

TEST_CASE_METHOD(court, "the judge lets a removal outlive a restore only if it is unseen and clocks differ") {
  clocks_differ = GENERATE(false, true);
  const copy restorer = GENERATE(false, true) ? a : b;
  tell({.adds = {1}}, {a, b});
  tell({.removes = {1}}, {b});
  did(c, restorer, "x", {.adds = {1}, .erases = true});
  confirm(c, restorer, now(), {promise::held_by::each, {a, b}});
  CHECK(accepts({}) == (clocks_differ && restorer == a));
}

TEST_CASE_METHOD(court, "the judge demands that a confirmed removal stays until a restore") {
  tell({.adds = {1}}, {a});
  tell({.removes = {1}});
  CHECK((accepts({}) && accepts({1})));
  tell({.removes = {1}}, {a});
  CHECK_FALSE(accepts({1}));
  settle("x", {}, {a}, {a});
  CHECK_FALSE(accepts({1}));
  tell({.adds = {1}, .erases = true}, {a});
  CHECK(accepts({1}));
  CHECK_FALSE(accepts({}));
}

TEST_CASE_METHOD(court, "the judge lets an erasure take only the writes that are in conflict with it") {
  tell({.adds = {1}}, {c});
  tell({.erases = true}, {a, b});
  tell({.adds = {2}}, {c});
  tell({.adds = {3}}, {b, c});
  CHECK(accepts({3}));
  CHECK_FALSE(accepts({1, 2}));
}

TEST_CASE_METHOD(court, "the judge lets one value of a field win, and no part go without its record") {
  tell({.adds = {1}});
  tell({.adds = {2}, .places = {{2, {1, "title"}}}}, {a});
  tell({.adds = {3}, .places = {{3, {1, "title"}}}}, {a});
  CHECK((accepts({}) && accepts({1, 2}) && accepts({1, 3})));
  CHECK_FALSE(accepts({1}));
}

TEST_CASE_METHOD(court, "after a total loss, the backup binds, and only a newer erasure may return") {
  const bool newer = GENERATE(false, true);
  if (!newer) tell({.erases = true}, {a});
  tell({.adds = {1}}, {a});
  settle("x", {1}, {a}, {a});
  const moment backup = now();
  tell({.adds = {2}}, {a});
  if (newer) tell({.erases = true}, {a});
  lose(a);
  bring_back(a, backup, {b});
  tell({.adds = {3}}, {b});
  CHECK(accepts({1, 3}));
  CHECK(accepts({3}) == newer);
  CHECK(accepts({1}) == newer);
}

}  // namespace storm::judge_test
