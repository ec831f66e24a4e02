// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/erased_entries.hpp"

#include <exception>
#include <optional>

namespace hearsay::gossip {
namespace {

using rivals = receipts::rival_writes;

// The stamps of the live entries in `parts` for which `wanted` is true beside their rivals in `state`.
causal_context stamps_if(const decoded_parts& parts, const auto& state, const auto& wanted) {
  causal_context found;
  const auto note = [&](const rivals& pair) -> std::optional<receipts::stamped_write> {
    if (pair.theirs.live && wanted(pair)) found.insert(receipts::event_of(pair.theirs.written));
    return std::nullopt;
  };
  for (const auto& each : parts) state.restamped(*each, note);
  return found;
}

bool loses(const rivals& pair) { return pair.mine && pair.theirs.written <= pair.mine->written; }

}  // namespace

causal_context erased_entries(const decoded_parts& parts, const object& type, const object_state& state,
                              const set_aside_deltas& waiting) {
  const causal_context& covered = waiting.waiting_receipts();
  if (covered.empty()) return {};
  // An entry that loses to a tombstone counts, too, because `receipts::judge` may have to send that again.
  causal_context absent = stamps_if(parts, state, [&](const rivals& pair) {
    return !(loses(pair) && pair.mine->live) && covered.contains(receipts::event_of(pair.theirs.written));
  });
  if (absent.empty()) return absent;
  const value_ptr held = parts.front()->blank();
  try {
    for (const set_aside_delta& each : waiting.all()) {
      for (const bytes& part : each.parts.encoded) held->merge(*type.decode(part, wire::limits::none()));
    }
  } catch (const std::exception&) {  // this part may have any key
    return {};
  }
  return absent.minus(stamps_if(parts, *held, loses));
}

late_entries::late_entries(const decoded_parts& parts, const object_state& state, timestamp expired) {
  erased = stamps_if(parts, state, [&](const rivals& pair) {
    has_new_key |= !pair.mine && pair.theirs.written.time < expired;
    return loses(pair) && !pair.mine->live && pair.mine->written.time < expired;
  });
}

}  // namespace hearsay::gossip
