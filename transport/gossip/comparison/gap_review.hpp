// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <hearsay/gossip/detail/ledger/gaps.hpp>
#include <hearsay/gossip/detail/ledger/object_table.hpp>

#include "transport/gossip/comparison/copies.hpp"
#include "transport/gossip/comparison/questions.hpp"
#include "transport/gossip/ledger/copy_intake.hpp"
#include "transport/gossip/ledger/opener.hpp"
#include "transport/gossip/ledger/origins.hpp"

namespace hearsay::gossip {

/// Brings the version vector and the `gaps` up to date when a `comparison` has reached its end. It keeps no
/// state.
///
/// > A batch that enters the vector this way is in the gap of each object for which the peer lacked it, or
/// > whose copy was refused.
class gap_review {
 public:
  struct needs {
    const gossip::options& options;
    const gossip::identity& identity;
    const gossip::origins& origins;
    const object_table& objects;
    gossip::gaps& gaps;
    gossip::opener& opener;
    copy_intake& copied;
    const gossip::copies& copies;
    gossip::questions& questions;
  };

  explicit gap_review(const needs& with) : with_(with) {}

  /// What the peer has said about all its objects.
  struct result {
    bool all;                        ///< true if this node has asked about all objects
    const claims& first;             ///< before its first answer
    const claims& last;              ///< after the last one
    const causal_context& unlisted;  ///< see `chunk::unlisted`
    bool is_server;                  ///< true if the peer is a sync server
  };

  /// Adopts the version vector that the peer had before its first answer, and opens and closes gaps.
  void conclude(const result& done, instant now);

 private:
  causal_context with_folded(causal_context told, const object_key& key) const;
  void note_doubt(const object_key& key, const gap& theirs, const causal_context& told, bool inherits,
                  instant now);

  const needs with_;
};

}  // namespace hearsay::gossip
