// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <chrono>
#include <limits>
#include <random>
#include <stdexcept>

#include <hearsay/crdt/clock.hpp>

#if defined(__linux__) && !defined(HEARSAY_PLAIN_POSIX)
#define HEARSAY_WALL_CLOCK CLOCK_REALTIME_COARSE  // faster than the exact one
#define HEARSAY_STEADY_CLOCK CLOCK_BOOTTIME       // counts while the machine sleeps
#elif defined(__APPLE__) || defined(HEARSAY_PLAIN_POSIX)
#define HEARSAY_WALL_CLOCK CLOCK_REALTIME
#define HEARSAY_STEADY_CLOCK CLOCK_MONOTONIC_RAW  // does so on macOS
#endif

#ifdef HEARSAY_WALL_CLOCK
#include <time.h>
#endif

namespace hearsay {
namespace {

#ifdef HEARSAY_WALL_CLOCK
std::uint64_t milliseconds_of(clockid_t which) {
  timespec now{};
  clock_gettime(which, &now);
  return static_cast<std::uint64_t>(now.tv_sec) * 1000 + static_cast<std::uint64_t>(now.tv_nsec) / 1'000'000;
}
#else
template <class Clock>
std::uint64_t milliseconds_of() {
  const auto since_epoch = Clock::now().time_since_epoch();
  return static_cast<std::uint64_t>(
      std::chrono::duration_cast<std::chrono::milliseconds>(since_epoch).count());
}
#endif

/// Whether two times are at most `range` apart. They may have wrapped around.
constexpr bool within(std::uint64_t range, std::uint64_t a, std::uint64_t b) {
  return a - b + range <= 2 * range;
}

}  // namespace

replica_id replica_id::random() {
  std::random_device entropy;
  std::uniform_int_distribution<std::uint64_t> draw(1);
  return {draw(entropy)};
}

std::string replica_id::printed() const { return fmt::format("{:016x}", value); }

std::string timestamp::printed() const { return fmt::format("{}.{}", milliseconds(), logical()); }

std::string stamp::printed() const { return fmt::format("{}@{}", time, by); }

std::uint64_t system_milliseconds() {
#ifdef HEARSAY_WALL_CLOCK
  return milliseconds_of(HEARSAY_WALL_CLOCK);
#else
  return milliseconds_of<std::chrono::system_clock>();
#endif
}

std::uint64_t steady_milliseconds() {
#ifdef HEARSAY_WALL_CLOCK
  return milliseconds_of(HEARSAY_STEADY_CLOCK);
#else
  return milliseconds_of<std::chrono::steady_clock>();
#endif
}

wall_clock::wall_clock(time_source wall, time_source steady)
    : wall_(std::move(wall)), steady_(std::move(steady)) {
  if (!steady_) return;
  last_ = wall_();
  trusted_offset_ = latest_offset_ = last_ - steady_();
}

std::uint64_t wall_clock::now() {
  std::uint64_t wall = wall_();
  if (!steady_) return corrected(wall);
  // In this order, no reading from before a jump meets the correction from after it.
  if (correction_ == 0 && wall == last_) return wall;
  // Both clocks are read under the lock, so that a delayed thread never judges by old readings.
  const std::lock_guard lock(mutex_);
  wall = wall_();
  const std::uint64_t steady = steady_();
  const std::uint64_t difference = wall - steady;
  if (!within(tolerance, difference, trusted_offset_)) {
    if (!within(tolerance, difference, latest_offset_)) {
      latest_offset_ = difference;
      since_ = steady;
    }
    if (steady - since_ < confirmation_time) return corrected(steady + trusted_offset_);
    last_ = 0;
    correction_ = 0;
  }
  trusted_offset_ = latest_offset_ = difference;
  last_.store(wall, std::memory_order_relaxed);
  return corrected(wall);
}

std::uint64_t wall_clock::latest() {
  const std::uint64_t followed = now();
  // With a correction, a jump probably sets the wall clock to the time that is followed already.
  return steady_ && correction_ == 0 ? std::max(followed, wall_()) : followed;
}

void wall_clock::confirm(timestamp seen) {
  const std::uint64_t followed = now();
  const std::lock_guard lock(mutex_);
  const std::uint64_t jump = latest_offset_ - trusted_offset_;
  if (static_cast<std::int64_t>(jump) <= 0 || correction_ != 0) return;
  if (within(std::min(confirmation_range, jump / 2), seen.milliseconds(), followed + jump))
    trusted_offset_ = latest_offset_;
}

void wall_clock::correct(std::int64_t by) {
  const std::lock_guard lock(mutex_);
  // A jump that is still ignored must not end this correction later.
  const auto jump =
      static_cast<std::int64_t>(latest_offset_ - std::exchange(trusted_offset_, latest_offset_));
  const std::int64_t whole = correction_ + by - jump;
  last_ = 0;
  correction_ = within(tolerance, static_cast<std::uint64_t>(whole), 0) ? 0 : whole;
}

std::int64_t wall_clock::ignored_jump() const {
  const std::lock_guard lock(mutex_);
  return static_cast<std::int64_t>(latest_offset_ - trusted_offset_);
}

timestamp clock::now(timestamp floor) {
  const auto ms = wall_->now();
  const auto future = [&](std::uint64_t value) {
    return timestamp{value}.milliseconds() > ms + longest_lead_ &&
           value > last_.load(std::memory_order_relaxed);
  };
  const bool early = future(floor.value);
  std::atomic<std::uint64_t>& series = early ? ahead_ : last_;
  if (const auto ahead = ahead_.load(std::memory_order_relaxed); !early && ahead != 0 && !future(ahead))
    witness({ahead});  // its time has come
  auto last = series.load(std::memory_order_relaxed);
  for (;;) {
    const auto above = std::max(last, floor.value);
    if (ms >> 48 != 0 || above == std::numeric_limits<std::uint64_t>::max()) {
      throw std::overflow_error(
          "clock: no later timestamp exists; the wall clock or a witnessed stamp is too far in the future");
    }
    const auto next = std::max(above + 1, timestamp::from_milliseconds(ms).value);
    if (series.compare_exchange_weak(last, next, std::memory_order_relaxed)) return {next};
  }
}

void clock::witness(timestamp seen) noexcept {
  auto last = last_.load(std::memory_order_relaxed);
  while (last < seen.value && !last_.compare_exchange_weak(last, seen.value, std::memory_order_relaxed)) {
  }
}

}  // namespace hearsay
