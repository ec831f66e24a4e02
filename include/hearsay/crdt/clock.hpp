// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cereal/cereal.hpp>

#include <atomic>
#include <chrono>
#include <compare>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include <hearsay/crdt/deadline.hpp>
#include <hearsay/crdt/detail/print.hpp>
#include <hearsay/crdt/replica_id.hpp>
#include <hearsay/crdt/type_name.hpp>

namespace hearsay {

/// A hybrid logical timestamp. The upper 48 bits are milliseconds since the Unix epoch. The lower 16 bits are
/// a logical counter that orders events within one millisecond.
struct timestamp {
  std::uint64_t value = 0;  ///< both parts in one number

  /// The first timestamp of a millisecond.
  static constexpr timestamp from_milliseconds(std::uint64_t ms) noexcept { return {ms << 16}; }

  /// Milliseconds since the Unix epoch.
  constexpr std::uint64_t milliseconds() const noexcept { return value >> 16; }
  /// The logical counter.
  constexpr std::uint16_t logical() const noexcept { return static_cast<std::uint16_t>(value); }
  /// The earlier name of `logical`.
  [[deprecated("it is called logical")]] constexpr std::uint16_t logic() const noexcept { return logical(); }

  /// Orders by time.
  friend auto operator<=>(const timestamp&, const timestamp&) = default;

  /// Prints the milliseconds and the logical counter, with a dot between them.
  fmt::appender print(fmt::appender out) const { return detail::print_text(out, printed()); }

  /// Encodes the number with cereal.
  template <class Archive>
  std::uint64_t save_minimal(const Archive&) const {
    return value;
  }
  /// Decodes the number with cereal.
  template <class Archive>
  void load_minimal(const Archive&, const std::uint64_t& read) {
    value = read;
  }

 private:
  std::string printed() const;
};

/// The stamp of a write: its time and its writer. Every write has its own stamp, because a replica never
/// repeats a time. Stamps are totally ordered, first by time and then by replica id.
struct stamp {
  timestamp time;  ///< when the write happened
  replica_id by;   ///< the replica that wrote

  /// Orders by time, then by replica id.
  friend auto operator<=>(const stamp&, const stamp&) = default;

  /// Prints the time and the replica id, with an `@` between them.
  fmt::appender print(fmt::appender out) const { return detail::print_text(out, printed()); }

  /// Encodes or decodes the stamp with cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(CEREAL_NVP(time), CEREAL_NVP(by));
  }

 private:
  std::string printed() const;
};

/// A function that returns milliseconds. Several threads may call it at the same time.
using time_source = std::function<std::uint64_t()>;

/// Milliseconds since the Unix epoch, from the system clock. On Linux this is the coarse clock: a call takes
/// a few nanoseconds, and the resolution is a few milliseconds. The logical counter of a timestamp makes up
/// for that.
std::uint64_t system_milliseconds();

/// Milliseconds since the system started, from a clock that cannot be set and that keeps running during
/// sleep.
std::uint64_t steady_milliseconds();

/// Follows a wall clock, but ignores sudden jumps until they are confirmed.
///
/// A jump is a change of more than `tolerance` in the difference between the wall clock and a steady clock.
/// While a jump is ignored, the time continues with the steady clock. The wall clock is followed again when
/// it jumps back, when every reading for `confirmation_time` has shown the same jump, or when a peer confirms
/// the jump. The first reading is always trusted.
///
/// Read the clock regularly, because a jump that ends between two readings goes unnoticed. Thread-safe.
/// Without a jump, a call costs little more than reading the wall clock.
class wall_clock {
 public:
  /// In milliseconds. Smaller steps are followed at once, such as slewing, drift and leap seconds.
  static constexpr std::uint64_t tolerance = 2'000;
  /// In milliseconds. Longer than most short-lived clock errors, but short enough for a machine that started
  /// with a wrong clock and has just received the right time.
  static constexpr std::uint64_t confirmation_time = 60'000;
  /// In milliseconds. A peer's stamp confirms a jump if it is this close to the new time. It is some gossip
  /// rounds old when it arrives.
  static constexpr std::uint64_t confirmation_range = 10'000;

  /// `steady` may start at any value and must keep running during sleep. Without it, every jump is followed.
  explicit wall_clock(time_source wall, time_source steady = {});

  /// The current time in milliseconds since the Unix epoch, without ignored jumps.
  std::uint64_t now();

  /// `now`, or the time after an ignored jump if that is later.
  std::uint64_t latest();

  /// Follows a jump forward at once if `seen`, the stamp of a peer's recent write, is close to the new time,
  /// and closer to it than to the time followed so far. Never confirms a jump back, because a stamp near the
  /// earlier time may belong to an old write.
  void confirm(timestamp seen);

  /// The jump that the last reading ignored, in milliseconds, or 0 if there was none. Positive for a jump
  /// forward.
  std::int64_t ignored_jump() const;

  /// Moves the time by so many milliseconds at once, because the wall clock is known to be wrong. That lasts
  /// until the next jump of the wall clock is followed, since somebody has probably set it right then.
  void correct(std::int64_t by);
  /// What `now` adds to the wall clock for that reason.
  std::int64_t correction() const { return correction_; }

 private:
  std::uint64_t corrected(std::uint64_t time) const {
    return time + static_cast<std::uint64_t>(correction());
  }

  time_source wall_;
  time_source steady_;
  std::atomic<std::uint64_t> last_ = 0;  // the last trusted reading: an equal one needs no check
  std::atomic<std::int64_t> correction_ = 0;
  mutable std::mutex mutex_;  // guards the members below
  // Wall clock minus steady clock, modulo 2^64.
  std::uint64_t trusted_offset_ = 0;
  std::uint64_t latest_offset_ = 0;  // differs from `trusted_offset_` while a jump is ignored
  std::uint64_t since_ = 0;          // when the jump was first seen, by the steady clock
};

/// A hybrid logical clock (Kulkarni et al., "Logical Physical Clocks", 2014). It follows the wall clock and
/// never goes back, even if the wall clock does, or if it has witnessed a stamp ahead of the wall clock.
///
/// Thread-safe. A moved-from clock can only be destroyed or assigned to.
class clock {
 public:
  /// The earlier name of `hearsay::time_source`.
  using time_source [[deprecated("it is called hearsay::time_source")]] = hearsay::time_source;

  /// `wall` returns milliseconds since the Unix epoch. `steady` is optional and must keep running during
  /// sleep. With it, sudden jumps of the wall clock are ignored at first; see `wall_clock`.
  explicit clock(hearsay::time_source wall = system_milliseconds, hearsay::time_source steady = {})
      : wall_(std::make_shared<wall_clock>(std::move(wall), std::move(steady))) {}
  /// Moves the clock.
  clock(clock&& other) noexcept
      : wall_(std::move(other.wall_)),
        longest_lead_(other.longest_lead_),
        last_(other.last_.load()),
        ahead_(other.ahead_.load()) {}
  clock& operator=(clock&& other) noexcept {
    wall_ = std::move(other.wall_);
    longest_lead_ = other.longest_lead_;
    last_ = other.last_.load();
    ahead_ = other.ahead_.load();
    return *this;
  }

  /// Returns a second clock that follows the same wall clock and continues above this one.
  clock successor() const {
    clock next = anew();
    next.last_ = last_.load();
    return next;
  }
  /// Returns a second clock that follows the same wall clock, for a replica with another id. It does not
  /// continue above this one, which may have been in the future.
  clock anew() const {
    clock next;
    next.wall_ = wall_;
    next.longest_lead_ = longest_lead_;
    next.ahead_ = ahead_.load();
    return next;
  }

  /// Returns a timestamp above all that this clock has issued or witnessed, above `floor`, and not below the
  /// wall clock. Throws std::overflow_error if no such timestamp is left; the clock is then unchanged.
  timestamp now(timestamp floor = {});

  /// From now on, a `floor` that is more than `ms` ahead of the wall clock raises only the timestamp that
  /// `now` returns for it, and not the clock. Nodes set this, so that one key that was written under a wrong
  /// clock does not take all later writes to the future. Call it before other threads use the clock.
  void limit_lead(std::uint64_t ms) noexcept { longest_lead_ = ms; }
  /// True if a timestamp is ahead of the wall clock by more than this limit.
  bool is_future(timestamp stamp) const { return stamp.milliseconds() > wall() + longest_lead_; }

  /// Raises the clock: all later timestamps are above `seen`. The caller decides whether `seen` can be
  /// trusted. A stamp from far in the future takes the clock there.
  void witness(timestamp seen) noexcept;

  /// The highest timestamp issued or witnessed.
  timestamp last() const noexcept { return {last_.load()}; }

  /// The wall clock in milliseconds since the Unix epoch, without ignored jumps.
  std::uint64_t wall() const { return wall_->now(); }
  /// The deadline of something that ends after some time from now. After a negative time, the deadline has
  /// passed. After many thousand years, such as `std::chrono::seconds::max()`, it is never. While a jump
  /// forward is ignored, the time counts from after the jump, or the deadline could pass when it is followed.
  template <class Rep, class Period>
  deadline after(std::chrono::duration<Rep, Period> time) const {
    return deadline::after(wall_->latest(), time);
  }
  /// The same for milliseconds, and types that convert to them.
  deadline after(std::chrono::milliseconds time) const { return deadline::after(wall_->latest(), time); }

  /// Reports the stamp of a peer's recent write, which may confirm a jump of the wall clock. This does not
  /// raise the clock. Call it before you check whether the stamp is too far ahead of `wall`.
  void confirm(timestamp seen) { wall_->confirm(seen); }

  /// The jump of the wall clock that the last reading ignored, in milliseconds, or 0 if there was none.
  std::int64_t ignored_jump() const { return wall_->ignored_jump(); }

  /// See `wall_clock::correct`.
  void correct(std::int64_t by) { wall_->correct(by); }
  /// See `wall_clock::correction`.
  std::int64_t correction() const { return wall_->correction(); }

 private:
  std::shared_ptr<wall_clock> wall_;
  std::uint64_t longest_lead_ = std::uint64_t{1} << 48;
  std::atomic<std::uint64_t> last_ = 0;
  std::atomic<std::uint64_t> ahead_ = 0;  // the latest timestamp above a floor in the future
};

template <>
struct name_of<timestamp> {
  static std::string get() { return "timestamp"; }
};
template <>
struct name_of<stamp> {
  static std::string get() { return "stamp"; }
};

}  // namespace hearsay
