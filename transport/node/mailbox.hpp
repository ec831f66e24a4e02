// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <exception>
#include <functional>
#include <memory>
#include <mutex>
#include <unordered_set>
#include <vector>

#include <hearsay/gossip/object.hpp>
#include <hearsay/node/detail/system_calls.hpp>
#include <hearsay/node/time_limit.hpp>

namespace hearsay::gossip {
class engine;
}

namespace hearsay::transport {

/// Everything that the thread of a node shares with the threads of the program: its work, and the news of it.
///
/// A thread that takes several locks takes them in this order: the lock of the engine, of an object,
/// of the mailbox, of the publisher, of the executor. Nothing waits for the engine while it holds an object.
class mailbox {
 public:
  using instant = gossip::instant;
  using work = std::function<void(gossip::engine&)>;

  /// Throws `std::system_error` if the process has no descriptors left.
  mailbox();

  /// @name For all threads
  /// @{

  /// Waits until the node's thread has done this work, and rethrows what it throws. Returns false, without
  /// doing it, if that thread has ended.
  bool run(const work& what);
  /// Reports an update. The node's thread takes it when a flush can be due.
  void touched(const std::shared_ptr<gossip::object>& object);
  /// Tells the engine which objects were updated. Requires the lock of the engine.
  void take_updates(gossip::engine& engine);
  /// Ends the sleep of the node's thread.
  void wake();
  /// Lets all threads in `wait_for` look again.
  void notify();
  /// See `node::wait_for`.
  bool wait_for(time_limit timeout, const std::function<bool()>& holds);
  /// Asks the node's thread to end.
  void stop();
  /// Whether the node's thread has ended.
  bool closed();
  /// The exception that ended it, or null.
  std::exception_ptr error();
  /// @}

  /// @name For the node's thread
  /// @{

  /// What `take` has found.
  struct letters {
    bool updates = false;  ///< whether objects were updated
    bool stop = false;     ///< whether the node has to stop
  };
  /// Does the work that waits, after `take_updates`.
  letters take(gossip::engine& engine);
  /// Readable when there is something to take.
  int handle() const { return receiver_.get(); }
  /// Call this before and after sleeping. Returns when the sleep has to end, which is `until` at the latest.
  /// Updates do not end it before `collects_until`; see `gossip::engine::collects_until`.
  instant sleep(instant until, instant collects_until);
  void wake_up();
  /// Does the work that waits, and refuses more.
  void close(gossip::engine& engine, std::exception_ptr error);
  /// @}

 private:
  struct call {  // on the stack of the waiting thread
    const work* what;
    std::exception_ptr error{};
    bool done = false;
  };

  struct updates {
    std::unordered_set<std::shared_ptr<gossip::object>> objects{};
    instant since{0};  // when the first of them was updated
  };

  static void tell(const updates& made, gossip::engine& engine);
  void answer(const std::vector<call*>& calls, gossip::engine& engine);
  void signal();  // requires `mutex_`

  detail::descriptor receiver_;  // of a pipe, which holds one byte while `signalled_`

  std::mutex mutex_;  // guards everything below
  std::condition_variable changed_;
  detail::descriptor sender_;
  bool signalled_ = false;
  updates updates_;
  instant wakes_at_{0};  // when the node's thread stops sleeping; earlier than now while it is awake
  instant collects_until_{0};
  std::vector<call*> calls_;
  std::uint64_t activity_ = 0;  // counts the calls of `notify`
  bool stopping_ = false;
  bool closed_ = false;
  std::exception_ptr error_;
};

}  // namespace hearsay::transport
