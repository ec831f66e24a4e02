// SPDX-License-Identifier: BSL-1.0
//
// bench_production REDIS_SERVER [PART [DATA]]: two nodes with a secret, a disk, members and `watch`, beside
// two plain nodes and beside Redis with a replica.
//   PART  `flood`, `quiet`, `steady`, `events`, `idle`, `rates`, `large` or `all`
//   DATA  a file for the latencies by rate, from which plot.gnuplot draws
#include <fmt/format.h>
#include <fmt/os.h>

#include <cstddef>
#include <exception>
#include <string>
#include <string_view>

#include "bench/isolated.hpp"
#include "bench/production/events.hpp"
#include "bench/production/services.hpp"
#include "bench/production/traffic.hpp"
#include "bench/production/waits.hpp"

namespace {

using namespace bench;

auto with_nodes(setting with, const auto& measure) {
  return isolated([&] {
    two_nodes both(with);
    return measure(both);
  });
}

auto with_redis(const std::string& program, const auto& measure) {
  return isolated([&] {
    two_servers both(program);
    return measure(both);
  });
}

void print_flood() {
  times without, with;
  for (int run = 0; run < 7; ++run) {
    without.all.push_back(isolated([] { return flood(plain); }));
    with.all.push_back(isolated([] { return flood(production); }));
  }
  fmt::print("processor time of a write in a flood: {:.2f} µs; plain {:.2f} µs; ratio {:.2f}\n",
             with.quantile(0.5), without.quantile(0.5), with.quantile(0.5) / without.quantile(0.5));
}

void print_quiet(const std::string& redis) {
  const auto confirmed = [](auto& service) { return one_confirmed_write(service); };
  fmt::print("one commit of SQLite: {:.2f} ms\n", isolated(sqlite_commit));
  fmt::print("one update is at the peer's listener: {:.2f} ms; plain {:.2f} ms\n",
             isolated([] { return one_update(production); }), isolated([] { return one_update(plain); }));
  fmt::print("one update and sync(2): {:.2f} ms; without disks {:.2f} ms; Redis, SET and WAIT: {:.2f} ms\n",
             with_nodes(production, confirmed), with_nodes({.disk = false}, confirmed),
             with_redis(redis, confirmed));
}

void print_steady(const std::string& redis) {
  const auto measure = [](auto& service) { return steady_writes(service); };
  const cost ours = with_nodes(production, measure), theirs = with_redis(redis, measure);
  fmt::print("200 writes a second, processor time for each: {:.2f} ms; plain {:.2f} ms; Redis {:.2f} ms\n",
             ours.processor, with_nodes(plain, measure).processor, theirs.processor);
  fmt::print("the same with a flush_delay of 20 ms: {:.2f} ms\n",
             with_nodes({.patient = true}, measure).processor);
  fmt::print("the same, bytes to the other side's disk: {:.0f}; Redis {:.0f}\n", ours.copy_bytes,
             theirs.copy_bytes);
}

void print_events() {
  for (const bool confirmed : {false, true}) {
    const events found = isolated([confirmed] { return small_updates(confirmed); });
    fmt::print("one small update{}: {:.2f} frames, {:.0f} bytes, {:.1f} sleeps\n",
               confirmed ? " and sync(2)" : "", found.frames, found.bytes, found.sleeps);
  }
}

void print_rates(const std::string& redis, const char* file) {
  std::string table =
      "# confirmed writes a second; milliseconds of hearsay (median, p99) and of Redis (median, p99)\n";
  for (const std::size_t rate : {100U, 200U, 500U, 1000U, 2000U, 5000U, 10'000U}) {
    const auto measure = [rate](auto& service) { return confirmed_writes(service, rate); };
    const latency ours = with_nodes(production, measure), theirs = with_redis(redis, measure);
    table += fmt::format("{:6} {:8.2f} {:8.2f} {:8.2f} {:8.2f}\n", rate, ours.median, ours.p99, theirs.median,
                         theirs.p99);
  }
  fmt::print("{}", table);
  if (file != nullptr) fmt::output_file(file).print("{}", table);
}

void print_large() {
  const large_object found = isolated(use_large_object);
  fmt::print("opening 2 million saved keys: {:.0f} ms; an update of another object meanwhile: {:.0f} ms\n",
             found.open, found.others);
  fmt::print("opening them again: {:.2f} µs\n", found.open_again * 1000);
  const auto print = [](std::string_view what, delays of) {
    fmt::print("{}: {:.0f} ms; longest get meanwhile {:.1f} ms, longest update {:.1f} ms\n", what, of.call,
               of.get, of.update);
  };
  print("the first call of watch", found.watch);
  print("the first keys(prefix)", found.keys);
  print("five reads of 200 ms in a row", found.reads);
}

}  // namespace

int main(int argc, char** argv) try {
  if (argc < 2) return 2;
  const std::string redis = argv[1], part = argc > 2 ? argv[2] : "all";
  const auto wanted = [&](std::string_view name) { return part == name || part == "all"; };
  if (wanted("flood")) print_flood();
  if (wanted("quiet")) print_quiet(redis);
  if (wanted("steady")) print_steady(redis);
  if (wanted("events")) print_events();
  if (wanted("idle"))
    fmt::print("two idle nodes with 100,000 objects: {:.2f} % of a core\n", 100 * isolated(idle_objects));
  if (wanted("rates")) print_rates(redis, argc > 3 ? argv[3] : nullptr);
  if (wanted("large")) print_large();
} catch (const std::exception& error) {
  fmt::print(stderr, "{}\n", error.what());
  return 1;
}
