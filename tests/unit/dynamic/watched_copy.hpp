// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <mutex>

#include <hearsay/dynamic.hpp>

#include "tests/unit/node/node_test.hpp"

namespace testing {

/// The values of an object, as a listener knows them from its news alone.
class watched_copy {
 public:
  using json = nlohmann::json;

  explicit watched_copy(hearsay::any_object object)
      : news_(object.watch([this](const json& news) { take(news); })) {}

  /// Null before the first news that has all values.
  json values() const {
    const std::lock_guard lock(mutex_);
    return values_;
  }
  /// Waits until the values are these, and returns what they are then.
  json await(const json& wanted) const {
    json last;
    eventually([&] { return (last = values()) == wanted; });
    return last;
  }

 private:
  void take(const json& news) {
    const std::lock_guard lock(mutex_);
    if (news.at("all").get<bool>()) values_ = json::object();
    if (values_.is_null()) return;
    for (const auto& [key, value] : news.at("values").items())
      value.is_null() ? void(values_.erase(key)) : void(values_[key] = value);
  }

  mutable std::mutex mutex_;
  json values_;
  hearsay::subscription news_;  // the first to be destroyed
};

}  // namespace testing
