// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <map>
#include <string>

#include <hearsay/crdt.hpp>
#include <hearsay/sim/oracle.hpp>

namespace oracle_test {

using namespace hearsay;
using number = std::uint64_t;

struct task {
  lww_field<std::string> title;
  or_counter votes;
  or_set<number> tags;
};

struct books {
  counter_map<number> debits;
  or_set<number> credits;
  lww_map<number, std::string> notes;
};

inline or_set<number> change_set(or_set<number>& set, replica& me, sim::choice& draw) {
  return draw.one_in(3) ? set.remove(me, draw.key()) : set.add(me, draw.key());
}

inline lww_map<number, std::string> change_map(lww_map<number, std::string>& map, replica& me,
                                               sim::choice& draw) {
  const number key = draw.key();
  return draw.one_in(4) ? map.erase(me, key) : map.put(me, key, draw.text());
}

inline void add_maps(sim::oracle& oracle) {
  using fields = or_map<number, lww_field<std::string>>;
  for (const bool ends : {false, true}) {
    oracle.add<fields>(ends ? "sessions" : "fields", [ends](fields& map, replica& me, sim::choice& draw) {
      const number key = draw.key();
      if (draw.one_in(6)) return map.erase(me, key);
      return map.update(me, key,
                        [&](auto& one) { one.set(me, draw.text(), ends ? draw.until() : deadline()); });
    });
  }

  using tasks = or_map<number, record<task>>;
  oracle.add<tasks>("records", [](tasks& map, replica& me, sim::choice& draw) {
    const number key = draw.key();
    if (draw.one_in(6)) return map.erase(me, key);
    return map.update(me, key, [&](auto& one) {
      if (draw.one_in(2)) one.update(me, &task::title, [&](auto& title) { title.set(me, draw.text()); });
      if (draw.one_in(2)) one.update(me, &task::votes, [&](auto& votes) { votes.increment(me); });
      one.update(me, &task::tags, [&](auto& tags) { tags.add(me, draw.below(3)); });
    });
  });

  using nested = or_map<number, fields>;
  oracle.add<nested>("nested", [](nested& map, replica& me, sim::choice& draw) {
    const number key = draw.key();
    if (draw.one_in(10)) return map.erase(me, key / 4);
    return map.update(me, key / 4, [&](fields& inner) {
      if (draw.one_in(4))
        return void(inner.erase_if(me, [&](number each, const auto&) { return each == key; }));
      fields draft = map.copy(key / 4);
      fields& edited = key % 3 == 0 ? inner : draft;
      edited.update(me, key,
                    [&](auto& one) { one.set(me, draw.text(), key % 2 ? draw.until() : deadline()); });
      key % 3 == 1 ? void(inner = draft) : inner.merge(draft);
    });
  });

  oracle.add<lww_map<number, std::string>>("lww_map", change_map);
}

inline void add_counters(sim::oracle& oracle) {
  oracle.add<pn_counter>("counter", [](pn_counter& counter, replica& me, sim::choice& draw) {
    return draw.one_in(3) ? counter.decrement(me) : counter.increment(me, 1 + draw.below(9));
  });

  oracle.add<counter_map<number>>("limits", [](counter_map<number>& map, replica& me, sim::choice& draw) {
    const number key = draw.key();
    return draw.one_in(6) ? map.erase(me, key) : map.increment(me, key, 1, draw.until());
  });

  oracle.add<product<books>>("product", [](product<books>& all, replica& me, sim::choice& draw) {
    const number key = draw.key();
    auto delta = all.update(&books::debits, [&](auto& debits) { debits.increment(me, key); });
    delta.merge(all.update(&books::credits, [&](auto& credits) { credits.add(me, key); }));
    if (draw.one_in(4))
      delta.merge(all.update(&books::notes, [&](auto& notes) { change_map(notes, me, draw); }));
    return delta;
  });
}

inline void add_sequences(sim::oracle& oracle) {
  oracle.add<list<number>>("list", [](list<number>& all, replica& me, sim::choice& draw) {
    const std::size_t position = draw.below(all.size() + 1);
    if (position == all.size() || draw.one_in(2)) return all.insert(me, position, draw.key());
    return draw.one_in(2) ? all.erase(me, position) : all.move(me, position, draw.below(all.size()));
  });

  oracle.add<text>("text", [](text& all, replica& me, sim::choice& draw) {
    const std::size_t position = draw.below(all.size() + 1);
    const std::size_t count = draw.below(std::min<std::size_t>(all.size() - position, 9) + 1);
    return all.replace(me, position, count, draw.text().substr(0, 12));
  });
}

struct todo {
  lww_field<number> created;
  lww_field<double> weight;
  named_fields more;
  using crdt_required = required<&todo::created>;
};

inline void change_todo(record<todo>& one, replica& me, sim::choice& draw) {
  if (one.get(&todo::created).empty())
    one.update(me, &todo::created, [&](auto& created) { created.set(me, draw.key()); });
  if (draw.one_in(2))
    one.update(me, &todo::weight,
               [&](auto& weight) { weight.set(me, draw.one_in(2) ? std::nan("") : -0.0); });
  if (draw.one_in(2))
    one.update(me, field<lww_field<std::string>>("note"), [&](auto& note) { note.set(me, draw.text()); });
  one.update(me, field<or_set<number>>("tags"), [&](auto& tags) { tags.add(me, draw.below(3)); });
}

/// A type of a program that cannot be divided, so its deltas and states exceed small frames.
struct album {
  static constexpr std::string_view crdt_name = "album";
  using reports_changes = album;
  std::map<number, std::string> pictures;

  album add(number key, const std::string& picture) {
    const album delta{{{key, picture}}};
    if (pictures.contains(key) && pictures[key] >= picture) return {};
    merge(delta);
    return delta;
  }
  void merge(const album& other) {
    for (const auto& [key, picture] : other.pictures) pictures[key] = std::max(pictures[key], picture);
    report_merge(*this, other);
  }
  bool operator==(const album&) const = default;
  void serialize(auto& archive) { archive(pictures); }
};

/// Adds records that grow and are erased as a whole, and large values. The seeds of earlier faults need a
/// storm without them.
inline void add_values(sim::oracle& oracle) {
  using todos = or_map<number, record<todo>>;
  oracle.add<todos>("todos", [](todos& map, replica& me, sim::choice& draw) {
    const number key = draw.key();
    return draw.one_in(4) ? map.erase(me, key)
                          : map.update(me, key, [&](auto& one) { change_todo(one, me, draw); });
  });
  oracle.add<list<record<todo>>>("rows", [](list<record<todo>>& all, replica& me, sim::choice& draw) {
    const auto change = [&](auto& one) { change_todo(one, me, draw); };
    const std::size_t position = draw.below(all.size() + 1);
    if (position == all.size() || draw.one_in(3)) return all.insert(me, position, change);
    if (draw.one_in(2)) return all.update(me, position, change);
    return draw.one_in(2) ? all.erase(me, position) : all.move(me, position, draw.below(all.size()));
  });
  oracle.add<album>("album", [](album& all, replica&, sim::choice& draw) {
    const number key = draw.below(6);
    const std::string name = std::to_string(draw.below(1'000'000));
    return all.add(key, name + std::string(draw.below(std::size_t{20'000}), 'x'));
  });
}

/// Adds objects of all kinds.
inline void add_objects(sim::oracle& oracle) {
  oracle.add<or_set<number>>("set", change_set);
  add_maps(oracle);
  add_counters(oracle);
  add_sequences(oracle);
}

}  // namespace oracle_test
