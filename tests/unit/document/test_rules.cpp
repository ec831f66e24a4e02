// SPDX-License-Identifier: BSL-1.0
//
// The four rules of docs/guide/documents.md in random histories. The deltas of different writers arrive in
// any order, and in half of the histories some replicas make no repairs.
#include <algorithm>
#include <deque>
#include <random>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/crdt/tree.hpp>

#include "tests/seeds.hpp"
#include "tests/unit/document/document_test.hpp"

namespace rules_test {

using namespace hearsay;
using namespace document_test;

template <class T>
class devices {
 public:
  struct device {
    replica me;
    bool repairs;
    T state{};
    document_history history{};
    std::vector<T> log{};
    std::map<const device*, std::size_t> merged{};
  };

  explicit devices(std::uint64_t seed) : random_(seed), story_(fmt::format("seed {}\n", seed)) {
    for (std::uint64_t id = 1, count = 2 + below(3); id <= count; ++id)
      all_.push_back({replica(replica_id{id}, hearsay::clock([this] { return ++now_; })),
                      seed % 2 == 0 || below(2) == 0});
  }

  std::size_t below(std::size_t bound) { return static_cast<std::size_t>(random_() % bound); }
  std::string new_name() { return fmt::format("<{}>", ++names_); }
  void did(device& at, const std::string& what, const T& delta) {
    if (delta.is_bottom()) return;
    story_ += fmt::format("{}.{} {}: {}\n", at.me.id().value, at.log.size(), what, at.state);
    at.log.push_back(sent(delta));
  }

  /// Lets `act(device&)` and deliveries take turns, and then calls `check` with the state on which all agree.
  void run(const auto& act, const auto& check) {
    for (std::size_t steps = 10 + below(90); steps != 0; --steps) {
      device &at = all_[below(all_.size())], &from = all_[below(all_.size())];
      const std::size_t what = below(20);
      if (what < 6) {
        act(at);
      } else if (what == 6) {
        merge(at, sent(from.state), fmt::format("all of {}", from.me.id().value));
      } else {
        deliver(from, at);
      }
    }
    for (bool more = true; std::exchange(more, false);) {
      for (device& from : all_) {
        for (device& to : all_) more |= deliver(from, to);
      }
    }
    const std::string end = fmt::format("{}", sent(all_[0].state));
    INFO(story_ << end);
    for (const device& each : all_)
      REQUIRE((each.state == all_[0].state && fmt::format("{}", each.state) == end));
    std::multiset<std::string> names;
    for (auto at = end.find('<'); at != std::string::npos; at = end.find('<', at + 1))
      names.insert(end.substr(at, end.find('>', at) - at));
    CHECK(std::ranges::adjacent_find(names) == names.end());
    check(all_[0].state);
  }

 private:
  bool deliver(const device& from, device& to) {
    std::size_t& next = to.merged[&from];
    if (&from == &to || next == from.log.size()) return false;
    merge(to, from.log[next], fmt::format("{}.{}", from.me.id().value, next));
    return ++next, true;
  }
  void merge(device& to, const T& delta, const std::string& name) {
    story_ += fmt::format("({} gets {}) ", to.me.id().value, name);
    if constexpr (std::same_as<T, document>) {
      document follower = to.state;
      const json followed = to.state.get().patch(follower.apply(delta));
      REQUIRE(followed == follower.get());
    }
    to.repairs ? did(to, "repairs", merge_and_repair(to.state, delta)) : void(to.state.merge(delta));
  }

  std::mt19937_64 random_;
  std::string story_;
  std::deque<device> all_;
  std::uint64_t now_ = 1'000'000, names_ = 0;
};

using editors = devices<document>;

void change_card(editors& all, editors::device& at, bool plain) {
  auto& [me, repairs, state, history, log, merged] = at;
  history.end_step();
  const json cards = state.find("/cards").value_or(json::object());
  if (history.can_undo() && all.below(5) == 0) return all.did(at, "undoes", history.undo(state, me));
  if (cards.empty()) {
    json card = {{"title", all.new_name()},
                 {"tags", {"first"}},
                 {"note", as_text("Hi")},
                 {"votes", as_counter(1500)},
                 {"at", {{"x", 1}, {"y", 2}}}};
    if (plain) card.update({{"tags", as_atom({"first"})}, {"note", "Hi"}, {"votes", 1500}});
    if (all.below(3) == 0) all.did(at, "creates", history.set(state, me, "/cards/" + all.new_name(), card));
    return;
  }
  const std::string path = "/cards/" + cards.begin().key();
  json card = cards.front();
  // While changes are on their way, a card can show in part. A user who saves or restores that has written
  // it.
  if (std::ranges::any_of(cards, [](const json& each) { return each.size() != 5 || each["at"].size() != 2; }))
    return;
  if (plain) card["tags"] = as_atom({"first"});
  card["title"] = all.new_name();
  const std::size_t what = all.below(11);
  if (plain && (what == 1 || what == 7)) return;
  switch (what) {
    case 0:
      return all.did(at, "assigns", history.assign(state, me, path, card));
    case 1:
      return all.did(at, "tags", history.insert(state, me, path + "/tags/-", all.new_name()));
    case 2:
      return all.did(at, "drags", history.set(state, me, path + "/at", {{"x", 3}, {"y", 4}}));
    case 3:
      return all.did(at, "erases all", history.erase(state, me, "/cards"));
    case 7:
      return all.did(at, "votes", history.increment(state, me, path + "/votes", 1));
    case 4:
    case 5:
    case 6:
      return all.did(at, "erases", history.erase(state, me, path));
    default:
      return all.did(at, "sets", history.set(state, me, path, card));
  }
}

TEST_CASE("document: a record shows whole and once, or not at all") {
  for (const std::uint64_t seed : testing::seeds(testing::scaled(1000U), 5000)) {
    editors all(seed);
    all.run([&](editors::device& at) { change_card(all, at, seed % 5 == 4); },
            [](const document& end) {
              for (json card : end.find("/cards").value_or(json::object())) {
                const auto firsts = std::count(card["tags"].begin(), card["tags"].end(), "first");
                CHECK((card["title"].is_string() && firsts == 1 && card["note"] == "Hi" &&
                       card["votes"] > 1000 && card["votes"] < 2000 && card["at"].size() == 2));
              }
            });
  }
}

TEST_CASE("document: records that devices create under one key have all their fields") {
  for (const std::uint64_t seed : testing::seeds(testing::scaled(1000U), 5000)) {
    if (seed % 2 != 0) continue;  // an equal list needs a repair
    editors all(seed);
    const auto act = [&](editors::device& at) {
      auto& [me, repairs, state, history, log, merged] = at;
      const json card = {{"title", all.new_name()}, {"tags", {"first"}}, {"note", as_text("Hi")}};
      if (state.contains("/today")) return all.did(at, "erases", state.erase(me, "/today"));
      all.did(at, "creates",
              seed % 4 == 0 ? state.set(me, "/today", card) : state.set_default(me, "/today", card));
    };
    all.run(act, [](const document& end) {
      if (auto card = end.find("/today"))
        CHECK(((*card)["title"].is_string() && !(*card)["tags"].empty() &&
               card->value("note", "").starts_with("Hi")));
    });
  }
}

TEST_CASE("document: what users write into a default stays beside other content") {
  const auto board = [](const std::string& name) {
    return json{{"columns", {{{"id", name}, {"cards", json::array()}}}}, {"note", as_text(name)}};
  };
  for (const std::uint64_t seed : testing::scaled_seeds(500)) {
    editors all(seed);
    std::set<std::string> written;
    const auto act = [&](editors::device& at) {
      auto& [me, repairs, state, history, log, merged] = at;
      if (state.is_bottom() && me.id().value != 1)
        return all.did(at, "starts", state.set_default(me, "", board("inbox")));
      if (state.is_bottom()) return all.did(at, "creates", state.set(me, "", board("work")));
      if (!state.contains("/columns/0/cards") || !state.contains("/note")) return;
      json wanted = state.get();
      const std::string name = *written.insert(all.new_name()).first;
      if (all.below(2) == 0) {
        const auto note = wanted["note"].get<std::string>();
        wanted["note"] = note + name;
        all.did(at, "types", state.splice(me, "/note", note.size(), 0, name));
        if (note == "inbox") written.insert("inbox<");
      } else {
        wanted["columns"][0]["cards"].push_back(name);
        all.did(at, "saves", all.below(2) == 0 ? state.set(me, "", wanted) : state.assign(me, "", wanted));
      }
      CHECK(state.get() == wanted);
    };
    all.run(act, [&](const document& end) {
      const std::string shown = end.get().dump();
      for (const std::string& each : written) CHECK_THAT(shown, Catch::Contains(each));
    });
  }
}

TEST_CASE("tree: an item shows whole and once, or not at all") {
  using folders = devices<tree<document>>;
  for (const std::uint64_t seed : testing::scaled_seeds(1000)) {
    folders all(seed);
    const auto act = [&](folders::device& at) {
      std::vector<dot> items{tree_root};
      at.state.walk(tree_root, [&](dot each, std::size_t) { items.push_back(each); });
      const dot item = items[all.below(items.size())], parent = items[all.below(items.size())];
      const auto rename = [&](document& to) { to.set(at.me, "/name", all.new_name()); };
      const auto fill = [&](document& to) {
        rename(to), to.set(at.me, "/tags", {"first"}), to.increment(at.me, "/votes", 10);
      };
      const std::size_t what = all.below(6);
      if (item == tree_root) {
        if (items.size() < 3) all.did(at, "adds", at.state.push_back(at.me, parent, fill));
      } else if (what == 0) {
        all.did(at, "renames", at.state.update(at.me, item, rename));
      } else if (what < 3) {
        all.did(at, "erases", at.state.erase(at.me, item));
        all.did(at, "empties", at.state.empty_trash(at.me));
      } else if (!at.state.is_within(parent, item)) {
        all.did(at, "moves", at.state.move(at.me, item, parent));
      }
    };
    all.run(act, [](const tree<document>& end) {
      const auto check = [&](dot item, std::size_t) {
        json content = end.get(item)->get();
        INFO(content.dump());
        CHECK((content["name"].is_string() && content["tags"] == json{"first"} && content["votes"] == 10));
      };
      end.walk(tree_root, check), end.walk(tree_trash, check);
    });
  }
}

}  // namespace rules_test
