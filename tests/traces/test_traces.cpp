// SPDX-License-Identifier: BSL-1.0
// Replays editing histories of others, if HEARSAY_TRACES names the folder with them.
#include <array>
#include <cstdlib>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/crdt/text.hpp>

#include "tests/catch.hpp"
#include "tests/traces/traces.hpp"

using hearsay::replica;
using hearsay::replica_id;
using hearsay::text;

namespace {

std::string folder() {
  const auto* const name = std::getenv("HEARSAY_TRACES");
  if (name == nullptr) REPORT_SKIP("HEARSAY_TRACES does not name a folder with editing traces");
  return name == nullptr ? "" : name;
}

void edit(text& x, replica& me, const nlohmann::json& patch) {
  const std::size_t position = patch[0], removed = patch[1];
  x.replace(me, position, removed, patch[2].get<std::string>());
}

}  // namespace

TEST_CASE("every session of one writer gives its text") {
  const auto from = folder();
  if (from.empty()) return;
  for (const auto* name : {"automerge-paper", "sveltecomponent"}) {
    CAPTURE(name);
    const auto trace = traces::read(from, name);
    replica me;
    text x;
    for (const auto& step : trace["txns"]) {
      for (const auto& patch : step["patches"]) edit(x, me, patch);
    }
    CHECK((x.str() == trace["endContent"].get<std::string>()));
  }
}

TEST_CASE("two people who type at the same time get the recorded text") {
  const auto from = folder();
  if (from.empty()) return;
  const auto trace = traces::read(from, "friendsforever");
  std::array writers{replica(replica_id{1}), replica(replica_id{2})};
  std::map<std::size_t, std::pair<text, int>> after;  // the text after a step, and how many steps continue it
  text last;
  for (std::size_t number = 0; number < trace["txns"].size(); ++number) {
    const auto& step = trace["txns"][number];
    text x;
    for (const std::size_t parent : step["parents"]) {
      auto& [before, needed] = after.at(parent);
      if (--needed != 0) {
        x.merge(before);
      } else {
        std::swap(x, before);  // the larger text
        x.merge(before);
        after.erase(parent);
      }
    }
    for (const auto& patch : step["patches"]) edit(x, writers.at(step["agent"]), patch);
    const int children = step["numChildren"];
    if (children == 0) last.merge(x);
    if (children != 0) after.emplace(number, std::pair(std::move(x), children));
  }
  CHECK((last.str() == trace["endContent"].get<std::string>()));
}

// The order of Fugue, computed by the reference implementation of eg-walker.
TEST_CASE("concurrent histories of three writers give the text of another implementation") {
  const auto from = folder();
  if (from.empty()) return;
  const auto histories = traces::read(from, "histories");
  for (std::size_t number = 0; number < histories.size(); ++number) {
    CAPTURE(number);
    const auto& steps = histories[number]["txns"];
    // A writer can be concurrent with itself, so each step has a replica of its own.
    std::map<std::pair<std::string, std::size_t>, replica_id> ids;
    for (const auto& step : steps) ids[{step["agent"], step["seqStart"]}];
    std::uint64_t last = 0;
    for (auto& [key, id] : ids) id = replica_id{++last};
    std::map<std::size_t, text> after;  // by the number of the last operation
    text all;
    for (const auto& step : steps) {
      text x;
      for (const std::size_t parent : step["parents"]) x.merge(after.at(parent));
      replica me(ids.at({step["agent"], step["seqStart"]}));
      std::size_t operation = step["span"][0];
      for (const auto& patch : step["ops"]) {
        edit(x, me, patch);
        operation += patch[1].get<std::size_t>() + patch[2].get<std::string>().size();
        after[operation - 1] = x;
      }
      all.merge(x);
    }
    CHECK((all.str() == histories[number]["endContent"].get<std::string>()));
  }
}
