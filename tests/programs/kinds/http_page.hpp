// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <httplib.h>
#include <nlohmann/json.hpp>

#include <atomic>
#include <cstdint>
#include <mutex>
#include <stdexcept>
#include <string>
#include <thread>
#include <utility>

#include "tests/unit/node/node_test.hpp"

namespace testing {

/// A page without a browser. It follows one object of hearsay-pages, and keeps a copy from the news.
class http_page {
 public:
  using json = nlohmann::json;

  http_page(const std::string& address, std::string id, std::string kind, std::string name)
      : id_(std::move(id)),
        kind_(std::move(kind)),
        name_(std::move(name)),
        asking_(address),
        listening_(address) {
    for (httplib::Client* const each : {&asking_, &listening_}) each->set_read_timeout(deadline);
    reader_ = std::jthread([this] {
      listening_.Get("/hearsay/events?page=" + id_, [this](const char* data, std::size_t size) {
        take(std::string(data, size));
        return !ending_;
      });
    });
  }
  http_page(const http_page&) = delete;
  http_page& operator=(const http_page&) = delete;
  ~http_page() {
    ending_ = true;
    listening_.stop();
  }

  void follow() {
    if (!eventually([&] { return stream_ != 0; })) throw std::runtime_error("the stream has no hello");
    post({{"do", "follow"},
          {"stream", stream_.load()},
          {"objects", {{name_, 0}}},
          {"kinds", {{name_, kind_}}}});
  }
  void write(json request) {
    request.update({{"object", name_}, {"kind", kind_}});
    post(std::move(request));
  }
  /// Appends to a text in ASCII.
  void append(const std::string& text) {
    std::unique_lock lock(mutex_);
    const json change{values_.at("value").get<std::string>().size(), 0, text};
    const json request{{"do", "edit"}, {"at", seen_}, {"changes", json::array({change})}};
    lock.unlock();
    write(request);
  }
  /// The values by key. A counter and a text have the key "value". Null before the first news.
  json values() const {
    const std::lock_guard lock(mutex_);
    return values_;
  }

 private:
  void post(json request) {
    request.update({{"page", id_}, {"id", std::to_string(++requests_)}});
    const auto answer = asking_.Post("/hearsay/ask", request.dump(), "application/json");
    if (!answer || answer->status != 200)
      throw std::runtime_error(request.dump() + " failed: " + (answer ? answer->body : "no answer"));
  }

  void take(const std::string& bytes) {
    unread_ += bytes;
    for (std::size_t end = 0; (end = unread_.find("\n\n")) != std::string::npos; unread_.erase(0, end + 2)) {
      const std::string event = unread_.substr(0, end);
      const auto data = event.find("data: ");
      if (data == std::string::npos) continue;
      const json content = json::parse(event.substr(data + 6));
      if (event.find("event: hello") < data) {
        stream_ = content.at("stream").get<std::uint64_t>();
      } else if (content.contains(name_)) {
        show(content.at(name_));
      }
    }
  }

  void show(const json& news) {
    const std::lock_guard lock(mutex_);
    seen_ = news.at("seen");
    if (news.value("all", false)) values_ = json::object();
    if (news.contains("text")) values_["value"] = news.at("text");
    for (const json& entry : news.value("steps", json::array())) {
      for (const json& step : entry.at(2)) {
        values_.at("value").get_ref<std::string&>().replace(
            step.at(0).get<std::size_t>(), step.at(1).get<std::size_t>(), step.at(2).get<std::string>());
      }
    }
    const json changed = news.value("values", json::object());
    for (const auto& [key, value] : changed.items())
      value.is_null() ? void(values_.erase(key)) : void(values_[key] = value);
  }

  std::string id_, kind_, name_;
  httplib::Client asking_, listening_;
  int requests_ = 0;
  std::string unread_;
  std::atomic<std::uint64_t> stream_ = 0;
  std::atomic<bool> ending_ = false;
  mutable std::mutex mutex_;
  json values_, seen_;
  std::jthread reader_;  // the first to be destroyed
};

}  // namespace testing
