// SPDX-License-Identifier: BSL-1.0
// Measures a map of hearsay beside Redis with a replica, one after the other. See run.
//
//     bench_redis REDIS_SERVER [ENTRIES]
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <random>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>

#include <hearsay/crdt.hpp>
#include <hearsay/node.hpp>

#include "server.hpp"

namespace {

using namespace std::chrono_literals;
using stopwatch = std::chrono::steady_clock;

double milliseconds(stopwatch::duration of) { return std::chrono::duration<double, std::milli>(of).count(); }

/// A store with a copy elsewhere. Each thread uses a `client` of its own.
struct store {
  /// A connection to one of the two sides.
  struct client {
    virtual ~client() = default;
    virtual std::optional<std::string> get(const std::string& key) = 0;
    /// Sets the value of each key to `value`. Returns when the store has taken all of them.
    virtual void set(const std::vector<std::string>& keys, const std::string& value) = 0;
  };

  virtual ~store() = default;
  /// Adds keys from "key:0" on.
  virtual void fill(std::uint64_t entries) = 0;
  /// Starts the other side, which has nothing.
  virtual void start_copy() = 0;
  virtual bool copied() = 0;
  virtual std::unique_ptr<client> connect(bool copy) = 0;
};

class redis final : public store {
 public:
  explicit redis(std::string program) : program_(std::move(program)) {}

  void fill(std::uint64_t entries) override {
    if (!bench::redis_client(primary_.port())
             .ask({"DEBUG", "POPULATE", std::to_string(entries), "key", "16"}))
      throw std::runtime_error("redis-server refuses DEBUG POPULATE");
  }
  void start_copy() override { replica_.emplace(program_, std::vector<std::string>(), &primary_); }
  bool copied() override {
    if (!second_) second_.emplace(replica_->port());
    const auto about = second_->ask({"INFO", "replication"});
    return about && about->find("master_link_status:up") != std::string::npos;
  }
  std::unique_ptr<client> connect(bool copy) override {
    return std::make_unique<connection>(copy ? replica_->port() : primary_.port());
  }

 private:
  struct connection final : client {
    explicit connection(std::uint16_t port) : to(port) {}
    std::optional<std::string> get(const std::string& key) override { return to.ask({"GET", key}); }
    void set(const std::vector<std::string>& keys, const std::string& value) override {
      std::vector<std::vector<std::string>> commands;
      for (const std::string& key : keys) commands.push_back({"SET", key, value});
      to.ask_all(commands);
    }
    bench::redis_client to;
  };

  const std::string program_;
  bench::redis_server primary_{program_, {"--enable-debug-command", "yes"}};
  std::optional<bench::redis_server> replica_;
  std::optional<bench::redis_client> second_;
};

class nodes final : public store {
 public:
  nodes() : first_({.listen = "tcp://127.0.0.1:*"}), here_(first_.open<map>("map")) {}

  void fill(std::uint64_t entries) override {
    entries_ = entries;
    for (std::uint64_t i = 0; i < entries;) {
      here_.update([&](map& all, auto& me) {
        for (const std::uint64_t end = std::min(entries, i + 1'000); i < end; ++i)
          all.put(me, fmt::format("key:{}", i), fmt::format("{:<16}", fmt::format("value:{}", i)));
      });
    }
  }
  void start_copy() override {
    second_.emplace(hearsay::node_options{.listen = "tcp://127.0.0.1:*", .seeds = {first_.endpoint()}});
    there_.emplace(second_->open<map>("map"));
  }
  bool copied() override { return there_->size() >= entries_; }
  std::unique_ptr<client> connect(bool copy) override {
    return std::make_unique<handle>(copy ? *there_ : here_);
  }

 private:
  using map = hearsay::lww_map<std::string, std::string>;
  struct handle final : client {
    explicit handle(const hearsay::shared<map>& of) : of_(of) {}
    std::optional<std::string> get(const std::string& key) override { return of_.get(key); }
    void set(const std::vector<std::string>& keys, const std::string& value) override {
      of_.update([&](map& all, auto& me) {
        for (const std::string& key : keys) all.put(me, key, value);
      });
    }
    hearsay::shared<map> of_;
  };

  hearsay::node first_;
  hearsay::shared<map> here_;
  std::optional<hearsay::node> second_;
  std::optional<hearsay::shared<map>> there_;
  std::uint64_t entries_ = 0;
};

/// Reads random keys without a pause, and finds the longest time that a read takes.
class reader {
 public:
  reader(store& of, bool copy, std::uint64_t entries)
      : thread_([this, client = of.connect(copy), entries] {
          std::mt19937_64 random(1);
          while (!over_) {
            const auto start = stopwatch::now();
            client->get(fmt::format("key:{}", random() % entries));
            longest_ = std::max(longest_, milliseconds(stopwatch::now() - start));
            std::this_thread::sleep_for(100us);
          }
        }) {}
  double stop() {
    over_ = true;
    thread_.join();
    return longest_;
  }

 private:
  std::atomic<bool> over_ = false;
  double longest_ = 0;
  std::thread thread_;
};

std::vector<double> measure(store& one, std::uint64_t entries) {
  std::vector<double> found;
  one.fill(entries);
  std::this_thread::sleep_for(1s);
  {
    reader here(one, false, entries);
    const auto start = stopwatch::now();
    one.start_copy();
    while (!one.copied()) std::this_thread::sleep_for(1ms);
    found.push_back(milliseconds(stopwatch::now() - start));
    found.push_back(here.stop());
  }
  std::atomic<bool> over = false;
  std::thread writer([&, client = one.connect(false)] {
    std::uint64_t next = 0;
    for (auto at = stopwatch::now(); !over; std::this_thread::sleep_until(at += 1ms)) {
      std::vector<std::string> keys;
      for (int i = 0; i < 50; ++i) keys.push_back(fmt::format("key:{}", next++ * 7919 % entries));
      client->set(keys, "another value");
      client->set({"now"}, std::to_string(stopwatch::now().time_since_epoch().count()));
    }
  });
  reader there(one, true, entries);
  const auto client = one.connect(true);
  std::vector<double> lags;
  std::string last;
  for (const auto end = stopwatch::now() + 10s; stopwatch::now() < end; std::this_thread::sleep_for(100us)) {
    const std::string now = client->get("now").value_or(last);
    if (now == last) continue;
    last = now;
    lags.push_back(milliseconds(stopwatch::now().time_since_epoch() - stopwatch::duration(std::stoll(now))));
  }
  over = true;
  writer.join();
  std::ranges::sort(lags);
  found.push_back(lags.at(lags.size() / 2));
  found.push_back(lags.at(lags.size() * 99 / 100));
  found.push_back(there.stop());
  return found;
}

}  // namespace

int main(int argc, char** argv) {
  if (argc < 2) return 2;
  const std::uint64_t entries = argc > 2 ? std::stoull(argv[2]) : 5'000'000;
  const auto of_redis = measure(*std::make_unique<redis>(argv[1]), entries);
  const auto of_hearsay = measure(*std::make_unique<nodes>(), entries);
  constexpr std::array rows{"a copy of all entries is complete after",
                            "longest read meanwhile, where it comes from",
                            "50,000 writes a second: lag of the copy, median", "the same, p99",
                            "longest read of the copy meanwhile"};
  fmt::print("{:<50} {:>12} {:>12}\n", fmt::format("{} entries, in ms", entries), "Redis", "hearsay");
  for (std::size_t i = 0; i < rows.size(); ++i)
    fmt::print("{:<50} {:>12.1f} {:>12.1f}\n", rows[i], of_redis[i], of_hearsay[i]);
}
