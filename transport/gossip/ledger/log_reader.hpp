// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <vector>

#include <hearsay/gossip/detail/ledger/batch_log.hpp>
#include <hearsay/gossip/options.hpp>

#include "transport/gossip/ledger/own_batches.hpp"

namespace hearsay::gossip {

/// Reads the deltas of one object out of the batches that this node still has.
///
/// > A reader gets all parts of a train, or none.
class log_reader {
 public:
  struct needs {
    const gossip::options& options;
    const batch_log& log;
    const own_batches& own;
  };

  explicit log_reader(const needs& with) : with_(with) {}

  /// Calls `take(parts, first batch)` for the delta of an object in each of these batches and trains, as far
  /// as the log has them whole, and at most `most` times. Returns the batches for which it has returned true.
  causal_context recall(const object_key& key, const causal_context& batches, std::size_t most,
                        const std::function<bool(delta_parts&, dot)>& take) const;
  /// The parts of an object in these batches. Nothing if the log lacks one.
  std::optional<std::vector<bytes>> parts_of(const object_key& key, const causal_context& batches) const;
  /// Keeps a batch of a `records::offline_process`, which the log may drop.
  void keep(dot batch, bytes body) { kept_.emplace(batch, std::move(body)); }

 private:
  const needs with_;
  std::map<dot, bytes> kept_;
};

}  // namespace hearsay::gossip
