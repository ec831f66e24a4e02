// SPDX-License-Identifier: BSL-1.0
//
// Nodes repair documents and trees by themselves.

#include <chrono>
#include <random>
#include <string>
#include <vector>

#include <hearsay/crdt/tree.hpp>
#include <hearsay/document.hpp>
#include <hearsay/sim.hpp>

#include "tests/catch.hpp"
#include "tests/effort.hpp"
#include "tests/seeds.hpp"

namespace saving::repairs_test {

using namespace std::chrono_literals;
using namespace hearsay;
using nlohmann::json;

/// Three nodes with disks. Node 2 is the one that goes offline.
template <class T>
struct devices : sim::cluster {
  explicit devices(std::uint64_t seed = 1) : cluster(seed) {
    use_disks(1ms);
    options.seeds = {name(0), name(1), name(2)};
    options.hello_max = 2s;
    options.flush_bytes = GENERATE(64U, 32U << 10);
    options.log_bytes = GENERATE(0U, 1U << 20);
    for (int i = 0; i < 3; ++i) add(options);
  }
  auto app(std::size_t i) { return (*this)[i].template open<T>("app", now()); }
  void update(std::size_t i, const auto& change) { (*this)[i].update(app(i), change, now()), run_for(1s); }
  std::string met() {
    heal();
    for (std::size_t i = 0; i < 3; ++i) app(i);
    run_for(1min);
    REQUIRE(equal());
    return app(0)->read([](const T& state) { return fmt::format("{}", state); });
  }

  gossip::options options;
};

TEST_CASE("a node rescues the item that it has moved, also after a restart") {
  devices<tree<document>> all;
  dot trip, passport;
  all.update(0, [&](auto& items, replica& me) {
    const auto add = [&](dot parent, const char* title) {
      const dot id = items.next_id(me);
      items.push_back(me, parent, [&](document& item) { item.set(me, "", {title}); });
      return id;
    };
    add(passport = add(trip = add(tree_root, "trip"), "passport"), "photos");
  });
  all.met();
  all.cut({2});
  all.update(2, [&](auto& items, replica& me) { items.move(me, passport, tree_root); });
  all.update(0, [&](auto& items, replica& me) { items.erase(me, trip), items.empty_trash(me); });
  if (GENERATE(false, true)) all.restart_with_data(2, all.options), all.app(2);
  CHECK(all.met() == R"([["passport"] [["photos"]]])");
}

TEST_CASE("a node rescues the item that it has moved, although it opens the tree late") {
  devices<tree<document>> all;
  dot item;
  all.update(0, [&](auto& items, replica& me) {
    item = items.next_id(me);
    items.push_back(me, tree_root, [&](document& made) { made.set(me, "", "kept"); });
    items.erase(me, item);
  });
  all.met();
  all.cut({2});
  all.update(2, [&](auto& items, replica& me) { items.move(me, item, tree_root); });
  all.update(0, [&](auto& items, replica& me) { items.empty_trash(me); });
  all.restart_with_data(2, all.options);
  all.heal();
  all.run_for(1min);
  CHECK(all.met() == R"(["kept"])");
}

TEST_CASE("nodes keep a map whole that is set and erased at once, and drop a default that hides a value") {
  devices<document> all;
  const json map = {{"list", std::vector<std::string>(20, "x")}};
  all.update(0, [&](document& state, replica& me) { state.set(me, "/m", map); });
  all.met();
  all.cut({2});
  all.update(0, [&](document& state, replica& me) { state.erase(me, "/m"), state.set(me, "/visits", 42); });
  all.update(2, [&](document& state, replica& me) {
    state.set(me, "/m", map), state.set_default(me, "/visits", as_counter());
  });
  CHECK(json::parse(all.met()) == json{{"m", map}, {"visits", 42}});
}

TEST_CASE("the disk of a node gets a repair before the erase that has caused it") {
  devices<document> all;
  all.options.flush_delay = 1s;
  all.restart_with_data(2, all.options);
  const auto set = [](document& state, replica& me) { state.set(me, "/l", {"a"}); };
  all.update(0, set);
  all.met();
  all.cut({2});
  all.update(0, [](document& state, replica& me) { state.erase(me, "/l"), state.set(me, "/erased", true); });
  all.update(2, set);
  all.heal();
  // The node is busy, so its updates wait for the next flush.
  for (int step = 0; !all.app(2)->read([](const document& state) { return state.contains("/erased"); });
       ++step) {
    REQUIRE(step < 1000);
    all[2].update(
        all.app(2), [](document& state, replica& me) { state.set(me, "/busy", true); }, all.now());
    all.run_for(50ms);
  }
  all.run_for(50ms);
  all.restart_with_data(2, all.options);
  CHECK(json::parse(all.met())["l"] == json{"a"});
}

TEST_CASE("a restart changes no document that was repaired before") {
  const std::uint64_t seed = GENERATE(from_range(testing::seeds(testing::scaled(60U), 2000)));
  CAPTURE(seed);
  std::mt19937_64 random(seed);
  devices<document> all(seed);
  all.update(0, [](document& state, replica& me) { state.set(me, "/notes", as_text("Mix")); });
  all.met();
  for (char letter = 'a'; letter < 'm'; ++letter) {
    if (random() % 3 == 0) all.cut({static_cast<std::size_t>(random() % 3)}), all.run_for(5s);
    all.update(random() % 3, [&](document& state, replica& me) {
      if (!state.contains("/notes")) return;
      random() % 5 == 0 ? state.erase(me, "/notes")
                        : state.set(me, "/notes", as_text(state.get("/notes").get<std::string>() + letter));
    });
  }
  const std::string settled = all.met();
  for (std::size_t i = 0; i < 3; ++i) all.restart_with_data(i, all.options);
  CHECK(all.met() == settled);
}

TEST_CASE("all of a value outlives an erasure of the document that its writer has missed") {
  devices<document> all;
  all.options.log_bytes = 1 << 20;
  all.update(0, [](document& state, replica& me) { state.set(me, "", {{"kept", {"a"}}, {"old", {"z"}}}); });
  all.met();
  all.cut({2});
  all[0].erase("app", all.now());
  all.run_for(1s);
  all.restart_with_data(2, all.options);
  all.update(2, [](document& state, replica& me) {
    state.set(me, "/kept", {"a", "b"}), state.set(me, "/new", {"c"});
  });
  CHECK(all.met() == R"({"kept":["a","b"],"new":["c"]})");
}

}  // namespace saving::repairs_test
