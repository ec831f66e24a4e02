// SPDX-License-Identifier: BSL-1.0
#include <utility>

#include <hearsay/crdt/or_counter.hpp>

namespace hearsay {

std::string or_counter_contents::printed() const { return fmt::format("{}", store_.value()); }

or_counter or_counter::reset(replica&) {
  or_counter delta;
  store_.cancel(delta.context_, delta.store_);
  return report(*this, std::move(delta));
}

or_counter or_counter::count(replica& by, std::uint64_t amount, bool down, deadline until) {
  or_counter delta;
  if (amount != 0) store_.count(context_, by, amount, down, until, delta.context_, delta.store_);
  return report(*this, std::move(delta));
}

}  // namespace hearsay
