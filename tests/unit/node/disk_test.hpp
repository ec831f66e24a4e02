// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <array>
#include <atomic>
#include <filesystem>
#include <string>
#include <vector>

#include <hearsay/crdt.hpp>

#include "tests/unit/node/node_test.hpp"

namespace disk_test {

using hearsay::gossip::event_cause;
using hearsay::gossip::event_kind;
using words = hearsay::or_set<std::string>;

/// A folder for data, and what a node that uses it reports.
class home {
 public:
  hearsay::node_options options(std::vector<std::string> seeds = {}) {
    auto made = testing::quick_options(std::move(seeds));
    made.data_dir = path / "data";
    made.on_event = [this](const auto& event) {
      if (event.kind == event_kind::storage_failed) cause = event.cause;
      ++events_[static_cast<std::size_t>(event.kind)];
    };
    return made;
  }
  bool reports(event_kind kind) {
    return testing::eventually([&] { return events_[static_cast<std::size_t>(kind)] > 0; });
  }

  const testing::folder folder;
  const std::filesystem::path path = folder.path();
  std::atomic<event_cause> cause = event_cause::none;  // of the last failure

 private:
  std::array<std::atomic<int>, 64> events_{};
};

inline void add(hearsay::node& to, const std::string& word) {
  to.open<words>("words").update([&](auto& all, auto& me) { return all.add(me, word); });
}
inline std::size_t count(hearsay::node& in) {
  return in.open<words>("words").read([](const auto& all) { return all.size(); });
}

}  // namespace disk_test
