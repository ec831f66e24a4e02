// SPDX-License-Identifier: BSL-1.0
#include <utility>

#include <hearsay/crdt/dw_flag.hpp>

namespace hearsay {

dw_flag dw_flag::enable(replica&) {
  dw_flag delta;
  store_.clear(delta.context_);
  return report(*this, std::move(delta));
}

dw_flag dw_flag::disable(replica& by) {
  dw_flag delta;
  store_.write(context_, by.author(), {}, delta.context_, delta.store_);
  return report(*this, std::move(delta));
}

bool dw_flag_contents::enabled() const noexcept { return store_.size() == 0; }

std::string dw_flag_contents::printed() const { return fmt::format("{}", enabled()); }

}  // namespace hearsay
