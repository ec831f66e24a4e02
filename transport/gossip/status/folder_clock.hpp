// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <optional>

#include <hearsay/gossip/detail/peers/peers.hpp>

#include "transport/gossip/ledger/postponed_deltas.hpp"
#include "transport/gossip/ledger/recorder.hpp"
#include "transport/gossip/ledger/stamp_check.hpp"
#include "transport/gossip/peers/outbox.hpp"

namespace hearsay::gossip {

/// After the clock of a machine is set back, its shared folder has stamps in the future, and all processes
/// have to go on showing them. They cannot just accept every stamp, since their keeper also passes on the
/// updates that it holds back, and one job with a fast clock would take all processes to the future. So the
/// keeper tells them up to which stamp it accepts. They tell it the same, because one that was stopped
/// follows the jump late, and may write with the old time before that.
///
/// > A process of a folder accepts at least the stamps that its keeper has accepted.
class folder_clock {
 public:
  struct needs {
    const gossip::options& options;
    const gossip::identity& identity;
    stamp_check& stamps;
    postponed_deltas& postponed;
    std::optional<gossip::recorder>& recorder;
    const peer_table& peers;
    outbox& out;
  };

  explicit folder_clock(const needs& with);

  /// Call it before the answer to that hello.
  void on_hello(const peer& from, const hello& body, instant now);
  /// Acts on a rise of the accepted stamps. Call it after each frame, too.
  void tick(instant now);

 private:
  bool was_set_back() const;

  const needs with_;
  std::uint64_t told_ = 0, saved_ = 0;      // the latest accepted stamp at those times, in milliseconds
  instant first_process_ = instant::max();  // when it has said hello to this keeper
};

}  // namespace hearsay::gossip
