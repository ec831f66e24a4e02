// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <string_view>

/// The words that have a meaning for the engine when a transport reports seeds.
namespace hearsay::gossip {

/// The seed that stands for the nodes on the local networks.
inline constexpr std::string_view lan_seed = "lan";
/// Precedes the endpoint of another process of this machine, which the program has not named. The node dials
/// it like a seed, but does not take its answer for one of the cluster.
inline constexpr std::string_view sibling_seed = "sibling:";
/// The reason for `engine::unreachable` if nobody listens at an endpoint.
inline constexpr std::string_view no_listener =
    "the connection is refused, or there is no route. Check that a node listens at this address and port";

}  // namespace hearsay::gossip
