// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include <hearsay/gossip/fragment.hpp>

#include "transport/files/file_folder.hpp"

namespace hearsay::transport {

/// Answers the questions of peers about files. Not thread-safe.
///
/// > It says that it has a file only if the bytes on the disk have matched their hash.
class file_server {
 public:
  using instant = gossip::instant;

  /// What the server needs of its node.
  struct links {
    /// Whether this node fetches the files of an object.
    std::function<bool(const name_hash&)> keeps;
    /// Whether this node has just received bytes of some file.
    std::function<bool()> fetches;
    /// The bytes of a file were damaged, and are gone.
    std::function<void(const file_id&)> lost;
    /// A peer has asked about bytes that the folder lacks. Somebody may have removed them.
    std::function<void(const file_id&)> absent;
    std::function<void(const std::string& problem)> report;
  };

  file_server(const file_folder& folder, const wire::limits& most, links node)
      : folder_(folder), most_(most), node_(std::move(node)) {}

  /// Answers a request whose ids are valid. A node that only dials out is a `device`.
  gossip::fragment answer(replica_id from, const gossip::next_fragment& asked, bool device, instant now);
  /// Hashes a few MiB of the files that peers have asked about. Returns false if there are none.
  bool check_some();

 private:
  struct reader {
    replica_id who;
    instant until;
  };

  void send_bytes(replica_id from, const gossip::next_fragment& asked, bool device, instant now,
                  gossip::fragment& answer);
  void tell_states(const gossip::next_fragment& asked, gossip::fragment& answer);
  gossip::file_state state_of(const file_id& id) const;
  bool hash_block(const file_id& id, std::span<std::byte> buffer, std::size_t& spent);

  const file_folder& folder_;
  const wire::limits most_;
  const links node_;
  std::map<name_hash, reader> readers_;  // of a device
  std::set<file_id> unchecked_;          // whole files
  file_id checked_{};                    // the one that `hash_` belongs to
  std::unique_ptr<content_hasher> hash_;
};

}  // namespace hearsay::transport
