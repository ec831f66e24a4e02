// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <optional>

#include <hearsay/gossip/detail/ledger/batch_log.hpp>
#include <hearsay/gossip/detail/ledger/object_table.hpp>

#include "transport/gossip/ledger/flush_queue.hpp"
#include "transport/gossip/ledger/own_writes.hpp"
#include "transport/gossip/ledger/recorder.hpp"

namespace hearsay::gossip {

/// Notes each write of this node in `own_writes`, in the log and in the storage, so that it can outlive an
/// erasure of which the node learns later; see `surviving_writes`.
///
/// > The storage gets these notes in the same write as their batch.
class write_notes {
 public:
  struct needs {
    batch_log& log;
    object_table& objects;
    std::optional<gossip::recorder>& recorder;
    const flush_queue& flushes;
    own_writes& written;
  };

  explicit write_notes(const needs& with) : with_(with) {}

  /// Notes a write in a new batch, or in the train that begins with it.
  void note_write(const object_key& key, dot batch);
  /// Notes origins as those of earlier processes.
  void adopt(const std::vector<replica_id>& origins);
  /// Notes that writes are sent again, with the next flush.
  void note_repeat() {
    ++with_.written.repeats;
    repeat_touches_ = with_.flushes.touches();
  }
  /// Notes that the next batch of an object also has the events of the earlier holders of a ticket.
  void note_inherited(const object_key& key) {
    if (!key.name.starts_with(reserved_names)) with_.written.objects[key].has_inherited = true;
  }
  /// Sets the start of this process by the wall clock. With 0, the process leaves no `offline_writes`.
  void set_offline_since(std::uint64_t wall) { offline_since_ = wall; }

  /// Notes that this process has got data from a peer.
  void on_peer_data();
  /// True after that.
  bool has_peer_data() const { return has_peer_data_; }
  /// Notes that a peer has told the eras of all writes so far. `of_all` is true if it has told all eras.
  void eras_known(bool of_all);
  /// True once a peer has told all eras.
  bool knows_all_eras() const { return knows_all_eras_; }

 private:
  const needs with_;
  std::uint64_t repeat_touches_ = 0;  // `touches` when writes last had to be sent again
  bool knows_all_eras_ = false;
  std::uint64_t offline_since_ = 0;
  bool has_peer_data_ = false;
};

}  // namespace hearsay::gossip
