// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <functional>
#include <list>
#include <memory>
#include <mutex>
#include <thread>

#include <hearsay/node/detail/core.hpp>

namespace hearsay::transport {

/// The threads on which a node calls its listeners and the callbacks of its options.
///
/// A callback runs on one thread at a time and never waits for another callback. If all threads are busy, a
/// new one is started, so there are at most as many threads as callbacks. A thread ends after 5 s without
/// work.
class executor : public std::enable_shared_from_this<executor> {
 public:
  executor() = default;
  executor(const executor&) = delete;
  executor& operator=(const executor&) = delete;
  ~executor();

  /// Creates a callback. Exceptions from `call` are ignored. After `close`, a new callback has already ended.
  std::shared_ptr<detail::callback> add(std::function<void()> call);
  /// Waits at most `grace` until all calls that are due have been made.
  void drain(std::chrono::nanoseconds grace) noexcept;
  /// The same. Then ends all callbacks, without
  /// waiting for running ones.
  void close(std::chrono::nanoseconds grace) noexcept;
  /// Waits until all threads have ended, except for the calling one. Requires `close` first.
  void join() noexcept;

 private:
  friend detail::callback;
  using task = detail::callback;
  using lock = std::unique_lock<std::mutex>;

  bool post(task& job) noexcept;
  void end(task& job) noexcept;
  void drop(lock& held, task& job) noexcept;
  void destroy_call(lock& held, task& job) noexcept;
  void provide_thread() noexcept;
  void serve(std::list<std::thread>::iterator own) noexcept;
  std::size_t own_threads() const;  // 1 if called on a thread of this executor, otherwise 0

  std::mutex mutex_;
  std::condition_variable work_;      // a callback is due, or the executor was closed
  std::condition_variable progress_;  // a callback has returned or was destroyed, or a thread has ended
  std::list<std::shared_ptr<task>> due_;
  std::list<std::shared_ptr<task>> others_;  // running or idle
  std::list<std::thread> threads_;
  std::list<std::thread> ended_;  // to be joined; at most one
  std::size_t idle_ = 0;          // threads that wait for work
  std::size_t running_ = 0;       // callbacks that are running
  bool starting_ = false;         // whether a new thread has not looked for work yet
  bool closed_ = false;
};

}  // namespace hearsay::transport
