// SPDX-License-Identifier: BSL-1.0
// Compares lww_map with a model, over random histories of several replicas.
#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <hearsay/crdt/lww_map.hpp>

#include "tests/seeds.hpp"
#include "tests/unit/crdt/crdt_test.hpp"

namespace lww_map_model_test {

using namespace hearsay;
using crdt_test::choices;
using crdt_test::joined;
using crdt_test::replica_with_id;
using crdt_test::text_key;

namespace {

// The model of a replica is the set of writes that it has received. Its contents follow from that alone.
struct operation {
  std::uint64_t key;
  std::optional<std::uint64_t> value;
  stamp written;
};

template <class K>
void check_histories(std::uint64_t seeds, K (*key)(std::uint64_t)) {
  using map = lww_map<K, std::uint64_t>;
  for (const std::uint64_t seed : testing::scaled_seeds(seeds)) {
    CAPTURE(seed);
    choices choose(seed);
    const auto count = 2 + choose.below(3);
    const auto keys = 1 + choose.below(seed % 2 == 0 ? 3 : 50);
    std::vector<std::shared_ptr<std::uint64_t>> clocks;
    std::vector<replica> writers;
    for (std::uint64_t i = 0; i < count; ++i) {
      clocks.push_back(std::make_shared<std::uint64_t>(1'000'000 + choose.below(10)));
      writers.push_back(replica_with_id(50 - i, clocks.back()));
    }
    std::vector<operation> operations;
    std::vector<map> deltas, states(count);
    std::vector<std::set<std::size_t>> received(count);
    const auto entries = [&](const std::set<std::size_t>& of) {
      std::map<std::uint64_t, const operation*> latest;
      for (const auto i : of) {
        auto& at = latest[operations[i].key];
        if (at == nullptr || at->written < operations[i].written) at = &operations[i];
      }
      return latest;
    };

    for (int step = 0; step < 150; ++step) {
      CAPTURE(step);
      const auto at = choose.below(count), from = choose.below(count), which = choose.below(keys);
      *clocks[at] += choose.below(3);
      if (choose.one_in(20)) *clocks[at] -= choose.below(100);
      const auto wrote = [&](const map& delta, std::optional<std::uint64_t> value) {
        deltas.push_back(delta);
        operations.push_back({which, value, {delta.newest(), writers[at].id()}});
        for (std::size_t i = 0; i + 1 < operations.size(); ++i)
          CHECK(operations[i].written != operations.back().written);
        received[at].insert(operations.size() - 1);
      };
      switch (choose.below(6)) {
        case 0:
        case 1:
          wrote(states[at].put(writers[at], key(which), static_cast<std::uint64_t>(step)), step);
          break;
        case 2:
          wrote(states[at].erase(writers[at], key(which)), std::nullopt);
          break;
        case 3:
          states[at].merge(states[from]);
          received[at].insert(received[from].begin(), received[from].end());
          break;
        default: {
          map batch;
          const auto before = states[at];
          auto old = entries(received[at]);
          for (auto n = choose.below(4); n != 0 && !deltas.empty(); --n) {
            const auto i = choose.below(deltas.size());
            batch.merge(deltas[i]);
            received[at].insert(i);
          }
          const auto changes = states[at].absorb(batch);
          CHECK(joined(before, changes) == states[at]);
          std::size_t won = 0;
          for (const auto& [k, op] : entries(received[at])) won += old[k] != op ? 1 : 0;
          CHECK(changes.metrics().dots == won);
        }
      }
      const auto& x = states[at];
      const auto expected = entries(received[at]);
      std::map<K, std::uint64_t> live, walked;
      timestamp newest;
      std::set<replica_id> authors;
      for (const auto& [k, op] : expected) {
        if (op->value) live.emplace(key(k), *op->value);
        newest = std::max(newest, op->written.time);
        authors.insert(op->written.by);
      }
      for (const auto [k, v] : x) CHECK(walked.emplace(k, v).second);
      REQUIRE(walked == live);
      CHECK(x.size() == live.size());
      CHECK(x.newest() == newest);
      CHECK(x.metrics().items == live.size());
      CHECK(x.metrics().dots == expected.size());
      CHECK(x.metrics().replicas == authors.size());
      for (std::uint64_t k = 0; k < keys; ++k) {
        const auto* value = x.get(key(k));
        REQUIRE((value != nullptr) == live.contains(key(k)));
        if (value != nullptr) CHECK(*value == live[key(k)]);
      }
    }

    for (std::size_t i = 0; i < count; ++i) {
      crdt_test::check_bytes(states[i]);
      for (std::size_t j = 0; j < count; ++j) {
        const bool equal = entries(received[i]) == entries(received[j]);
        CHECK((states[i] == states[j]) == equal);
        CHECK((wire::encode(states[i]) == wire::encode(states[j])) == equal);
        CHECK(joined(states[i], states[j]) == joined(states[j], states[i]));
      }
    }
    map in_order, shuffled;
    for (const auto& delta : deltas) in_order.merge(delta);
    std::shuffle(deltas.begin(), deltas.end(), choose.engine());
    for (const auto& delta : deltas) shuffled.merge(delta);
    CHECK(in_order == shuffled);
    crdt_test::check_parts(states[0], choose.below(200), [&] {
      states[0].put(writers[0], key(choose.below(keys + 5)), 1);
      if (choose.one_in(3)) states[0].merge(choose.of(states));
      states[0].erase(writers[0], key(choose.below(keys)));
    });
  }
}

std::uint64_t number_key(std::uint64_t i) { return i * 77; }

}  // namespace

TEST_CASE("a map with numbers as keys holds the latest writes that it has received") {
  check_histories<std::uint64_t>(100, number_key);
}

TEST_CASE("a map with strings as keys holds the latest writes that it has received") {
  check_histories<std::string>(100, text_key);
}

}  // namespace lww_map_model_test
