// SPDX-License-Identifier: BSL-1.0
//
// Plays the files in conversations/; see the README there.
#include <chrono>
#include <cstdlib>
#include <fstream>
#include <sstream>
#include <string>

#include "tests/catch.hpp"
#include "tests/golden/narrator.hpp"
#include "tests/paths.hpp"

namespace conversations {

using namespace std::chrono_literals;

/// A simulated cluster that carries out commands, and writes down what its nodes say.
class stage {
 public:
  stage() {
    all_.on_frame = [this](std::size_t from, std::size_t to, const bytes& data) {
      const auto frame = wire::open(data, wire::cluster_tag(options_.cluster)).first;
      note(fmt::format("{} -> {}  {:9} {}", all_.name(from), all_.name(to),
                       to_string(gossip::kind{frame.kind}), narrator_.say(frame, all_[to])));
    };
    all_.after_step = [this](std::size_t i) {
      using enum gossip::event_kind;
      const std::map<gossip::event_kind, std::string> shown{
          {member_joined, "has joined"}, {member_suspected, "is suspected"}, {member_died, "has died"}};
      for (const auto& each : all_[i].take_events()) {
        if (shown.contains(each.kind))
          note(fmt::format("{}        event     {} {}", all_.name(i), each.object, shown.at(each.kind)));
      }
    };
  }

  std::string run(const std::string& command) {
    std::string verb, first, second;
    std::istringstream(command) >> verb >> first >> second;
    const auto node = [&] { return std::stoul(first.substr(1)); };
    const auto update = [&](const auto& change) {
      all_[node()].update(all_[node()].open<words>("fruit"), change, all_.now());
    };
    if (command == "with members") {
      options_.members.emplace();
    } else if (command == "without a log") {
      options_.log_bytes = 0;
    } else if (verb == "start") {
      narrator_.names[all_.add(options_).self().id()] = first;
      all_[node()].open<words>("fruit");
    } else if (verb == "kill") {
      all_.crash(node());
    } else if (verb == "add" || verb == "remove") {
      update([&](words& set, replica& me) { verb == "add" ? set.add(me, second) : set.remove(me, second); });
    } else if (verb == "fill") {
      for (int i = 1; i <= std::stoi(second); ++i)
        update([&](words& set, replica& me) { set.add(me, fmt::format("plum{}", i)); });
    } else {
      REQUIRE((verb == "watch" || verb == "skip"));
      all_.run_for(std::stoi(first) * 1ms);
      if (verb == "skip") said_.clear(), begin_ = all_.now();
    }
    return std::exchange(said_, {});
  }

 private:
  void note(const std::string& line) {
    said_ += fmt::format("  {:4} ms  {}\n", (all_.now() - begin_) / 1ms, line);
  }

  sim::cluster all_{1};
  gossip::options options_{.seeds = {sim::cluster::name(0)}};
  narrator narrator_;
  gossip::instant begin_{0};
  std::string said_;
};

TEST_CASE("nodes say what the golden conversations say") {
  const std::string name = GENERATE("update", "join", "death", "comparison");
  const std::string path = testing::source_path("tests/golden/conversations/" + name + ".txt");
  CAPTURE(path);
  std::ifstream file(path);
  REQUIRE(file);
  std::string expected, found;
  stage nodes;
  for (std::string line; std::getline(file, line);) {
    expected += line + '\n';
    if (!line.starts_with(' ')) found += line + '\n';
    if (line.starts_with("> ")) found += nodes.run(line.substr(2));
  }
  if (std::getenv("HEARSAY_REWRITE")) std::ofstream(path) << found;
  CHECK(found == expected);
}

}  // namespace conversations
