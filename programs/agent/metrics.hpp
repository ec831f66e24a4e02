// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <string>

#include <hearsay/node/stats.hpp>
#include <hearsay/node/status.hpp>

namespace program {

/// The most members that have a series of their own. Those with the longest lags come first.
inline constexpr std::size_t most_member_series = 32;

/// All counters, and the facts of the status, in the text format of Prometheus. Only `with_names`, members
/// have series of their own.
std::string to_prometheus(const hearsay::node_stats& stats, const hearsay::node_status& status,
                          bool with_names);

}  // namespace program
