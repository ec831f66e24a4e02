// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "transport/gossip/peers/seed_list.hpp"
#include "transport/gossip/rounds/goals.hpp"
#include "transport/gossip/rounds/rounds.hpp"

namespace hearsay::gossip {

/// Lets a mirror catch up with its keeper once more, after a time in which writers have not waited for it.
///
/// > The goal is a vector that follows the answer to a question from after `begin`.
///
/// Any earlier one may have waited in the connection while the process was stopped.
class rejoining {
 public:
  struct needs {
    const gossip::options& options;
    const gossip::identity& identity;
    peer_table& peers;
    outbox& out;
    const seed_list& seeds;
    const gossip::goals& goals;
    gossip::rounds& rounds;
  };

  explicit rejoining(const needs& with) : with_(with) {}

  /// Does nothing in other roles.
  void begin(instant now);
  void on_hello(const peer& from, const hello& body);
  /// Takes a whole vector.
  void on_vector(const peer& from, std::span<const version_vector::entry> theirs);
  void tick(instant now);
  instant next() const { return next_; }
  bool done() const { return next_ == instant::max(); }

 private:
  void forget_answer();

  const needs with_;
  std::uint64_t asked_at_ = 0;  // the answer repeats it
  replica_id keeper_{};         // once it has answered
  std::optional<goal> goal_;
  instant next_ = instant::max();
};

}  // namespace hearsay::gossip
