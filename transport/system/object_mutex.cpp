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

// ThreadSanitizer does not know the function that waits for the steady clock.
bool lock_within(std::timed_mutex& mutex, std::chrono::milliseconds most) {
  return mutex.try_lock_until(std::chrono::system_clock::now() + most);
}

}  // namespace

bool object_mutex::wait_for_turn(bool may_join) {
  constexpr std::chrono::milliseconds patience(10), between_looks(1);
  if (may_join && join()) return false;
  if (others_go_first()) let_others_in(may_join);
  const time::time_point starves = time::now() + patience;
  bool locked = false, starving = false;
  // The lock may pass to a long read meanwhile.
  while (!(may_join && join()) && !(locked = lock_within(mutex_, may_join ? between_looks : patience))) {
    if (starving || time::now() < starves) continue;
    starving = true;
    ++starving_;
    if (!may_join) {
      mutex_.lock();
      locked = true;
      break;
    }
  }
  if (starving) --starving_;
  if (locked) own();
  return locked;
}

bool object_mutex::join() noexcept {
  for (unsigned seen = guests_.load(std::memory_order_relaxed); (seen & admitting) != 0;) {
    if (guests_.compare_exchange_weak(seen, seen + one_guest, std::memory_order_acquire)) return true;
  }
  return false;
}

void object_mutex::wait_for_guests() noexcept {
  constexpr int spins = 2000;  // a guest takes less than a microsecond, unless it has lost its core
  const auto gone = [this] { return guests_.load(std::memory_order_acquire) == 0; };
  guests_.fetch_and(~admitting, std::memory_order_relaxed);
  for (int left = spins; left > 0; --left) {
    if (gone()) return;
  }
  wait_until(time::time_point::max(), gone);
}

bool object_mutex::lock_soon() {
  if (owner_.load(std::memory_order_relaxed) == this_thread()) return lock(), true;
  if (others_go_first()) let_others_in(false);
  if (!mutex_.try_lock() && !lock_within(mutex_, std::chrono::milliseconds(5))) return false;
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
  if (child) starving_ = guests_ = 0;  // these threads stay in the parent
  if (held_) {
    mutex_.unlock();
  } else if (child && owner_ != this_thread()) {
    wanted_ = lost_ = true;
  }
  held_ = false;
}

void object_mutex::let_others_in(bool may_join) {
  if (lost_) refuse();
  const auto joins = [&] { return may_join && (guests_ & admitting) != 0; };
  if (!wait_until(time::now() + std::chrono::milliseconds(10), [&] { return !others_go_first() || joins(); }))
    wanted_ = false;
}

}  // namespace hearsay::detail
