// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <atomic>
#include <limits>
#include <memory>
#include <stdexcept>
#include <thread>
#include <vector>

#include <hearsay/crdt/clock.hpp>

#include "tests/unit/crdt/crdt_test.hpp"

namespace clock_test {

using namespace hearsay;

namespace {

constexpr std::uint64_t noon = 1'700'000'000'000;

struct hand_set {
  std::shared_ptr<std::uint64_t> ms = std::make_shared<std::uint64_t>(noon);
  hearsay::clock clock{[ms = ms] { return *ms; }};
};

constexpr std::uint64_t hour = 3'600'000;

/// A wall clock and a steady clock that the test sets. It cannot be copied, since `clock` refers to it.
struct machine {
  std::atomic<std::uint64_t> steady = 5'000;
  std::atomic<std::uint64_t> wall = noon;
  hearsay::clock clock{[this] { return wall.load(); }, [this] { return steady.load(); }};

  void pass(std::uint64_t ms) {
    steady += ms;
    wall += ms;
  }
  /// Lets time pass, with a reading each second.
  void run(std::uint64_t ms) {
    for (; ms >= 1'000; ms -= 1'000) {
      pass(1'000);
      clock.wall();
    }
    pass(ms);
  }
};

}  // namespace

TEST_CASE("a timestamp consists of milliseconds and logic bits") {
  constexpr timestamp at{(noon << 16) + 7};
  CHECK(at.milliseconds() == noon);
  CHECK(at.logical() == 7);
  CHECK(timestamp::from_milliseconds(noon) < at);
  CHECK(fmt::to_string(at) == "1700000000000.7");
  crdt_test::check_round_trips(at);
  crdt_test::check_round_trips(stamp{at, {5}});
  CHECK(stamp{at, {9}} < stamp{{at.value + 1}, {1}});
  CHECK(stamp{at, {1}} < stamp{at, {9}});
}

TEST_CASE("timestamps follow the wall clock, and count up within a millisecond") {
  hand_set t;
  const auto first = t.clock.now();
  CHECK(first.milliseconds() == noon);
  CHECK(first.logical() == 0);
  CHECK(t.clock.now().value == first.value + 1);
  *t.ms += 5;
  CHECK(t.clock.now() == timestamp::from_milliseconds(noon + 5));
  CHECK(t.clock.wall() == noon + 5);
}

TEST_CASE("timestamps continue from the last one if the wall clock is set back an hour") {
  hand_set t;
  auto last = t.clock.now();
  *t.ms -= 3'600'000;
  for (int i = 0; i < 1000; ++i) {
    const auto next = t.clock.now();
    REQUIRE(next > last);
    last = next;
  }
  CHECK(last.milliseconds() == noon);
  *t.ms = noon + 1;
  CHECK(t.clock.now() == timestamp::from_milliseconds(noon + 1));
}

TEST_CASE("timestamps that do not fit into the logic bits go into the next millisecond") {
  hand_set t;
  auto last = t.clock.now();
  for (int i = 0; i < 70'000; ++i) {
    const auto next = t.clock.now();
    REQUIRE(next.value == last.value + 1);
    last = next;
  }
  CHECK(last.milliseconds() == noon + 1);
}

TEST_CASE("a timestamp is above the given floor and above all witnessed ones") {
  hand_set t;
  const auto far = timestamp::from_milliseconds(noon + 1'000'000);
  CHECK(t.clock.now(far).value == far.value + 1);
  CHECK(t.clock.now().value == far.value + 2);  // and stays there
  t.clock.witness({far.value + 10});
  t.clock.witness({far.value + 5});
  CHECK(t.clock.now().value == far.value + 11);
  CHECK(t.clock.now({1}).value == far.value + 12);
}

TEST_CASE("a clock that has no later timestamp throws and stays unchanged") {
  hand_set t;
  const auto before = t.clock.now();
  CHECK_THROWS_AS(t.clock.now({std::numeric_limits<std::uint64_t>::max()}), std::overflow_error);
  CHECK(t.clock.now().value == before.value + 1);
  *t.ms = std::uint64_t{1} << 48;
  CHECK_THROWS_AS(t.clock.now(), std::overflow_error);
  *t.ms = noon;
  CHECK(t.clock.now().value == before.value + 2);
  t.clock.witness({std::numeric_limits<std::uint64_t>::max()});
  CHECK_THROWS_AS(t.clock.now(), std::overflow_error);
}

TEST_CASE("a clock that is moved continues from its last timestamp") {
  hand_set t;
  t.clock.witness(timestamp::from_milliseconds(noon + 9));
  hearsay::clock moved = std::move(t.clock);
  CHECK(moved.now().value == timestamp::from_milliseconds(noon + 9).value + 1);
  hearsay::clock assigned;
  assigned = std::move(moved);
  CHECK(assigned.now().value == timestamp::from_milliseconds(noon + 9).value + 2);
}

TEST_CASE("threads that share a clock never get the same timestamp") {
  hand_set t;
  constexpr std::size_t threads = 4, each = 20'000;
  std::vector<std::vector<std::uint64_t>> stamps(threads);
  std::atomic<int> ready = 0;
  std::vector<std::thread> running;
  for (auto& mine : stamps) {
    running.emplace_back([&] {
      ++ready;
      while (ready < static_cast<int>(threads)) std::this_thread::yield();
      for (std::size_t i = 0; i < each; ++i) {
        if (i % 100 == 0) t.clock.witness({(noon << 16) + 3 * i});
        mine.push_back(t.clock.now().value);
      }
    });
  }
  for (auto& thread : running) thread.join();
  std::vector<std::uint64_t> all;
  for (const auto& mine : stamps) {
    CHECK(std::is_sorted(mine.begin(), mine.end()));
    all.insert(all.end(), mine.begin(), mine.end());
  }
  std::sort(all.begin(), all.end());
  CHECK(all.size() == threads * each);
  CHECK(std::adjacent_find(all.begin(), all.end()) == all.end());
}

TEST_CASE("a jump of the wall clock during one write is ignored") {
  for (const std::uint64_t jump : {hour, -hour, std::uint64_t{3'000}, -std::uint64_t{3'000}}) {
    machine m;
    m.run(10'000);
    m.wall += jump;
    CHECK(m.clock.now() == timestamp::from_milliseconds(noon + 10'000));
    CHECK(m.clock.ignored_jump() == static_cast<std::int64_t>(jump));
    m.pass(1'000);
    CHECK(m.clock.now() == timestamp::from_milliseconds(noon + 11'000));
    m.wall -= jump;
    m.pass(1'000);
    CHECK(m.clock.now() == timestamp::from_milliseconds(noon + 12'000));
    CHECK(m.clock.ignored_jump() == 0);
    // A later jump is ignored in the same way.
    m.run(2 * wall_clock::confirmation_time);
    m.wall += jump;
    CHECK(m.clock.wall() == m.wall - jump);
  }
}

TEST_CASE("a jump that persists is accepted") {
  for (const std::uint64_t jump : {hour, -hour}) {
    machine m;
    m.wall += jump;
    CHECK(m.clock.wall() == noon);
    m.run(wall_clock::confirmation_time - 1);
    CHECK(m.clock.wall() == noon + wall_clock::confirmation_time - 1);
    m.pass(1);
    CHECK(m.clock.wall() == m.wall);
    CHECK(m.clock.ignored_jump() == 0);
    m.wall -= jump;  // the way back is a new jump
    m.pass(1);
    CHECK(m.clock.wall() == m.wall + jump);
  }
}

TEST_CASE("a TTL that begins during an ignored jump counts from the later of the two times") {
  machine m;
  const bool forward = GENERATE(false, true);
  m.wall += forward ? hour : -hour;
  const deadline end = m.clock.after(std::chrono::minutes(5));
  m.run(299'999);
  CHECK_FALSE(end.passed(m.clock.wall()));
  m.run(1);
  CHECK(end.passed(m.clock.wall()) == forward);
}

TEST_CASE("a jump that changes has to persist for the whole time again") {
  machine m;
  m.wall += hour;
  m.run(wall_clock::confirmation_time - 1'000);
  m.wall += hour;
  m.run(wall_clock::confirmation_time);
  CHECK(m.clock.wall() == m.wall - 2 * hour);
  m.pass(1'000);
  CHECK(m.clock.wall() == m.wall);
}

TEST_CASE("a timestamp from a peer that is near the new time confirms a jump forward") {
  machine m;
  const auto confirm = [&](std::uint64_t ms) { m.clock.confirm(timestamp::from_milliseconds(ms)); };
  m.wall += hour;
  confirm(noon);             // a peer at the old time
  confirm(noon + hour / 2);  // peers at neither of the two times
  confirm(noon + 2 * hour);
  CHECK(m.clock.wall() == noon);
  confirm(noon + hour - 3'000);  // written some rounds ago
  CHECK(m.clock.wall() == noon + hour);
  CHECK(m.clock.ignored_jump() == 0);
  CHECK(m.clock.last() == timestamp{});

  // After a small jump, the old time is close to the new one.
  m.wall += 5'000;
  confirm(noon + hour);
  CHECK(m.clock.wall() == noon + hour);
  confirm(noon + hour + 4'000);
  CHECK(m.clock.wall() == noon + hour + 5'000);

  // An old timestamp does not confirm that the clock was set back.
  m.wall -= hour;
  confirm(noon + 5'000);
  CHECK(m.clock.wall() == noon + hour + 5'000);
}

TEST_CASE("sleep, drift and small steps do not count as jumps") {
  machine m;
  m.pass(8 * hour);  // a steady clock that counts sleep
  CHECK(m.clock.wall() == noon + 8 * hour);
  for (int i = 0; i < 10'000; ++i) {  // half an hour too fast in the end
    m.pass(1'000);
    m.wall += 180;
    REQUIRE(m.clock.wall() == m.wall);
  }
  m.wall -= 1'000;  // a leap second
  CHECK(m.clock.wall() == m.wall);
}

TEST_CASE("the first reading is always accepted, and all readings are if there is no steady clock") {
  std::uint64_t wall = 77;
  hearsay::clock started([&] { return wall; }, [] { return noon; });
  CHECK(started.wall() == 77);
  hearsay::clock alone([&] { return wall; });
  wall = noon;
  CHECK(alone.wall() == noon);
  CHECK(alone.ignored_jump() == 0);
  CHECK(started.wall() == 77);
}

TEST_CASE("threads that share a clock all ignore a jump, and accept it together") {
  machine m;
  constexpr int threads = 4;
  std::atomic<int> ready = 0, accepted = 0;
  std::atomic<bool> persisted = false;
  std::atomic<std::uint64_t> early = 0;
  std::vector<std::thread> running;
  for (int t = 0; t < threads; ++t) {
    running.emplace_back([&] {
      ++ready;
      while (ready < threads) std::this_thread::yield();
      while (!persisted) {
        if (m.clock.now().milliseconds() > noon + hour / 2 && !persisted) ++early;
      }
      while (m.clock.now().milliseconds() < noon + hour) {
      }
      ++accepted;
    });
  }
  while (ready < threads) std::this_thread::yield();
  for (int i = 0; i < 20'000; ++i) {
    m.wall += hour;
    m.clock.wall();
    m.wall -= hour;
    m.pass(10);  // longer than `confirmation_time` in total
    m.clock.wall();
  }
  persisted = true;
  m.wall += hour;
  while (accepted < threads) m.pass(10);
  for (auto& thread : running) thread.join();
  CHECK(early == 0);
}

TEST_CASE("extreme durations and time points give deadlines that never pass, or have passed") {
  using namespace std::chrono;
  const machine m;
  const auto check = [&]<class Duration>(Duration) {
    CHECK(m.clock.after(Duration::max()).milliseconds() > noon + 200 * 365 * 24 * hour);
    CHECK(m.clock.after(Duration::min()).passed(0));
    CHECK(m.clock.after(Duration(hours(24))).milliseconds() == noon + 24 * hour);
    CHECK(m.clock.after(Duration(hours(-24))).milliseconds() == noon - 24 * hour);
    CHECK(deadline(sys_time<Duration>::max()) == deadline());
    CHECK(deadline(sys_time<Duration>::min()).passed(0));
    CHECK(deadline(sys_time<Duration>(Duration(-1))).passed(0));
    CHECK(deadline(sys_time<Duration>(hours(48))).milliseconds() == 48 * hour);
  };
  check(nanoseconds()), check(milliseconds()), check(seconds()), check(hours()), check(duration<double>());
  CHECK(m.clock.after(seconds::max()) == deadline());
  CHECK(deadline(sys_days(year(3000) / 1 / 1)).milliseconds() == 32'503'680'000'000);
}

TEST_CASE("the system clock returns a plausible time") {
  const auto ms = system_milliseconds();
  CHECK(ms > 1'600'000'000'000);
  CHECK(ms < 4'100'000'000'000);
  CHECK(hearsay::clock().now().milliseconds() >= ms);
  const auto before = steady_milliseconds();
  CHECK(before > 0);
  CHECK(steady_milliseconds() >= before);
}

}  // namespace clock_test
