// SPDX-License-Identifier: BSL-1.0
//
// Runs simulations, and prints a checksum of the frames of each. Every platform has to print the same lines.
#include <fmt/format.h>

#include <chrono>
#include <cstdint>

#include <hearsay/laws.hpp>
#include <hearsay/laws/document.hpp>
#include <hearsay/sim.hpp>

#include "tests/sim/oracle_objects.hpp"

namespace {

using namespace hearsay;
using namespace std::chrono_literals;

template <class T>
T random_change(T& state, replica& me, sim::choice& draw) {
  auto choices = laws::source::random(draw.below(1'000'000'000));
  choices.elements(8);
  return laws::mutate<T>::apply(state, me, choices);
}

void print_storms_with_oracle() {
  sim::oracle oracle;
  oracle_test::add_objects(oracle);
  oracle_test::add_values(oracle);
  oracle.add<document>("document", random_change<document>);
  oracle.add<tree<document>>("tree", random_change<tree<document>>);
  for (std::uint64_t seed = 1; seed <= 24; ++seed) {
    oracle.run(seed);
    fmt::print("oracle {}: {} updates, {:016x}\n", seed, oracle.totals().updates, oracle.totals().checksum);
  }
}

// Has what the storms of the oracle lack: presence, more members, and the faults of `sim::storm`.
void print_storm_with_presence(std::uint64_t seed) {
  sim::cluster all(seed);
  std::uint64_t frames = 0, checksum = 0;
  all.on_frame = [&](std::size_t, std::size_t to, const bytes& frame) {
    ++frames;
    checksum = checksum * 31 + wire::hash(frame) + to + static_cast<std::uint64_t>(all.now().count());
  };
  gossip::options options{.seeds = {sim::cluster::name(0)}};
  options.members.emplace();
  for (int i = 0; i < 20; ++i) all.add(options);
  all.run_for(5s);
  sim::storm weather(all, seed, options);
  weather.run_faults(60s, [&](std::size_t i) {
    all[i].presences().publish(1, wire::encode(frames), all.now());
    all[i].update(
        all[i].open<g_counter>("count"), [](g_counter& count, replica& me) { count.increment(me); },
        all.now());
  });
  fmt::print("presence {}: {} frames, {:016x}\n", seed, frames, checksum);
}

}  // namespace

int main() {
  print_storms_with_oracle();
  for (std::uint64_t seed = 1; seed <= 4; ++seed) print_storm_with_presence(seed);
}
