// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <array>
#include <cstdint>
#include <set>
#include <string>

#include <hearsay/crdt.hpp>
#include <hearsay/sim.hpp>

#include "transport/gossip/backup_import.hpp"

/// Objects in which each write leaves a token of its own, so that a reader can tell which writes it has.
namespace tokens {

namespace gossip = hearsay::gossip;
using token = std::uint64_t;
using token_set = std::set<token>;
using set = hearsay::or_set<token>;
using map = hearsay::lww_map<token, std::string>;

inline const std::array<std::string, 3> names{"set", "map", "counter"};
inline constexpr token counter_bits = 63;         // a write to the counter adds a power of two
inline constexpr token first_filler = 1'000'000;  // these keys of the map are no tokens

inline void write(gossip::engine& node, std::size_t object, token which, gossip::instant now) {
  const std::string& name = names.at(object);
  if (object == 0)
    node.update(
        node.open<set>(name, now), [&](auto& all, auto& me) { all.add(me, which); }, now);
  if (object == 1)
    node.update(
        node.open<map>(name, now), [&](auto& all, auto& me) { all.put(me, which, ""); }, now);
  if (object == 2)
    node.update(
        node.open<hearsay::g_counter>(name, now),
        [&](auto& all, auto& me) { all.increment(me, token{1} << which); }, now);
}

/// Overwrites the same keys of the map, so that its updates grow, and its content does not.
inline void overwrite(gossip::engine& node, token keys, std::size_t bytes, gossip::instant now) {
  const auto change = [&](map& all, hearsay::replica& me) {
    for (token key = 0; key < keys; ++key) all.put(me, first_filler + key, std::string(bytes, 'x'));
  };
  node.update(node.open<map>(names[1], now), change, now);
}

/// Those of the first `count` tokens that an object has. Opens it.
inline token_set read(gossip::engine& node, std::size_t object, token count, gossip::instant now) {
  token_set found;
  const auto collect = [&](const auto& all) {
    for (token each = 0; each < count; ++each) {
      if constexpr (requires { all.contains(each); }) {
        if (all.contains(each)) found.insert(each);
      } else {
        if ((all.value() >> each & 1) != 0) found.insert(each);
      }
    }
  };
  if (object == 0) node.open<set>(names[0], now)->read(collect);
  if (object == 1) node.open<map>(names[1], now)->read(collect);
  if (object == 2) node.open<hearsay::g_counter>(names[2], now)->read(collect);
  return found;
}

/// Imports or restores a copy of a disk, as a `node` does. Returns the warnings.
inline std::vector<std::string> import(gossip::engine& node,
                                       const std::map<std::string, hearsay::bytes>& records,
                                       gossip::instant now, bool restores = false) {
  hearsay::sim::disk file([](const auto&) {}, [] { return 0; });
  file.restore(records);
  const gossip::records::content found = gossip::records::read(file);
  return gossip::import_backup(to_import(gossip::deltas_of(found)), gossip::latest_shown(found), restores,
                               node.options().update_bytes, [&](const auto& step) { step(node, now); });
}

}  // namespace tokens
