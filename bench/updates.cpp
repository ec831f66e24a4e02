// SPDX-License-Identifier: BSL-1.0
//
// bench_updates: how long an update of 16 MiB delays the updates of other objects.
#include <fmt/format.h>

#include <atomic>
#include <chrono>
#include <cstddef>
#include <exception>
#include <string>
#include <thread>

#include <hearsay/crdt.hpp>
#include <hearsay/node.hpp>

#include "bench/pulse.hpp"

namespace {

using namespace std::chrono_literals;
using table = hearsay::or_map<int, hearsay::lww_field<std::string>>;

void measure(int keys, std::size_t value_bytes) {
  hearsay::node writer, reader({.seeds = {writer.endpoint()}}),
      third({.seeds = {writer.endpoint(), reader.endpoint()}});
  auto written = writer.open<table>("table"), copy = reader.open<table>("table");
  bench::pulse idle(third, reader, "idle");
  std::this_thread::sleep_for(1s);
  const double usual = idle.end().most();

  // A listener, because a read would do the rest of the merge on this thread.
  std::atomic<bool> arrived = false;
  const auto listening = copy.on_change([&](const table&) { arrived = true; });
  bench::pulse to_reader(third, reader, "a"), to_writer(third, writer, "b"), from_writer(writer, reader, "c");
  const auto begin = std::chrono::steady_clock::now();
  written.update([&](table& all, hearsay::replica& me) {
    for (int key = 0; key < keys; ++key)
      all.update(me, key, [&](auto& one) { one.set(me, std::string(value_bytes, 'x')); });
  });
  reader.wait_for(1min, [&] { return arrived.load(); });
  const std::chrono::duration<double, std::milli> took = std::chrono::steady_clock::now() - begin;
  fmt::print("| {} values of {} bytes | {:.0f} | {:.0f} | {:.0f} | {:.0f} | {:.0f} |\n", keys, value_bytes,
             took.count(), usual, to_reader.end().most(), to_writer.end().most(), from_writer.end().most());
}

}  // namespace

int main() try {
  fmt::print(
      "Milliseconds. The last four columns have the slowest update of a counter.\n\n"
      "| update | until it has arrived | without it | from a third node to the reader | to the writer | from "
      "the "
      "writer |\n|---|---|---|---|---|---|\n");
  measure(270, 60'000);
  measure(16'000, 1'000);
  measure(140'000, 100);
} catch (const std::exception& error) {
  fmt::print(stderr, "{}\n", error.what());
  return 1;
}
