// SPDX-License-Identifier: BSL-1.0
#include <cstdint>
#include <limits>
#include <stdexcept>
#include <utility>

#include <hearsay/crdt/resettable_counter.hpp>

namespace hearsay {

namespace {

std::int64_t checked(detail::dot_counts::total value) {
  if (value < std::numeric_limits<std::int64_t>::min() || value > std::numeric_limits<std::int64_t>::max()) {
    throw std::overflow_error("resettable_counter: the value does not fit into 64 bits");
  }
  return static_cast<std::int64_t>(value);
}

}  // namespace

resettable_counter resettable_counter::reset(replica&) {
  resettable_counter delta;
  store_.clear(delta.context_);
  return report(*this, std::move(delta));
}

std::int64_t resettable_counter_contents::value() const { return checked(store_.value()); }

std::string resettable_counter_contents::printed() const { return detail::decimal(store_.value()); }

resettable_counter resettable_counter::count(replica& by, std::uint64_t amount, bool down) {
  resettable_counter delta;
  if (amount == 0) return delta;
  const auto change = static_cast<detail::dot_counts::total>(amount);
  checked(store_.value() + (down ? -change : change));
  store_.count(context_, by.author(), amount, down, delta.context_, delta.store_);
  return report(*this, std::move(delta));
}

}  // namespace hearsay
