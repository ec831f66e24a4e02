// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <condition_variable>
#include <cstddef>
#include <deque>
#include <functional>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

#include "transport/system/system.hpp"

namespace hearsay::transport {

/// Threads that run functions in the order in which they were added.
class worker_pool {
 public:
  explicit worker_pool(std::size_t threads) {
    try {
      while (threads_.size() < threads) threads_.push_back(start_quiet_thread([this] { work(); }));
    } catch (...) {
      stop();
      throw;
    }
  }
  worker_pool(const worker_pool&) = delete;
  worker_pool& operator=(const worker_pool&) = delete;
  /// Waits for the functions that run. The others never do.
  ~worker_pool() { stop(); }

  /// The function must not throw.
  void add(std::function<void()> task) {
    const std::lock_guard lock(mutex_);
    tasks_.push_back(std::move(task));
    changed_.notify_one();
  }
  std::size_t waiting() const {
    const std::lock_guard lock(mutex_);
    return tasks_.size();
  }

 private:
  void work() {
    for (;;) {
      std::unique_lock lock(mutex_);
      changed_.wait(lock, [this] { return ends_ || !tasks_.empty(); });
      if (ends_) return;
      const std::function<void()> task = std::move(tasks_.front());
      tasks_.pop_front();
      lock.unlock();
      task();
    }
  }

  void stop() {
    std::unique_lock lock(mutex_);
    ends_ = true;
    lock.unlock();
    changed_.notify_all();
    for (std::thread& each : threads_) each.join();
  }

  mutable std::mutex mutex_;  // guards the next two
  std::deque<std::function<void()>> tasks_;
  bool ends_ = false;
  std::condition_variable changed_;
  std::vector<std::thread> threads_;
};

}  // namespace hearsay::transport
