// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <mutex>
#include <set>
#include <stdexcept>
#include <string>
#include <type_traits>
#include <vector>

namespace web {

using json = nlohmann::json;

/// The value of a counter. If concurrent changes took it out of 64 bits, a text that says so, such as "over
/// 9223372036854775807".
template <class Counter>
json shown(const Counter& counter) {
  try {
    return counter.value();
  } catch (const std::overflow_error&) {
    return fmt::format("{}", counter);
  }
}

/// JSON as text. Bytes that are not UTF-8 become U+FFFD.
inline std::string dumped(const json& value) {
  return value.dump(-1, ' ', false, json::error_handler_t::replace);
}

class page;

/// Thrown when a request of a page is refused, with an HTTP status and a message for the user. Nothing has
/// changed then, and the page takes its change back.
struct refused : std::runtime_error {
  refused(int code, const std::string& why) : std::runtime_error(why), status(code) {}
  int status;
};

/// Thrown when a request cannot be carried out now, whatever its content. The page keeps it, and asks again.
struct postponed : refused {
  using refused::refused;
};

/// Thrown when the person at a page may not read or write an object. The page keeps the request, too, and
/// goes on with those for other objects.
struct denied : postponed {
  using postponed::postponed;
};

/// Converts a value of a request. Throws `refused` for a number that an integer type would round or wrap.
template <class T>
T exactly(const json& given) {
  if constexpr (std::is_integral_v<T> && !std::is_same_v<T, bool>) {
    constexpr std::int64_t least = std::numeric_limits<T>::min();
    constexpr std::uint64_t most = std::numeric_limits<T>::max();
    const bool fits = given.is_number_unsigned()
                          ? given.get<std::uint64_t>() <= most
                          : given.is_number_integer() && given.get<std::int64_t>() >= least;
    if (!fits)
      throw refused(400, fmt::format("{:.40} is no whole number from {} to {}.", given.dump(), least, most));
  }
  return given.get<T>();
}

/// Wakes the event streams of a connection after a change.
class bell {
 public:
  void ring();
  /// Waits until the bell has rung more often than `heard`, or until a time. Updates `heard`.
  void wait(std::uint64_t& heard, std::chrono::steady_clock::time_point until);

 private:
  std::mutex mutex_;
  std::condition_variable rings_;
  std::uint64_t count_ = 0;
};

/// Something that pages follow. Its changes have ascending numbers, also across a restart of the node. All
/// functions are thread-safe.
class object {
 public:
  object();
  object(const object&) = delete;
  object& operator=(const object&) = delete;
  virtual ~object() = default;

  /// The news for a page that has seen all changes up to a number. Advances the number. Null if there are
  /// none.
  virtual json since(std::uint64_t& seen) = 0;
  /// Carries out a request of a page, and returns the answer. Throws `refused`.
  virtual json ask(page& by, const json& request);
  /// Shows what has changed in the node. Called by pages::refresh.
  virtual void refresh() {}

  /// Lets a bell ring after each change, until `detach`.
  void attach(bell& to);
  void detach(bell& from);
  /// Whether a bell is attached.
  bool followed() const;
  /// The number of the last change, and the one before the first.
  std::uint64_t version() const noexcept { return version_; }
  std::uint64_t begun() const noexcept { return begun_; }

 protected:
  /// Counts a change, and returns its number. `announce` wakes the pages afterwards.
  std::uint64_t count() noexcept { return ++version_; }
  void announce();

 private:
  const std::uint64_t begun_;
  std::atomic<std::uint64_t> version_ = begun_;
  mutable std::mutex bells_mutex_;
  std::multiset<bell*> bells_;
};

/// JSON values by key. A page receives the current values of the keys that changed. So nothing queues up for
/// a slow page.
class values : public object {
 public:
  /// Sets the value of a key. Null removes the key.
  void set(const std::string& key, json value);
  /// Removes all keys but those for which `keep(key)` is true.
  void retain(const std::function<bool(const std::string& key)>& keep);
  /// The keys that have a value.
  std::vector<std::string> keys();
  /// Takes over what `watch` reports of a map. `as_json(value)` returns null for a value that pages do not
  /// see.
  void show(const auto& news, const auto& as_json) {
    std::set<std::string> keys;
    for (const auto& each : news.entries) {
      set(each.key, each.value ? as_json(*each.value) : json());
      if (news.again) keys.insert(each.key);
    }
    if (news.again) retain([&](const std::string& key) { return keys.contains(key); });
  }

  json since(std::uint64_t& seen) override;

 private:
  struct piece {
    json value;
    std::uint64_t changed = 0;
    std::chrono::steady_clock::time_point at{};
  };
  void put(piece& into, json value);
  void forget_removed();

  std::mutex mutex_;
  std::map<std::string, piece> pieces_;            // removed keys stay for a minute, with null
  std::uint64_t removed_until_ = 0;                // a page that has seen less needs all values
  std::chrono::steady_clock::time_point swept_{};  // by `forget_removed`
};

}  // namespace web
