// SPDX-License-Identifier: BSL-1.0
#include "transport/node/majority_waits.hpp"

#include <algorithm>
#include <chrono>
#include <memory>
#include <thread>
#include <utility>

#include "transport/node/file_waits.hpp"
#include "transport/system/system.hpp"

namespace hearsay::transport {
namespace {

// Calls `is_over(engine, count)` until it returns true, or the node stops.
void follow_majority(runner& here, const auto& is_over) {
  std::shared_ptr<const gossip::copy_count> count;
  for (bool over = false; !over && !here.mail().closed();) {
    if (here.disk() != nullptr && here.disk()->failing()) here.saving().save();  // throws the reason
    here.run([&](gossip::engine& engine) {
      if (!count) count = engine.count_all_voters(steady_now());
      over = is_over(engine, *count);
    });
    if (!over) std::this_thread::sleep_for(std::chrono::milliseconds(5));
  }
}

// Rises while peers fetch the first `sealed` batches of this node, or something large. Later batches do not
// count, because other writers would keep a hopeless wait alive.
std::uint64_t fetched_from(const gossip::engine& engine, std::uint64_t sealed) {
  constexpr std::uint64_t step = 4096;  // bytes; answers without data are no progress
  const auto sent = [&](gossip::kind as) {
    return engine.stats().bytes_out.at(static_cast<std::size_t>(as));
  };
  std::uint64_t sum = (sent(gossip::kind::fragment) + sent(gossip::kind::chunk)) / step;
  for (const auto& [endpoint, each] : engine.peers().all()) sum += std::min(each.requested, sealed);
  return sum;
}

}  // namespace

gossip::copy_count reach_majority(runner& here, gossip::duration patience) {
  const gossip::instant end = steady_now() + patience;
  gossip::copy_count found;
  follow_majority(here, [&](const gossip::engine&, const gossip::copy_count& count) {
    found = count;
    return count.enough || steady_now() >= end;
  });
  return found;
}

bool deliver_to_majority(runner& here, std::deque<file_id> files, gossip::duration patience,
                         const std::function<bool()>& is_abandoned) {
  if (!here.options().members) files.clear();  // a server keeps no bytes of files
  file_census census{std::move(files), {}, steady_now()};
  std::uint64_t sealed = 0;
  here.run([&](const gossip::engine& engine) { sealed = engine.sealed(); });
  std::uint64_t progress = 0;
  gossip::instant moved = steady_now();
  bool delivered = false;
  follow_majority(here, [&](const gossip::engine& engine, const gossip::copy_count& count) {
    std::uint64_t latest = fetched_from(engine, sealed) + count.others.size();
    if (!census.left.empty()) {
      sync_files(*here.files(), census, engine, gossip::copy_count::majority, count);
      latest += here.files()->progress();
    }
    if (std::exchange(progress, latest) < latest) moved = steady_now();
    delivered = count.enough && census.left.empty();
    return delivered || steady_now() >= moved + patience || (is_abandoned && is_abandoned());
  });
  return delivered;
}

}  // namespace hearsay::transport
