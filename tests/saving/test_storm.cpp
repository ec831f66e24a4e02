// SPDX-License-Identifier: BSL-1.0
//
// Storms in which devices keep their state as plain JSON, and save all of it. The judge merges no documents.
// It only knows what each device has added, changed and erased.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <map>
#include <random>
#include <set>
#include <string>

#include <hearsay/document.hpp>
#include <hearsay/sim.hpp>

#include "tests/catch.hpp"
#include "tests/effort.hpp"
#include "tests/seeds.hpp"

namespace saving::storm_test {

using namespace std::chrono_literals;
using hearsay::document;
using nlohmann::json;
namespace sim = hearsay::sim;

class storm {
 public:
  static constexpr std::size_t devices = 3;

  explicit storm(std::uint64_t seed) : random_(seed), all_(random_()) {
    all_.set({.latency_max = one_in(2) ? 3ms : 50ms,
              .loss = one_in(3) ? 0.1 : 0,
              .straggle = one_in(3) ? 0.02 : 0});
    all_.use_disks(1ms);
    options_.hello_max = 2s;
    options_.log_bytes = one_in(3) ? below(2'000) : options_.log_bytes;
    options_.flush_bytes = one_in(3) ? 64 + below(200) : options_.flush_bytes;
    for (std::size_t i = 0; i < devices; ++i) options_.seeds.push_back(sim::cluster::name(i));
    for (std::size_t i = 0; i < devices; ++i) all_.add(options_), ways_.at(i) = static_cast<way>(below(3));
    first_ = {{"items", json::array()},
              {"note", hearsay::as_text("(a) (b) (c)")},
              {"saves", hearsay::as_counter()}};
    for (std::size_t left = below(5); left > 0; --left) first_["items"].push_back(new_item());
  }

  void run() {
    for (std::size_t i = 0; i < devices; ++i) start(i);
    for (std::size_t left = 20 + below(40); left > 0; --left) {
      const std::size_t i = below(devices), what = below(12);
      if (what == 0) all_.cut({i});
      if (what == 1) all_.heal();
      if (what == 2) all_.run_for(1s), all_.restart_with_data(i, options_), start(i);
      if (what > 2) edit_and_save(i);
      all_.run_for(std::chrono::milliseconds(below(one_in(5) ? 3'000 : 30)));
    }
    all_.heal();
    if (!all_.run_until(all_.now() + 10min, [this] { return all_.equal(); }))
      throw sim::violation("the devices do not become equal");
    judge(read(0));
  }

 private:
  enum class way : std::uint8_t { set, assign, old_copy };

  std::size_t below(std::size_t n) { return static_cast<std::size_t>(random_() % n); }
  bool one_in(std::size_t n) { return below(n) == 0; }
  auto app(std::size_t i) { return all_[i].open<document>("app", all_.now()); }
  json read(std::size_t i) {
    return app(i)->read([](const document& now) { return now.get(); });
  }
  static std::string field(std::size_t i) { return {static_cast<char>('a' + i)}; }

  json new_item() {
    json item = {{"title", fmt::format("item {}", ++last_)}, {"a", 0}, {"b", 0}, {"c", 0}};
    if (with_ids_) item["id"] = last_, item["tags"] = json::array();
    return items_[item["title"]] = item;
  }

  void start(std::size_t i) {
    const auto begin = [&](document& state, hearsay::replica& me) {
      if (!state.contains("/items"))
        with_default_ ? state.set_default(me, "", first_) : state.set(me, "", first_);
    };
    all_[i].update(app(i), begin, all_.now());
    copies_.at(i) = read(i);
  }

  void edit(std::size_t i, json& state) {
    auto& items = state["items"].get_ref<json::array_t&>();
    const std::size_t what = items.empty() ? 0 : below(7);
    const auto any = items.begin() + static_cast<std::ptrdiff_t>(below(items.size() + (what == 0 ? 1 : 0)));
    if (what == 0) items.insert(any, new_item());
    if (what == 1) erased_.insert((*any)["title"]), items.erase(any);
    if (what == 2 || what == 3) items_[(*any)["title"]][field(i)] = (*any)[field(i)] = ++last_;
    if (what == 4) std::ranges::shuffle(items, random_);
    if (what == 5 && with_ids_) {
      (*any)["tags"].push_back(fmt::format("tag {}", ++last_));
      items_[(*any)["title"]]["tags"].push_back((*any)["tags"].back());
    }
    if (what == 6) {
      auto& note = state["note"].get_ref<std::string&>();
      const std::size_t from = note.find("(" + field(i)) + 2;
      note.replace(from, note.find(')', from) - from, words_.at(i) = std::to_string(++last_));
    }
  }

  void edit_and_save(std::size_t i) {
    const way how = ways_.at(i);
    json& before = copies_.at(i);
    if (how != way::old_copy || one_in(3)) before = read(i);
    json after = before;
    for (std::size_t left = 1 + below(3); left > 0; --left) edit(i, after);
    after["saves"] = after["saves"].get<int>() + 1;
    ++saves_;
    const auto save = [&](document& state, hearsay::replica& me) {
      how == way::set      ? state.set(me, "", after)
      : how == way::assign ? state.assign(me, "", after)
                           : state.assign(me, "", before, after);
    };
    all_[i].update(app(i), save, all_.now());
    before = after;
  }

  void judge(json shown) {
    const auto require = [&](bool holds, const std::string& what, const char* otherwise) {
      if (!holds) throw sim::violation(fmt::format("{} {} in {}", what, otherwise, shown.dump()));
    };
    std::set<std::string> found;
    for (json& item : shown["items"]) {
      const std::string title = item["title"];
      require(found.insert(title).second, title, "is doubled");
      require(!erased_.contains(title), title, "is back");
      for (json* const each : {&item, &items_.at(title)}) {
        if (with_ids_) std::sort((*each)["tags"].begin(), (*each)["tags"].end());
      }
      require(item == items_.at(title), items_.at(title).dump(), "has other fields");
    }
    for (const auto& [title, item] : items_)
      require(found.contains(title) || erased_.contains(title), title, "is lost");
    require(shown["saves"] == saves_, std::to_string(saves_), "is not the count");
    const std::string note = fmt::format("(a{}) (b{}) (c{})", words_[0], words_[1], words_[2]);
    require(shown["note"] == note, note, "is not the note");
  }

  std::mt19937_64 random_;
  sim::cluster all_;
  hearsay::gossip::options options_;
  bool with_ids_ = one_in(2), with_default_ = one_in(2);
  std::array<way, devices> ways_{};
  std::array<json, devices> copies_;  // what each device has read, or has saved
  json first_;
  // What the judge knows.
  int last_ = 0, saves_ = 0;
  std::map<std::string, json> items_;  // by title, with the last value that each device has given its field
  std::set<std::string> erased_;
  std::array<std::string, devices> words_;
};

TEST_CASE("while devices save their whole states, no item is doubled, lost or back") {
  for (const std::uint64_t seed : testing::seeds(testing::scaled(300U), 20'000)) {
    INFO("replay: " << sim::replay(seed));
    REQUIRE_NOTHROW(storm(seed).run());
  }
}

}  // namespace saving::storm_test
