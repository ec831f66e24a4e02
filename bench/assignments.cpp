// SPDX-License-Identifier: BSL-1.0
// Measures what it costs to save a whole state in a document, and to change a few of its leaves.

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <string>

#include <hearsay/document.hpp>
#include <hearsay/wire.hpp>

namespace {

using nlohmann::json;

/// The shortest of several calls of `work(round)`, in microseconds.
double fastest(int rounds, const auto& work) {
  std::chrono::duration<double, std::micro> best = std::chrono::hours(1);
  for (int round = 0; round < rounds; ++round) {
    const auto begun = std::chrono::steady_clock::now();
    work(round);
    best = std::min<decltype(best)>(best, std::chrono::steady_clock::now() - begun);
  }
  return best.count();
}

json rows(int count) {
  json all = json::array();
  for (int id = 0; id < count; ++id)
    all.push_back({{"id", id}, {"name", fmt::format("row {}", id)}, {"stock", -1}, {"tags", {"new"}}});
  return all;
}

void save_whole_state() {
  hearsay::replica me;
  hearsay::document state;
  json value = {{"rows", rows(18'500)}};
  state.set(me, "", value);
  const std::string text = value.dump();
  json before = value, parsed;
  const double parsing = fastest(10, [&](int) { parsed = json::parse(text); });
  fmt::print("{} kB with one changed leaf; parsing takes {:.1f} ms\n", text.size() / 1000, parsing / 1000);
  int stock = 0;
  const auto measure = [&](const char* name, const auto& save) {
    std::size_t bytes = 0;
    const double time = fastest(10, [&](int) {
      before["rows"][9'000]["stock"] = value["rows"][9'000]["stock"];
      value["rows"][9'000]["stock"] = ++stock;
      bytes = hearsay::wire::encode(save()).size();
    });
    fmt::print("  {:24} a delta of {} bytes, {:.2f} times the time of parsing\n", name, bytes,
               time / parsing);
  };
  measure("set", [&] { return state.set(me, "", value); });
  measure("assign", [&] { return state.assign(me, "", value); });
  measure("assign with an old copy", [&] { return state.assign(me, "", before, value); });
}

void patch_two_rows() {
  hearsay::replica me;
  hearsay::document state;
  state.set(me, "/rows", rows(20'000));
  const json first = {{"op", "replace"}, {"path", "/rows/5/stock"}, {"value", 1}},
             second = {{"op", "replace"}, {"path", "/rows/6/stock"}, {"value", 1}};
  const json both = json::array({first, second}), only_first = json::array({first}),
             only_second = json::array({second});
  const double together = fastest(2'000, [&](int) { state.patch(me, both); });
  const double apart =
      fastest(2'000, [&](int) { state.patch(me, only_first), state.patch(me, only_second); });
  const double plain =
      fastest(2'000, [&](int) { state.set(me, "/rows/5/stock", 1), state.set(me, "/rows/6/stock", 1); });
  fmt::print(
      "a patch of two leaves in 20,000 rows: {:.1f} us, {:.2f} times two patches, {:.2f} times two calls of "
      "set\n",
      together, together / apart, together / plain);
}

}  // namespace

int main() {
  save_whole_state();
  patch_two_rows();
}
