// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <array>

#include <hearsay/gossip/message.hpp>
#include <hearsay/wire/codec.hpp>
#include <hearsay/wire/frame.hpp>

namespace hearsay::gossip {
namespace {

using batch_check = std::array<std::byte, 4>;

batch_check check(std::span<const std::byte> deltas, dot name) {
  const std::uint64_t hash = wire::hash(wire::encode(std::pair(name, wire::hash(deltas))));
  batch_check out;
  for (std::size_t i = 0; i < out.size(); ++i) out[i] = static_cast<std::byte>(hash >> (8 * i));
  return out;
}

}  // namespace

// Covers appended fields, too.
std::uint32_t checksum(std::span<const std::byte> body) {
  const auto last = std::ranges::find_if(body, [](std::byte each) { return (each >> 7) == std::byte{0}; });
  return static_cast<std::uint32_t>(wire::hash(std::span(last + 1, body.end())));
}

std::uint32_t checksum(const chunk& body) { return checksum(wire::encode(body)); }

version_vector::entry fold_name(std::span<const version_vector::entry> entries) {
  const std::vector<version_vector::entry> all(entries.begin(), entries.end());
  return {replica_id{wire::hash(wire::encode(all, wire::limits::none())) | 1}, version_vector::fold_sequence};
}

void verify(std::uint32_t check, std::span<const std::byte> body) {
  if (check != checksum(body)) throw decode_error("a message was damaged by its sender");
}

causal_context claims::since(const claims& earlier) const {
  causal_context all = version_vector::batches(vector);
  all.merge(version_vector::batches(later));
  return all.minus(version_vector::batches(earlier.vector));
}

std::uint64_t hash_of(const causal_context& receipts) {
  return receipts.empty() ? 0 : wire::hash(wire::encode(receipts, wire::limits::none()));
}

std::size_t stray_group(const std::string& name) { return wire::hash(std::as_bytes(std::span(name))) % 64; }

std::uint32_t type_tag(std::string_view type_name) {
  return std::max(static_cast<std::uint32_t>(wire::hash(std::as_bytes(std::span(type_name)))), 1U);
}

std::uint64_t next_era(const std::string& name, std::uint64_t era, std::uint64_t now) {
  const std::uint64_t begin = std::max(now, era_start(era) + 1);
  return begin << 16 | (wire::hash(wire::encode(std::pair(name, begin))) & 0xffff);
}

std::string_view to_string(kind which) noexcept {
  constexpr std::array names{"?",        "hello", "digest",   "vector",       "exchange", "offer", "fetch",
                             "chunk",    "ahead", "presence", "ping",         "ack",      "relay", "nack",
                             "fragment", "next",  "inquiry",  "confirmation", "farewell", "fold",  "unfold",
                             "bequest",  "claim", "grant",    "update"};
  static_assert(names.size() == kinds, "each kind of frame needs a name");
  const auto index = static_cast<std::size_t>(which);
  return names[index < kinds ? index : 0];
}

bool valid_era(const std::string& name, std::uint64_t era) {
  return era == 0 || (!name.starts_with(reserved_names) && era == next_era(name, 0, era_start(era)));
}

bytes encode_batch(const batch& contents, dot name) {
  bytes out(sizeof(batch_check));
  wire::encode_to(out, contents);
  std::ranges::copy(check(std::span(out).subspan(sizeof(batch_check)), name), out.begin());
  return out;
}

bool is_intact(std::span<const std::byte> data, dot name) {
  return data.size() >= sizeof(batch_check) &&
         std::ranges::equal(check(data.subspan(sizeof(batch_check)), name), data.first(sizeof(batch_check)));
}

batch decode_batch(std::span<const std::byte> data, dot name, const wire::limits& limits) {
  if (data.size() < sizeof(batch_check)) throw decode_error("it is shorter than its checksum");
  if (!is_intact(data, name))
    throw decode_error("its checksum does not match its origin, number and contents");
  const auto deltas = data.subspan(sizeof(batch_check));
  return wire::decode<batch>(deltas, limits, wire::rest::ignored);
}

}  // namespace hearsay::gossip
