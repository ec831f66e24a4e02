// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <vector>

namespace hearsay::sim {

/// A recursive mutex for `gossip::replicated<T, sim::mutex>`. A `hold` keeps it locked across the steps of a
/// simulation, as another thread would. The engine then finds the object busy.
class mutex {
 public:
  /// An unlocked mutex.
  mutex() = default;
  mutex(const mutex&) = delete;
  mutex& operator=(const mutex&) = delete;

  /// Locks the mutex. Throws `violation` if the mutex is held, because a real thread would have to wait.
  void lock();
  /// Locks the mutex, unless it is held. Returns true if it has locked the mutex.
  bool try_lock();
  /// Undoes one `lock` or `try_lock`.
  void unlock();

 private:
  friend class hold;
  bool held_ = false;
};

/// Simulates a long `read` or `update` on another thread.
///
///     hearsay::sim::hold busy;
///     object->read([&](const auto&) { busy.mark(); });
///     busy.begin();
///     all.run_for(std::chrono::milliseconds(20));
///     busy.end();
///
/// Do not use the object meanwhile. The object has to outlive the hold.
class hold {
 public:
  /// Holds nothing.
  hold() = default;
  hold(const hold&) = delete;
  hold& operator=(const hold&) = delete;
  /// Calls `end`.
  ~hold() { end(); }

  /// Notes every `sim::mutex` that the calling thread has locked at the moment.
  void mark();
  /// Holds the mutexes that `mark` has noted. Call it after the read or update has returned.
  void begin() noexcept;
  /// Releases the mutexes.
  void end() noexcept;
  /// True between `mark` and `end`.
  bool active() const noexcept { return !mutexes_.empty(); }

 private:
  std::vector<mutex*> mutexes_;
};

}  // namespace hearsay::sim
