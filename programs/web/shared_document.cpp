// SPDX-License-Identifier: BSL-1.0
#include "shared_document.hpp"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

namespace web {

shared_document::shared_document(hearsay::any_object of) : of_(std::move(of)) {
  changes_ = of_.watch([this](const json& news) { take(news.at("patch")); });
}

void shared_document::take(const json& patch) {
  {
    const std::lock_guard lock(mutex_);
    value_.patch_inplace(patch);
    bytes_ += latest_.emplace_back(change{patch, patch.dump().size()}).bytes;
    count();
    for (; latest_.size() > most_patches || bytes_ > most_bytes; latest_.pop_front())
      bytes_ -= latest_.front().bytes;
  }
  changed_.notify_all();
  announce();
}

json shared_document::since(std::uint64_t& seen) {
  const std::lock_guard lock(mutex_);
  if (seen == version()) return nullptr;
  json news{{"patch", json::array()}};
  json& patch = news["patch"];
  if (seen > version() || version() - seen > latest_.size()) {
    patch.push_back({{"op", "replace"}, {"path", ""}, {"value", value_}});
  } else {
    news["from"] = seen;
    for (auto each = latest_.end() - static_cast<std::ptrdiff_t>(version() - seen); each != latest_.end();
         ++each)
      patch.insert(patch.end(), each->patch.begin(), each->patch.end());
  }
  seen = version();
  return news;
}

json shared_document::ask(page&, const json& request) {
  json operation = request;
  for (const char* const of_request : {"page", "id", "object", "kind"}) operation.erase(of_request);
  of_.apply(operation);
  // The patch arrives on another thread. While others change the same value all the time, it may never be
  // equal.
  std::string path = operation.value("path", "");
  if (operation.at("do") != "set" || path.ends_with("/-")) path.resize(path.empty() ? 0 : path.rfind('/'));
  path.resize(std::min(path.find("/~@"), path.size()));  // plain JSON has no ids
  const json::json_pointer pointer(path);
  const auto has_arrived = [&] {
    return (value_.contains(pointer) ? value_.at(pointer) : json()) == of_.at(path);
  };
  std::unique_lock lock(mutex_);
  changed_.wait_for(lock, std::chrono::seconds(1), has_arrived);
  return {{"seen", version()}};
}

}  // namespace web
