// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/log_reader.hpp"

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <utility>

namespace hearsay::gossip {

causal_context log_reader::recall(const object_key& key, const causal_context& batches, std::size_t most,
                                  const std::function<bool(delta_parts&, dot)>& take) const {
  causal_context recalled;
  batches.for_each_interval([&](replica_id origin, interval range) {
    const std::uint64_t floor = kept_.contains({origin, range.lo}) ? 0 : with_.log.floor(origin);
    for (auto sequence = std::max(range.lo, floor + 1); most > 0 && sequence <= range.hi; --most) {
      const std::uint64_t first = sequence;
      delta_parts parts;
      bool whole = true;
      for (bool more = true; more; ++sequence) {
        const auto kept = kept_.find({origin, sequence});
        const bytes* const body = kept != kept_.end() ? &kept->second : with_.own.find({origin, sequence});
        if (!body) return;
        try {
          batch contents = decode_batch(*body, {origin, sequence}, with_.options.wire);
          whole &= sequence != first || (contents.train & batch::continues) == 0;
          more = (contents.train & batch::more_follows) != 0;
          for (object_delta& each : contents.deltas) {
            if (each.object == key) parts.add(std::move(each));
          }
        } catch (const decode_error&) {
          whole = more = false;
        }
      }
      if (whole && (parts.encoded.empty() || take(parts, {origin, first})))
        recalled.insert(origin, {first, sequence - 1});
    }
  });
  return recalled;
}

std::optional<std::vector<bytes>> log_reader::parts_of(const object_key& key,
                                                       const causal_context& batches) const {
  std::vector<bytes> all;
  const causal_context found = recall(key, batches, SIZE_MAX, [&](delta_parts& parts, dot) {
    std::ranges::move(parts.encoded, std::back_inserter(all));
    return true;
  });
  return found.covers(batches) ? std::optional(std::move(all)) : std::nullopt;
}

}  // namespace hearsay::gossip
