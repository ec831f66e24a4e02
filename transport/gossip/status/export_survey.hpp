// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>

#include "transport/gossip/ledger/exports.hpp"
#include "transport/gossip/status/survey.hpp"

namespace hearsay::gossip {

/// Asks other nodes what they have at the beginning of an export, and knows which of them have not answered.
///
/// > Once no batch is missing, this node has all that the nodes had which have answered.
class export_survey {
 public:
  struct needs {
    const gossip::options& options;
    const gossip::identity& identity;
    const gossip::origins& origins;
    const version_vector& versions;
    const object_table& objects;
    peer_table& peers;
    const gossip::fragments& fragments;
    const seed_list& seeds;
    gossip::rounds& rounds;
    const dead_entries& dead;
    const gossip::catching_up& catching_up;
    const std::unique_ptr<gossip::group>& group;
    gossip::survey& survey;
  };

  static constexpr duration patience = std::chrono::seconds(1);  ///< for an answer
  /// For that of a member to which this node has to connect first, which takes several round trips.
  static constexpr duration greeting_patience = std::chrono::seconds(3);
  static constexpr duration repeat_pause = std::chrono::milliseconds(100);

  explicit export_survey(const needs& with) : with_(with) {}

  /// Asks the peers, and forgets their earlier answers.
  void begin(instant now);
  /// Takes the whole version vector of a peer, or no entries if it equals that of this node.
  void on_vector(replica_id who, std::span<const version_vector::entry> theirs);
  /// Returns nothing once the batches in the answers are here, each peer has answered or had its time, and no
  /// judge is at work. Repeats the questions, and asks the voters, seeds and servers that have become peers
  /// meanwhile.
  std::optional<export_wait::fetch> progress(instant now);
  /// The nodes that may keep confirmed writes which no answer shows: voters that are dead, have left for now
  /// or are silent, dead or silent leaves with a disk, seeds that are down, and the server of a client.
  std::set<std::string> silent_nodes(instant now) const;

 private:
  const peer* server() const;
  bool ask_latecomers(instant now);
  void repeat_questions(instant now);
  std::optional<std::uint64_t> missing_batches(instant now);
  bool awaits_keeper(instant now);
  std::set<std::string> silent_members() const;

  const needs with_;
  std::map<replica_id, std::optional<goal>> goals_;  // nothing until the peer answers
  std::set<replica_id> greeted_;                     // those of them that are no peers yet
  instant asked_{0};                                 // when a peer has last got its first question
  instant repeated_{0};

  struct last_question {  // to the keeper, once all other batches are here
    instant until{0};
    std::uint64_t steps = 0;
    bool is_asked = false, is_answered = false;
  } keeper_;
};

}  // namespace hearsay::gossip
