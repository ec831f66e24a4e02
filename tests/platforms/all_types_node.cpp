// SPDX-License-Identifier: BSL-1.0
//
// all_types_node FOLDER NOTES [SEED]: a node with an object of every type. Prints its endpoint, and then
// answers each line of its input with one line:
//   write N   changes each object, with random numbers from N, and saves the deltas in the folder NOTES
//   check     waits until each object shows the join of all deltas in NOTES
#include <fmt/format.h>

#include <chrono>
#include <filesystem>
#include <fstream>
#include <functional>
#include <iostream>
#include <iterator>
#include <string>
#include <vector>

#include <hearsay/laws.hpp>
#include <hearsay/laws/document.hpp>
#include <hearsay/node.hpp>

#include "tests/types/types.hpp"

namespace {

using namespace hearsay;
using namespace std::chrono_literals;
namespace fs = std::filesystem;

// A node opens marks only together with their text.
struct marked_text {
  text body;
  marks style;
};

struct object {
  std::function<void(std::uint64_t seed)> write;
  std::function<std::string()> difference;  // empty if there is none
};

template <class T>
T join_of_notes(const fs::path& folder) {
  T all;
  for (const auto& entry : fs::directory_iterator(folder)) {
    std::ifstream file(entry.path(), std::ios::binary);
    const std::string text(std::istreambuf_iterator<char>(file), {});
    all.merge(wire::decode<T>(std::as_bytes(std::span(text))));
  }
  return all;
}

template <class T>
object open(node& here, const fs::path& notes, T (*change)(T&, replica&, laws::source&)) {
  const std::string name = std::to_string(wire::hash(type_name<T>()));  // equal only if the type names are
  const fs::path folder = notes / name;
  fs::create_directories(folder);
  auto handle = here.open<T>(name);
  const auto write = [=](std::uint64_t seed) mutable {
    auto choices = laws::source::random(seed);
    choices.elements(200);
    T deltas;
    for (int i = 0; i < 40; ++i)
      handle.update([&](T& state, replica& me) { deltas.merge(change(state, me, choices)); });
    const bytes data = wire::encode(deltas);
    std::ofstream(folder / std::to_string(seed), std::ios::binary)
        .write(reinterpret_cast<const char*>(data.data()), std::ssize(data));
  };
  const auto difference = [=] {
    const std::string expected = laws::print(join_of_notes<T>(folder));
    const std::string found = handle.read([](const T& state) { return laws::print(state); });
    return found == expected ? "" : fmt::format("{} is {:?}, not {:?}", type_name<T>(), found, expected);
  };
  return {write, difference};
}

char any_char(laws::source& choices) { return static_cast<char>(choices.below(256)); }

std::vector<object> open_all(node& here, const fs::path& notes) {
  std::vector<object> all;
  const auto add = [&]<class Type>(std::type_identity<Type>) {
    using T = std::conditional_t<std::same_as<Type, marks>, record<marked_text>, Type>;
    all.push_back(open<T>(here, notes, [](T& state, replica& me, laws::source& choices) {
      return laws::mutate<T>::apply(state, me, choices);
    }));
  };
  std::apply([&](auto... entry) { (add(std::type_identity<typename decltype(entry)::type>()), ...); },
             every_type::all);
  all.push_back(open<g_set<char>>(here, notes, [](g_set<char>& set, replica& me, laws::source& choices) {
    return set.add(me, any_char(choices));
  }));
  using map = lww_map<char, std::set<char>>;
  all.push_back(open<map>(here, notes, [](map& state, replica& me, laws::source& choices) {
    const char key = any_char(choices);
    return state.put(me, key, {any_char(choices), any_char(choices)});
  }));
  return all;
}

std::string check(node& here, const std::vector<object>& all) {
  for (const object& each : all) {
    std::string wrong;
    if (!here.wait_for(2min, [&] { return (wrong = each.difference()).empty(); })) return wrong;
  }
  return "ok";
}

}  // namespace

int main(int argc, char** argv) {
  const std::vector<std::string> words(argv, argv + argc);
  node_options options;
  options.secret = "dGhlIHNlY3JldCBvZiBhIHRlc3Qgb24gbG9vcGJhY2s=";
  options.data_dir = words.at(1);
  if (words.size() > 3) options.gossip.seeds = {words[3]};
  node here(options);
  const std::vector<object> all = open_all(here, words.at(2));
  std::cout << here.endpoint() << std::endl;
  for (std::string line; std::getline(std::cin, line);) {
    if (line.starts_with("write ")) {
      for (const object& each : all) each.write(std::stoull(line.substr(6)));
    }
    std::cout << (line == "check" ? check(here, all) : "ok") << std::endl;
  }
}
