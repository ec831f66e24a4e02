// SPDX-License-Identifier: BSL-1.0
//
// The work of bench/peers/run_document with hearsay. Prints a line of JSON for each row. document.mjs does
// the same with the peers.
#include <fmt/format.h>
#include <malloc.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <stdexcept>
#include <string>
#include <vector>

#include <hearsay/crdt/tree.hpp>
#include <hearsay/document.hpp>
#include <hearsay/wire.hpp>

#include "../memory.hpp"

namespace {

using hearsay::document;
using nlohmann::json;
using folders = hearsay::tree<document>;

constexpr std::size_t changes = 10'000, million = 1'000'000;
const auto no_limits = hearsay::wire::limits::none();

void report(std::string_view row, double value) {
  fmt::print(R"({{"peer": "hearsay", "row": "{}", "value": {}}})"
             "\n",
             row, value);
}
void require(bool right) {
  if (!right) throw std::logic_error("a result is wrong");
}
double heap() { return static_cast<double>(mallinfo2().uordblks); }

/// The generator of document.mjs.
std::size_t draw(std::size_t bound) {
  static std::uint64_t state = 1;
  state = state * 48'271 % 2'147'483'647;
  return static_cast<std::size_t>(state % bound);
}

/// The median of five runs, in nanoseconds for each call of `work(i)`.
double median(const auto& work) {
  std::vector<double> times;
  for (std::size_t run = 0; run < 5; ++run) {
    const auto start = std::chrono::steady_clock::now();
    for (std::size_t i = 0; i < changes; ++i) work(run * changes + i);
    times.push_back(
        std::chrono::duration<double, std::nano>(std::chrono::steady_clock::now() - start).count() / changes);
  }
  std::ranges::sort(times);
  return times[2];
}

/// Four levels of ten keys, and then as many keys as are needed.
std::string path_of(std::size_t leaf) {
  return fmt::format("/key{:03}/key{:03}/key{:03}/key{:03}/key{:03}", leaf % 10, leaf / 10 % 10,
                     leaf / 100 % 10, leaf / 1000 % 10, leaf / 10'000);
}

void leaves(std::size_t count, const std::string& suffix) {
  hearsay::replica me;
  const double before = heap();
  document here;
  for (std::size_t i = 0; i < count; ++i) here.set(me, path_of(i), i);
  report("memory" + suffix, (heap() - before) / static_cast<double>(count));
  document there = here;
  std::vector<hearsay::json_path> paths;
  for (std::size_t i = 0; i < 5 * changes; ++i) paths.emplace_back(path_of(draw(count)));
  std::vector<hearsay::bytes> deltas(paths.size());
  report("write" + suffix,
         median([&](std::size_t i) { deltas[i] = hearsay::wire::encode(here.set(me, paths[i], i)); }));
  report("merge" + suffix,
         median([&](std::size_t i) { there.merge(hearsay::wire::decode<document>(deltas[i])); }));
  require(there == here);
}

void overwrites() {
  hearsay::replica me;
  document all;
  const auto write = [&](std::size_t times) {
    for (std::size_t i = 0; i < times; ++i) all.set(me, path_of(i % 1000), 7);
    return heap();
  };
  const double before = write(100'000);
  report("growth", write(million) - before);
}

void remains() {
  hearsay::replica me;
  document list;
  list.set(me, "", {"stays"});
  double before = heap();
  for (std::size_t i = 0; i < million; ++i) list.insert(me, "/-", i);
  for (std::size_t i = 0; i < million; ++i) list.erase(me, "/1");
  report("erased_elements", (heap() - before) / million);

  folders items;
  const auto add = [&](hearsay::dot parent) {
    items.push_back(me, parent, [&](document& one) { one.set(me, "", 1); });
  };
  add(hearsay::tree_root), add(hearsay::tree_root);
  const hearsay::dot folder = items.child(hearsay::tree_root, 1);
  before = heap();
  for (std::size_t i = 0; i < million; ++i) add(folder);
  items.erase(me, folder), items.empty_trash(me);
  report("erased_items", (heap() - before) / million);
  require(list.size() == 1 && items.size() == 1);
}

void patches() {
  hearsay::replica me;
  document here;
  here.set(me, "/rows", json::array_t(100'000, json{{"n", -1}}));
  document merged = here, patched = here;
  std::vector<document> deltas;
  for (std::size_t i = 0; i < 5 * changes; ++i)
    deltas.push_back(here.set(me, fmt::format("/rows/{}/n", draw(100'000)), i));
  const double merge = median([&](std::size_t i) { merged.merge(deltas[i]); });
  report("patch", median([&](std::size_t i) { require(patched.apply(deltas[i]).size() == 1); }) / merge);
}

/// 1,000 folders, in ten levels of which each is within the one before. The other items move between them.
void moves(std::size_t count, const std::string& suffix) {
  hearsay::replica me;
  folders all;
  std::vector<hearsay::dot> ids;
  for (std::size_t i = 0; i < count; ++i) {
    const hearsay::dot parent = i < 100 ? hearsay::tree_root : ids[i < 1000 ? i - 100 : draw(1000)];
    ids.push_back(all.next_id(me));
    all.push_back(me, parent, [](document&) {});
  }
  report("move" + suffix, median([&](std::size_t) {
           const hearsay::dot item = ids[1000 + draw(count - 1000)];
           require(!hearsay::wire::encode(all.move(me, item, ids[draw(1000)]), no_limits).empty());
         }));
}

}  // namespace

int main() {
  bench::keep_memory();
  leaves(100'000, "");
  leaves(million, "_large");
  overwrites();
  patches();
  moves(100'000, "");
  moves(million, "_large");
  remains();
}
