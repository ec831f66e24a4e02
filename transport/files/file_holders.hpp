// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <span>
#include <vector>

#include <hearsay/gossip/fragment.hpp>

#include "transport/files/file_folder.hpp"

namespace hearsay::transport {

/// Knows which peers have which files, and composes the questions about that. Any thread may call.
///
/// Each peer has at most one open question, about many files. Its number is even, and those of a
/// `gossip::download` are odd.
class file_holders {
 public:
  using instant = gossip::instant;

  /// What some peers have answered about one file.
  struct tally {
    std::size_t holders = 0;   ///< those that have it, and stay
    std::size_t not_kept = 0;  ///< those that fetch no files of its object
    std::size_t leaving = 0;   ///< those that are leaving, whatever they have
  };

  /// Counts the answers to questions from the time `since` on.
  tally count(const file_id& id, std::span<const replica_id> peers, instant since) const;
  /// Asks a peer about those files that it is not known to have. Nothing if no question is due.
  std::optional<gossip::next_fragment> question(replica_id peer, std::span<const file_id> files,
                                                instant since, instant now);
  /// Whether a fragment answers such a question.
  static bool is_answer(const gossip::fragment& body) { return body.answers % 2 == 0; }
  /// Takes it. Returns true if the peer has made progress.
  bool take(replica_id peer, const gossip::fragment& body, instant now);

  /// Forgets the contents of a name.
  void forget(const file_key& key);
  /// Forgets all peers but these.
  void keep_only(std::span<const replica_id> peers);

 private:
  struct answer {
    gossip::file_state state;
    instant asked;
  };
  struct peer_record {
    std::map<file_id, answer> files{};
    bool leaving = false;
    std::vector<file_id> open{};  // the files in the question without an answer
    std::uint32_t number = 0;     // of that question
    instant asked{0};             // when it was first sent
    instant next{0};              // when a question is due
  };

  static const answer* known(const peer_record& of, const file_id& id, instant since);

  mutable std::mutex mutex_;
  std::map<replica_id, peer_record> peers_;
};

}  // namespace hearsay::transport
