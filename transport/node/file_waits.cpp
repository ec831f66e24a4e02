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

constexpr std::size_t most_in_question = 256;    // files
constexpr std::size_t most_in_questions = 4096;  // to all peers together

// Removes files that have enough copies or have lost their names, and asks peers about some others. Returns
// how many peers are known to have each of the files that are left.
std::size_t ask_for_copies(file_service& files, file_census& of, const std::vector<replica_id>& peers,
                           const wire::limits& limits) {
  const std::size_t most = std::clamp<std::size_t>(
      std::min(most_in_questions / (peers.size() + 1), limits.frame_bytes / 4 / sizeof(file_id)), 1,
      most_in_question);
  std::vector<file_id> lacking;
  std::size_t fewest = peers.size();
  for (; !of.left.empty() && lacking.size() < most; of.left.pop_front()) {
    const file_holders::tally found = files.holders().count(of.left.front(), peers, of.since);
    if (of.enough(found) || files.has_lost_name(of.left.front())) continue;
    lacking.push_back(of.left.front());
    fewest = std::min(fewest, found.holders);
  }
  if (lacking.empty()) return fewest;
  if (!of.left.empty()) fewest = 0;
  bool asked = false;
  for (const replica_id who : peers) {
    if (auto question = files.holders().question(who, lacking, of.since, steady_now()))
      files.send(who, std::move(*question)), asked = true;
  }
  // The files take turns, since some of them may be missing for long.
  if (asked) std::rotate(lacking.begin(), lacking.begin() + 1, lacking.end());
  of.left.insert(asked ? of.left.end() : of.left.begin(), lacking.begin(), lacking.end());
  return fewest;
}

std::vector<replica_id> members_of(runner& here) {
  std::vector<replica_id> others;
  here.run([&](const gossip::engine& engine) { others = other_members(engine, true); });
  return others;
}

void ask_briefly(runner& here, file_census& of, const std::vector<replica_id>& others,
                 gossip::duration most) {
  here.mail().wait_for(std::min(most, file_question_pause), [&] {
    return ask_for_copies(*here.files(), of, others, here.options().wire), of.left.empty();
  });
}

}  // namespace

bool hand_over_files(runner& here) try {
  if (here.files() == nullptr || !here.options().members) return true;
  const membership::options& most = *here.options().members;
  here.files()->begin_leave();
  std::vector<replica_id> others;
  // Earlier answers do not count: such a member may have begun to leave, or its copy may be damaged by now.
  file_census files{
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
  const file_census all{here.files()->held(), has_copy};
  if (all.left.empty()) return 0;
  std::vector<replica_id> others;
  here.run([&](const gossip::engine& engine) {
    for (const auto& [who, each] : engine.members()) {
      if (who != engine.self().id() && each.status == membership::status::alive) others.push_back(who);
    }
  });
  // A copy can be damaged later, so each status asks again about some files, or about all if there are few.
  file_census sample{{}, has_copy, begun}, unknown = all;
  std::sample(all.left.begin(), all.left.end(), std::back_inserter(sample.left), most_asked_again,
              std::mt19937_64(replica_id::random().value));
  for (const auto& [asked, until] :
       {std::pair(&sample, begun + (end - begun) / 2), std::pair(&unknown, end)}) {
    while (!others.empty() && !asked->left.empty() && steady_now() < until && !here.mail().closed())
      ask_briefly(here, *asked, others, until - std::min(until, steady_now()));
  }
  return static_cast<std::size_t>(std::ranges::count_if(
      all.left, [&](const file_id& id) { return !has_copy(here.files()->holders().count(id, others, {})); }));
}

std::size_t sync_files(file_service& files, file_census& of, const gossip::engine& engine, std::size_t copies,
                       const gossip::copy_count& count) {
  const bool vote = copies == gossip::copy_count::majority;
  // Members that keep no files could never make a majority for one. But the writer alone is none.
  of.enough = [vote, count](const file_holders::tally& found) {
    const std::size_t keepers = count.voters - std::min(count.voters, found.not_kept);
    const std::size_t wanted =
        vote ? std::min(count.wanted, std::max<std::size_t>(keepers / 2 + 1, 2)) : count.wanted;
    return count.own + found.holders >= wanted;
  };
  return ask_for_copies(files, of, other_members(engine, !vote), engine.options().wire);
}

}  // namespace hearsay::transport
