// SPDX-License-Identifier: BSL-1.0
//
// The data types that are new in this release. For each type, `first` and `second` are the updates of two
// writers, and `shown` returns the value as text.
#pragma once

#include <fmt/format.h>

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <string>

#include <hearsay/crdt.hpp>
#include <hearsay/document.hpp>

// Single names, since a later release may add a name that this file declares.
using hearsay::as_atom, hearsay::as_text, hearsay::document, hearsay::dot, hearsay::field, hearsay::json_kind,
    hearsay::lww_field, hearsay::named_fields, hearsay::or_counter, hearsay::or_set, hearsay::pn_counter,
    hearsay::product, hearsay::record, hearsay::replica, hearsay::required, hearsay::stored, hearsay::text,
    hearsay::tree, hearsay::tree_root, hearsay::tree_trash;
using namespace std::chrono_literals;
using nlohmann::json;

inline void first(document& x, replica& me) {
  x.set(me, "/scalars",
        json::parse(R"([null, true, -7, 18446744073709551615, 1.0, "föx", {}, [], "erased"])"));
  x.erase(me, "/scalars/8");
  x.move(me, "/scalars/0", 2);
  x.set(me, "/shop", {{"title", as_text("The fox")}, {"point", as_atom({1, 2})}, {"a/b~", 1}});
  x.splice(me, "/shop/title", 4, 3, "cat");
  x.increment(me, "/votes", 300);
  x.set(me, "/colour", "red");
}
inline void second(document& x, replica& me) {
  x.set(me, "/shop/open", true);
  x.increment(me, "/votes", -7);
  x.set_default(me, "/colour", "grey");
  x.set_default(me, "/size", 12);
}
inline std::string shown(const document& x) {
  return fmt::format("{} text={} counter={} atom={}", x.get().dump(),
                     x.kind("/shop/title") == json_kind::text, x.kind("/votes") == json_kind::counter,
                     x.kind("/shop/point") == json_kind::scalar);
}

using folders = tree<document>;
inline dot add(folders& x, replica& me, const char* name) {
  const dot id = x.next_id(me);
  x.push_back(me, tree_root, [&](auto& item) { item.set(me, "/name", name); });
  return id;
}
inline void first(folders& x, replica& me) {
  const dot home = add(x, me, "home");
  x.move(me, add(x, me, "garden"), home);
  x.move(me, add(x, me, "kitchen"), home, 0);
  x.erase(me, add(x, me, "destroyed"));
  x.empty_trash(me);
}
inline void second(folders& x, replica& me) { x.erase(me, add(x, me, "erased")); }
inline std::string shown(const folders& x) {
  std::string all;
  for (const dot top : {tree_root, tree_trash}) {
    all += top == tree_root ? "root" : " trash";
    x.walk(top, [&](dot item, std::size_t depth) {
      all += fmt::format(" {}:{}", depth, x.get(item)->get().dump());
    });
  }
  return all;
}

// A record that gains fields. Its plain struct has the values that need no code since this release.
enum class colour : std::uint8_t { red, blue };
struct photo {
  double latitude;
  float zoom;
  std::chrono::sys_seconds taken;
  std::chrono::milliseconds exposure;
  colour label;
  std::filesystem::path file;
};
struct todo {
  text title;
  lww_field<photo> cover;
  named_fields more;

  using crdt_stored = stored<&todo::cover, &todo::title>;
  using crdt_required = required<&todo::cover>;
};
using task = record<todo>;
constexpr field<lww_field<int>> priority{"priority"};
constexpr field<or_set<std::string>> tags{"tags"};
constexpr field<or_counter> votes{"votes"};
constexpr field<text> note{"note"};

inline void first(task& x, replica& me) {
  const photo cat{-1.5, 0.25F, std::chrono::sys_seconds(1'700'000'000s), 8ms, colour::blue, "2026/cat.jpg"};
  x.update(me, &todo::cover, [&](auto& cover) { cover.set(me, cat); });
  x.update(me, &todo::title, [&](auto& title) { title.insert(me, 0, "Buy milk"); });
  x.update(me, priority, [&](auto& value) { value.set(me, -2); });
  x.update(me, tags, [&](auto& all) { all.add(me, "hot"); });
}
inline void second(task& x, replica& me) {
  x.update(me, votes, [&](auto& count) { count.increment(me, 300); });
  x.update(me, note, [&](auto& words) { words.insert(me, 0, "two litres"); });
}
inline std::string shown(const task& x) {
  const photo* cover = x.get(&todo::cover).get();
  if (!cover) return "no cover";
  return fmt::format("{} ({} {} {} {} {} {}) priority={} hot={} votes={} note={}", x.get(&todo::title).str(),
                     cover->latitude, cover->zoom, cover->taken.time_since_epoch().count(),
                     cover->exposure.count(), static_cast<int>(cover->label), cover->file.string(),
                     x.get(priority).get().value_or(0), x.get(tags).contains("hot"), x.get(votes).value(),
                     x.get(note).str());
}

// A product that gains fields.
struct site_fields {
  pn_counter visits;
  named_fields more;

  using crdt_stored = stored<&site_fields::visits>;
};
using site = product<site_fields>;
inline void first(site& x, replica& me) {
  x.update(me, &site_fields::visits, [&](auto& count) { count.increment(me, 5); });
}
inline void second(site& x, replica& me) {
  x.update(me, priority, [&](auto& value) { value.set(me, 3); });
}
inline std::string shown(const site& x) {
  return fmt::format("visits={} priority={}", x.get(&site_fields::visits).value(),
                     x.get(priority).get().value_or(0));
}
