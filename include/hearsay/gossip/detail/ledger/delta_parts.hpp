// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include <hearsay/crdt/bytes.hpp>
#include <hearsay/gossip/detail/object/untyped_object.hpp>
#include <hearsay/gossip/message.hpp>

namespace hearsay::gossip {

/// About the most bytes that an interval of receipts takes when it is encoded.
inline constexpr std::size_t receipt_bytes = 30;
/// The same for all intervals.
inline std::size_t encoded_bytes(const causal_context& receipts) {
  return receipts.intervals() * receipt_bytes;
}

/// The parts of one delta. An object takes all of them or none, so all are decoded before the first one is
/// merged. A node decodes them as they arrive, because decoding a large delta at once would take long.
struct delta_parts {
  std::vector<bytes> encoded;  ///< all parts
  decoded_parts decoded{};     ///< the first of them
  causal_context receipt{};    ///< counts after all parts; see `receipts`

  /// Decodes the next part. Returns false if all are decoded. Throws `decode_error`.
  bool decode_next(const object& type, const wire::limits& limits) {
    if (decoded.size() >= encoded.size()) return false;
    decoded.push_back(type.decode(encoded[decoded.size()], limits));
    return true;
  }
  /// Adds a part from a batch.
  void add(object_delta part) {
    encoded.push_back(std::move(part.delta));
    if (part.receipt) receipt.merge(*part.receipt);
  }
  /// The size of the encoded parts and the receipt. O(parts).
  std::size_t size_bytes() const {
    std::size_t size = encoded_bytes(receipt);
    for (const bytes& each : encoded) size += each.size();
    return size;
  }
};

/// All that one batch or train has for one object.
struct whole_delta {
  object_key object;      ///< the object
  std::string type_name;  ///< see `object_delta`
  delta_parts parts;      ///< the delta
};

/// Adds a part to the last delta if that belongs to the same object, and otherwise begins another delta.
inline void add_part(std::vector<whole_delta>& to, object_delta part) {
  if (to.empty() || to.back().object != part.object) to.push_back({std::move(part.object), {}, {}});
  if (!part.type_name.empty()) to.back().type_name = std::move(part.type_name);
  to.back().parts.add(std::move(part));
}

}  // namespace hearsay::gossip
