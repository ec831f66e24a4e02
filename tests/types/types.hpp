// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <string>
#include <tuple>

#include <hearsay/crdt.hpp>
#include <hearsay/document.hpp>

#include "tests/unit/crdt/crdt_test.hpp"

/// The list of all data types. Every test in this folder runs for each type.
namespace every_type {

using namespace hearsay;

/// A data type with a function in which two writers make a sample state. golden/types.txt pins the bytes of
/// this state, so it should use every part of the type's format.
template <class T, class Write>
struct entry {
  using type = T;

  static T sample() {
    auto alice = crdt_test::replica_with_id(1), bob = crdt_test::replica_with_id(0x0123456789abcdef);
    T x;
    Write{}(x, alice, bob);
    return x;
  }
};

template <class T, class Write>
constexpr entry<T, Write> type(Write) {
  return {};
}

struct visits_and_names {
  g_counter visits;
  g_set<std::string> names;
};

struct tagged_note {
  lww_field<std::uint64_t> colour;
  or_counter votes;
  or_set<std::string> tags;
};

struct growing_note {
  named_fields more;
  lww_field<double> weight;
  lww_field<std::uint64_t> created;
  using crdt_stored = stored<&growing_note::created, &growing_note::weight>;
  using crdt_required = required<&growing_note::created>;
};

inline constexpr std::tuple all{
    type<g_counter>([](auto& x, auto& a, auto& b) { x.increment(a, 5), x.increment(b, 300); }),
    type<pn_counter>([](auto& x, auto& a, auto& b) { x.increment(a, 300), x.decrement(b, 7); }),
    type<bounded_counter>(
        [](auto& x, auto& a, auto& b) { x.increment(a, 10), x.transfer(a, b.id(), 4), x.decrement(b, 3); }),
    type<resettable_counter>([](auto& x, auto& a, auto& b) { x.increment(a, 300), x.decrement(b, 2); }),
    type<max_register<std::uint64_t>>([](auto& x, auto& a, auto&) { x.raise(a, 300); }),
    type<min_register<std::int64_t>>([](auto& x, auto& a, auto&) { x.lower(a, -3); }),
    type<lww_register<std::string>>([](auto& x, auto& a, auto&) { x.set(a, "red"); }),
    type<mv_register<std::uint64_t>>([](auto& x, auto& a, auto& b) {
      auto elsewhere = x;
      x.set(a, 5), x.merge(elsewhere.set(b, 300));
    }),
    type<ew_flag>([](auto& x, auto& a, auto&) { x.enable(a); }),
    type<dw_flag>([](auto& x, auto& a, auto&) { x.disable(a); }),
    type<g_set<std::string>>([](auto& x, auto& a, auto& b) { x.add(a, "pear"), x.add(b, "fig"); }),
    type<two_phase_set<std::string>>(
        [](auto& x, auto& a, auto& b) { x.add(a, "pear"), x.add(a, "fig"), x.remove(b, "pear"); }),
    type<or_set<std::string>>([](auto& x, auto& a, auto& b) {
      x.add(a, "pear"), x.add(a, "fig"), x.add(b, "fig"), x.remove(b, "pear");
    }),
    type<rw_set<std::string>>(
        [](auto& x, auto& a, auto& b) { x.add(a, "pear"), x.add(a, "fig"), x.remove(b, "pear"); }),
    type<lww_map<std::string, std::uint64_t>>([](auto& x, auto& a, auto& b) {
      x.put(a, "c", 1), x.put(a, "b", 2), x.put(b, "c", 300), x.erase(b, "b");
    }),
    type<or_map<std::string, or_set<std::string>>>([](auto& x, auto& a, auto& b) {
      x.update(a, "k", [&](auto& set) { return set.add(a, "x"); });
      x.update(b, "l", [&](auto& set) { return set.add(b, "y"); });
      x.update(b, "k", [&](auto& set) { return set.add(b, "z"); });
    }),
    type<list<std::string>>([](auto& x, auto& a, auto& b) {
      x.push_back(a, "fig"), x.push_back(a, "pear");
      auto elsewhere = x;
      x.move(a, 1, 0), x.merge(elsewhere.set(b, 1, "plum"));
    }),
    type<text>([](auto& x, auto& a, auto& b) {
      x.insert(a, 0, "fig tree"), x.insert(b, 3, "-\u20ac"), x.erase(b, 1, 1), x.insert(a, 9, "s");
    }),
    type<product<visits_and_names>>([](auto& x, auto& a, auto& b) {
      x.update(&visits_and_names::visits, [&](auto& visits) { return visits.increment(a, 300); });
      x.update(&visits_and_names::names, [&](auto& names) { return names.add(b, "fig"); });
    }),
    type<or_counter>([](auto& x, auto& a, auto& b) {
      x.increment(a, 300), x.decrement(b, 2), x.reset(a), x.increment(b, 5);
    }),
    type<counter_map<std::string>>([](auto& x, auto& a, auto& b) {
      x.increment(a, "fig", 300, deadline::from_milliseconds(1)), x.increment(b, "pear");
      x.erase(b, "pear"), x.decrement(b, "fig");
    }),
    type<lww_field<std::string>>([](auto& x, auto& a, auto& b) {
      auto elsewhere = x;
      x.set(a, "red"), x.merge(elsewhere.set(b, "blue", deadline::from_milliseconds(1)));
    }),
    type<record<tagged_note>>([](auto& x, auto& a, auto& b) {
      x.update(a, &tagged_note::colour, [&](auto& colour) { colour.set(a, 5); });
      x.update(b, &tagged_note::tags, [&](auto& tags) { tags.add(b, "green"); });
      x.update(a, &tagged_note::votes, [&](auto& votes) { votes.increment(a); });
    }),
    type<lexicographic<max_register<std::uint64_t>, g_counter>>([](auto& x, auto& a, auto& b) {
      x.advance([&](auto& term) { return term.raise(a, 5); });
      x.update([&](auto& votes) { return votes.increment(b, 3); });
    }),
    type<marks>([](auto& x, auto& a, auto& b) {
      const text body = text().insert(a, 0, "fig");
      x.add(a, body, {0, 3, "b", "x", true}), x.remove(b, body, 1, 1, "b");
    }),
    type<record<growing_note>>([](auto& x, auto& a, auto& b) {
      x.update(a, &growing_note::created, [&](auto& created) { created.set(a, 300); });
      x.update(a, &growing_note::weight, [&](auto& weight) { weight.set(a, -1.5); });
      x.update(b, field<lww_field<int>>("rank"), [&](auto& rank) { rank.set(b, 2); });
      x.update(b, field<or_set<std::string>>("tags"), [&](auto& tags) { tags.add(b, "fig"); });
      x.update(a, field<or_counter>("votes"), [&](auto& votes) { votes.increment(a); });
      x.update(a, field<text>("notes"), [&](auto& notes) { notes.insert(a, 0, "soon"); });
    }),
    type<document>([](auto& x, auto& a, auto& b) {
      x.set(a, "/a", {{"n", -3}, {"r", 0.5}, {"s", "fig"}, {"p", as_atom({1, 2})}, {"u", ~std::uint64_t{0}}});
      x.set(b, "/l", {true, as_text("pear"), nullptr}), x.move(a, "/l/2", 0), x.splice(a, "/l/2", 0, 1, "b");
      x.increment(b, "/a/c", 300);
    }),
    type<tree<ew_flag>>([](auto& x, auto& a, auto& b) {
      for (replica* by : {&a, &b, &a}) x.push_back(*by, tree_root, [&](auto& flag) { flag.enable(*by); });
      const auto top = x.children();
      x.move(b, top[0], top[1]), x.erase(a, top[2]);
    }),
};

}  // namespace every_type
