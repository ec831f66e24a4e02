// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <algorithm>
#include <exception>
#include <stdexcept>
#include <utility>
#include <vector>

#include <hearsay/gossip/detail/pending_updates.hpp>

namespace hearsay::gossip {

void pending_updates::add(const any_value& delta) {
  if (joined) return joined->merge(delta);
  joined = delta.copy();
}

void pending_updates::merge_into(any_value& state) const {
  for (const encoded& delta : deltas) {
    for (const bytes& each : delta.parts) state.merge(*state.parse(each, wire::limits::none()));
  }
  if (joined) state.merge(*joined);
}

void pending_updates::encode(std::size_t max_bytes, std::size_t update_bytes, const wire::limits& limits) {
  if (!joined) return;
  std::vector<bytes> parts;
  const value_ptr current = joined->blank();
  const auto add_part = [&](const any_value& from, cursor& at) {
    cursor next = at;
    try {
      from.part(next, max_bytes, {}, *current);
      bytes made = current->encode(limits);
      if (made.size() > std::max(limits.frame_bytes / 2, update_bytes)) {
        throw std::length_error(
            fmt::format("a part of {} bytes cannot be divided, and exceeds the option update_bytes. Give the "
                        "type a member `part`",
                        made.size()));
      }
      parts.push_back(std::move(made));
    } catch (const std::exception& error) {
      // Something in this part cannot be encoded. Encode the remaining elements one by one.
      if (std::exchange(max_bytes, 1) > 1) return;
      failure = error.what();
      receipt = {};  // it would cover the element that is left out
      if (next == at) next.end = true;
    }
    at = next;
  };
  cursor first;
  add_part(*joined, first);
  if (!first.end) {
    // A node of version 0.2 merges each part as it arrives. It must get a new value before the removal of
    // the old one.
    parts.clear();
    const value_ptr removals = joined->blank();
    joined->take_removals(*removals);
    for (const any_value* each : {joined.get(), removals.get()}) {
      for (cursor at{.end = each->is_bottom()}; !at.end;) add_part(*each, at);
    }
  }
  if (!parts.empty()) deltas.push_back({std::move(parts), std::move(receipt)});
  receipt = {};
  joined.reset();
  written = 0;
}

}  // namespace hearsay::gossip
