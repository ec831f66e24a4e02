// SPDX-License-Identifier: BSL-1.0
//
// process_rewriter FOLDER: writes all keys of a map again and again, and counts that in the same update.
// Prints "has N" if its folder has exactly N such updates, and then "saving" and "saved N" for each further
// one.
#include <fmt/format.h>

#include <algorithm>
#include <string>

#include <hearsay/crdt/lww_field.hpp>
#include <hearsay/crdt/or_map.hpp>

#include "tests/process/child.hpp"
#include "tests/unit/node/node_test.hpp"

int main(int argc, char** argv) {
  using table = hearsay::or_map<int, hearsay::lww_field<std::string>>;
  constexpr int keys = 3000;
  child::end_with_parent();
  if (argc != 2) return 2;
  auto options = testing::quick_options();
  options.data_dir = argv[1];
  hearsay::node node(options);
  auto rows = node.open<table>("rows");
  auto count = node.open<hearsay::g_counter>("count");
  const auto value_of = [](std::uint64_t round) { return fmt::format("{:300}", round); };

  const std::string last = value_of(count.value());
  const auto current = rows.read([&](const table& all) {
    return std::ranges::count_if(all, [&](const auto& each) { return *each.second.get() == last; });
  });
  const bool whole = count.value() == 0 ? rows.empty() : current == keys;
  child::print_line(whole ? fmt::format("has {}", count.value()) : fmt::format("{} current keys", current));
  for (;;) {
    node.update(rows, count, [&](table& all, hearsay::g_counter& rounds, hearsay::replica& me) {
      rounds.increment(me);
      const std::string value = value_of(rounds.value());
      for (int key = 0; key < keys; ++key) all.update(me, key, [&](auto& one) { one.set(me, value); });
      child::print_line("saving");
    });
    node.sync();
    child::print_line(fmt::format("saved {}", count.value()));
  }
}
