// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <array>
#include <cstdint>
#include <exception>

#include <hearsay/gossip/engine.hpp>
#include <hearsay/node/stats.hpp>

namespace hearsay::transport {

/// What a call of `node::sync` or `node::catch_up` waits for. It never blocks: `waits` looks at it again in
/// each turn of the node's thread. It covers the updates that were made before the first look.
class condition {
 public:
  using instant = gossip::instant;
  using argument_list = std::array<std::uint64_t, 2>;

  /// What a look has found.
  struct progress {
    saved_copies found{};           ///< the wait has succeeded if they are `enough`
    instant next = instant::max();  ///< when to look again, even if nothing happens
    bool gives_up = false;          ///< true if the wait has failed
  };

  explicit condition(argument_list of_call = {}) : arguments(of_call) {}
  condition(const condition&) = delete;
  condition& operator=(const condition&) = delete;
  virtual ~condition() = default;

  /// Requires the engine's lock. If the node has `stopped`, the wait ends with this result. What it throws
  /// goes to the program. A further look at the same time has the same result.
  virtual progress look(gossip::engine& engine, instant now, bool stopped) = 0;
  /// Throws a failure for which not each look has time to search. A wait calls this at its timeout.
  virtual void check_failure(const gossip::engine&) const {}

  /// Before their first look, conditions of one type with equal arguments can stand for each other.
  const argument_list arguments;
  /// True for a `sync` of the program, which fails if an erasure has discarded updates.
  bool reports_discards = false;
  /// The earliest timeout of the calls that wait. It is known before the first look.
  instant first_end = instant::max();
};

/// How a wait has ended.
struct wait_result {
  std::exception_ptr error{};
  saved_copies found{};
};

}  // namespace hearsay::transport
