// SPDX-License-Identifier: BSL-1.0
#include "transport/node/first_writer.hpp"

#include <fmt/format.h>

#include <utility>

namespace hearsay::transport {

first_writer::first_writer(found_ticket found, security* keys, const gossip::options& options)
    : found_(std::move(found)) {
  if (found_.ticket) id_ = keys != nullptr ? keys->new_replica(found_.ticket->salt) : found_.ticket->id;
  if (continues()) return;
  id_ = replica_id::random();
  if (keys != nullptr) {
    id_ = keys->new_replica(id_.value);
  } else if (options.make_id) {
    id_ = options.make_id(id_.value);
  }
}

std::string first_writer::why_not_continued(replica_id current) const {
  if (!found_.ticket || found_.ticket->id == current) return found_.fault;
  return fmt::format(
      "{} since it had the id {}",
      continues() ? "its clock went back or its data were damaged or dropped" : "its key has changed",
      found_.ticket->id);
}

}  // namespace hearsay::transport
