// SPDX-License-Identifier: BSL-1.0
// Five branches of a shop sell from one stock of 100 items. The shop is tested in a simulated cluster,
// without sockets or threads. An hour of virtual time passes in a moment, and the same seed gives the same
// run.
//
//     04_simulated_cluster [SEED]
#include <fmt/format.h>

#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <random>
#include <stdexcept>

#include <hearsay/crdt.hpp>
#include <hearsay/sim.hpp>

using namespace std::chrono_literals;
using stock = hearsay::bounded_counter;

constexpr std::size_t branches = 5;

// The program under test. Sells one item if this branch has the right to, and otherwise refuses.
bool sell(hearsay::sim::cluster& shop, std::size_t branch) {
  bool sold = false;
  shop[branch].update(
      shop[branch].open<stock>("stock"),
      [&](stock& left, hearsay::replica& me) {
        sold = left.rights(me.id()) != 0;
        if (sold) left.decrement(me);
      },
      shop.now());
  return sold;
}

int main(int argc, char** argv) {
  const std::uint64_t seed = argc > 1 ? std::strtoull(argv[1], nullptr, 10) : 1;
  std::mt19937_64 random(seed);
  hearsay::sim::cluster shop(seed, {.latency_max = 80ms, .loss = 0.2, .duplicate = 0.1});
  shop.add(hearsay::sim::full(branches));

  // The first branch receives the stock and transfers an equal share to each of the others.
  shop[0].update(
      shop[0].open<stock>("stock"),
      [&](stock& left, hearsay::replica& me) {
        left.increment(me, 100);
        for (std::size_t i = 1; i < branches; ++i) left.transfer(me, shop[i].self().id(), 20);
      },
      shop.now());
  shop.run_for(10s);

  // Serve customers for an hour while the network breaks and heals.
  const auto any_branch = [&] { return static_cast<std::size_t>(random() % branches); };
  std::size_t sold = 0, refused = 0;
  for (int minute = 0; minute < 60; ++minute) {
    if (minute % 7 == 0) shop.cut({any_branch(), any_branch()});
    if (minute % 7 == 4) shop.heal();
    for (int customer = 0; customer < 2; ++customer) {
      ++(sell(shop, any_branch()) ? sold : refused);
      shop.run_for(30s);
    }
  }
  shop.heal();
  const bool equal = shop.run_until(shop.now() + 60s, [&] { return shop.equal(); });

  const auto left = shop[0].open<stock>("stock")->read([](const stock& s) { return s.value(); });
  fmt::print("seed {}: {} sold, {} refused, {} left, the branches are {}\n", seed, sold, refused, left,
             equal ? "equal" : "not equal");
  return equal && sold + left == 100 ? 0 : 1;
}
