// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <functional>
#include <memory>
#include <stop_token>
#include <string>
#include <vector>

#include "bridge.hpp"
#include "discard_reports.hpp"
#include "transport/settings/cluster_keys.hpp"

namespace redis {

/// Answers a client with the message of an exception.
void reply_error(api::context* client, const std::exception& error);
/// Whether a client may use an administrator's command that its ACL allows. Redis 7.0 puts the commands of
/// modules into no category, so `+@all -@admin` allows them all.
bool may_administer(api::context* client);

/// The commands `HEARSAY.*`, and `INFO hearsay`. They take the words after their name, and throw what is
/// wrong.
class admin {
 public:
  using words = std::vector<std::string>;

  explicit admin(bridge& shared);

  void members(api::context* client, const words& given);
  void forget(api::context* client, const words& given);
  void online(api::context* client, const words& given);
  void sync(api::context* client, const words& given);
  void keys(api::context* client, const words& given);
  void info(api::info* to);
  /// Saves the endpoints of the members of a closed cluster, for the next start.
  void save();
  discard_reports& discards() { return discards_; }

 private:
  using answer = std::function<void(api::context*, const std::stop_token& left)>;

  static void answer_later(api::context* client, answer later);

  bridge& shared_;
  discard_reports discards_;
  const std::unique_ptr<hearsay::settings::cluster_keys> keys_;
};

}  // namespace redis
