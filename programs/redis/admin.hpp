// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "bridge.hpp"
#include "common/cluster_keys.hpp"

namespace redis {

/// Answers a client with the message of an exception.
void reply_error(api::context* client, const std::exception& error);

/// The commands `HEARSAY.*`, and `INFO hearsay`. They take the words after their name, and throw what is
/// wrong.
class admin {
 public:
  using words = std::vector<std::string>;

  explicit admin(bridge& shared);

  void members(api::context* client, const words& given);
  void online(api::context* client, const words& given);
  void sync(api::context* client, const words& given);
  void keys(api::context* client, const words& given);
  void info(api::info* to);
  /// Saves the endpoints of the members of a closed cluster, for the next start.
  void save();

 private:
  void answer_later(api::context* client, std::function<void(api::context*)> answer);

  bridge& shared_;
  const std::unique_ptr<program::cluster_keys> keys_;
  std::atomic<int> waiting_ = 0;  // clients in `answer_later`
};

}  // namespace redis
