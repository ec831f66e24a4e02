// SPDX-License-Identifier: BSL-1.0
#include "scenarios.hpp"

#include <fmt/format.h>

#include <random>

#include "stage.hpp"
#include "theory.hpp"

namespace simulate {
namespace {

void spread(stage& on) { on.write(0); }

void halves(stage& on) {
  const auto right = on.cut_in_halves();
  std::vector<bool> is_right(on.size());
  for (const std::size_t each : right) is_right[each] = true;
  for (const bool side : {true, false}) {  // two writers on each side
    std::vector<std::size_t> own;
    for (std::size_t i = 0; i < on.size(); ++i) {
      if (is_right[i] == side) own.push_back(i);
    }
    for (const std::size_t writer : {own[own.size() / 3], own[own.size() * 2 / 3]}) {
      on.run(0.5);
      on.write(writer);
    }
  }
  on.run(8);
  on.heal();
}

void majorities(stage& on) {
  on.cut_to_majorities();
  for (const std::size_t third : {0u, 1u, 2u}) on.write(on.size() * third / 3);
  on.run(10);
  on.heal();
}

void churn(stage& on, std::uint64_t seed) {
  constexpr double away = 3;  // rounds
  std::mt19937_64 random(seed);
  for (int round = 0; round < 16; ++round) {
    const auto alive = [&] {
      std::size_t i = 0;
      do {
        i = static_cast<std::size_t>(random() % on.size());
      } while (!on.alive(i));
      return i;
    };
    if (round % 4 == 0) on.write(alive());
    for (std::size_t crashes = on.size() / 20 + 1; crashes > 0; --crashes) {
      const std::size_t victim = alive();
      on.crash(victim);
      on.at(on.now() + away, [&on, victim] { on.restart(victim); });
    }
    on.run(1);
  }
  on.run(away);
}

// Plays a scene and then runs the cluster until it has converged.
template <class Play>
report play(const settings& config, progress& progress_line, Play&& scene) {
  progress_line.name(config.scenario);
  stage on(config, progress_line);
  scene(on);
  const bool converged = on.converge();
  return {.facts = on.facts(), .charts = on.charts(), .replay = on.replay(), .converged = converged};
}

}  // namespace

const std::vector<scenario>& scenarios() {
  static const std::vector<scenario> all{
      {"spread", "one update spreads through the cluster", 100, 2, 10'000,
       [](const settings& config, progress& progress_line) {
         report out = play(config, progress_line, spread);
         out.charts[0].curves.push_back(
             {.name = "theory, random peers",
              .colour = 1,
              .theory = true,
              .points = spread_in_theory(config.mode, config.fanout, static_cast<double>(config.nodes),
                                         config.loss)});
         return out;
       }},
      {"halves", "the cluster is cut in two, both sides write, and the partition heals", 24, 6, 1000,
       [](const settings& config, progress& progress_line) { return play(config, progress_line, halves); }},
      {"majorities", "each node reaches a different majority, and all agree before the partition heals", 21,
       9, 500,
       [](const settings& config, progress& progress_line) {
         return play(config, progress_line, majorities);
       }},
      {"churn", "nodes crash and restart without their memory while others write", 30, 5, 1000,
       [](const settings& config, progress& progress_line) {
         return play(config, progress_line, [&](stage& on) { churn(on, config.seed); });
       }},
      {"curves", "rounds until all nodes know an update, for many sizes, modes and fanouts, and in theory",
       1000, 10, 10'000, curves},
  };
  return all;
}

}  // namespace simulate
