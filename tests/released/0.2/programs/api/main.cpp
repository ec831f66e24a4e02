// SPDX-License-Identifier: BSL-1.0
//
// Calls the functions that are new in this release as its users do, and prints what differs.
#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <iostream>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include <hearsay/crdt.hpp>
#include <hearsay/node.hpp>
#include <hearsay/wire.hpp>

using namespace std::chrono_literals;

static int failures = 0;
static void expect(bool holds, const char* what, int line) {
  if (holds) return;
  ++failures;
  std::cout << "main.cpp:" << line << ": does not hold any more: " << what << "\n";
}
#define EXPECT(...) expect(static_cast<bool>(__VA_ARGS__), #__VA_ARGS__, __LINE__)

struct article {
  hearsay::text body;
  hearsay::marks marks;
};

struct todo {
  hearsay::text title;
  hearsay::lww_field<bool> done;
  hearsay::or_counter votes;
};

struct high_score {  // as in docs/types.md
  static constexpr std::string_view crdt_name = "high_score";
  using reports_changes = high_score;

  std::uint64_t points = 0;

  high_score play(hearsay::replica&, std::uint64_t reached) {
    if (reached <= points) return {};
    points = reached;
    return hearsay::report(*this, high_score{points});
  }
  void merge(const high_score& other) {
    points = std::max(points, other.points);
    hearsay::report_merge(*this, other);
  }
  bool operator==(const high_score&) const = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(CEREAL_NVP(points));
  }
};

using counts = hearsay::counter_map<std::string>;

static void counters(hearsay::replica& me, hearsay::replica& other) {
  hearsay::or_counter likes, seen;
  seen.merge(likes.increment(me, 5));
  const hearsay::or_counter zero = seen.reset(other);
  likes.increment(me);
  likes.decrement(me, 3);
  likes.merge(zero);
  EXPECT(likes.value() == -2 && hearsay::type_name<hearsay::or_counter>() == "or_counter");

  counts stock, copy;
  copy.merge(stock.increment(me, "fig", 5));
  const counts gone = copy.erase(other, "fig");
  stock.increment(me, "fig");
  stock.decrement(me, "pear", 2);
  stock.merge(gone);
  const std::optional<std::int64_t> figs = stock.get("fig");
  EXPECT(figs == 1 && !stock.get("plum") && stock.value("plum") == 0);
  EXPECT(stock.contains("pear") && stock.size() == 2 && !stock.empty());
  std::map<std::string, std::int64_t> all;
  for (const auto& [key, count] : stock) all[key] = count;
  EXPECT(all == std::map<std::string, std::int64_t>{{"fig", 1}, {"pear", -2}});
  EXPECT(hearsay::wire::decode<counts>(hearsay::wire::encode(stock)) == stock);
  stock.clear(me);
  EXPECT(stock.empty());
}

static void records(hearsay::replica& me) {
  hearsay::lww_field<std::string> colour;
  EXPECT(colour.empty() && colour.get() == nullptr);
  colour.set(me, "red");
  EXPECT(*colour.get() == "red" && colour.until() == hearsay::deadline());
  EXPECT(hearsay::type_name<hearsay::lww_field<std::string>>() == "lww_field<string>");
  colour.clear(me);
  EXPECT(colour.empty());

  hearsay::record<todo> milk, copy;
  copy.merge(milk.update(me, &todo::title, [&](auto& title) { title.insert(me, 0, "Buy milk"); }));
  copy.merge(milk.update<1>(me, [&](auto& done) { done.set(me, true); }));
  EXPECT(milk.get(&todo::title).str() == "Buy milk" && *milk.get<1>().get());
  EXPECT(milk.get(&todo::votes).value() == 0 && copy == milk);
}

static void deadlines() {
  hearsay::replica me({7}, hearsay::clock([] { return std::uint64_t{5000}; }));
  const hearsay::deadline soon = me.time().after(1s);
  EXPECT(soon == hearsay::deadline::from_milliseconds(6000) && soon.milliseconds() == 6000);
  EXPECT(soon == hearsay::deadline(std::chrono::system_clock::time_point(6s)) && soon < hearsay::deadline());
  EXPECT(!soon.passed(5999) && soon.passed(6000));

  counts requests;
  hearsay::or_counter tries;
  hearsay::lww_field<std::string> session;
  requests.increment(me, "ann", soon);
  requests.increment(me, "ann", 2, me.time().after(1h));
  tries.increment(me, soon);
  session.set(me, "ann", soon);
  hearsay::expire(requests, 5999);
  EXPECT(requests.value("ann") == 3 && hearsay::next_deadline(requests) == soon && session.until() == soon);
  hearsay::expire(requests, 6000);
  hearsay::expire(tries, 6000);
  hearsay::expire(session, 6000);
  EXPECT(requests.empty() && tries.value() == 0 && session.empty());
}

static void marks(hearsay::replica& me) {
  hearsay::product<article> story;
  story.update(&article::body, [&](auto& body) { body.insert(me, 0, "The fox"); });
  story.update(&article::marks, [&](auto& all) {
    all.add(me, story->body, {.position = 0, .count = 7, .name = "bold", .value = "", .grows = true});
    all.remove(me, story->body, 0, 4, "bold");
  });
  story.update(&article::body, [&](auto& body) { body.insert(me, 7, "es"); });
  const std::vector<hearsay::marked_span> spans = story->marks.spans(story->body);
  EXPECT(spans == std::vector<hearsay::marked_span>{{4, 5, "bold", "", true}});
  EXPECT(!story->marks.empty() && story->body == "The foxes");
}

static void lookups(hearsay::replica& me) {
  hearsay::or_set<std::string> fruit;
  fruit.add(me, "fig");
  EXPECT(*fruit.find(std::string_view("fig")) == "fig" && fruit.find("plum") == fruit.end());
  hearsay::lww_map<std::string, int> prices;
  prices.put(me, "fig", 5);
  EXPECT(prices.find("fig") != prices.end() && *prices.get(std::string_view("fig")) == 5);
}

static void nodes() {
  hearsay::node here(
      {.listen = "inproc://alpha", .gossip = hearsay::gossip::options::lan(), .log = [](auto) {}});
  hearsay::node there({.listen = "inproc://beta",
                       .seeds = {here.endpoint()},
                       .gossip = hearsay::gossip::options::wan(),
                       .log = [](auto) {}});
  EXPECT(!here.exists<counts>("stock"));
  hearsay::shared<counts> stock = here.open<counts>("stock"), same = there.open<counts>("stock");
  std::atomic<bool> erased = false;
  const hearsay::subscription listening = same.on_erase([&](const std::vector<std::string>& keys) {
    if (std::ranges::count(keys, "pear") > 0) erased = true;
  });
  stock.update([](auto& all, auto& me) {
    all.increment(me, "fig", 5);
    all.increment(me, "pear");
  });
  EXPECT(there.wait_for(60s, [&] { return same.size() == 2; }));
  EXPECT(same.value("fig") == 5 && same.get("pear") == 1 && same.contains("fig") && !same.empty());
  EXPECT(fmt::format("{}", same) == "{fig: 5, pear: 1}" && here.exists<counts>("stock"));
  stock.update([](auto& all, auto& me) { all.erase(me, "pear"); });
  EXPECT(there.wait_for(60s, [&] { return erased.load(); }));
  try {
    stock.update([](auto& all, auto& me) { all.increment(me, std::string(5'000'000, 'x')); });
    EXPECT(!"a key that cannot be sent throws");
  } catch (const std::length_error&) {
    EXPECT(stock.size() == 1);
  }

  auto best = here.open<high_score>("best"), seen = there.open<high_score>("best");
  best.update([](auto& score, auto& me) { score.play(me, 170); });
  EXPECT(there.wait_for(60s, [&] { return seen.value().points == 170; }));
  EXPECT(here.wait_for(60s, [&] { return here.stats().unacknowledged.contains(there.id()); }));
}

int main() {
  hearsay::replica me, other;
  counters(me, other);
  records(me);
  deadlines();
  marks(me);
  lookups(me);
  nodes();
  std::cout << (failures == 0 ? "All calls work.\n" : "Some calls have other results.\n");
  return failures == 0 ? 0 : 1;
}
