// SPDX-License-Identifier: BSL-1.0
#include "item_queue.hpp"

#include <poll.h>

#include <algorithm>
#include <cstdint>
#include <utility>

namespace hearsay::c {

void item_queue::add(json item) {
  const std::lock_guard lock(mutex_);
  if (ended_) return;
  items_.push_back(std::move(item));
  if (items_.size() > max_items) {
    items_[1]["missed"] = items_[0].value("missed", std::uint64_t{0}) + 1;
    items_.pop_front();
  }
  show();
}

void item_queue::merge(const json& news) {
  const std::lock_guard lock(mutex_);
  if (ended_ || needs_all_) return;
  if (news["all"].get<bool>()) items_.clear();
  needs_all_ = news.contains("patch") ? !merge_patch(news) : !merge_values(news);
  if (needs_all_) items_.clear();
  show();
}

bool item_queue::merge_values(const json& news) {
  if (items_.empty()) items_.push_back({{"all", news["all"]}, {"values", json::object()}});
  const bool all = items_[0]["all"].get<bool>();
  json& values = items_[0]["values"];
  for (auto each = news["values"].begin(); each != news["values"].end(); ++each) {
    if (all && each->is_null()) {
      values.erase(each.key());
    } else {
      values[each.key()] = *each;
    }
  }
  return all || values.size() <= max_keys;
}

bool item_queue::merge_patch(const json& news) {
  if (items_.empty()) return items_.push_back(news), true;
  json& operations = items_[0]["patch"];
  operations.insert(operations.end(), news["patch"].begin(), news["patch"].end());
  return operations.size() <= max_operations;
}

void item_queue::restart() {
  const std::lock_guard lock(mutex_);
  needs_all_ = false;
  show();
}

void item_queue::end() noexcept {
  const std::lock_guard lock(mutex_);
  ended_ = true;
  show();
}

item_queue::found item_queue::take(char*& text) {
  const std::lock_guard lock(mutex_);
  if (items_.empty()) return ended_ ? found::end : needs_all_ ? found::needs_all : found::nothing;
  text = text_of(items_.front());
  items_.pop_front();
  show();
  return found::item;
}

void item_queue::wait(std::chrono::nanoseconds most) const {
  pollfd wanted{descriptor(), POLLIN, 0};
  ::poll(&wanted, 1, detail::timeout_ms(most));
}

void item_queue::abandon() noexcept { const hearsay::settings::wakeup closed = std::move(wakeup_); }

void item_queue::show() noexcept {
  const bool now = !items_.empty() || needs_all_ || ended_;
  if (std::exchange(readable_, now) != now) now ? wakeup_.notify() : wakeup_.clear();
}

}  // namespace hearsay::c
