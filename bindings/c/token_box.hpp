// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <condition_variable>
#include <memory>
#include <mutex>
#include <stdexcept>
#include <string>
#include <utility>

#include "item_queue.hpp"

namespace hearsay::c {

/// Passes tokens from the program to its node, since the library never calls the program. Any thread may
/// call.
class token_box {
 public:
  /// For which the node waits for an answer. It uses a later one at its next attempt.
  static constexpr std::chrono::seconds patience{5};

  explicit token_box(std::string first) : token_(std::move(first)) {}

  /// From now on, `take` asks for each token in this queue.
  void ask_in(std::shared_ptr<item_queue> requests) {
    const std::lock_guard lock(mutex_);
    requests_ = std::move(requests);
  }

  /// An empty token stands for none.
  void put(std::string token) {
    const std::lock_guard lock(mutex_);
    token_ = std::move(token);
    answered_ = true;
    changed_.notify_all();
  }

  /// See `server_link::token_source`.
  std::string take() {
    std::unique_lock lock(mutex_);
    if (requests_) {
      if (!answered_ && !std::exchange(asked_, true)) requests_->add(json::object());
      if (!changed_.wait_for(lock, patience, [this] { return answered_; }))
        throw std::runtime_error("the program has not answered the request for one");
      answered_ = asked_ = false;
    }
    if (token_.empty()) throw std::runtime_error("the program has failed to get one");
    return token_;
  }

 private:
  std::mutex mutex_;  // guards everything below
  std::condition_variable changed_;
  std::string token_;
  std::shared_ptr<item_queue> requests_;
  bool asked_ = false, answered_ = false;
};

}  // namespace hearsay::c
