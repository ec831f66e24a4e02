// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <boost/container/small_vector.hpp>
#include <boost/unordered/unordered_flat_map.hpp>

#include <compare>
#include <cstdint>
#include <limits>
#include <string>
#include <string_view>
#include <utility>

#include <hearsay/crdt/detail/hash.hpp>

namespace redis {

/// The types that merge. If servers have written a key as several of them, the first one is shown.
enum class kind : std::uint8_t { string, hash, set, scores };

/// The part of a key that merges by itself: a field, a member, or the string together with the deadline.
struct slot {
  kind type = kind::string;
  std::string member{};

  friend auto operator<=>(const slot&, const slot&) = default;
};

/// The deadline of a key that stays. Other deadlines are milliseconds since the Unix epoch.
inline constexpr std::int64_t never = std::numeric_limits<std::int64_t>::max();
/// Increments of scores count in millionths. Sums of doubles would depend on their order.
inline constexpr double score_units = 1e6;

/// What a command has done to a key.
struct change {
  enum verb : std::uint8_t {
    put,     ///< sets a slot to `text`. A string replaces the whole key
    add,     ///< adds `number` to a slot, which then is `text`
    remove,  ///< removes a slot
    drop,    ///< removes the key
    expire,  ///< sets the deadline to `number`
  };
  verb does = put;
  slot at{};
  std::string text{};
  std::int64_t number = 0;

  bool replaces_key() const { return does == drop || (does == put && at.type == kind::string); }
};

/// The changes of some milliseconds, by key. A hot key costs about as much as one that is written once.
class window {
 public:
  void add(std::string key, change next) {
    auto& earlier = keys_[std::move(key)];
    if (next.replaces_key()) earlier.clear();
    if (!earlier.empty() && earlier.back().does == next.does && earlier.back().at == next.at) {
      std::int64_t sum = next.number;
      if (next.does != change::add || !__builtin_add_overflow(earlier.back().number, next.number, &sum)) {
        next.number = sum;
        earlier.pop_back();
      }
    }
    earlier.push_back(std::move(next));
  }

  bool contains(std::string_view key) const { return keys_.contains(std::string(key)); }
  std::size_t size() const { return keys_.size(); }
  void reserve(std::size_t keys) { keys_.reserve(keys); }
  auto begin() const { return keys_.begin(); }
  auto end() const { return keys_.end(); }

 private:
  struct hash {  // keyed, since clients choose the keys
    std::size_t operator()(const std::string& key) const {
      return static_cast<std::size_t>(hearsay::detail::fingerprint(key));
    }
  };
  boost::unordered_flat_map<std::string, boost::container::small_vector<change, 1>, hash> keys_;
};

}  // namespace redis
