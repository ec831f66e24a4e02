// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <string>
#include <vector>

#include <hearsay/gossip/message.hpp>
#include <hearsay/membership/members.hpp>

#include "transport/gossip/peers/contacts.hpp"

namespace hearsay::gossip {

/// Keeps the lost members in the `contacts` of this node in line with the list of members. It has no state of
/// its own.
///
/// > What the list says of a member counts for more than a contact.
class lost_members {
 public:
  lost_members(const membership::members& list, contacts& lost) : list_(list), contacts_(lost) {}

  /// Those that the list has forgotten after a day without contact.
  std::vector<lost_peer> unlisted() const;
  /// The one with this name, or null.
  const lost_peer* find(const std::string& name) const;
  /// Takes over those that a peer has lost, unless the list knows better.
  void inherit(std::vector<lost_peer> members);
  /// Drops those that have left. `pruned` is true if the horizon of the list has just risen. No dead member
  /// after the time `recently` is due to leave the list.
  void drop_departed(bool pruned, timestamp recently);

 private:
  const membership::members& list_;
  contacts& contacts_;
};

}  // namespace hearsay::gossip
