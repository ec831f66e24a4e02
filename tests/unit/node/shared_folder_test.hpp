// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <filesystem>
#include <memory>
#include <string>

#include "node_test.hpp"
#include "tests/catch.hpp"

namespace shared_dir_test {

using namespace testing;
using hearsay::g_counter;
using hearsay::node;
namespace fs = std::filesystem;

struct shared_folder_test : temporary_folder {
  hearsay::node_options options() {
    hearsay::node_options made;
    made.shared_dir = path;
    made.log = log.sink();
    return made;
  }
  std::unique_ptr<node> start() { return std::make_unique<node>(options()); }
  static auto visits(node& of) { return of.open<g_counter>("visits"); }
  // A process can catch up with a new keeper before that has saved, and so sent, its announcement.
  static std::string keeper_of(const node& process) {
    std::string found;
    REQUIRE(eventually([&] {
      for (const auto& [id, member] : process.members()) {
        if (!member.profile.endpoint.starts_with("out:")) found = member.profile.endpoint;
      }
      return !found.empty();
    }));
    return found;
  }

  log_recorder log;
};

}  // namespace shared_dir_test
