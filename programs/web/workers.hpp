// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <httplib.h>

#include <condition_variable>
#include <cstddef>
#include <deque>
#include <functional>
#include <mutex>
#include <system_error>
#include <thread>
#include <utility>
#include <vector>

#include "common/http_loop.hpp"

namespace web {

/// Threads for connections, which start when they are needed. At most `waiting` accepted connections wait for
/// a thread. Further ones wait in the system's queue.
class workers : public httplib::TaskQueue {
 public:
  workers(std::size_t threads, std::size_t waiting) : most_threads_(threads), most_(waiting) {}

  accepted enqueue(std::function<void()> job) override {
    std::unique_lock lock(mutex_);
    room_.wait(lock, [&] { return jobs_.size() < most_ || ending_; });
    jobs_.push_back(std::move(job));
    if (jobs_.size() > idle_) add_thread();
    work_.notify_one();
    return accepted(true);
  }
  void shutdown() override {
    {
      const std::lock_guard lock(mutex_);
      ending_ = true;
      work_.notify_all();
      room_.notify_all();
    }
    for (auto& each : threads_) each.join();
  }

 private:
  void add_thread() {
    try {
      if (threads_.size() < most_threads_) threads_.emplace_back([this] { work(); });
    } catch (const std::system_error&) {
      if (threads_.empty()) throw;  // otherwise the connection waits for one of those
    }
  }
  void work() {
    for (;;) {
      std::unique_lock lock(mutex_);
      ++idle_;
      work_.wait(lock, [&] { return !jobs_.empty() || ending_; });
      --idle_;
      if (jobs_.empty()) return;
      const auto job = std::move(jobs_.front());
      jobs_.pop_front();
      room_.notify_one();
      lock.unlock();
      job();
    }
  }

  const std::size_t most_threads_, most_;
  std::mutex mutex_;
  std::condition_variable work_;
  std::condition_variable room_;
  std::deque<std::function<void()>> jobs_;
  std::size_t idle_ = 0;  // threads
  bool ending_ = false;
  std::vector<std::thread> threads_;
};

}  // namespace web
