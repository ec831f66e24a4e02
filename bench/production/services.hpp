// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <chrono>
#include <csignal>
#include <cstdint>
#include <cstdlib>
#include <ctime>
#include <fstream>
#include <functional>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>

#include <hearsay/crdt.hpp>
#include <hearsay/node.hpp>

#include "bench/production/redis.hpp"
#include "tests/folder.hpp"

/// Two stores of strings, each with a copy in another process.
namespace bench {

using steady = std::chrono::steady_clock;
using strings = hearsay::lww_map<std::string, std::string>;

/// Waits until `holds()`. Throws after a minute.
inline void await(const std::function<bool()>& holds) {
  for (const auto end = steady::now() + std::chrono::minutes(1); !holds();
       std::this_thread::sleep_for(std::chrono::milliseconds(1))) {
    if (steady::now() > end) throw std::runtime_error("the other process does not answer");
  }
}

/// The processor time of all threads of some processes, in microseconds.
inline double processor_time(const std::vector<pid_t>& processes) {
  double sum = 0;
  for (const pid_t each : processes) {
    clockid_t clock{};
    timespec used{};
    if (::clock_getcpuclockid(each, &clock) != 0 || ::clock_gettime(clock, &used) != 0)
      throw std::runtime_error("cannot read the processor time of a process");
    sum += static_cast<double>(used.tv_sec) * 1e6 + static_cast<double>(used.tv_nsec) / 1e3;
  }
  return sum;
}

/// The bytes that a process has sent to the block layer.
inline double disk_bytes(pid_t process) {
  std::ifstream counters(fmt::format("/proc/{}/io", process));
  double count = 0;
  for (std::string name; counters >> name >> count;) {
    if (name == "write_bytes:") return count;
  }
  throw std::runtime_error("this system does not count the bytes that a process writes");
}

/// What the nodes of a service use.
struct setting {
  bool secret = true, disk = true, members = true, watch = true;
  bool patient = false;  ///< a `flush_delay` of 20 ms
};
inline constexpr setting production{}, plain{false, false, false, false};

/// A node in this process, and its peer. Create it before any thread, because it forks.
class two_nodes {
 public:
  explicit two_nodes(setting with) : with_(with) {
    if (peer_ = ::fork(); peer_ == 0) serve();
    await([&] { return shared_->listens.load(); });
    node_.emplace(options("writer", {shared_->endpoint.data()}));
    map_.emplace(node_->open<strings>("map"));
    if (with_.watch) watching_ = map_->watch([](const auto&) {});
    if (!node_->catch_up(std::chrono::seconds(10))) throw std::runtime_error("the nodes have not met");
    if (with_.members) await([&] { return node_->members().size() == 2; });
    write("first", "value");
    await_key("first");
  }
  two_nodes(const two_nodes&) = delete;
  two_nodes& operator=(const two_nodes&) = delete;
  ~two_nodes() {
    watching_ = {};
    node_.reset();
    ::kill(peer_, SIGKILL), ::waitpid(peer_, nullptr, 0);
    ::munmap(shared_, sizeof *shared_);
  }

  /// Writes without waiting.
  void write(const std::string& key, const std::string& value) {
    map_->update([&](strings& all, auto& me) { all.put(me, key, value); });
  }
  /// Returns a function for one thread, which writes and waits until both sides have saved that.
  auto client() {
    return [this](const std::string& key, const std::string& value) {
      write(key, value);
      if (!node_->sync(2, std::chrono::seconds(5)).enough) throw std::runtime_error("sync(2) has failed");
    };
  }
  /// Waits until the peer has a key.
  void await_key(const std::string& key) {
    shared_->wanted = {};
    key.copy(shared_->wanted.data(), shared_->wanted.size() - 1);
    shared_->waits = true;
    ::kill(peer_, SIGUSR1);
    await([&] { return !shared_->waits; });
  }
  /// When the peer's `watch` was called last.
  steady::time_point last_call() const { return shared_->called; }
  hearsay::node& node() { return *node_; }
  std::vector<pid_t> processes() const { return {::getpid(), peer_}; }

 private:
  struct shared_memory {
    std::array<char, 256> endpoint{}, wanted{};
    std::atomic<bool> listens = false, waits = false;
    std::atomic<steady::time_point> called{};
  };

  hearsay::node_options options(const std::string& name, std::vector<std::string> seeds) const {
    hearsay::node_options all;
    all.seeds = std::move(seeds);
    all.log = [](std::string_view) {};
    if (with_.secret) all.secret = secret_;
    if (with_.disk) all.data_dir = folder_.path() + '/' + name;
    if (with_.members) all.name = name;
    if (with_.patient) all.gossip.flush_delay = std::chrono::milliseconds(20);
    return all;
  }
  [[noreturn]] void serve() {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    sigset_t asked;
    sigemptyset(&asked), sigaddset(&asked, SIGUSR1);
    ::pthread_sigmask(SIG_BLOCK, &asked, nullptr);
    hearsay::node node(options("peer", {}));
    auto map = node.open<strings>("map");
    if (with_.watch) watching_ = map.watch([&](const auto&) { shared_->called = steady::now(); });
    node.endpoint().copy(shared_->endpoint.data(), shared_->endpoint.size() - 1);
    shared_->listens = true;
    for (int signal = 0; ::sigwait(&asked, &signal) == 0; shared_->waits = false)
      await([&] { return map.contains(std::string(shared_->wanted.data())); });
    ::_exit(1);
  }

  const setting with_;
  const testing::folder folder_;
  const std::string secret_ = hearsay::key_pair().secret();
  shared_memory* const shared_ =
      new (::mmap(nullptr, sizeof(shared_memory), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0))
          shared_memory;
  pid_t peer_ = 0;
  std::optional<hearsay::node> node_;
  std::optional<hearsay::shared<strings>> map_;
  hearsay::subscription watching_;
};

/// A Redis server and its replica. Both put each write on their disks before they answer.
class two_servers {
 public:
  explicit two_servers(const std::string& program)
      : primary_(program, options(first_)), replica_(program, options(second_), &primary_) {
    redis_client other(replica_.port());
    for (const std::string key : {"in the first copy", "in the stream after it"}) {
      write(key, "value");
      await([&] { return other.ask({"GET", key}).has_value(); });
    }
    // A replica begins its own log after the first copy, in a child process.
    await([&] {
      const std::string about = other.ask({"INFO", "persistence"}).value_or("");
      return about.find("aof_rewrite_in_progress:0") != std::string::npos &&
             about.find("aof_rewrite_scheduled:0") != std::string::npos;
    });
  }

  /// Writes without waiting for the replica.
  void write(const std::string& key, const std::string& value) { own_.ask({"SET", key, value}); }
  /// See `two_nodes::client`.
  auto client() {
    return [to = std::make_shared<redis_client>(primary_.port())](const std::string& key,
                                                                  const std::string& value) {
      if (to->ask_all({{"SET", key, value}, {"WAIT", "1", "5000"}}) != "1")
        throw std::runtime_error("WAIT has failed");
    };
  }
  std::vector<pid_t> processes() const { return {::getpid(), primary_.process(), replica_.process()}; }

 private:
  static std::vector<std::string> options(const testing::folder& in) {
    return {"--dir", in.path(), "--appendonly", "yes", "--appendfsync", "always"};
  }

  const testing::folder first_, second_;
  redis_server primary_, replica_;
  redis_client own_{primary_.port()};
};

}  // namespace bench
