// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <atomic>
#include <condition_variable>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <typeindex>
#include <utility>

#include "transport/node/completions.hpp"
#include "transport/node/condition.hpp"
#include "transport/node/guarded_engine.hpp"

namespace hearsay::transport {

/// The calls of `node::sync` and `node::catch_up` that have no result yet. The node's thread looks at their
/// conditions, and then wakes the calling thread, or passes the result on to a callback.
///
/// Each wait ends exactly once: when its condition holds, gives up or throws, at its `end`, or when the node
/// stops. There is one look before that in any case.
class waits {
 public:
  using instant = gossip::instant;

  /// Keeps references to all arguments.
  waits(guarded_engine& engine, mailbox& mail, completions& callbacks)
      : engine_(engine), mail_(mail), callbacks_(callbacks) {}

  /// Blocks until the wait has ended. Throws what the condition throws.
  saved_copies wait(std::unique_ptr<condition> what, instant end);
  /// Returns at once. Throws like `completions`, and never calls `done` then.
  void start(std::unique_ptr<condition> what, instant end, completions::callback done);

  /// @name For the node's thread
  /// @{

  /// Takes the first look at new waits.
  void begin(gossip::engine& engine, instant now);
  /// Looks at all waits that have begun. Returns when the next turn is due.
  instant proceed(gossip::engine& engine, instant now);
  /// Ends all waits, after the engine and the disk have closed. Later ones end on their own thread.
  void close(gossip::engine& engine, instant now);
  /// @}

  /// Throws `gossip::discarded_error` as `gossip::engine::take_discarded` demands. Requires the engine's
  /// lock.
  void require_kept(gossip::engine& engine, const gossip::wait_start& since);
  /// See `gossip::wait_start`. Needs no lock of the engine.
  std::uint64_t reported() {
    const std::lock_guard lock(mutex_);
    return reported_;
  }

 private:
  struct waiter {
    std::unique_ptr<completions::callback> done;  // null for a thread that blocks
    std::optional<wait_result> result;            // for that thread; guarded by `mutex_`
    std::condition_variable ended;
    std::atomic<bool> decided = false;  // set by the thread that chooses the result
  };
  // Equal waits that begin in the same turn share one condition.
  struct group {
    const instant made = steady_now();
    std::unique_ptr<condition> what;
    std::multimap<instant, std::shared_ptr<waiter>> by_end;
    std::optional<gossip::wait_start> start;  // from the first look on, if it reports discards
    std::optional<saved_copies> so_far;       // guarded by `mutex_`
  };
  // The last element is `reported_` when the waits were added, if they report discards.
  using group_key = std::tuple<std::type_index, condition::argument_list, std::optional<std::uint64_t>>;
  using group_list = std::multimap<group_key, std::shared_ptr<group>>;

  std::shared_ptr<group> add(std::unique_ptr<condition>& what, instant end, std::shared_ptr<waiter> who);
  wait_result look_after_stop(condition& what);
  instant begin_of(const group_key& key, const group& fresh) const;
  group_list take_new(gossip::engine& engine, instant now);
  instant look_at(group_list& groups, gossip::engine& engine, instant now, bool stopped);
  void finish(waiter& who, wait_result result);

  guarded_engine& engine_;
  mailbox& mail_;
  completions& callbacks_;

  // For the node's thread.
  group_list begun_;
  instant next_begin_ = instant::max();  // of a group that is still in `new_`

  std::mutex mutex_;  // guards everything below
  std::map<group_key, std::shared_ptr<group>> new_;
  bool closed_ = false;
  std::uint64_t reported_ = 0;  // see `gossip::wait_start`; guarded by `mutex_`
};

}  // namespace hearsay::transport
