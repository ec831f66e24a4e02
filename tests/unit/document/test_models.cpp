// SPDX-License-Identifier: BSL-1.0
//
// Replicas that exchange single deltas in any order, beside naive models of the rules. Each model can leave
// out one rule, and the search has to notice that.
#include <algorithm>
#include <map>
#include <random>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include <hearsay/crdt.hpp>
#include <hearsay/document.hpp>

#include "tests/catch.hpp"
#include "tests/effort.hpp"

namespace models_test {

using namespace hearsay;
using nlohmann::json;

/// Facts with unique numbers. A removal wins.
template <class Fact>
struct facts {
  std::map<int, Fact> alive;
  std::set<int> removed;

  void merge(const facts& other) {
    removed.insert(other.removed.begin(), other.removed.end());
    alive.insert(other.alive.begin(), other.alive.end());
    std::erase_if(alive, [&](const auto& each) { return removed.contains(each.first); });
  }
  void remove_into(facts& delta, const auto& matches) const {
    for (const auto& [number, fact] : alive) {
      if (matches(fact)) delta.removed.insert(number);
    }
  }
};

/// Whether the type and the model agree after each step of many histories.
template <class Model>
bool agree(Model model, unsigned histories) {
  using state = std::pair<typename Model::type, facts<typename Model::fact>>;
  for (unsigned seed = 0; seed < histories; ++seed) {
    std::mt19937 random(seed);
    std::uint64_t now = 0;
    std::vector<replica> writers;
    for (std::uint64_t i = 1; i <= 3; ++i)
      writers.emplace_back(replica_id{i}, hearsay::clock([&now] { return now; }));
    std::vector<state> states(3, {Model::start(), {}}), deltas;
    for (now = 1; now <= 60; ++now) {
      const std::size_t who = random() % 3;
      auto& [real, naive] = states[who];
      if (deltas.empty() || random() % 5 < 3) {
        state& made = deltas.emplace_back();
        made.first = model.change(real, writers[who], naive, made.second, now, random);
        naive.merge(made.second);
      } else {
        const state& other = random() % 2 == 0 ? deltas[random() % deltas.size()] : states[random() % 3];
        real.merge(other.first), naive.merge(state(other).second);
      }
      if (model.equal(real, naive)) continue;
      UNSCOPED_INFO("seed " << seed << ", step " << now << ": " << fmt::format("{}", real));
      return false;
    }
  }
  return true;
}

/// Scalars, and records of scalars.
struct document_model {
  enum { none, marks_new_maps, renews_empty_maps, needs_marker, prefers_maps, prefers_latest } without = none;
  using type = document;
  struct fact {
    std::string path;    // a letter for each key
    std::uint64_t time;  // which is also the value; 0 for the marker of a map
  };
  int last = 0;

  // A document hides the rest of a record from the first erase on.
  static document start() {
    document made;
    replica first(replica_id{9});
    made.set(first, "/a/a", 0), made.erase(first, "/a");
    return made;
  }

  std::optional<json> value(const facts<fact>& all, const std::string& path) const {
    std::optional<json> scalar;
    json map = json::object();
    bool is_map = path.empty();
    for (const auto& [number, each] : all.alive) {
      if (!each.path.starts_with(path)) continue;
      if (each.path != path) {
        if (const auto inner = value(all, each.path.substr(0, path.size() + 1)))
          map[each.path.substr(path.size(), 1)] = *inner;
        is_map |= without == needs_marker;
      } else if (each.time == 0) {
        is_map = true;
      } else if (!scalar || (*scalar < each.time) == (without != prefers_latest)) {
        scalar.emplace(each.time);
      }
    }
    return is_map && !(scalar && without == prefers_maps) ? std::optional<json>(std::in_place, map) : scalar;
  }
  bool equal(const document& real, const facts<fact>& naive) const { return real.get() == *value(naive, ""); }

  document change(document& real, replica& me, const facts<fact>& naive, facts<fact>& delta,
                  std::uint64_t now, std::mt19937& random) {
    const auto any_key = [&] { return std::string(1, static_cast<char>('a' + random() % 2)); };
    const std::string key = any_key();
    const std::string field = real.kind("/" + key) != json_kind::scalar && random() % 2 == 0 ? any_key() : "";
    const json_path pointer = field.empty() ? json_path() / key : json_path() / key / field;
    const auto remove = [&](const std::string& top) {
      naive.remove_into(delta, [&](const fact& each) { return each.path.starts_with(top); });
    };
    const auto what = random() % 3;
    const std::optional<json> record = value(naive, key);
    if (record || what != 0) remove(key + field);
    if (what == 0) return real.erase(me, pointer);
    if (!field.empty() &&
        (record ? record->empty() && without != renews_empty_maps : without != marks_new_maps)) {
      // With a gap in the context, the marker of a hidden record may still arrive.
      bool has_gap = false;
      real.context().for_each_interval([&](replica_id, interval run) { has_gap |= run.lo != 1; });
      if (!record && !has_gap) remove(key);
      naive.remove_into(delta, [&](const fact& each) { return each.path == key && each.time == 0; });
      delta.alive[++last] = {key, 0};
    }
    const bool is_map = field.empty() && what == 1;
    delta.alive[++last] = {key + field, is_map ? 0 : now};
    return real.set(me, pointer, is_map ? json::object() : json(now));
  }
};

TEST_CASE("document: the value is that of a naive model, which needs each of its rules") {
  using model = document_model;
  CHECK(agree(model{}, testing::scaled(200u)));
  for (const auto rule : {model::marks_new_maps, model::renews_empty_maps, model::needs_marker,
                          model::prefers_maps, model::prefers_latest})
    CHECK_FALSE(agree(model{rule}, 200));
}

/// The parents of the items. It finds and breaks all cycles anew for each question.
struct tree_model {
  enum { none, latest_yields, goes_back, pins, keeps_stamp } without = none;
  using type = tree<ew_flag>;
  struct fact {
    dot item, parent, former;
    std::uint64_t time;
    replica_id writer;
    bool inserts = false;
  };
  int last = 0;

  static type start() { return {}; }

  static std::map<dot, fact> latest(const facts<fact>& all) {
    std::map<dot, fact> edges;
    for (const auto& [number, each] : all.alive) {
      fact& known = edges.try_emplace(each.item, each).first->second;
      if (std::tuple(known.time, !known.inserts, known.writer) <=
          std::tuple(each.time, !each.inserts, each.writer))
        known = each;
    }
    std::erase_if(edges, [&](const auto& edge) {
      return std::ranges::none_of(
          all.alive, [&](const auto& each) { return each.second.inserts && each.second.item == edge.first; });
    });
    return edges;
  }
  std::map<dot, dot> parents(const facts<fact>& all) const {
    const auto edges = latest(all);
    std::map<dot, dot> up;
    std::map<dot, int> yields;
    for (const auto& [item, edge] : edges) up[item] = edge.parent;
    for (auto start = edges.rbegin(); start != edges.rend();) {
      std::vector<dot> chain;
      dot at = start->first;
      for (; up.contains(at) && std::ranges::count(chain, at) == 0; at = up[at]) chain.push_back(at);
      if (!up.contains(at)) {
        ++start;
        continue;
      }
      const dot loser =
          *std::ranges::max_element(std::ranges::find(chain, at), chain.end(), {}, [&](dot each) {
            return std::tuple(-yields[each], without == latest_yields ? 0 : edges.at(each).time, each);
          });
      up[loser] = ++yields[loser] == 1 && without != goes_back ? edges.at(loser).former : tree_root;
    }
    return up;
  }
  bool equal(const type& real, const facts<fact>& naive) const {
    const auto up = parents(naive);
    std::size_t reached = 0;  // no item is doubled or lost
    const auto count = [&](dot, std::size_t) { ++reached; };
    real.walk(tree_root, count), real.walk(tree_trash, count);
    for (const dot each : real.orphans()) ++reached, real.walk(each, count);
    return reached == up.size() &&
           std::ranges::all_of(up, [&](const auto& each) { return real.parent(each.first) == each.second; });
  }

  type change(type& real, replica& me, const facts<fact>& naive, facts<fact>& delta, std::uint64_t now,
              std::mt19937& random) {
    const auto up = parents(naive);
    const auto any = [&] { return std::next(up.begin(), static_cast<long>(random() % up.size()))->first; };
    if (up.size() < 2) {
      delta.alive[++last] = {real.next_id(me), tree_root, tree_root, now, me.id(), true};
      return real.push_back(me, tree_root, [](ew_flag&) {});
    }
    const auto write = [&](const fact& edge) {
      naive.remove_into(delta, [&](const fact& each) { return each.item == edge.item && !each.inserts; });
      std::erase_if(delta.alive, [&](const auto& each) { return each.second.item == edge.item; });
      delta.alive[++last] = edge;
    };
    const dot item = any(), wanted = random() % 10 == 0 ? tree_trash : any();
    const dot parent = real.is_within(wanted, item) ? tree_root : wanted;
    for (const auto& [each, edge] : latest(naive)) {
      if (up.at(each) != edge.parent && without != pins)
        write({each, up.at(each), tree_root, without == keeps_stamp ? now : edge.time, me.id()});
    }
    write({item, parent, up.at(item), now, me.id()});
    return real.move(me, item, parent);
  }
};

TEST_CASE("tree: the parents are those of a naive model, which needs each of its rules") {
  using model = tree_model;
  CHECK(agree(model{}, testing::scaled(400u)));
  for (const auto rule : {model::latest_yields, model::goes_back, model::pins, model::keeps_stamp})
    CHECK_FALSE(agree(model{rule}, 1000));
}

}  // namespace models_test
