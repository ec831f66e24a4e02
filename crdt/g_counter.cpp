// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <stdexcept>
#include <utility>

#include <hearsay/crdt/g_counter.hpp>

namespace hearsay {

g_counter g_counter::increment(replica& by, detail::amount amount) {
  const auto more = amount.value;
  g_counter delta;
  if (more == 0) return delta;
  if (sums_.total() + more > detail::max_sum)
    throw std::overflow_error("g_counter: the value would exceed 2^64 - 1");
  delta.sums_.append(by.author(), sums_.add(by.author(), more));
  detail::report_in_place(*this, delta);
  return delta;
}

hearsay::metrics g_counter::metrics() const {
  return {1, sums_.size(), sums_.size(), 0, sizeof *this + sums_.heap()};
}

void g_counter::merge(const g_counter& other) {
  sums_.join(other.sums_, nullptr);
  report_merge(*this, other);
}

g_counter g_counter::absorb(const g_counter& delta) {
  g_counter changes;
  sums_.join(delta.sums_, &changes.sums_);
  report_merge(*this, changes);
  return changes;
}

g_counter g_counter::part(cursor& at, std::size_t max_bytes) const {
  constexpr std::size_t entry_bytes = 17;  // an id and the longest varint
  g_counter out;
  auto room = std::max<std::size_t>(1, max_bytes / entry_bytes);
  at.end = at.end || sums_.part(at, room, out.sums_);
  return out;
}

summary g_counter::summary(const range& within, const summary_key& key) const {
  return sums_.summary(within, key);
}

g_counter g_counter::part(const range& within, const summary_key&) const {
  g_counter out;
  out.sums_ = sums_.part(within);
  return out;
}

std::string g_counter::printed() const {
  const bool fits = sums_.total() <= detail::max_sum;
  return fmt::format("{}{}", fits ? "" : "over ",
                     static_cast<std::uint64_t>(std::min(sums_.total(), detail::max_sum)));
}

}  // namespace hearsay
