// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <mutex>
#include <utility>

#include <hearsay/crdt/detail/process.hpp>

namespace hearsay::detail {

class fork_handlers;

/// The lock of an object. The threads of the program lock it, and wait for each other. The thread of the node
/// only tries to, and waits for a millisecond at most. It then has the next turn, however often the program
/// uses the object. A thread can lock it repeatedly.
///
/// A child process can lock it, too, because a fork waits until other threads have unlocked it. If one of
/// them takes longer than 100 ms, `lock` throws `std::logic_error` in the child.
/// It is recursive, so that an update can read its own object through another function.
class object_mutex {
 public:
  object_mutex();
  object_mutex(const object_mutex&) = delete;
  object_mutex& operator=(const object_mutex&) = delete;
  ~object_mutex();

  /// Locks the object for the program.
  void lock() {
    if (owner_.load(std::memory_order_relaxed) == this_thread()) {
      ++depth_;
      return;
    }
    if (wanted_.load(std::memory_order_relaxed)) let_node_in();
    mutex_.lock();
    own();
  }

  /// The same, but gives up after some milliseconds. Returns true if it has locked the object.
  bool lock_soon();

  /// Locks the object for the node. False if any thread has locked it, including the calling one.
  bool try_lock();

  /// Unlocks the object, after as many calls as of the others.
  void unlock() {
    if (--depth_ != 0) return;
    owner_.store(nullptr, std::memory_order_relaxed);
    mutex_.unlock();
  }

 private:
  friend class fork_handlers;

  // Before a fork, on the thread that forks. `after_fork` follows in both processes. Returns false if
  // another thread still has the lock at the `end`.
  bool before_fork(std::chrono::steady_clock::time_point end);
  void after_fork(bool child);
  [[noreturn]] static void refuse();

  // An address that differs from thread to thread, and is the same in all modules of a program. <thread>
  // takes long to compile.
  static const void* this_thread() noexcept {
#if defined(__linux__) && !defined(HEARSAY_PLAIN_POSIX) && (defined(__x86_64__) || defined(__aarch64__))
    return __builtin_thread_pointer();
#else
    return &this_thread_state();
#endif
  }
  void own() {
    owner_.store(this_thread(), std::memory_order_relaxed);
    depth_ = 1;
  }

  // The node tries again every few milliseconds. If it does not come, the program goes on.
  void let_node_in();

  fork_handlers& handlers_;  // of the module that constructed this lock
  std::timed_mutex mutex_;
  std::atomic<const void*> owner_ = nullptr;
  std::atomic<bool> wanted_ = false;  // the node has found the object locked
  std::size_t depth_ = 0;             // guarded by `mutex_`
  bool held_ = false;                 // for a fork
  bool lost_ = false;                 // locked by a thread that this process does not have
};

}  // namespace hearsay::detail
