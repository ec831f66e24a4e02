// SPDX-License-Identifier: BSL-1.0
//
// What a node claims to have while it copies a peer, and afterwards.
#include "tests/confirmations/members.hpp"
#include "transport/gossip/ledger/ledger.hpp"

namespace confirmation_scenes::copy_gaps {

using entries = std::vector<gossip::version_vector::entry>;

/// A ledger with five batches of a writer.
struct copier {
  copier() { all.origins.skip_to(writer, 5, {}); }
  void lack(hearsay::dot batch) { all.gaps.add(key, batch, gossip::gap_cause::no_room, {}); }

  const hearsay::replica_id writer{2};
  const gossip::version_vector::entry fold{{3}, gossip::version_vector::fold_sequence};
  const gossip::object_key key{"set", 1};
  gossip::options options;
  gossip::identity self{hearsay::replica({1}, hearsay::clock([] { return day; }))};
  gossip::counters stats;
  gossip::event_list events;
  gossip::ledger all{options, self, stats, events};
};

TEST_CASE_METHOD(copier, "an abandoned copy leaves no gap beyond the version vector") {
  all.origins.look_ahead(entries{{writer, 8}});
  all.origins.merged_ahead({writer, 9});
  lack({writer, 4});
  lack({writer, 9});
  all.copied.abandon();
  CHECK(all.gaps.of(key).batches.max(writer) == 4);
}

TEST_CASE_METHOD(copier, "an object that has all of a fold lacks no batch that the fold covers") {
  lack({writer, 4});
  all.origins.skip_to(fold.origin, fold.sequence, {});
  const bool whole = GENERATE(false, true);
  if (!whole) lack({fold.origin, 1});
  all.folds.cover(entries{{writer, 5}}, {});
  CHECK(all.gaps.all().empty() == whole);
}

TEST_CASE_METHOD(copier, "a node names a postponed fold in place of its entries, and does not claim it") {
  all.origins.promise(fold.origin, entries{{writer, 5}});
  CHECK(all.origins.offered() == entries{{fold.origin, 1}});
}

}  // namespace confirmation_scenes::copy_gaps
