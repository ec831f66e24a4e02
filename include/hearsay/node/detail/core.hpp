// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <functional>
#include <list>
#include <memory>
#include <string>
#include <thread>
#include <utility>

#include <hearsay/crdt/detail/process.hpp>
#include <hearsay/crdt/replica.hpp>
#include <hearsay/gossip/object.hpp>
#include <hearsay/node/detail/fork.hpp>
#include <hearsay/node/detail/object_mutex.hpp>

namespace hearsay {
struct node_options;
}
namespace hearsay::transport {
class executor;
class runner;
}  // namespace hearsay::transport

namespace hearsay::detail {

/// An object of a node.
template <crdt T>
using node_object = gossip::replicated<T, object_mutex>;

/// Counts the updates and reads that run on the calling thread. Each of them holds the lock of an object.
class lock_count {
 public:
  lock_count() { ++count_; }
  lock_count(const lock_count&) = delete;
  lock_count& operator=(const lock_count&) = delete;
  ~lock_count() { --count_; }

  /// Converts to the count of the calling thread.
  static constexpr struct {
    operator std::size_t() const noexcept { return this_thread_state().locks_held; }
  } held{};

 private:
  std::size_t& count_ = this_thread_state().locks_held;
};

/// A function that a node calls outside its own thread, on one thread at a time.
class callback {
 public:
  explicit callback(std::shared_ptr<transport::executor> threads) : threads_(std::move(threads)) {}

  /// Schedules one more call and returns at once. Returns false if the callback or its node has ended.
  bool post() noexcept;
  /// Waits for a running call and destroys the function. A call that ends its own callback does not wait for
  /// itself.
  void end() noexcept;

 private:
  friend transport::executor;
  bool in_use() const { return running_on_ != std::thread::id(); }

  const std::shared_ptr<transport::executor> threads_;
  // The executor's mutex guards the rest, except for `call_` while `running_on_` is set: only that thread
  // uses it.
  std::function<void()> call_;
  std::thread::id running_on_;  // the thread that runs or destroys `call_`
  std::size_t due_ = 0;         // number of calls to make
  bool ended_ = false;
  std::list<std::shared_ptr<callback>>::iterator position_;  // valid until the callback has ended
};

/// How handles reach their node. In a child process, every use throws `std::logic_error`.
class core_ptr : public process_ptr<transport::runner> {
 public:
  using process_ptr::process_ptr;

  /// The replica that writes. Any thread may use it while it holds the lock of the object that it changes.
  replica& self() const;
  /// Continues under a new replica id; see `gossip::engine::renew_identity`.
  void renew_identity() const;
  /// Waits while too many updates wait for the disk. Throws `gossip::storage_error` if none can be saved.
  /// Also waits while `gossip::object::flush_waits`. Does nothing within an update or a read, whose object
  /// would wait, too.
  void wait_to_update(const gossip::object& object) const;
  /// Reports an update to the node's thread, and returns at once.
  void touched(const std::shared_ptr<gossip::object>& object) const;
  /// Waits until the node's thread has taken the updates of all objects. Does nothing within an update or a
  /// read.
  void flush() const;
  /// Creates a callback that calls `listen`. An exception from `listen` becomes an event about the object
  /// named `object`.
  std::shared_ptr<callback> add_listener(std::string object, std::function<void()> listen) const;
};

/// Pauses a listener whose last call has stood for many updates, for a millisecond at most. It would
/// otherwise take a whole core to contend with the writer for a few entries at a time.
void rest_after(std::size_t updates);

}  // namespace hearsay::detail
