// SPDX-License-Identifier: BSL-1.0
//
// Replicas set and erase one key, and get each other's deltas and repairs in any order.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <random>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "tests/effort.hpp"
#include "tests/unit/document/document_test.hpp"

namespace rescue_storm_test {

using namespace hearsay;
using namespace document_test;

/// Each `set` adds a letter of its own: to a text, to a list, or as a digit of a counter in base 4.
json value_of(json_kind kind, const std::string& letters) {
  if (kind == json_kind::text) return as_text(letters);
  json list = json::array();
  std::int64_t sum = 0;
  for (const char each : letters) {
    list.push_back(std::string(1, each));
    sum += std::int64_t{1} << 2 * (each - 'a');
  }
  return kind == json_kind::list ? list : as_counter(sum);
}

std::string letters_in(const document& state) {
  if (!state.contains("/k")) return "";
  const json value = state.get("/k");
  std::string letters;
  if (!value.is_number()) {
    for (const json& each : value) letters += each.get<std::string>();
    return letters;
  }
  char letter = 'a';
  for (auto sum = value.get<std::uint64_t>(); sum != 0; sum /= 4)
    letters.append(static_cast<std::size_t>(sum % 4), letter++);
  return letters;
}

bool has(const std::string& letters, char one) { return letters.find(one) != std::string::npos; }

class replicas {
 public:
  replicas(json_kind kind, std::size_t count) : kind_(kind), all_(count) {
    for (std::size_t i = 0; i < count; ++i)
      all_[i].me = replica(replica_id{i + 1}), all_[i].merged.resize(count);
    replica founder(finished);
    const document first = document().set(founder, "", {{"k", value_of(kind, "a")}});
    for (member& each : all_) each.state.merge(first);
  }

  /// Sets the key to its value and one more letter, or erases it if `letter` is 0.
  void write(std::size_t who, char letter) {
    member& at = all_[who];
    const std::string before = letters_in(at.state);
    // A write to what an erase has left can replace the value, and with a counter, it passes the erase on.
    if (before.empty() || (!has(before, 'a') && (letter != 0 || kind_ == json_kind::counter))) return;
    history_ += fmt::format("{} {} {}; ", who, letter == 0 ? "erases" : "adds to", before);
    const causal_context seen = at.state.context();
    std::erase_if(standing_, [&](const auto& each) { return each.second.minus(seen) != each.second; });
    if (letter == 0) {
      erased_ += before;
      return publish(who, at.state.erase(at.me, "/k"));
    }
    publish(who, at.state.set(at.me, "", {{"k", value_of(kind_, before + letter)}}));
    standing_[before + letter] = at.state.context().minus(seen);
  }

  /// Delivers the next delta of a writer. Returns false if there is none.
  bool deliver(std::size_t from, std::size_t to) {
    std::size_t& next = all_[to].merged[from];
    if (next == all_[from].log.size()) return false;
    history_ += fmt::format("{} gets {}.{}; ", to, from, next);
    publish(to, merge_and_repair(all_[to].state, all_[from].log[next++]));
    return true;
  }

  /// Removes erased sums, as a later process would. On its way to `to`, the delta overtakes the erase.
  void sweep(std::size_t who, std::size_t to) {
    member& at = all_[who];
    detail::collection how{.by_age = false};
    how.finished = [&](replica_id by) { return by == finished || by == at.me.id(); };
    const document delta = at.state.collect(how);
    if (delta.is_bottom()) return;
    history_ += fmt::format("{} sweeps for {}; ", who, to);
    // Whoever learns of these dots has not seen the `set`s that made them.
    for (auto& each : standing_) each.second = each.second.minus(delta.context());
    publish(who, delta);
    publish(to, merge_and_repair(all_[to].state, sent(delta)));
  }

  void copy_state(std::size_t from, std::size_t to) {
    history_ += fmt::format("{} copies {}; ", to, from);
    for (std::size_t i = 0; i < all_.size(); ++i)
      all_[to].merged[i] = std::max(all_[to].merged[i], all_[from].merged[i]);
    publish(to, merge_and_repair(all_[to].state, sent(all_[from].state)));
  }

  void settle_and_check() {
    for (bool more = true; std::exchange(more, false);) {
      for (std::size_t i = 0; i < all_.size() * all_.size(); ++i)
        more |= deliver(i / all_.size(), i % all_.size());
    }
    const std::string end = letters_in(all_[0].state);
    CAPTURE(history_, end);
    for (const member& each : all_) REQUIRE(each.state == all_[0].state);
    REQUIRE(std::set(end.begin(), end.end()).size() == end.size());
    REQUIRE(has(end, 'a') == !standing_.empty());
    // A later letter may be missing if an erase has seen it apart from the rest.
    for (const auto& each : standing_) {
      for (const char letter : each.first) REQUIRE((has(end, letter) || has(erased_, letter)));
    }
  }

 private:
  static constexpr replica_id finished{99};

  struct member {
    replica me;
    document state;
    std::vector<document> log;
    std::vector<std::size_t> merged;  // of each log
  };

  void publish(std::size_t who, const document& delta) {
    if (delta.is_bottom()) return;
    history_ += fmt::format("({}.{}: {}) ", who, all_[who].log.size(), letters_in(all_[who].state));
    all_[who].log.push_back(sent(delta));
    ++all_[who].merged[who];
  }

  json_kind kind_;
  std::vector<member> all_;
  // The oracle has the value and the dots of each `set` that no later write has seen, and what the erases
  // saw.
  std::map<std::string, causal_context> standing_;
  std::string erased_;
  std::string history_;
};

TEST_CASE("document: a set keeps its content through any number of erases that have not seen it") {
  const json_kind kind = GENERATE(json_kind::text, json_kind::list, json_kind::counter);
  for (unsigned seed = 1; seed <= testing::scaled(2000U); ++seed) {
    CAPTURE(seed);
    std::mt19937_64 random(seed);
    const std::size_t count = 2 + random() % 3;
    replicas all(kind, count);
    char letter = 'b';
    all.write(0, letter++);
    for (auto steps = 10 + random() % 60; steps != 0 && letter < 'z'; --steps) {
      const std::size_t who = random() % count, other = random() % count, what = random() % 20;
      if (what < 4) {
        all.write(who, letter++);
      } else if (what < 6) {
        all.write(who, 0);
      } else if (what == 6) {
        all.copy_state(other, who);
      } else if (what == 7) {
        all.sweep(who, other);
      } else {
        all.deliver(other, who);
      }
    }
    all.settle_and_check();
  }
}

}  // namespace rescue_storm_test
