// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <chrono>
#include <utility>

#include <hearsay/gossip/detail/object/sweeper.hpp>

namespace hearsay::gossip {
namespace {

using hearsay::detail::collection;
using hearsay::detail::tombstone_ages;

struct saved_ages {
  std::uint64_t time = 0;
  tombstone_ages dots{};

  template <class Archive>
  void serialize(Archive& archive) {
    archive(time);
    for (causal_context& each : dots) archive(each);
  }
};

saved_ages decoded(const bytes& saved) { return wire::decode<saved_ages>(saved, wire::limits::none()); }

// Nodes have different pauses, so that one of them removes the tombstones before the others try.
duration own_pause(duration least, const cutoffs& expired) {
  return least / 1024 * static_cast<std::int64_t>(1024 + expired.writer.value % 256);
}

}  // namespace

bool sweeper::ages_due(const cutoffs& expired) const {
  if (expired.keep == duration{0} || expired.keep == duration::max()) return false;
  const auto pause = std::chrono::ceil<std::chrono::milliseconds>(own_pause(expired.keep / 2, expired));
  // A clock that was wrong, in either direction, costs or gains a single step.
  const std::uint64_t since = std::max(expired.wall, aged_at_) - std::min(expired.wall, aged_at_);
  return since >= static_cast<std::uint64_t>(pause.count());
}

bool sweeper::sweep(any_value& state, const std::function<bool(replica_id)>& is_final, const cutoffs& expired,
                    instant now, any_value& removed) {
  next_sweep_ = now + own_pause(std::chrono::hours(1), expired);
  const auto walk = [&](collection how) {
    how.finished = is_final;
    const value_ptr delta = state.blank();
    state.collect(how, *delta);
    removed.merge(*delta);
    kept_bytes_ = how.kept_bytes;
  };
  if (!std::exchange(restored_, true)) {
    // A walk of its own, because marks make the tombstones younger that they need.
    const saved_ages earlier = decoded(saved_);
    walk({.by_age = false, .earlier = &earlier.dots});
  } else if (!ages_due(expired)) {
    walk({.by_age = false});
  }
  if (!ages_due(expired)) return false;
  saved_ages ages{aged_at_ = expired.wall};
  walk({.later = &ages.dots});
  const bytes before =
      std::exchange(saved_, ages.dots.front().empty() ? bytes() : wire::encode(ages, wire::limits::none()));
  return before != saved_;
}

void sweeper::restore(bytes saved) {
  try {
    aged_at_ = decoded(saved).time;
    saved_ = std::move(saved);
    restored_ = false;
  } catch (const decode_error&) {  // the tombstones begin at age 0, which is safe
    saved_.clear();
  }
}

}  // namespace hearsay::gossip
