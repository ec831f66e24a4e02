// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <string>

#include <hearsay/gossip/options.hpp>

#include "transport/sqlite/writer_ticket.hpp"
#include "transport/zmq/security.hpp"

namespace hearsay::transport {

/// The replica id with which a process begins: the id in the ticket of the last process, or a new one. The id
/// of a node with a key always derives from its current key.
class first_writer {
 public:
  /// `found` is empty without `node_options::keep_writer`, and `keys` is null without a key.
  first_writer(found_ticket found, security* keys, const gossip::options& options);

  replica_id id() const { return id_; }
  /// Whether the last process had the same id.
  bool continues() const { return found_.ticket && found_.ticket->id == id_; }
  /// Why the engine runs as `current`, and not as the last process. Empty if there is nothing to explain.
  std::string why_not_continued(replica_id current) const;

 private:
  const found_ticket found_;
  replica_id id_;
};

}  // namespace hearsay::transport
