// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/opening.hpp"

#include <algorithm>
#include <cassert>

namespace hearsay::gossip {
namespace {

constexpr std::size_t cost_of_delta = 256;  // a delta takes as long as so many bytes more

}  // namespace

void opening::work() {
  discarded_.clear();
  erased_.reset();
  for (copied_delta& each : std::exchange(checked_, {})) merge(each);
  for (copied_delta& each : copied_) {
    try {
      while (!each.failed && each.parts.decode_next(*object_, limits_)) {
      }
    } catch (...) {  // the opener meets the same error, and reports it
      each.failed = true;
    }
  }
}

void opening::merge(copied_delta& delta) {
  // A receipt without parts covers all deltas before it.
  if (delta.failed || receipts_wait_ || (delta.parts.encoded.empty() && !all_merged_)) {
    // Only the opener can tell which entries of later deltas have been erased; see `erased_entries`.
    receipts_wait_ |= delta.is_copy && !delta.parts.receipt.empty();
    return void(all_merged_ = false);
  }
  // Only a `fork` can have the lock. Waiting for it would give the locks of this thread an order with this
  // one, and ThreadSanitizer would report programs that use another.
  object::turn locked;
  while (!locked) locked = object_->try_turn();
  locked->allow_repairs(delta.repairs);
  object_state::merged result =
      locked->merge(std::move(delta.parts.decoded), wall_, object_state::all_at_once, delta.parts.receipt);
  outcome_.changed |= result.changed;
  outcome_.updated |= result.updated;
  if (!result.collision.empty()) outcome_.collision = std::move(result.collision);
  all_merged_ &= result.error.empty();
  if (result.error.empty()) merged_.insert(delta.number);
}

void opening::restart() {
  opening fresh(object_->blank());
  fresh.erased_ = std::move(object_);
  *this = std::move(fresh);
}

void opening::check(hearsay::detail::function_ref<bool(delta_parts&, bool)> accepts) {
  assert(checked_.empty() && "`work` comes between two steps");
  for (copied_delta& each : std::exchange(copied_, {})) {
    if (each.whole && !each.failed) each.failed = !accepts(each.parts, each.merged_before);
    (each.whole ? checked_ : copied_).push_back(std::move(each));
  }
}

bool opening::copy(const set_aside_deltas& from, const options& limits, std::uint64_t wall,
                   hearsay::detail::function_ref<bool(const set_aside_delta&)> may_repair) {
  limits_ = limits.wire;
  wall_ = wall;
  const std::size_t few = 2 * limits.flush_bytes, step = std::max(few, 4 * limits.chunk_bytes);
  std::vector<const set_aside_delta*> next;
  std::size_t size = 0;
  for (auto each = from.all().begin(); each != from.all().end() && size <= step; ++each) {
    if (taken_.contains(each->number)) continue;
    next.push_back(&*each);
    size += each->parts.size_bytes() + cost_of_delta;
  }
  // A snapshot may have replaced the delta of which some parts are copied, or have come before it.
  if (!copied_.empty() && (next.empty() || next.front()->number != copied_.front().number)) copied_.clear();
  // Peers that write as fast as this object merges must not keep it from being opened.
  if (copied_.empty() && (size <= few || copied_bytes_ / 4 > limits.set_aside_bytes))
    return !checked_.empty();
  size = 0;
  for (const set_aside_delta* const each : next) {
    if (copied_.empty() || copied_.back().whole)
      copied_.push_back({each->number, each->merged_before, may_repair(*each), each->batch == dot()});
    delta_parts& to = copied_.back().parts;
    for (; to.encoded.size() < each->parts.encoded.size(); size += to.encoded.back().size()) {
      if (size > step) return true;
      to.encoded.push_back(each->parts.encoded[to.encoded.size()]);
    }
    to.receipt = each->parts.receipt;
    copied_.back().whole = true;
    taken_.insert(each->number);
    copied_bytes_ += each->memory();
  }
  return true;
}

}  // namespace hearsay::gossip
