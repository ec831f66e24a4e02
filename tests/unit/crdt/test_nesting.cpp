// SPDX-License-Identifier: BSL-1.0
//
// What a function may do while it changes a value within a container. The law `long_run` tries the ordinary
// cases.
#include <functional>
#include <stdexcept>
#include <string>
#include <vector>

#include <hearsay/crdt.hpp>
#include <hearsay/wire/codec.hpp>

#include "tests/catch.hpp"

namespace nesting_test {

using namespace hearsay;
using cart = or_set<std::string>;
using carts = or_map<std::string, cart>;

struct shop {
  shop() {
    for (int left = GENERATE(2, 20); left > 0; --left)
      add(std::to_string(left), "tea");  // without and with an index
  }
  void add(const std::string& key, const std::string& article) {
    update(key, [&](cart& one) { one.add(me, article); });
  }
  // The peer gets what the map reports, as from a node.
  void update(const std::string& key, const auto& change) {
    std::optional<carts> reported;
    const auto in_map = [&](carts& state) { state.update(me, key, change); };
    const auto failure = detail::journal_of<carts>(all, reported, true, {}).run(in_map);
    if (reported) peer.merge(wire::decode<carts>(wire::encode(*reported)));
    CHECK(peer == all);
    if (failure) std::rethrow_exception(failure);
  }
  std::string shown(const std::string& key) const { return fmt::format("{}", peer.copy(key)); }

  replica me, other;
  carts all, peer;
};

TEST_CASE_METHOD(shop, "nesting: an edited copy goes back into its key, and touches no other") {
  cart draft = all.copy("1");
  draft.remove(me, "tea"), draft.add(me, "milk"), draft.add(me, "milk");
  all.merge(peer.update(other, "2", [&](cart& one) { one.add(other, "jam"); }));
  const int way = GENERATE(0, 1, 2, 3);
  if (way == 0) update("1", [&](cart& one) { one.merge(draft); });
  if (way == 1) update("1", [&](cart& one) { return one.absorb(draft); });
  if (way == 2) update("1", [&](cart& one) { one = draft; });
  if (way == 3) update("1", [&](cart&) { return draft; });
  CHECK(shown("1") + shown("2") == "{milk}{jam, tea}");
  CHECK(all.context().intervals() == 2);  // the overwritten milk leaves no gap
}

TEST_CASE_METHOD(shop, "nesting: the copy of a replica that is ahead erases nothing that is on its way") {
  carts ahead = all;
  for (const char* key : {"2", "1"}) ahead.update(other, key, [&](cart& one) { one.add(other, "jam"); });
  update("1", [&](cart& one) { one.merge(ahead.copy("1")); });
  peer.merge(ahead);
  CHECK(peer == ahead);
}

TEST_CASE_METHOD(shop, "nesting: a state with the dot of another item is refused as a whole") {
  cart draft = all.copy("1");
  draft.remove(me, "tea"), draft.add(me, "milk");
  add(GENERATE("1", "2"), "jam");                               // with the same dot
  if (GENERATE(false, true)) add("1", "jam"), add("2", "jam");  // which is dead then
  const carts before = all;
  CHECK_THROWS(update("1", [&](cart& one) { one.merge(draft); }));
  CHECK_THROWS_AS(update("1", [&](cart& one) { one = draft; }), std::logic_error);
  CHECK_THROWS_WITH(update("new", [&](cart& one) { one.merge(all.copy("1")); }),
                    Catch::Contains("another key"));
  CHECK(all == before);
}

TEST_CASE_METHOD(shop,
                 "nesting: a container refuses changes while a value changes, and earlier changes stay") {
  const std::vector<std::function<void()>> calls{
      [&] { all.update(me, "2", [&](cart& two) { two.add(me, "jam"); }); },
      [&] { all.put(me, "1", [](cart&) {}); },
      [&] { all.erase(me, "1"); },
      [&] { all.erase_if(me, [](const auto&) { return true; }); },
      [&] { all.clear(me); },
      [&] { all.merge(peer); },
      [&] { peer.merge(all); },
      [&] { all.collect(); },
      [&] { all = peer; },
      [&] { all = carts(); },
      [&] { const carts taken = std::move(all); },
      [&] { carts(all).clear(me); },
      [&] { wire::encode(all); }};
  const std::size_t keys = all.size();
  for (std::size_t i = 0; i < calls.size(); ++i) {
    CAPTURE(i);
    CHECK_THROWS_AS(update("1", [&](cart& one) { one.add(me, std::to_string(i)), calls[i](); }),
                    std::logic_error);
    CHECK(all.size() == keys);
    CHECK(all.copy("1").size() == i + 2);
    CHECK(shown("2") == "{tea}");
  }
}

TEST_CASE_METHOD(shop,
                 "nesting: a merge throws if it would lose the content of a copy, or that of the value") {
  const cart draft = all.copy("1");
  CHECK_THROWS_WITH(all.put(me, "1", [&](cart& one) { one.merge(draft); }), Catch::Contains("Use `update`"));
  CHECK_THROWS_AS(update("1", [&](cart& one) { one.merge(all.copy("absent")); }), std::invalid_argument);
  CHECK(shown("1") == "{tea}");
  peer.merge(all.erase(me, "1"));
  CHECK_THROWS_AS(update("renamed", [&](cart& one) { one.merge(draft); }), std::invalid_argument);
}

TEST_CASE(
    "nesting: the fields of a product can change within each other, but the product cannot be replaced") {
  using pair = product<std::pair<carts, g_counter>>;
  replica me;
  pair x, next;
  next.update<1>([&](g_counter& sum) { sum.increment(me, 9); });
  const auto within = [&](const std::function<void()>& call) {
    x.update<0>([&](carts& all) { all.update(me, "1", [&](cart& one) { call(), one.add(me, "tea"); }); });
  };
  within([&] { x.update<1>([&](g_counter& sum) { sum.increment(me); }); });
  CHECK_THROWS_AS(within([&] { x.merge(next); }), std::logic_error);
  CHECK_THROWS_AS(within([&] { x = next; }), std::logic_error);
  CHECK_THROWS_AS(within([&] { x = pair(); }), std::logic_error);
  CHECK(x->second.value() == 1);
  CHECK(x->first.contains("1"));
}

}  // namespace nesting_test
