// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/node/files.hpp>

#include "transport/files/file_folder.hpp"
#include "transport/gossip/peers/download.hpp"

namespace hearsay::transport {

/// Fetches the bytes that a folder lacks, one file at a time. The files take turns of a second, so that a
/// large one keeps no small one waiting. Not thread-safe.
class file_fetcher {
 public:
  using instant = gossip::instant;

  /// A node that may have files.
  struct source {
    gossip::duration trip = gossip::duration::max();  ///< the shortest time of its answers
    bool connected = false;                           ///< false for a member that is no peer yet
  };
  /// What the fetcher needs of its node.
  struct links {
    std::function<std::map<replica_id, source>()> peers;
    std::function<void(replica_id to, gossip::next_fragment)> ask;
    /// A file is whole.
    std::function<void(const file_id&)> arrived;
    std::function<void(const std::string& problem)> report;
  };

  file_fetcher(const file_folder& folder, const wire::limits& most, links node)
      : folder_(folder), most_(most), node_(std::move(node)) {}

  /// Fetches the content of a name unless it is here, in place of an earlier one. Nothing ends that.
  void want(const file_key& key, const std::optional<file_info>& file, instant now);
  /// Puts a file before the others until `end`, and tries its peers more often.
  void hurry(const file_key& key, instant end, instant now);
  /// Takes the answer of a peer.
  void take(replica_id from, gossip::fragment answer, instant now);
  /// Sends the requests that are due.
  void ask(instant now);
  /// The same, and goes on to the next file.
  void tick(instant now);
  /// When `tick` has to be called next.
  instant next() const;
  /// The number of files that wait because they do not fit on the disk.
  std::size_t without_room() const { return without_room_.size(); }
  /// The number of files for which it has asked all peers in vain for some seconds.
  std::size_t unavailable() const { return unavailable_.size(); }

 private:
  struct wanted {
    file_info file;
    std::unique_ptr<content_hasher> hash{};  // of the partial file
    std::vector<replica_id> sources{};       // the peers that are left to try, from the back
    unsigned passes = 0;                     // over all peers, in vain
    unsigned lonely_turns = 0;               // without any peer
    unsigned mismatches = 0;                 // of the hash
    bool insists = false;                    // see `next_fragment`
    instant due{0};
    instant hurry_until{0};
  };
  struct transfer {
    file_id id;
    replica_id from;
    open_file partial;
    gossip::download pulled;
    instant turn_ends;
  };

  void schedule(const file_key& key, instant due);
  void begin(const file_key& key, instant now);
  void choose_sources(wanted& file, const std::map<replica_id, source>& peers) const;
  void step_back(replica_id served, instant now);
  void end_turn(instant now);
  void finish(const open_file& partial, const file_id& id, instant now);
  void done(const file_id& id);
  void guard(file_key key, instant now, const std::function<void()>& work);

  const file_folder& folder_;
  const wire::limits most_;
  const links node_;
  std::map<file_key, wanted> wanted_;
  std::set<std::pair<instant, file_key>> queue_;  // all wanted files but the current one
  std::set<file_key> without_room_, unavailable_;
  std::optional<transfer> current_;
  replica_id good_source_{};  // the last peer that has sent bytes, and the pace of its link
  gossip::link_pace good_pace_;
};

}  // namespace hearsay::transport
