// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <utility>

#include <hearsay/gossip/detail/object/expired_entries.hpp>

namespace hearsay::gossip {

void expired_entries::expire(any_value& state, std::uint64_t wall, any_value& all) {
  for (deadline next = state.next_deadline(); next.passed(wall); next = state.next_deadline()) {
    const std::uint64_t until = std::min(wall, next.milliseconds() / span * span + span - 1);
    const value_ptr ended = state.blank();
    state.expire(until, *ended);
    if (ended->is_bottom()) break;  // memory is short
    all.merge(*ended);
    add(until, *ended);
  }
}

void expired_entries::add(std::uint64_t until, const any_value& removals) {
  const auto [at, added] = notes_.try_emplace(until / span, note{0, removals.blank()});
  at->second.until = std::max(at->second.until, until);
  at->second.removals->merge(removals);
  if (added) shrink();
}

void expired_entries::on_delta(const any_value& delta) {
  for (auto& [minute, each] : notes_) each.removals->forget_removals(delta);
}

std::uint64_t expired_entries::until() const { return notes_.empty() ? 0 : notes_.rbegin()->second.until; }

void expired_entries::hide(any_value& state, std::uint64_t wall) const {
  for (const auto& [minute, each] : notes_) {
    if (each.until > wall) state.forget_removals(*each.removals);
  }
}

void expired_entries::drop(hearsay::detail::function_ref<bool(std::uint64_t)> which) {
  std::erase_if(notes_, [&](const auto& each) { return which(each.second.until); });
}

std::vector<expiry_note> expired_entries::saved() const {
  std::vector<expiry_note> all;
  all.reserve(notes_.size());
  for (const auto& [minute, each] : notes_)
    all.push_back({each.until, each.removals->encode(wire::limits::none())});
  return all;
}

void expired_entries::shrink() {
  if (notes_.size() > most_notes) {
    const auto oldest = notes_.extract(notes_.begin());
    value_ptr& next = notes_.begin()->second.removals;
    oldest.mapped().removals->merge(*next);
    next = std::move(oldest.mapped().removals);
  }
  std::size_t size = 0;
  for (const auto& [minute, each] : notes_) size += each.removals->memory();
  for (; size > most_bytes && notes_.size() > 1; notes_.erase(notes_.begin()))
    size -= notes_.begin()->second.removals->memory();
}

}  // namespace hearsay::gossip
