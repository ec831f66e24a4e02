// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fmt/format.h>
#include <sqlite3.h>

#include <atomic>
#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "bench/production/services.hpp"
#include "bench/pulse.hpp"

/// Measurements of a service while it is written. Times are in milliseconds unless they say otherwise.
namespace bench {

inline double milliseconds(steady::duration of) {
  return std::chrono::duration<double, std::milli>(of).count();
}

/// The key and the value of the i-th write: ten bytes each, for a thousand keys.
inline std::string key_of(std::size_t i) { return fmt::format("key:{:06}", i * 7919 % 1000); }
inline std::string value_of(std::size_t i) { return fmt::format("{:010}", i); }

/// The median of `measure(i)`, with pauses in which a cluster falls silent.
inline double after_pauses(const std::function<steady::duration(std::size_t)>& measure) {
  times found;
  for (std::size_t i = 0; i < 41; ++i) {
    std::this_thread::sleep_for(std::chrono::milliseconds(60));
    found.all.push_back(milliseconds(measure(i)));
  }
  return found.quantile(0.5);
}

inline steady::duration time_of(const std::function<void()>& work) {
  const auto begin = steady::now();
  work();
  return steady::now() - begin;
}

/// One commit of bare SQLite, with the settings of a node.
inline double sqlite_commit() {
  const testing::folder folder;
  sqlite3* db = nullptr;
  sqlite3_open((folder.path() + "/bare.sqlite").c_str(), &db);
  const std::unique_ptr<sqlite3, int (*)(sqlite3*)> closing(db, sqlite3_close);
  const auto run = [&](const std::string& text) {
    if (sqlite3_exec(db, text.c_str(), nullptr, nullptr, nullptr) != SQLITE_OK)
      throw std::runtime_error(sqlite3_errmsg(db));
  };
  run("PRAGMA locking_mode = EXCLUSIVE; PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL");
  run("CREATE TABLE records (key BLOB PRIMARY KEY, value BLOB) WITHOUT ROWID");
  return after_pauses([&](std::size_t i) {
    return time_of([&] { run(fmt::format("INSERT INTO records VALUES ({}, zeroblob(80))", i)); });
  });
}

/// From one update until the peer's listener runs.
inline double one_update(setting with) {
  with.watch = true;
  two_nodes both(with);
  return after_pauses([&](std::size_t i) {
    const auto begin = steady::now();
    both.write(key_of(i), value_of(i));
    std::this_thread::sleep_for(std::chrono::milliseconds(10));  // polling would take a core from the nodes
    await([&] { return both.last_call() > begin; });
    return both.last_call() - begin;
  });
}

/// One write, until both sides have confirmed it.
inline double one_confirmed_write(auto& service) {
  const auto write = service.client();
  return after_pauses([&](std::size_t i) { return time_of([&] { write(key_of(i), value_of(i)); }); });
}

/// The processor time of both nodes for each of many new keys in a row, in microseconds.
inline double flood(setting with) {
  std::vector<std::string> keys;
  while (keys.size() < 300'000) keys.push_back(fmt::format("key:{}", keys.size()));
  two_nodes both(with);
  const std::string value = value_of(0);
  const double before = processor_time(both.processes());
  for (const std::string& key : keys) both.write(key, value);
  both.await_key(keys.back());
  return (processor_time(both.processes()) - before) / static_cast<double>(keys.size());
}

/// What each of 200 writes a second costs.
struct cost {
  double processor = 0;   ///< of all processes
  double copy_bytes = 0;  ///< to the disk of the other side
};
inline cost steady_writes(auto& service) {
  constexpr std::size_t count = 1000;
  const std::vector<pid_t> all = service.processes();
  const cost before{processor_time(all), disk_bytes(all.back())};
  auto due = steady::now();
  for (std::size_t i = 0; i < count; ++i) {
    service.write(key_of(i), value_of(i));
    std::this_thread::sleep_until(due += std::chrono::milliseconds(5));
  }
  return {(processor_time(all) - before.processor) / 1000 / count,
          (disk_bytes(all.back()) - before.copy_bytes) / count};
}

struct latency {
  double median = 0, p99 = 0;
};
/// 64 clients take turns to make confirmed writes at a fixed rate. The time of a write begins when it is due,
/// so it includes the wait for a free client.
inline latency confirmed_writes(auto& service, std::size_t per_second) {
  constexpr std::size_t clients = 64, seconds = 3;
  times found{std::vector<double>(per_second * seconds)};
  const auto pause = steady::duration(std::chrono::seconds(1)) / static_cast<steady::rep>(per_second);
  const auto begin = steady::now() + std::chrono::milliseconds(100);
  std::atomic<std::size_t> next = 0;
  std::vector<std::jthread> threads;
  while (threads.size() < clients) {
    threads.emplace_back([&, write = service.client()] {
      for (std::size_t i = next++; i < found.all.size(); i = next++) {
        const auto due = begin + pause * static_cast<steady::rep>(i);
        std::this_thread::sleep_until(due);
        write(key_of(i), value_of(i));
        found.all[i] = milliseconds(steady::now() - due);
      }
    });
  }
  threads.clear();
  return {found.quantile(0.5), found.quantile(0.99)};
}

}  // namespace bench
