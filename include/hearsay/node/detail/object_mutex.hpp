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
/// uses the object. So does a thread of the program that has waited for 10 ms.
///
/// An owner that only reads can admit *guests*: threads that read a little, without the lock. It waits for
/// the last of them before it writes or unlocks. So guests need not wait for a long read, and cannot starve a
/// writer.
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
    if (!lock_at_once()) wait_for_turn(false);
  }

  /// The same, unless the thread can be a guest. Returns false then, and the thread has to call `leave`.
  bool lock_or_join() {
    if (owner_.load(std::memory_order_relaxed) == this_thread()) return ++depth_, true;
    return lock_at_once() || wait_for_turn(true);
  }
  /// Locks the object for the program, unless that would take any wait. False if the calling thread has it.
  bool lock_at_once() { return !others_go_first() && mutex_.try_lock() && (own(), true); }
  /// Ends the visit of a guest.
  void leave() noexcept { guests_.fetch_sub(one_guest, std::memory_order_release); }
  /// The thread that holds the lock lets short reads run beside it. It must call `dismiss_guests` before it
  /// unlocks.
  void admit_guests() noexcept { guests_.store(admitting, std::memory_order_release); }
  /// Admits no more guests, and waits until all have left.
  void dismiss_guests() noexcept {
    if (guests_.load(std::memory_order_relaxed) != 0) wait_for_guests();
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

  bool others_go_first() const {
    return wanted_.load(std::memory_order_relaxed) || starving_.load(std::memory_order_relaxed) != 0;
  }
  bool wait_for_turn(bool may_join);
  bool join() noexcept;
  void wait_for_guests() noexcept;
  // The node tries again every few milliseconds. If it does not come, the program goes on.
  void let_others_in(bool may_join);

  static constexpr unsigned admitting = 1, one_guest = 2;  // in `guests_`

  fork_handlers& handlers_;  // of the module that constructed this lock
  std::timed_mutex mutex_;
  std::atomic<const void*> owner_ = nullptr;
  std::atomic<bool> wanted_ = false;    // the node has found the object locked
  std::atomic<unsigned> starving_ = 0;  // threads of the program that have waited for long
  std::atomic<unsigned> guests_ = 0;
  std::size_t depth_ = 0;  // guarded by `mutex_`
  bool held_ = false;      // for a fork
  bool lost_ = false;      // locked by a thread that this process does not have
};

}  // namespace hearsay::detail
