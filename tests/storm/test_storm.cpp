// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "tests/catch.hpp"
#include "tests/effort.hpp"
#include "tests/seeds.hpp"
#include "tests/storm/folders.hpp"
#include "tests/storm/spaces.hpp"
#include "tests/storm/weather.hpp"

namespace storm::storm_test {

constexpr std::array deployments{"cluster", "folders", "cluster", "spaces"};

// Any 44 seeds in a row have each workload in each deployment.
void prepare(deployment& all, std::uint64_t seed, const std::vector<std::string>& spaces) {
  all.is_storm = true;
  all.destroys = !all.draw.one_in(3);
  std::set<std::string_view> names{workload_names.at(seed / deployments.size() % workload_names.size())};
  for (std::size_t left = all.draw.below(3); left > 0; --left) names.insert(all.draw.any_of(workload_names));
  for (const std::string& space : spaces) {
    for (const std::string_view name : names) all.subjects.push_back({space, std::string(name)});
  }
}

std::unique_ptr<deployment> draw_deployment(std::string_view name, std::uint64_t seed) {
  const std::size_t more = dice(~seed).below(3);
  if (name == "spaces") {
    auto made = std::make_unique<spaces>(seed, more == 0 ? 1 : 2);
    prepare(*made, seed, {spaces::names.begin(), spaces::names.end()});
    made->vary();
    return made;
  }
  auto made = name == "folders" ? std::make_unique<folders>(seed, 1 + more / 2)
                                : std::make_unique<cluster>(seed, 3 + more / 2);
  prepare(*made, seed, {""});
  made->vary();
  made->heal();
  return made;
}

TEST_CASE("in a storm, all that users are told is true, and stays true") {
  const std::vector<std::uint64_t> seeds = testing::seeds(std::max(testing::scaled(1000U), 44U), 20'000);
  std::map<std::string, tally> counts;
  for (const std::uint64_t seed : seeds) {
    const std::string name = deployments.at(seed % deployments.size());
    const auto all = draw_deployment(name, seed);
    try {
      weather(*all).run();
    } catch (const std::exception& failure) {
      if (seeds.size() == 1) fmt::print("{}\n", fmt::join(all->story, "\n"));
      FAIL_CHECK(
          fmt::format("seed {}, {}: {}\nreplay: {}", seed, name, failure.what(), hearsay::sim::replay(seed)));
    }
    for (const auto& [what, count] : all->counts) counts[name][what] += count;
  }
  CHECK_FALSE(counts.empty());
  if (seeds.size() < 200) return;  // a replay, or a low effort
  const auto demand = [&](const std::string& name, const std::vector<std::string>& events) {
    for (const std::string& what : events) {
      CAPTURE(name, what);
      CHECK(counts[name][what] > 0);
    }
  };
  for (const std::string name : deployments) {
    for (const std::string_view load : workload_names)
      demand(name, {fmt::format("writes {}", load), fmt::format("edits {}", load)});
    demand(name,
           {"has copies", "has caught up", "has a wrong clock", "drops", "restores", "exports",
            "reports discarded updates", "restarts one node after the other", "stops and starts everything",
            "replaces a node", "recovers from the loss of all machines"});
  }
  for (const char* const name : {"cluster", "folders"}) {
    demand(name, {"has a full disk", "erases with a wrong clock"});
    // Few runs have two folders and these tasks.
    if (seeds.size() >= 1000)
      demand(name, {"refuses a restore", "imports a rollback file", "has a fast clock"});
  }
  demand("cluster", {"has left", "fails to leave", "has stopped", "logs a loss", "may be switched off",
                     "returns", "imports", "folds", "continued writer ids", "refused deltas",
                     "exports after an absence", "ends during a first copy", "warns of its export"});
  if (seeds.size() >= 1000)
    demand("cluster", {"loses its folder", "waits for paused members", "exports without an old member",
                       "returns after a day", "has a worker in an outage", "is replaced behind a firewall",
                       "writes beside a new member", "restores after a fast drop", "copies with a slow clock",
                       "copies an early write", "has a damaged record", "imports without a tombstone"});
  if (seeds.size() >= 1000) demand("folders", {"adds the first seed"});
  demand("spaces", {"deletes a space", "moves a space", "moves a second space", "frames between tabs",
                    "has a damaged record", "returns", "continued writer ids", "is frozen", "refused waits",
                    "becomes a reader", "gets a copied folder", "leaves its page", "shares its socket",
                    "has its clock set", "returns after a day", "have a fast clock",
                    "has the only copy of received writes", "brings an old put"});
  if (seeds.size() >= 1000)
    demand("spaces", {"full spaces", "is ahead in a move", "follows with a fast clock",
                      "copies with a slow clock", "copies an early write"});
}

}  // namespace storm::storm_test
