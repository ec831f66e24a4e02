// SPDX-License-Identifier: BSL-1.0
#include "transport/discovery/beacon.hpp"

#include <algorithm>
#include <array>

namespace hearsay::transport {
namespace {

constexpr std::array beacon_start{std::byte{'h'}, std::byte{'s'},
                                  std::byte{1}};  // the last one is the version
constexpr std::size_t beacon_size = beacon_start.size() + 4 + 2 + 8;

}  // namespace

bytes beacon::encode() const {
  bytes out(beacon_start.begin(), beacon_start.end());
  const auto put = [&](auto number) {
    for (std::size_t i = 0; i < sizeof number; ++i) out.push_back(static_cast<std::byte>(number >> 8 * i));
  };
  put(cluster);
  put(port);
  put(fingerprint);
  return out;
}

std::optional<beacon> beacon::decode(std::span<const std::byte> data) {
  if (data.size() < beacon_size || !std::ranges::equal(data.first(beacon_start.size()), beacon_start))
    return std::nullopt;
  auto next = data.begin() + beacon_start.size();
  const auto take = [&]<class Number>(Number& number) {
    for (std::size_t i = 0; i < sizeof number; ++i)
      number |= static_cast<Number>(std::to_integer<Number>(*next++) << 8 * i);
  };
  beacon found;
  take(found.cluster);
  take(found.port);
  take(found.fingerprint);
  return found.port != 0 ? std::optional(found) : std::nullopt;
}

}  // namespace hearsay::transport
