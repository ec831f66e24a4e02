// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/checkpoint.hpp"

#include <cstddef>
#include <cstdint>
#include <exception>
#include <optional>
#include <utility>

#include <hearsay/wire/codec.hpp>

namespace hearsay::gossip {
namespace {

// Encodes the next part of an object. An element that cannot be encoded never reached a peer, and is left
// out.
std::optional<bytes> next_part(const object& type, const object_state& state, cursor& at, std::size_t size) {
  for (;; size = 1) {
    cursor next = at;
    try {
      bytes body = std::move(type.encode(*state.part(next, size)).front());
      at = next;
      return body;
    } catch (const std::exception&) {
      if (size > 1) continue;
      if (next == at) next.end = true;
      at = next;
      return std::nullopt;
    }
  }
}

}  // namespace

// Adds a part of the current object to a write. Returns its size.
std::size_t checkpoint::write_part(std::uint64_t at, bytes body, dot batch, storage_write& changes) {
  changes.records.push_back({records::key(records::kind::part, current_.number, at),
                             wire::encode(records::saved_part{std::move(body), batch})});
  current_.bytes += changes.records.back().value.size();
  return changes.records.back().value.size();
}

// Adds to a write what has to be read before the first part of a state, and merged after the last one. The
// object may merge a delta that is set aside between two parts, which would have half of it. Later receipts
// would cover entries that an earlier part lacks. Returns the size.
std::size_t checkpoint::write_start(const object_table::entry& entry, object_state* state,
                                    storage_write& changes) {
  std::size_t size = 0;
  std::uint64_t at = records::after_state;
  const auto add_receipts = [&](const causal_context& receipts) {
    if (receipts.empty()) return;
    changes.records.push_back({records::key(records::kind::receipts, current_.number, at++),
                               wire::encode(receipts, wire::limits::none())});
    size += changes.records.back().value.size();
  };
  if (state != nullptr) add_receipts(state->all_receipts());
  for (const set_aside_delta& each : entry.waiting.all()) {
    const bool of_state = each.merged_before && state == nullptr;
    for (const bytes& part : each.parts.encoded)
      size += write_part(of_state ? parts_++ : at++, part, each.batch, changes);
    if (!of_state) waiting_ += static_cast<std::uint32_t>(each.parts.encoded.size());
    add_receipts(each.parts.receipt);
  }
  return size;
}

storage_write checkpoint::step(const locker& lock) {
  storage_write changes;
  std::size_t size = 0;
  while (!left_.empty() && size < step_bytes_) {
    const object_key& which = *left_.begin();
    const object_table::entry* const entry = objects_.find(which);
    const object::turn state = entry && entry->state ? lock(entry->state) : nullptr;
    // The next process could not tell that an empty object is unused; see `unused_objects`.
    const bool blank = state && current_.number == 0 && state->is_blank() && objects_.is_current(which);
    if (entry && !blank) {
      if (entry->state && !state) {  // the program uses it; go on with the others unless it is half written
        if (current_.number != 0) break;
        busy_.insert(left_.extract(left_.begin()));
        if (!left_.empty()) continue;
        left_.swap(busy_);
        break;
      }
      if (current_.number == 0) {
        current_.number = next_number_++;
        size += write_start(*entry, state.get(), changes);
      }
      if (state) {
        if (auto body = next_part(*entry->state, *state, at_, step_bytes_))
          size += write_part(parts_++, std::move(*body), {}, changes);
        if (!at_.end) continue;
      }
      const gap& lacks = objects_.gaps().of(which);
      headers_.push_back(
          {records::key(records::kind::object, current_.number),
           wire::encode(records::saved_object{which,
                                              objects_.type_name(which.type),
                                              gaps::encode(lacks.batches, lacks.doubt.has_value()),
                                              false,
                                              {},
                                              parts_ + waiting_})});
      if (const auto ended = state ? state->expiry_notes() : entry->expired; !ended.empty())
        headers_.push_back({records::key(records::kind::ended, current_.number), wire::encode(ended)});
      if (const bytes& ages = state ? state->ages() : entry->ages; !ages.empty())
        headers_.push_back({records::key(records::kind::ages, current_.number), ages});
    } else if (const std::uint64_t number = std::exchange(current_, {}).number; number != 0) {
      records::erase_object(number, changes);  // it was erased when it was half written
    }
    written_.emplace(which, current_);
    left_.erase(left_.begin());
    if (left_.empty()) left_.swap(busy_);
    at_ = {};
    parts_ = waiting_ = 0;
    current_ = {};
  }
  return changes;
}

}  // namespace hearsay::gossip
