// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <hearsay.h>

#include <chrono>
#include <cstddef>
#include <deque>
#include <mutex>

#include "json_text.hpp"
#include "transport/settings/host.hpp"

namespace hearsay::c {

/// The items that wait for the reader of a watch. Its descriptor is readable while `take` has something to
/// report. Any thread may call.
class item_queue {
 public:
  static constexpr std::size_t max_items = 4096;
  static constexpr std::size_t max_keys = 65'536;

  /// Adds an event or a line. Beyond `max_items`, the oldest is dropped, and the next one counts that in
  /// "missed".
  void add(json item);
  /// Merges news of `any_object::watch` into those that wait. Keys that come and go could pile up without
  /// end. So beyond `max_keys`, the queue drops them, and asks for the whole value.
  void merge(const json& news);
  /// Accepts news again after `take` has returned `needs_all`.
  void restart();
  /// No item is added from now on.
  void end() noexcept;

  enum class found { item, nothing, needs_all, end };
  /// Takes the next item as text for `hearsay_free`.
  found take(char*& text);
  /// Waits until the descriptor is readable, a signal arrives, or the time has passed.
  void wait(std::chrono::nanoseconds most) const;
  int descriptor() const { return wakeup_.get(); }
  /// Closes the descriptors in a child process, where another thread may have held the lock.
  void abandon() noexcept;

 private:
  /// Patches do not replace each other as values do, and each can hold a whole text.
  static constexpr std::size_t max_operations = 1024;

  // These return false if too much waits.
  bool merge_values(const json& news);
  bool merge_patch(const json& news);
  void show() noexcept;

  std::mutex mutex_;
  std::deque<json> items_;
  bool needs_all_ = false, ended_ = false, readable_ = false;
  hearsay::settings::wakeup wakeup_;
};

}  // namespace hearsay::c
