// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/rounds/sources.hpp"

#include <cassert>

namespace hearsay::gossip {

source_verdict judge_sources(const source_facts& is) {
  using other = source_facts::other;
  assert(is.seeds.answered <= is.seeds.listed);
  const auto those = [&](const auto& fits) {
    std::vector<replica_id> found;
    for (const other& each : is.others) {
      if (fits(each)) found.push_back(each.id);
    }
    return found;
  };
  // A peer that this node happens to meet may have been cut off for long, so the seeds get their time first.
  auto sources =
      those([](const other& each) { return each.said.caught_up && !each.said.alone && each.seed; });
  if (!sources.empty() || is.seeds.pending) return {sources};

  // A seed that is alone may be the first machine with all data, or a new one that has not got its seeds yet.
  if (!those([](const other& each) { return each.said.alone && each.seed; }).empty()) {
    sources = those([](const other& each) { return each.seed; });
    if (sources.size() == 1) return {sources};
    const auto is_copying = [](const other& each) {
      return each.seed && !each.said.caught_up && !each.said.settled;
    };
    return {.peers = sources, .founds = true, .suffices = those(is_copying).empty(), .settled = true};
  }

  // A child has its data from this node, so the two would vouch for each other. A peer that is alone counts
  // only below, when a seed is missing.
  sources = those([](const other& each) { return each.said.caught_up && !each.said.alone && !each.child; });
  if (!sources.empty()) return {sources};

  // A seed that never starts looks like one that is down. Most seeds of a new cluster do start, and a node
  // that finds most of them missing has more likely lost its disk.
  const bool has_half = 2 * (is.seeds.answered + 1) >= is.seeds.listed + 1;
  const bool has_all = is.seeds.answered == is.seeds.listed && !is.seeds.silent && !is.misses_source;
  // A node that knows a source itself does not wait for others that do, or they would wait for each other.
  const auto knows_more = [](const other& each) { return each.seed && each.said.awaits_copy; };
  const bool seems_new = is.knows_source ? !is.misses_source : those(knows_more).empty();
  source_verdict verdict{
      .settled = true,
      .may_found = is.once_caught_up || (seems_new && has_half && (!is.seeds.silent || is.waited))};
  // A seed that is gone must not block a restarted cluster for ever.
  const auto had_data = [](const other& each) {
    return each.said.once_caught_up && (each.said.settled || each.said.alone) && !each.child;
  };
  if (!has_all) verdict.peers = those(had_data);
  if (!verdict.peers.empty()) {
    // Two such nodes must not wait for each other.
    verdict.settled = is.once_caught_up;
    return verdict;
  }

  // It is not settled, so that a job waits, too, whose only seed it is.
  if (!seems_new && !is.once_caught_up) return {.stranded = true};

  verdict.founds = true;
  verdict.peers = those([](const other& each) { return each.seed; });
  // A seed that misses most of its own seeds has more likely lost its disk. If any node caught up with it,
  // also through other seeds, that seed would then catch up with this node. The distance is limited, or a
  // ring of seeds would keep a doubt whose cause has gone.
  for (const other& each : is.others) {
    const int distance = !each.said.may_found ? 1 : each.said.doubt != 0 ? each.said.doubt + 1 : 0;
    if (each.seed && distance != 0 && distance <= standing::most_doubt &&
        (verdict.doubt == 0 || distance < verdict.doubt))
      verdict.doubt = static_cast<std::uint8_t>(distance);
  }
  // A seed that is not settled is about to have more.
  const bool is_final = those([](const other& each) { return each.seed && !each.said.settled; }).empty();
  verdict.suffices = is_final && has_half && verdict.doubt == 0;
  // One with a slow clock may never settle.
  const auto will_settle = [](const other& each) {
    return each.seed && !each.said.settled && !each.said.holds_back;
  };
  verdict.lacks_seeds = those(will_settle).empty() && (!has_half || verdict.doubt != 0);
  return verdict;
}

}  // namespace hearsay::gossip
