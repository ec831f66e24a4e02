// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/rounds/newcomers.hpp"

#include <algorithm>
#include <cstdint>
#include <exception>
#include <optional>
#include <utility>

namespace hearsay::gossip {
namespace {

// The encoded size and the memory of a part. Nothing if the type throws.
std::optional<std::pair<std::size_t, std::size_t>> first_part(const object& type, const object_state& state,
                                                              cursor& at, std::size_t max_bytes) try {
  const value_ptr part = state.part(at, max_bytes);
  return std::pair(type.encode(*part).front().size(), part->memory());
} catch (const std::exception&) {
  return std::nullopt;
}

}  // namespace

bool newcomers::needs_objects(peer& remote, std::span<const version_vector::entry> theirs) const {
  if (!remote.joining || with_.own.is_stalled()) return false;  // a copy would lack some objects
  constexpr std::size_t run_bytes = 12;                         // around the batches of an origin
  std::size_t lacking = 0, unknown_origins = 0;
  bool lacks_fold = false, has_fold = false, has_third = false;
  const auto is_third = [&](replica_id origin) {
    return origin != remote.id && origin != with_.identity.id();
  };
  for (const auto& [origin, known] : theirs) {
    const version_vector::entry own{origin, with_.versions.at(origin)};
    has_fold |= known == version_vector::fold_sequence;
    has_third |= known != 0 && is_third(origin);
    if (known != 0 || own.sequence == 0) continue;
    lacks_fold |= own.sequence == version_vector::fold_sequence;
    lacking += run_bytes + with_.log.bytes_of(origin);
    unknown_origins += is_third(origin) ? 1 : 0;
  }
  // A member that is merely behind with many new writers has batches of others. If it copied, it could not
  // relay what it had skipped, and its own peers would have to copy in turn.
  const bool is_new =
      !has_third && std::cmp_equal(unknown_origins, std::ranges::count_if(with_.versions.entries(), is_third,
                                                                          &version_vector::entry::origin));
  // The log has only the batches of the latest folds.
  remote.joining = (lacks_fold && !has_fold) || (is_new && lacking > small_log && is_worth_copying(lacking));
  return remote.joining;
}

bool newcomers::is_worth_copying(std::size_t log_bytes) const {
  // The log is better while it is not much larger: a peer merges and relays it step by step.
  const std::size_t worth = (log_bytes - small_log) / 3 * 2;
  std::size_t size = 0, encoded = 0, memory = 1;  // the last two are those of the samples
  for (const auto& [key, slot] : with_.objects.all()) {
    size += key.name.size();
    for (const set_aside_delta& each : slot.waiting.all()) size += each.parts.size_bytes();
    const object::turn locked = slot.state ? slot.state->try_turn() : nullptr;
    cursor at{.end = !locked};
    if (!at.end && encoded < most_measured) {
      const auto sample = first_part(*slot.state, *locked, at, std::min(worth, most_measured));
      if (!sample || sample->first > with_.options.update_bytes) return false;  // only the log can bring it
      encoded += sample->first;
      memory += sample->second;
      size += at.end || sample->first >= worth ? sample->first : 0;
    }
    if (!at.end && size < worth)
      size += static_cast<std::size_t>(std::uint64_t{locked->memory()} * encoded / memory);
    if (size >= worth) return false;
  }
  return true;
}

}  // namespace hearsay::gossip
