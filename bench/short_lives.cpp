// SPDX-License-Identifier: BSL-1.0
// Measures in the simulator what short-lived processes leave behind, and what a new node receives.
//
//     bench_short_lives [JOBS [WRITERS]]
//
// By default, 100000 jobs count, and 1000000 write to a set.

#include <fmt/format.h>
#include <malloc.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <random>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/crdt.hpp>
#include <hearsay/sim.hpp>

namespace {

using namespace std::chrono_literals;
using hearsay::sim::cluster;
using counters = hearsay::counter_map<std::string>;
using numbers = hearsay::or_set<std::uint64_t>;
using prices = hearsay::lww_map<std::string, std::string>;

double heap_bytes() {
  const struct mallinfo2 now = mallinfo2();
  return static_cast<double>(now.uordblks + now.hblkhd);
}

double received(const hearsay::gossip::engine& node) {
  std::uint64_t all = 0;
  for (const std::uint64_t each : node.stats().bytes_in) all += each;
  return static_cast<double>(all);
}

void require(bool holds, const char* what) {
  if (!holds) throw std::runtime_error(what);
}

/// Three servers with disks, and one place for jobs.
template <class T>
class site : public cluster {
 public:
  static constexpr std::size_t servers = 3, job = servers;

  explicit site(bool named, hearsay::gossip::options options = {})
      : cluster(1), options_(std::move(options)), named_(named) {
    use_disks(1ms);
    options_.seeds = {name(0), name(1), name(2)};
    options_.checkpoint_bytes = 64 << 10;  // so that the first thousand jobs include checkpoints, too
    for (std::size_t i = 0; i < servers; ++i) add(options_for(name(i))), open(i);
    add(hearsay::gossip::options());
    crash(job);
    run_for(1s);
  }

  auto open(std::size_t i) { return (*this)[i].template open<T>("it", now()); }

  template <class Change>
  void update(std::size_t i, Change change) {
    (*this)[i].update(open(i), change, now());
  }

  void start_job() { restart_without_disk(job, options_for(fmt::format("job {}", ++jobs_))); }

  void catch_up() {
    require(run_until(now() + 1min, [this] { return (*this)[job].caught_up(); }), "a job does not catch up");
  }

  void end_job() {
    (*this)[job].retire(now());
    (*this)[job].stop(std::nullopt, now(), true);
    run_until(now() + 1h, [this] { return (*this)[job].stopped(); });
    require((*this)[job].close(now()).empty(), "a job has not delivered its updates");
    crash(job);
  }

  /// The mean of the servers, without the batches.
  double disk_bytes() {
    std::size_t all = 0;
    for (std::size_t i = 0; i < servers; ++i) {
      for (const auto& [key, value] : disk_of(i).records())
        all += key[0] == '4' ? 0 : key.size() + value.size();
    }
    return static_cast<double>(all) / servers;
  }

  /// Ends the servers. Returns the mean of the memory that this frees, without the log.
  double end_servers() {
    for (std::size_t i = 0; i < servers; ++i) {
      (*this)[i].take_events();
      const_cast<hearsay::gossip::batch_log&>((*this)[i].log()) = hearsay::gossip::batch_log(0);
    }
    const double before = heap_bytes();
    for (std::size_t i = 0; i < servers; ++i) crash(i);
    return (before - heap_bytes()) / servers;
  }

 private:
  hearsay::gossip::options options_for(const std::string& member) const {
    hearsay::gossip::options own = options_;
    if (named_) own.members->name = member;
    return own;
  }

  hearsay::gossip::options options_;
  bool named_;
  std::uint64_t jobs_ = 0;
};

struct costs {
  double memory, disk, traffic;
  std::uint64_t crashes;
};

// Ten jobs a second. Each catches up, and counts under 20 of 100 keys.
costs count(bool named, std::uint64_t jobs, std::uint64_t crashes_in_100) {
  constexpr std::uint64_t measured = 200, keys_of_a_job = 20;
  site<counters> all(named);
  std::mt19937_64 random(1);  // NOLINT(cert-msc51-cpp,cert-msc32-c): each run has the same jobs
  costs found{};
  std::uint64_t bytes_before = 0;
  for (std::uint64_t i = 0; i < jobs; ++i) {
    if (i + measured == jobs) bytes_before = all.frames().sent_bytes;
    if (i + measured >= jobs) found.disk += all.disk_bytes() / measured;
    const hearsay::gossip::instant begun = all.now();
    all.start_job();
    all.catch_up();
    all.update(all.job, [&](counters& hits, hearsay::replica& me) {
      for (std::uint64_t key = 0; key < keys_of_a_job; ++key)
        hits.increment(me, fmt::format("/page/{}", random() % 100));
    });
    if (i % 100 < crashes_in_100) {
      all.run_for(50ms);
      all.crash(all.job);
      ++found.crashes;
    } else {
      all.end_job();
    }
    all.run_for(std::max<hearsay::gossip::duration>(begun + 100ms - all.now(), 5ms));
    for (std::size_t server = 0; server < all.servers; ++server) all[server].take_events();
  }
  found.traffic = static_cast<double>(all.frames().sent_bytes - bytes_before) / measured;
  all.run_for(1s);
  std::uint64_t total = 0;
  all.open(0)->read([&](const counters& hits) {
    for (const auto& [key, value] : hits) total += static_cast<std::uint64_t>(value);
  });
  require(total == jobs * keys_of_a_job, "the count is wrong");
  found.memory = all.end_servers();
  return found;
}

void compare_counting(bool named, std::uint64_t jobs) {
  const costs few = count(named, 1000, 0);
  const auto print = [&](std::uint64_t number, const costs& of) {
    fmt::print("{:<8} {:>7} {:>7} {:>10.0f} {:>5.2f} {:>10.0f} {:>5.2f} {:>10.0f} {:>5.2f}\n",
               named ? "names" : "no names", number, of.crashes, of.memory, of.memory / few.memory, of.disk,
               of.disk / few.disk, of.traffic, of.traffic / few.traffic);
    std::fflush(stdout);
  };
  print(1000, few);
  print(jobs, count(named, jobs, 0));
  // Each later job copies the sums of the crashed ones, so the time of this run grows with the square.
  for (const std::uint64_t share : {20U, 10U}) print(jobs / share, count(named, jobs / share, 1));
}

// Rare audits and ascending writer ids only shorten the run. Each audit hashes the whole set, and each random
// id moves half of its causal context.
void write_at_once(std::uint64_t jobs) {
  const auto memory_after = [](std::uint64_t writers) {
    hearsay::gossip::options rare_audits;
    rare_audits.audit_interval = 10min;
    site<numbers> all(false, rare_audits);
    for (std::uint64_t i = 0; i < writers; ++i) {
      all.start_job();
      hearsay::replica writer(hearsay::replica_id{(i + 1) << 32});
      all.update(all.job, [&](numbers& set, hearsay::replica&) { set.add(writer, i); });
      all.end_job();
      for (std::size_t server = 0; server < all.servers; ++server) all[server].take_events();
    }
    all.run_for(1min);
    for (std::size_t i = 0; i < all.servers; ++i)
      require(all.open(i)->read([](const numbers& set) { return set.size(); }) == writers, "a write is lost");
    all.update(0, [](numbers& set, hearsay::replica& me) { set.clear(me); });
    require(all.run_until(all.now() + 10min, [&] { return all.quiet(); }), "the servers do not agree");
    all.run_for(1min);
    return all.end_servers();
  };
  const double more = memory_after(jobs) - memory_after(1000);
  fmt::print(
      "\n{} jobs write to a set without catching up: all writes arrive. After `clear`, {:.1f} bytes remain "
      "of each.\n",
      jobs, more / static_cast<double>(jobs - 1000));
}

void join(std::uint64_t keys, std::uint64_t overwrites) {
  site<prices> all(true);
  for (std::uint64_t round = 0; round <= overwrites; ++round, all.run_for(50ms)) {
    all.update(round % all.servers, [&](prices& map, hearsay::replica& me) {
      for (std::uint64_t key = 0; key < keys; ++key)
        map.put(me, std::to_string(key), fmt::format("{:0100}", round));
    });
  }
  all.run_for(5s);
  all.start_job();
  all.open(all.job);
  all.catch_up();
  all.run_for(2s);
  const std::size_t data =
      all.open(0)->read([](const prices& map) { return hearsay::wire::encode(map).size(); });
  fmt::print("{:>8} {:>10} {:>10} {:>10} {:>10.0f} {:>10}\n", keys, overwrites, all[0].log().size_bytes(),
             data, received(all[all.job]), 2 * data + 16'000);
}

}  // namespace

int main(int argc, char** argv) try {
  const std::vector<std::string> given(argv + 1, argv + argc);
  const std::uint64_t jobs = given.empty() ? 100'000 : std::stoull(given[0]);
  const std::uint64_t writers = given.size() < 2 ? 1'000'000 : std::stoull(given[1]);

  fmt::print("Bytes that a new node receives\n{:>8} {:>10} {:>10} {:>10} {:>10} {:>10}\n", "keys",
             "overwrites", "log", "data", "received", "goal");
  for (const std::uint64_t keys : {1U, 1000U, 20'000U}) {
    for (const std::uint64_t overwrites : {0U, 1U, 20U}) join(keys, overwrites * (keys == 1 ? 100 : 1));
  }
  if (jobs >= 20 * 200) {
    fmt::print(
        "\nJobs that catch up and count. Bytes of a server without its log, bytes sent for one more job, and "
        "each as a multiple of the first row\n{:<8} {:>7} {:>7} {:>16} {:>16} {:>16}\n",
        "", "jobs", "crashes", "memory", "disk", "traffic");
    for (const bool named : {false, true}) compare_counting(named, jobs);
  }
  if (writers > 1000) write_at_once(writers);
} catch (const std::exception& error) {
  fmt::print(stderr, "bench_short_lives: {}\n", error.what());
  return 1;
}
