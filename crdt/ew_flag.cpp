// SPDX-License-Identifier: BSL-1.0
#include <utility>

#include <hearsay/crdt/ew_flag.hpp>

namespace hearsay {

ew_flag ew_flag::enable(replica& by) {
  ew_flag delta;
  store_.write(context_, by.author(), {}, delta.context_, delta.store_);
  return report(*this, std::move(delta));
}

ew_flag ew_flag::disable(replica&) {
  ew_flag delta;
  store_.clear(delta.context_);
  return report(*this, std::move(delta));
}

bool ew_flag_contents::enabled() const noexcept { return store_.size() != 0; }

std::string ew_flag_contents::printed() const { return fmt::format("{}", enabled()); }

}  // namespace hearsay
