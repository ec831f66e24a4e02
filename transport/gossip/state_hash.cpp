// SPDX-License-Identifier: BSL-1.0
#include <hearsay/gossip/detail/any_value.hpp>
#include <hearsay/gossip/detail/state_hash.hpp>

namespace hearsay::gossip {

void state_hash::step(const any_value& state, std::uint64_t version, const expiry& expired) {
  if (const terms now = terms_of(state, expired); now != terms_) {
    *this = {};
    terms_ = now;
    version_ = version;
  }
  if (at_.end) return;
  const range all{.tombstones_from = terms_.tombstones_from, .endings_from = terms_.endings_from};
  total_ += state.summary_of(at_, all, *expired.key);
}

// A time that does not affect this state is 0, so that its hash stays valid.
state_hash::terms state_hash::terms_of(const any_value& state, const expiry& expired) {
  return {expired.key, state.type().tombstones ? expired.tombstones_before : timestamp{},
          state.next_deadline() == deadline() ? deadline::from_milliseconds(0) : expired.endings_before};
}

}  // namespace hearsay::gossip
