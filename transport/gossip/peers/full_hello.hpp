// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <vector>

#include <hearsay/gossip/message.hpp>

#include "transport/gossip/ledger/records.hpp"

namespace hearsay::gossip {

/// A hello with the field that only the parts of an engine use. A reader of a plain `hello` ignores it.
struct full_hello {
  static constexpr gossip::kind id = hello::id;

  hello said;
  /// For a new node: members that the sender has lost; see `contacts`.
  std::vector<saved_contacts::lost_peer> lost{};

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    // This stops compiling when `hello` gets a further field, which would take the place of `lost`.
    auto& [endpoint, answer, version, abilities, salt, asked_at, time, release] = said;
    archive(endpoint, answer, version, abilities);
    appended(archive, salt, asked_at, time, release, lost);
  }
};

}  // namespace hearsay::gossip
