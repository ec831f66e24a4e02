// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <optional>

#include <hearsay/gossip/detail/peers/peers.hpp>

#include "transport/gossip/ledger/batch_intake.hpp"
#include "transport/gossip/ledger/postponed_deltas.hpp"
#include "transport/gossip/ledger/recorder.hpp"
#include "transport/gossip/ledger/stamp_check.hpp"
#include "transport/gossip/peers/outbox.hpp"

namespace hearsay::gossip {

/// After the clock of a keeper or a sync server is set back, it has stamps in the future, and its processes
/// or clients have to go on showing them. They cannot just accept every stamp, since it also passes on the
/// updates that it holds back, and one writer with a fast clock would take them all to the future. So it
/// tells them up to which stamp it accepts. The processes of a folder tell their keeper the same, because one
/// that was stopped follows the jump late, and may write with the old time before that.
///
/// > A node accepts at least the stamps that its keeper or a server of its space has accepted.
class accepted_stamps {
 public:
  struct needs {
    const gossip::options& options;
    const gossip::identity& identity;
    stamp_check& stamps;
    postponed_deltas& postponed;
    batch_intake& batches;
    std::optional<gossip::recorder>& recorder;
    const peer_table& peers;
    outbox& out;
  };

  explicit accepted_stamps(const needs& with);

  /// Call it before the answer to that hello.
  void on_hello(const peer& from, const hello& body, instant now);
  /// Call it before a server answers a digest or a vector. It repeats its limit, which may have been dropped.
  void on_question(const peer& from);
  /// Acts on a rise of the accepted stamps. Call it after each frame, too.
  void tick(instant now);

 private:
  bool was_set_back() const;
  void merge_accepted(instant now);
  bool is_told(const peer& remote) const;

  const needs with_;
  std::uint64_t told_ = 0, saved_;          // the latest accepted stamp at those times, in milliseconds
  instant first_process_ = instant::max();  // when it has said hello to this keeper
};

}  // namespace hearsay::gossip
