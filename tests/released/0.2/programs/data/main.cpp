// SPDX-License-Identifier: BSL-1.0
//
// The data types that are new in this release.
//
// data make DIR:   writes a data folder and an export.
// data check DIR:  opens copies of what a version has written, and compares all values. DIR stays as it is.
//
// The endpoints are within the process, because a node contacts those that it finds in its data.
#include <fmt/format.h>

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <map>
#include <string>
#include <type_traits>
#include <vector>

#include <hearsay/crdt.hpp>
#include <hearsay/node.hpp>

using namespace hearsay;
using namespace std::chrono_literals;
namespace fs = std::filesystem;

struct article {
  text body;
  hearsay::marks marks;
};
struct todo {
  text title;
  lww_field<std::string> owner;
  or_counter votes;
};
using counts = counter_map<std::string>;

// The writers live in 2023. One deadline has passed since then, and the other one is in 2200.
constexpr std::uint64_t written = 1'700'000'000'000;
constexpr deadline passed = deadline::from_milliseconds(written + 3'600'000);
constexpr deadline distant = deadline::from_milliseconds(7'258'118'400'000);

int failures = 0;
void compare(const std::string& what, const std::string& found, const std::string& expected) {
  if (found == expected) return;
  ++failures;
  std::cout << "STORED DATA DIFFER: " << what << "\n  expected " << expected << "\n  found    " << found
            << "\n";
}

/// Calls `use(name, first, second)` for each data type. The functions are the updates of two nodes.
template <class Use>
void each_type(const Use& use) {
  use.template operator()<counts>(
      "counter_map",
      [](auto& x, auto& me) {
        x.increment(me, "fig", 300), x.increment(me, "pear"), x.erase(me, "pear");
        x.increment(me, "plum", 2, distant);
      },
      [](auto& x, auto& me) { x.decrement(me, "fig", 7); });
  use.template operator()<or_map<std::string, record<todo>>>(
      "records",
      [](auto& x, auto& me) {
        x.update(me, "milk", [&](auto& milk) {
          milk.update(me, &todo::title, [&](auto& title) { title.insert(me, 0, "Buy milk"); });
          milk.update(me, &todo::owner, [&](auto& owner) { owner.set(me, "ann", distant); });
          milk.update(me, &todo::votes,
                      [&](auto& n) { n.increment(me, 9), n.reset(me), n.increment(me, 300); });
        });
      },
      [](auto& x, auto& me) {
        x.update(me, "milk",
                 [&](auto& milk) { milk.update(me, &todo::votes, [&](auto& n) { n.decrement(me, 7); }); });
        x.update(me, "tea", [&](auto& tea) {
          tea.update(me, &todo::owner, [&](auto& owner) { owner.set(me, "bob"); });
        });
      });
  const auto write = [](std::string words, marked_span span) {
    return [=](product<article>& x, replica& me) {
      x.update(&article::body, [&](auto& body) { body.insert(me, 0, words); });
      x.update(&article::marks, [&](auto& all) { all.add(me, x->body, span); });
      x.update(&article::body, [&](auto& body) { body.erase(me, span.position, 1); });
    };
  };
  use.template operator()<product<article>>(
      "marks", write("The quick fox.", {.position = 4, .count = 5, .name = "bold", .grows = true}),
      write("A lazy dog.", {.position = 2, .count = 4, .name = "link", .value = "#top"}));
}

node_options with(const fs::path& folder, std::vector<std::string> seeds = {}) {
  node_options options{
      .name = "alpha", .data_dir = folder, .listen = "inproc://alpha", .seeds = std::move(seeds)};
  options.log = [](std::string_view line) { std::cout << "log: " << line << "\n"; };
  return options;
}

/// The values as text, with the deadlines and the places of marks.
std::map<std::string, std::string> values_of(node& one) {
  std::map<std::string, std::string> all;
  each_type([&]<class T>(const std::string& name, auto&&, auto&&) {
    const T x = one.open<T>(name).value();
    all[name] = fmt::format("{}", x);
    if (next_deadline(x) != deadline())
      all[name] += fmt::format(" until {}", next_deadline(x).milliseconds());
    if constexpr (std::is_same_v<T, product<article>>) {
      for (const marked_span& each : x->marks.spans(x->body))
        all[name] += fmt::format(" {}+{}:{}={}", each.position, each.count, each.name, each.value);
    }
  });
  return all;
}

void make(const fs::path& dir) {
  fs::create_directories(dir);
  const auto then = [ago = system_milliseconds() - written](node_options options) {
    options.time = [ago] { return system_milliseconds() - ago; };
    return options;
  };
  // Two nodes write without knowing each other.
  node peer(then({.name = "beta", .listen = "inproc://beta"}));
  {
    auto options = then(with(dir / "data"));
    options.gossip.checkpoint_bytes = 200;  // these updates end up in checkpoints
    node one(options);
    one.open<counts>("ending").update(
        [](auto& x, auto& me) { x.increment(me, "ended", passed), x.increment(me, "lasting", distant); });
    each_type([&]<class T>(const std::string& name, auto&& first, auto&& second) {
      one.open<T>(name).update(first);
      one.sync();
      peer.open<T>(name).update(second);
    });
  }
  node one(then(with(dir / "data", {peer.endpoint()})));  // the updates of the other node stay batches
  const bool equal = one.wait_for(20s, [&] { return values_of(one) == values_of(peer); });
  compare("values", equal ? "equal" : "different", "equal");
  one.sync();
  std::ofstream values(dir / "values.tsv");
  for (const auto& [name, value] : values_of(one)) values << name << '\t' << value << '\n';
  one.export_to(dir / "export.sqlite");
}

void check(const fs::path& dir, const fs::path& work) {
  std::map<std::string, std::string> expected;
  std::ifstream in(dir / "values.tsv");
  for (std::string line; std::getline(in, line);)
    expected[line.substr(0, line.find('\t'))] = line.substr(line.find('\t') + 1);
  const auto compare_all = [&](const std::string& how, node& one) {
    for (const auto& [name, value] : values_of(one)) compare(how + ' ' + name, value, expected[name]);
    auto ending = one.open<counts>("ending");
    const auto wakes = ending.on_change([](const counts&) {});  // `wait_for` looks again after a listener
    one.wait_for(60s, [&] { return !ending.contains("ended"); });
    compare(how + " ending", fmt::format("{}", ending), "{lasting: 1}");
    for (const auto& each : one.health()) {
      // The processes that wrote the data are gone.
      if (each.about != gossip::problem::subject::member)
        compare(how + " health", each.name + ": " + each.text, "");
    }
  };
  {
    fs::copy(dir / "data", work / "data", fs::copy_options::recursive);
    node one(with(work / "data"));
    compare_all("data_dir", one);
    auto stock = one.open<counts>("counter_map");
    stock.update([](auto& x, auto& me) { x.increment(me, "fig"); });
    one.sync();
    compare("a further update", fmt::format("{}", stock.value("fig")), "294");
  }
  node one(with(work / "imported"));
  one.import_from(dir / "export.sqlite");
  compare_all("import", one);
}

int main(int argc, char** argv) {
  if (argc < 3) return 2;
  const fs::path work = fs::temp_directory_path() / fmt::format("hearsay-{}", replica_id::random());
  fs::create_directories(work);
  try {
    std::string(argv[1]) == "make" ? make(argv[2]) : check(argv[2], work);
  } catch (const std::exception& error) {
    std::cout << "STORED DATA CANNOT BE READ: " << error.what() << "\n";
    ++failures;
  }
  fs::remove_all(work);
  std::cout << (failures == 0 ? "All is as it was.\n" : fmt::format("{} differences\n", failures));
  return failures == 0 ? 0 : 1;
}
