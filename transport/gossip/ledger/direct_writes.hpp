// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <optional>
#include <string>
#include <vector>

#include <hearsay/gossip/detail/identity.hpp>
#include <hearsay/gossip/detail/ledger/object_table.hpp>

#include "transport/gossip/ledger/delta_intake.hpp"
#include "transport/gossip/ledger/erased_names.hpp"
#include "transport/gossip/ledger/flush_queue.hpp"
#include "transport/gossip/ledger/opener.hpp"
#include "transport/gossip/ledger/own_batches.hpp"
#include "transport/gossip/ledger/own_writes.hpp"
#include "transport/gossip/ledger/recorder.hpp"
#include "transport/gossip/ledger/surviving_writes.hpp"
#include "transport/gossip/ledger/unbatched_changes.hpp"

namespace hearsay::gossip {

/// Makes the writes of this node that are no updates of an open object: erasures, imports, and the repetition
/// of `surviving_writes`. It keeps no state.
///
/// > Writes that outlive an erasure are sent again before the storage gets the erasure.
/// > The storage gets the content of a restore no later than a write in its era.
/// > It gets an erasure before the note that a wait has reported its discards.
class direct_writes {
 public:
  struct needs {
    const gossip::options& options;
    const gossip::identity& identity;
    const object_table& objects;
    std::optional<gossip::recorder>& recorder;
    unbatched_changes& unbatched;
    flush_queue& flushes;
    own_writes& written;
    const gossip::discards& discards;
    own_batches& own;
    surviving_writes& survivors;
    erased_names& erased;
    gossip::opener& opener;
    delta_intake& deltas;
  };

  explicit direct_writes(const needs& with) : with_(with) {}

  /// Erases the objects with this name on this node, and with the next flush on all others.
  void erase(const std::string& name, instant now);
  /// See `engine::restore`.
  void restore(std::vector<object_delta> parts, std::optional<timestamp> shown, instant now);
  /// Throws if an object would be empty after its restore, because it cannot take the content.
  void check_restore(whole_delta& content, std::optional<timestamp> shown, instant now);
  /// Moves a name into a later era on all nodes, with what these have under it.
  void adopt_era(const std::string& name, std::uint64_t era, instant now);
  /// Merges the parts of one object from elsewhere, as if this node had made them in one update. Does nothing
  /// if this node is known to have them already, unless `even_if_known`. They belong to the current era of
  /// their name. An empty object also takes the receipt of the last part; see `by_object`.
  void import(std::vector<object_delta> parts, instant now, bool even_if_known);
  /// The same for parts that keep their era, so they have no effect if their object was erased since.
  void take_over(std::vector<object_delta> parts, instant now);
  /// Follows the era of a key that came outside of a batch; see `erased_names::enter_era`.
  bool enter_era(const object_key& key, replica_id by, instant now, const bytes& told = {},
                 std::span<whole_delta> content = {});
  /// Sends the writes again that have outlived the erasures since the last call, and merges the deltas that
  /// have waited for these.
  void repeat_writes(instant now);
  bool has_repeats() const { return with_.survivors.has_repeats(); }
  /// The same after an erasure or a restore of another node, which the storage gets together with the first
  /// such write.
  void save_erasure(const std::string& name, std::span<const whole_delta> content, instant now);

 private:
  bool takes_receipts(const object_key& key) const;
  void merge_as_own(std::vector<object_delta> parts, instant now, bool even_if_known);

  const needs with_;
};

}  // namespace hearsay::gossip
