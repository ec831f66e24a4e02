// SPDX-License-Identifier: BSL-1.0
//
// Calls through libhearsay.so beside the same calls in C++, each on a node without peers.
#include <fmt/format.h>
#include <hearsay.h>

#include <algorithm>
#include <chrono>
#include <string>
#include <vector>

#include <hearsay/common.hpp>
#include <hearsay/node.hpp>

namespace {

constexpr std::size_t calls = 20'000, rounds = 41, key_count = 1000;

template <class Call>
double nanoseconds(const Call& call) {
  const auto begin = std::chrono::steady_clock::now();
  for (std::size_t i = 0; i < calls; ++i) call(i % key_count);
  return std::chrono::duration<double, std::nano>(std::chrono::steady_clock::now() - begin).count() / calls;
}

// The two take turns, so that other load disturbs both alike.
template <class Cpp, class C>
void compare(const char* what, const Cpp& in_cpp, const C& in_c) {
  std::vector<double> cpp, c;
  for (std::size_t round = 0; round < rounds; ++round) {
    cpp.push_back(nanoseconds(in_cpp));
    c.push_back(nanoseconds(in_c));
  }
  std::ranges::sort(cpp);
  std::ranges::sort(c);
  fmt::print("| {} | {:.0f} ns | {:.0f} ns | {:+.0f} ns |\n", what, cpp[rounds / 2], c[rounds / 2],
             c[rounds / 2] - cpp[rounds / 2]);
}

}  // namespace

int main() {
  namespace common = hearsay::common;
  std::vector<std::string> keys;
  for (std::size_t i = 0; i < key_count; ++i) keys.push_back(fmt::format("key {}", i));
  const std::string value = "a value of 24 characters";

  hearsay::node node({.name = "cpp"});
  auto counter = node.open<common::counter>("x");
  auto counters = node.open<common::counters>("x");
  auto set = node.open<common::set>("x");
  auto map = node.open<common::map>("x");

  hearsay_node* c_node = nullptr;
  hearsay_object *c_counter = nullptr, *c_counters = nullptr, *c_set = nullptr, *c_map = nullptr;
  if (hearsay_node_open(nullptr, &c_node) || hearsay_open(c_node, HEARSAY_COUNTER, "x", &c_counter) ||
      hearsay_open(c_node, HEARSAY_COUNTERS, "x", &c_counters) ||
      hearsay_open(c_node, HEARSAY_SET, "x", &c_set) || hearsay_open(c_node, HEARSAY_MAP, "x", &c_map)) {
    fmt::print(stderr, "{}\n", hearsay_error());
    return 1;
  }

  [[maybe_unused]] volatile std::int64_t kept = 0;
  std::int64_t total = 0;
  char* found = nullptr;
  fmt::print("| call | C++ | C | difference |\n|---|---|---|---|\n");
  compare(
      "add to a counter", [&](auto) { counter.update([](auto& state, auto& me) { state.increment(me); }); },
      [&](auto) { hearsay_counter_add(c_counter, 1, nullptr); });
  compare(
      "read a counter", [&](auto) { kept = counter.value(); },
      [&](auto) { hearsay_counter_get(c_counter, &total); });
  compare(
      "count under a key",
      [&](auto i) { counters.update([&](auto& state, auto& me) { state.increment(me, keys[i]); }); },
      [&](auto i) { hearsay_counters_add(c_counters, keys[i].data(), keys[i].size(), 1, 0, nullptr); });
  compare(
      "add to a set", [&](auto i) { set.update([&](auto& state, auto& me) { state.add(me, keys[i]); }); },
      [&](auto i) { hearsay_set_add(c_set, keys[i].data(), keys[i].size()); });
  compare(
      "write to a map",
      [&](auto i) { map.update([&](auto& state, auto& me) { state.put(me, keys[i], value); }); },
      [&](auto i) { hearsay_map_put(c_map, keys[i].data(), keys[i].size(), value.data(), value.size(), 0); });
  compare(
      "read from a map", [&](auto i) { kept = map.get(keys[i])->front(); },
      [&](auto i) {
        hearsay_map_get(c_map, keys[i].data(), keys[i].size(), &found, nullptr);
        hearsay_free(found);
      });

  for (hearsay_object* each : {c_counter, c_counters, c_set, c_map}) hearsay_close(each);
  hearsay_node_close(c_node);
}
