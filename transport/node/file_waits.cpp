// SPDX-License-Identifier: BSL-1.0
#include "transport/node/file_waits.hpp"

#include <algorithm>
#include <iterator>
#include <random>
#include <utility>
#include <vector>

#include "transport/system/system.hpp"

namespace hearsay::transport {
namespace {

std::vector<replica_id> members_of(runner& here) {
  std::vector<replica_id> others;
  here.run([&](const gossip::engine& engine) { others = other_members(engine, true); });
  return others;
}

void ask_briefly(runner& here, file_service::census& of, const std::vector<replica_id>& others,
                 gossip::duration most) {
  here.mail().wait_for(std::min(most, file_question_pause),
                       [&] { return here.files()->copies(of, others), of.left.empty(); });
}

}  // namespace

bool hand_over_files(runner& here) try {
  if (here.files() == nullptr || !here.options().members) return true;
  const membership::options& most = *here.options().members;
  here.files()->begin_leave();
  std::vector<replica_id> others;
  // Earlier answers do not count: such a member may have begun to leave, or its copy may be damaged by now.
  file_service::census files{
      here.files()->held(),
      [&](const file_holders::tally& found) { return found.holders > 0 || found.leaving == others.size(); },
      steady_now()};
  // A node that has not heard from its seeds yet would take itself for the last member.
  here.mail().wait_for(most.leave_timeout, [&] {
    bool known = files.left.empty();
    here.run([&](const gossip::engine& engine) {
      known |= engine.members().size() > 1 || engine.knows_members();
    });
    return known;
  });
  const gossip::instant end = steady_now() + most.leave_limit;
  std::uint64_t progress = here.files()->progress();
  for (gossip::instant moved = steady_now(); !files.left.empty();) {
    others = members_of(here);
    if (others.empty()) return true;
    const gossip::instant now = steady_now();
    if (const std::uint64_t later = here.files()->progress(); std::exchange(progress, later) != later)
      moved = now;
    if (now >= std::min(end, moved + most.leave_timeout) || here.mail().closed()) return false;
    ask_briefly(here, files, others, file_question_pause);
  }
  return true;
} catch (const std::filesystem::filesystem_error&) {  // the updates still have to be handed over
  return false;
}

std::size_t files_only_here(runner& here, gossip::instant end) {
  constexpr std::size_t most_asked_again = 1024;
  const gossip::instant begun = steady_now();
  const auto has_copy = [](const file_holders::tally& found) { return found.holders > 0; };
  file_service::census all{here.files()->held(), has_copy};
  if (all.left.empty()) return 0;
  std::vector<replica_id> others;
  here.run([&](const gossip::engine& engine) {
    for (const auto& [who, each] : engine.members()) {
      if (who != engine.self().id() && each.status == membership::status::alive) others.push_back(who);
    }
  });
  // A copy can be damaged later, so each status asks again about some files, or about all if there are few.
  file_service::census sample{{}, has_copy, begun}, unknown = all;
  std::sample(all.left.begin(), all.left.end(), std::back_inserter(sample.left), most_asked_again,
              std::mt19937_64(replica_id::random().value));
  for (const auto& [asked, until] :
       {std::pair(&sample, begun + (end - begun) / 2), std::pair(&unknown, end)}) {
    while (!others.empty() && !asked->left.empty() && steady_now() < until && !here.mail().closed())
      ask_briefly(here, *asked, others, until - std::min(until, steady_now()));
  }
  here.files()->settle(all, others);
  return all.left.size();
}

std::size_t sync_files(file_service& files, file_service::census& of, const gossip::engine& engine,
                       std::size_t copies, const gossip::copy_count& count) {
  const bool vote = copies == gossip::copy_count::majority;
  // Members that keep no files could never make a majority for one. But the writer alone is none.
  of.enough = [vote, count](const file_holders::tally& found) {
    const std::size_t keepers = count.voters - std::min(count.voters, found.not_kept);
    const std::size_t wanted =
        vote ? std::min(count.wanted, std::max<std::size_t>(keepers / 2 + 1, 2)) : count.wanted;
    return count.own + found.holders >= wanted;
  };
  return files.copies(of, other_members(engine, !vote));
}

}  // namespace hearsay::transport
