// SPDX-License-Identifier: BSL-1.0
// Measures in the simulator what nodes keep for others that are away, and what a return costs.
//
//     bench_absence [DAYS]      simulates this many days of churn; default: 365
#include <fmt/format.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <string>
#include <string_view>

#include <hearsay/crdt.hpp>
#include <hearsay/sim.hpp>

namespace {

using namespace std::chrono_literals;
using hearsay::replica;
using hearsay::sim::cluster;
using prices = hearsay::lww_map<std::string, std::uint64_t>;
using names = hearsay::or_set<std::string>;
using sales = hearsay::counter_map<std::string>;

std::string key(std::uint64_t number) { return fmt::format("key {:08}", number); }

void add_key(prices& to, replica& me, std::uint64_t number) { to.put(me, key(number), number); }
void add_key(names& to, replica& me, std::uint64_t number) { to.add(me, key(number)); }
void add_key(sales& to, replica& me, std::uint64_t number) { to.increment(me, key(number)); }
void remove(names& from, replica& me, std::uint64_t number) { from.remove(me, key(number)); }
void remove(auto& from, replica& me, std::uint64_t number) { from.erase(me, key(number)); }

void row(std::string_view what, std::string_view figures, double ratio) {
  fmt::print("{:<66} {:<40} {:>6.2f} times\n", what, figures, ratio);
  std::fflush(stdout);
}

/// Three members with disks, and one object whose live keys are a range of numbers.
template <class T>
struct trio : cluster {
  explicit trio(std::size_t log_bytes = hearsay::gossip::options().log_bytes)
      : cluster(1), options(hearsay::gossip::options::lan()) {
    use_disks(1ms);
    options.seeds = {name(0), name(1), name(2)};
    options.log_bytes = log_bytes;
    for (std::size_t i = 0; i < 3; ++i) add(options), open(i);
  }
  auto open(std::size_t i) { return (*this)[i].template open<T>("it", now()); }

  /// Adds new keys, and erases the oldest ones.
  void churn(T& state, replica& me, std::uint64_t added, std::uint64_t erased) {
    for (; added > 0; --added) add_key(state, me, end++);
    for (; erased > 0; --erased) remove(state, me, stride * first++);
  }
  void churn(std::size_t i, std::uint64_t added, std::uint64_t erased) {
    (*this)[i].update(
        open(i), [&](T& state, replica& me) { churn(state, me, added, erased); }, now());
    run_for(2s);
  }
  void restart(std::size_t i, bool keep_writer) {
    if (!keep_writer) (*this)[i].retire(now());
    run_for(1s);
    keep_writer ? restart_as_same_writer(i, options) : restart_with_data(i, options);
    open(i);
    run_for(2s);
  }
  /// The state and the receipts.
  std::size_t memory(std::size_t i) {
    return open(i)->read(hearsay::metrics_of<T>).bytes + open(i)->try_turn()->all_receipts().heap();
  }

  hearsay::gossip::options options;
  std::uint64_t first = 0, end = 0, stride = 1;
};

template <class T>
void churn_for(int days, std::string_view what, bool keep_writer) {
  trio<T> all(std::size_t{1} << 20);
  all.churn(0, 10'000, 0);
  std::size_t first_day = 0;
  for (int day = 0; day < days; ++day) {
    for (std::size_t hour = 0; hour < 24; ++hour) {
      all.churn(hour % 3, 1'000, 1'000);
      all.sleep_for(1h);
      all.run_for(2s);
      if (hour % 8 == 1) all.restart(hour / 8, keep_writer);
    }
    if (day == 0) first_day = all.memory(0);
  }
  const std::size_t last_day = all.memory(0);
  row(fmt::format("memory after {} days: {}", days, what),
      fmt::format("{} kB, {} kB after the first day", last_day / 1000, first_day / 1000),
      static_cast<double>(last_day) / static_cast<double>(first_day));
}

// The node writes one key offline. A tenth of 100,000 keys is erased meanwhile, either the oldest or every
// tenth one, and as many are added. The difference is the smallest delta that a node which never forgets
// would need.
template <class T>
void come_back(std::string_view what, std::uint64_t stride) {
  trio<T> all;
  all.churn(0, 100'000, 0);
  all.run_for(1min);
  all.cut({2});
  all[2].update(
      all.open(2), [](T& state, replica& me) { add_key(state, me, 999'999); }, all.now());
  all.run_for(1s);
  all.crash(2);
  all.heal();
  const auto state = [&](std::size_t i) { return all.open(i)->read([](const T& now) { return now; }); };
  T before = state(0), after = before;
  all.stride = stride;
  for (std::size_t day = 0; day < 40; ++day) {
    const auto listener =
        all.open(0)->on_change([&](const T& changes) { after.merge(changes); }, {.local = true});
    all.churn(day % 2, 250, 250);
    all.open(0)->ignore(listener);
    all.restart(day % 2, false);
    all.sleep_for(24h);
    all.run_for(3min);
  }
  const std::size_t least = hearsay::wire::encode(hearsay::absorb(before, after)).size();
  std::size_t bytes = 0;
  all.on_frame = [&](std::size_t from, std::size_t to, const hearsay::bytes& frame) {
    if (from == 2 || to == 2) bytes += frame.size();
  };
  all.restart_with_data(2, all.options), all.open(2);
  all.run_for(100ms);
  const bool done = all.run_until(all.now() + 10min, [&] { return all.equal(); });
  row(fmt::format("bytes to and from a node after 40 days: {}, {}", what,
                  stride == 1 ? "oldest keys" : "scattered keys"),
      done ? fmt::format("{} kB for a difference of {} kB", bytes / 1000, least / 1000) : "NOT FINISHED",
      static_cast<double>(bytes) / static_cast<double>(least));
}

void copy_many_writers() {
  trio<names> all(0);
  all.crash(1), all.crash(2);
  all[0].update(
      all.open(0),
      [](names& set, replica&) {
        for (std::uint64_t i = 1; i <= 1'000'000; ++i) {
          replica writer(hearsay::replica_id{i << 40});
          set.add(writer, "x");
        }
      },
      all.now());
  all.run_for(10s);
  const std::uint64_t sent = all.frames().sent_bytes;
  const auto begin = all.now();
  all.cluster::restart(1, all.options), all.open(1);
  all.run_for(100ms);
  const bool done = all.run_until(begin + 10min, [&] { return all.equal(); });
  const std::size_t size = all.open(0)->read(
      [](const names& set) { return hearsay::wire::encode(set, hearsay::wire::limits::none()).size(); });
  row("bytes of a new node's copy: or_set with a million writers",
      done ? fmt::format("finished after {} ms, {} kB", (all.now() - begin) / 1ms, size / 1000)
           : "NOT FINISHED",
      static_cast<double>(all.frames().sent_bytes - sent) / static_cast<double>(size));
}

}  // namespace

int main(int argc, char** argv) {
  const int days = argc > 1 ? std::stoi(argv[1]) : 365;
  churn_for<prices>(days, "lww_map", false);
  churn_for<names>(days, "or_set", false);
  churn_for<sales>(days, "counter_map, keep_writer", true);
  churn_for<sales>(days, "counter_map", false);
  for (const std::uint64_t stride : {1U, 10U}) {
    come_back<prices>("lww_map", stride);
    come_back<names>("or_set", stride);
  }
  copy_many_writers();
}
