// SPDX-License-Identifier: BSL-1.0
// Measures what the status costs the thread of a node, and how long a node with many files takes to leave.
//
//     bench_status [OBJECTS [MEMBERS [FILES]]]

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <functional>
#include <sstream>
#include <string>
#include <vector>

#include <hearsay/crdt.hpp>
#include <hearsay/node.hpp>
#include <hearsay/sim.hpp>

namespace {

using namespace std::chrono_literals;

double milliseconds_of(const std::function<void()>& work) {
  const auto begin = std::chrono::steady_clock::now();
  work();
  return std::chrono::duration<double, std::milli>(std::chrono::steady_clock::now() - begin).count();
}

// The members are simulated, and the times are those of the real engine. Only the first one has the objects,
// which makes it list all of them as existing only there.
void measure_status(std::size_t objects, std::size_t members) {
  hearsay::sim::cluster all(1);
  for (std::size_t i = 0; i < members; ++i) {
    hearsay::gossip::options options;
    options.members.emplace().name = hearsay::sim::cluster::name(i);
    options.seeds = {hearsay::sim::cluster::name(0)};
    all.add(options);
  }
  all.run_for(20s);
  hearsay::gossip::engine& node = all[0];
  std::vector<std::shared_ptr<hearsay::gossip::object>> handles;
  for (std::size_t i = 0; i < objects; ++i) {
    const auto object = node.open<hearsay::or_set<std::string>>(fmt::format("customer {}", i), all.now());
    const auto fill = [&](auto& set, auto& me) {
      for (std::size_t left = i % 5'000 == 0 ? 50'000 : 5; left > 0; --left)
        set.add(me, fmt::format("order {}", left));
    };
    node.update(object, fill, all.now());
    handles.push_back(object);
  }
  node.flush(all.now());
  const double listing = milliseconds_of([&] { static_cast<void>(node.objects().list()); });
  fmt::print("{} objects, {} members; listing the objects takes {:.1f} ms\n", objects, node.members().size(),
             listing);
  for (int call = 1; call <= 4; ++call) {
    const hearsay::gossip::instant now = all.now() + call * 1s;
    std::vector<double> steps{milliseconds_of([&] { node.begin_survey(now); })};
    for (bool more = true; more;) steps.push_back(milliseconds_of([&] { more = node.measure(now); }));
    steps.push_back(milliseconds_of([&] { static_cast<void>(node.status(now)); }));
    double sum = 0;
    for (const double each : steps) sum += each;
    fmt::print("status {}: {:.1f} ms in {} steps, of which the longest takes {:.1f} ms\n", call, sum,
               steps.size(), std::ranges::max(steps));
  }
}

void measure_leave(std::size_t files) {
  const auto folder =
      std::filesystem::temp_directory_path() / fmt::format("hearsay-{}", hearsay::replica_id::random());
  {
    hearsay::node old({.name = "old", .data_dir = folder / "old"});
    const hearsay::node_options heir{
        .name = "heir", .data_dir = folder / "heir", .seeds = {old.endpoint()}, .keep_all_files = true};
    {
      const hearsay::node first(heir);
      old.wait_for(1min, [&] { return old.members().size() == 2; });
      hearsay::files icons = old.open_files("icons");
      for (std::size_t i = 0; i < files; ++i) {
        std::istringstream in(fmt::format("icon {}", i));
        icons.put(std::to_string(i), in);
      }
      old.sync(2, 10min);
    }
    const hearsay::node restarted(heir);  // so it has to hash each file
    restarted.catch_up(10s);
    bool left = false;
    const double time = milliseconds_of([&] { left = old.leave(); });
    fmt::print("leaving with {} files: {:.0f} ms, {}\n", files, time, left ? "confirmed" : "NOT confirmed");
  }
  std::filesystem::remove_all(folder);
}

}  // namespace

int main(int argc, char** argv) {
  const auto argument = [&](int i, std::size_t otherwise) {
    return argc > i ? std::strtoul(argv[i], nullptr, 10) : otherwise;
  };
  measure_status(argument(1, 50'000), argument(2, 200));
  measure_leave(argument(3, 10'000));
}
