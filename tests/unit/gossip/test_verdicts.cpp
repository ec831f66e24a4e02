// SPDX-License-Identifier: BSL-1.0
#include "tests/catch.hpp"
#include "transport/gossip/delivery/verdicts.hpp"

namespace verdicts_test {

using namespace hearsay::gossip;

TEST_CASE("sync counts only the copies that last") {
  using other = sync_facts::other;
  const other ann{{1}, "ann", true}, ann_again{{2}, "ann", true}, behind{{3}, "bob", false};
  const other leaf{.id = {4}, .holds = true, .abstains = true};
  const other leaving{.id = {5}, .holds = true, .leaving = true};
  const other of_three{.id = {6}, .holds = true, .voters = 3}, of_four{.id = {7}, .holds = true, .voters = 4};
  const other eve{.id = {8}, .name = "eve", .holds = true, .is_new = true};
  const other joe{.id = {9}, .name = "joe", .holds = true, .is_new = true};
  const struct {
    const char* name;
    sync_facts facts;
    bool enough;
    std::size_t lacking = 0, disagreeing = 0;
  } cases[] = {
      {"two copies", {.copies = 2, .saved = true, .others = {ann, behind}}, true, 1},
      {"no confirmation", {.copies = 2, .saved = true, .others = {behind}}, false, 1},
      {"not saved here", {.copies = 1, .others = {ann}}, false},
      {"this node goes", {.copies = 2, .saved = true, .stays = false, .others = {ann}}, false},
      {"the other one goes", {.copies = 2, .saved = true, .others = {leaving}}, false},
      {"two ids of one member", {.copies = 3, .saved = true, .others = {ann, ann_again}}, false},
      {"leaves are copies", {.copies = 2, .saved = true, .abstains = true, .others = {leaf}}, true},
      {"two of three", {.voters = 3, .saved = true, .others = {ann}}, true},
      {"two of four", {.voters = 4, .saved = true, .others = {ann}}, false},
      {"a leaf has no vote", {.voters = 3, .saved = true, .others = {leaf}}, false},
      {"nor has this leaf", {.voters = 3, .saved = true, .abstains = true, .others = {ann}}, false},
      {"more voters, same majority", {.voters = 2, .saved = true, .others = {of_three}}, true},
      {"a larger majority", {.voters = 3, .saved = true, .others = {of_four}}, false, 0, 1},
      {"a replaced member", {.voters = 3, .saved = true, .others = {eve, behind}}, false, 1, 1},
      {"this node is replaced", {.voters = 3, .saved = true, .others = {ann}, .is_new = true}, false},
      {"two new members", {.voters = 5, .saved = true, .others = {eve, joe}}, false, 0, 2},
      {"two replaced ones of five", {.voters = 5, .saved = true, .others = {ann, eve, joe}}, false, 0, 2},
      {"beside half of all", {.voters = 4, .saved = true, .others = {eve, ann}}, true},
      {"the second member", {.voters = 2, .saved = true, .others = {eve}}, true},
      {"all are new", {.voters = 2, .saved = true, .others = {eve}, .is_new = true}, true},
      {"a new member is a copy", {.copies = 2, .saved = true, .others = {eve}}, true},
      {"a number needs no majority", {.copies = 2, .saved = true, .others = {of_four}}, true},
  };
  for (const auto& each : cases) {
    INFO(each.name);
    const sync_verdict verdict = judge_sync(each.facts);
    CHECK(verdict.count.enough == each.enough);
    CHECK(verdict.lacking.size() == each.lacking);
    CHECK(verdict.disagreeing.size() == each.disagreeing);
  }
}

TEST_CASE("a member announces that it has left only when its heirs have everything") {
  using step = leave_step;
  const struct {
    const char* name;
    leave_facts facts;
    step next;
  } cases[] = {
      {"enough heirs", {.wanted = 2, .answering = 3, .holding = 2, .relayed_kept = true}, step::announce},
      {"too few heirs", {.wanted = 2, .answering = 3, .holding = 1, .relayed_kept = true}, step::ask},
      {"all that answer", {.wanted = 2, .answering = 1, .holding = 1, .relayed_kept = true}, step::announce},
      {"only its own batches", {.wanted = 2, .answering = 2, .holding = 2}, step::ask},
      {"all are silent", {.wanted = 2, .relayed_kept = true}, step::ask},
      {"all are dead", {.wanted = 2, .deserted = true}, step::give_up},
      {"the last member", {.wanted = 2, .last = true, .deserted = true}, step::announce},
      {"all leave, and one lacks updates", {.wanted = 2, .answering = 1, .last = true}, step::ask},
      {"tickets go first", {.last = true, .bequeathing = true}, step::linger},
      {"the announcement is on its way", {.wanted = 2, .answering = 1, .announced = true}, step::ask},
      {"another member needs an answer", {.announced = true, .asked = true}, step::linger},
      {"nobody is left to tell", {.wanted = 2, .announced = true}, step::end},
  };
  for (const auto& each : cases) {
    INFO(each.name);
    CHECK(judge_leave(each.facts).step == each.next);
  }
}

TEST_CASE("stop waits while a peer can still take the updates") {
  const stop_verdict success{.confirmed = true, .settled = true, .done = true};
  const stop_verdict gives_up{.settled = true, .done = true, .patient = true};
  const stop_verdict waits{.patient = true}, waits_briefly{};
  const struct {
    const char* name;
    stop_facts facts;
    stop_verdict verdict;
  } cases[] = {
      {"an update is running", {.marked = false, .confirmed = true}, waits},
      {"nothing to deliver", {.empty = true, .peers = 1, .confirmed = true}, success},
      {"a peer has everything", {.peers = 2, .staying = 1, .relayed_kept = true}, success},
      {"it lacks relayed batches", {.peers = 2, .staying = 1}, {.confirmed = true}},
      {"the only holder ends", {.peers = 2, .ending = 1, .relayed_kept = true}, waits},
      {"all peers end", {.peers = 2, .ending = 2}, success},
      {"no peer and no seed", {}, gives_up},
      {"a slow seed", {.seed_later = true}, waits},
      {"a slow seed is not needed", {.confirmed = true, .seed_later = true}, success},
      {"a new seed may lack batches", {.confirmed = true, .seed_soon = true}, {.confirmed = true}},
      {"saved, with a silent peer", {.peers = 1, .probably_safe = true}, waits_briefly},
      {"saved, with a live peer", {.peers = 1, .probably_safe = true, .heard = true}, waits},
      {"saved, with a new seed", {.probably_safe = true, .seed_soon = true, .seed_later = true}, waits},
      {"leave has failed", {.peers = 1, .left = true}, gives_up},
      {"leave has succeeded", {.peers = 1, .confirmed = true, .left = true, .handed_over = true}, success},
      {"leave has needed no heir", {.peers = 1, .left = true, .handed_over = true}, waits},
      {"the disk is busy", {.confirmed = true, .published = false}, {.confirmed = true, .settled = true}},
      {"tickets are left",
       {.confirmed = true, .bequeathing = true},
       {.confirmed = true, .settled = true, .patient = true}},
  };
  for (const auto& each : cases) {
    INFO(each.name);
    CHECK(judge_stop(each.facts) == each.verdict);
  }
}

}  // namespace verdicts_test
