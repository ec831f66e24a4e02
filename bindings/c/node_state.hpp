// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <atomic>
#include <memory>
#include <mutex>
#include <set>
#include <vector>

#include <hearsay/dynamic.hpp>
#include <hearsay/gossip/event.hpp>
#include <hearsay/node/detail/fork.hpp>

#include "item_queue.hpp"

namespace hearsay::c {

/// What a node shares with the handles of its objects and watches, which may outlive it.
class node_state {
 public:
  /// Whether this is a child of the process that has started the node.
  bool inherited() const { return made_.inherited(); }
  void require_own_process() const {
    if (inherited()) refuse_forked();
  }
  /// C++ accepts writes after `stop`. Here, a thread that still writes while its program ends has to learn
  /// that no peer gets the update.
  void require_running() const {
    require_own_process();
    if (stopping_) refuse_stopped();
  }

  /// Notes a handle of the program, until `remove_object`.
  void add_object(const any_object& handle);
  void remove_object(const any_object& handle) noexcept;

  /// Makes `require_running` throw, and waits for the writes that have passed it.
  void end_writes();
  /// Ends all queues, also those that are made later.
  void end_queues() noexcept;

  /// A queue that ends with the node. It gets the node's events if `for_events` is true.
  std::shared_ptr<item_queue> new_queue(bool for_events);
  void publish(const gossip::event& happened);

 private:
  struct reader {
    std::weak_ptr<item_queue> queue;
    bool for_events;
  };

  [[noreturn]] static void refuse_stopped();
  [[noreturn]] static void refuse_forked();

  detail::process_mark made_;
  std::atomic<bool> stopping_ = false;
  std::mutex mutex_;
  std::vector<reader> readers_;
  bool ended_ = false;
  std::mutex objects_mutex_;  // a write can publish an event while `end_writes` waits for it
  std::set<const any_object*> objects_;
};

}  // namespace hearsay::c
