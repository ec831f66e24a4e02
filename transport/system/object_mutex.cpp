// SPDX-License-Identifier: BSL-1.0
#include <chrono>
#include <memory>
#include <thread>

#include <hearsay/node/detail/object_mutex.hpp>

namespace hearsay::detail {
namespace {

using time = std::chrono::steady_clock;

/// Looks again and again until `holds()` or the end. Returns what it found last.
bool wait_until(time::time_point end, const auto& holds) {
  bool found = holds();
  while (!found && time::now() < end) {
    std::this_thread::sleep_for(std::chrono::microseconds(50));
    found = holds();
  }
  return found;
}

}  // namespace

bool object_mutex::lock_soon() {
  if (owner_.load(std::memory_order_relaxed) == this_thread()) return lock(), true;
  if (wanted_.load(std::memory_order_relaxed)) let_node_in();
  // ThreadSanitizer does not know the function that waits for the steady clock.
  if (!mutex_.try_lock() &&
      !mutex_.try_lock_until(std::chrono::system_clock::now() + std::chrono::milliseconds(5)))
    return false;
  own();
  return true;
}

bool object_mutex::try_lock() {
  if (owner_.load(std::memory_order_relaxed) == this_thread()) return false;
  const auto lock = [&] { return mutex_.try_lock(); };
  if (!lock() && (wanted_.exchange(true) || !wait_until(time::now() + std::chrono::milliseconds(1), lock)))
    return false;
  wanted_ = false;
  own();
  return true;
}

bool object_mutex::before_fork(std::chrono::steady_clock::time_point end) {
  if (held_ || lost_ || owner_ == this_thread()) return true;
  held_ = wait_until(end, [&] {
    wanted_ = true;  // each time, because a writer that has waited in vain clears it
    return mutex_.try_lock();
  });
  wanted_ = false;
  return held_;
}

void object_mutex::after_fork(bool child) {
#ifdef _LIBCPP_VERSION
  // The timed_mutex of libc++ contains a condition variable, on which threads of the parent may have waited.
  // Unlocking it in the child would wait for them forever. So the child gets a new one, which is locked, too.
  if (child) std::construct_at(&mutex_)->lock();
#endif
  if (held_) {
    mutex_.unlock();
  } else if (child && owner_ != this_thread()) {
    wanted_ = lost_ = true;
  }
  held_ = false;
}

void object_mutex::let_node_in() {
  if (lost_) refuse();
  wait_until(time::now() + std::chrono::milliseconds(10), [&] { return !wanted_; });
  wanted_ = false;
}

}  // namespace hearsay::detail
