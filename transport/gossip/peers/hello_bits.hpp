// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>

#include <hearsay/gossip/message.hpp>

/// The bits of `hello::abilities` above those in message.hpp. Only the parts of an engine use them.
namespace hearsay::gossip::hello_bits {

/// In the answer to `hello::asks_status`: the sender has `survey::missed_nodes`.
inline constexpr std::uint64_t misses_nodes = hello::awaits_copy << 1;
/// Likewise: the sender waits for a judge to erase its `dead_entries`.
inline constexpr std::uint64_t awaits_judge = misses_nodes << 1;
/// Likewise: the sender has seeds, and `catching_up::expects_data`.
inline constexpr std::uint64_t expects_data = awaits_judge << 1;
/// In any other hello: `asked_at` is the time in the future up to which the sender accepts stamps.
inline constexpr std::uint64_t has_latest_stamp = expects_data << 1;
/// A further bit of the standing; see `standing::alone`.
inline constexpr std::uint64_t is_alone = has_latest_stamp << 1;
/// The lowest of the three bits of `standing::doubt`.
inline constexpr std::uint64_t doubt_unit = is_alone << 1;
/// See `standing::has_written`.
inline constexpr std::uint64_t has_written = doubt_unit << 3;
/// In the answer to `hello::asks_status`, and in `confirmation::standing`; see `durability::is_behind`.
inline constexpr std::uint64_t is_saving = has_written << 1;

}  // namespace hearsay::gossip::hello_bits
