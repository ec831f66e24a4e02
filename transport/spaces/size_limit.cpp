// SPDX-License-Identifier: BSL-1.0
#include "transport/spaces/size_limit.hpp"

#include <algorithm>

namespace hearsay::spaces {
namespace {

// Measuring encodes the objects that have changed, on the thread that serves all spaces. So a space that is
// larger than `quickly_measured` takes about this part of its size in updates between two measurements.
constexpr std::uint64_t credit_share = 32;
constexpr std::uint64_t quickly_measured = 64 << 10;

}  // namespace

size_limit::size_limit(gossip::engine& engine, space_storage& storage, instant now)
    : engine_(engine), storage_(storage) {
  measure(now);
}

// Nothing while a large delta is merged in steps.
std::optional<std::uint64_t> size_limit::count_entries() const {
  std::uint64_t sum = 0;
  for (const auto& [key, each] : engine_.objects().all()) {
    if (each.merging) return std::nullopt;
    if (const gossip::object::turn locked = each.state ? each.state->try_turn() : nullptr)
      sum += locked->entries();
  }
  return sum;
}

std::uint64_t size_limit::measure(instant now) {
  measured_growth_ = engine_.growth();
  permitted_ = credit_ = 0;
  entries_ = count_entries().value_or(0);
  return measured_ = engine_.size(now);
}

std::optional<std::uint64_t> size_limit::step(const std::optional<writer>& by,
                                              const std::function<void()>& work, instant now) {
  // The updates of others may have been removals, whose room is not for a client with a lower limit.
  const std::uint64_t negligible = measured_ > quickly_measured ? measured_ / credit_share : 0;
  if (by && !by->overdraws && bound() > by->limit && permitted_ > negligible) measure(now);
  const std::uint64_t before = bound(), dropped = engine_.stats().dropped;
  work();
  const std::uint64_t grown = bound() - before;
  const std::uint64_t allowed = std::max(by ? by->limit : 0, measured_ + permitted_);
  if (by && engine_.stats().dropped != dropped) return allowed;  // at another limit of the engine
  if (grown == 0) return std::nullopt;
  if (by && bound() > by->limit) {
    if (!fits_above_limit(*by, allowed, grown, now)) return std::max(by->limit, storage_.base());
  } else {
    permitted_ += grown;
    if (by) storage_.set_base(0);
  }
  if (bound() > 2 * measured_ + quickly_measured) measure(now);  // for `stored_space::bytes`
  return std::nullopt;
}

bool size_limit::fits_above_limit(const writer& by, std::uint64_t allowed, std::uint64_t grown, instant now) {
  if (storage_.base() == 0 || allowed < storage_.base()) storage_.set_base(allowed);
  const std::uint64_t base = std::max(by.limit, storage_.base());
  if (by.overdraws) {
    permitted_ += grown;
    return bound() <= overdraft * base || measure(now) <= std::max(overdraft * base, allowed);
  }
  const bool adds_entries = count_entries().value_or(UINT64_MAX) > entries_;
  if (grown <= credit_ && !adds_entries) {
    credit_ -= grown;
    return true;
  }
  // A tombstone can be larger than its entry, so updates that add no entries get a margin.
  if (measure(now) > allowed && (adds_entries || measured_ > base + base / 8)) return false;
  // What a client adds on credit stays. So the credit shrinks to nothing before it uses up the overdraft.
  if (measured_ > quickly_measured && measured_ < 2 * base)
    credit_ = std::min(base, 2 * base - measured_) / credit_share;
  return true;
}

}  // namespace hearsay::spaces
