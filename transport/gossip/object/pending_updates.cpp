// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <exception>
#include <stdexcept>
#include <utility>
#include <vector>

#include <hearsay/gossip/detail/object/pending_updates.hpp>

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
  if (auto all = in_one_part([&] { return joined->encode(limits); }, max_bytes)) {
    parts.push_back(std::move(*all));
    return add_encoded(std::move(parts));
  }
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
  add_encoded(std::move(parts));
}

bool pending_updates::encode_slice(const any_value& state, const causal_context& dots, std::size_t max_bytes,
                                   const wire::limits& limits) try {
  assert(!joined && "earlier updates come first");
  std::vector<bytes> parts;
  if (auto all = in_one_part([&] { return state.encode_slice(dots, limits); }, max_bytes)) {
    parts.push_back(std::move(*all));
  } else {
    for (const causal_context& each : state.divide_slice(dots, max_bytes)) {
      parts.push_back(state.encode_slice(each, limits));
      if (parts.back().size() > limits.frame_bytes / 2) return false;
    }
  }
  add_encoded(std::move(parts));
  return true;
} catch (const std::exception&) {
  return false;
}

std::optional<bytes> pending_updates::in_one_part(hearsay::detail::function_ref<bytes()> encode_all,
                                                  std::size_t max_bytes) const try {
  if (written == 0 || written > max_bytes || whole_state) return std::nullopt;
  bytes all = encode_all();
  return all.size() <= max_bytes ? std::optional(std::move(all)) : std::nullopt;
} catch (const std::exception&) {
  return std::nullopt;  // the parts show which element it is
}

void pending_updates::add_encoded(std::vector<bytes> parts) {
  if (!parts.empty()) deltas.push_back({std::move(parts), std::move(receipt)});
  receipt = {};
  joined.reset();
  written = next_look = 0;
  whole_state = false;
}

}  // namespace hearsay::gossip
