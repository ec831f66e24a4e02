// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fmt/format.h>

#include <cstddef>
#include <cstdint>
#include <stdexcept>
#include <string>

#include <hearsay/common.hpp>

#include "crdt/marked_editor.hpp"
#include "operation.hpp"

/// What an operation does to each kind. Each function changes nothing if it throws.
namespace hearsay::dynamic {

inline std::uint64_t magnitude(std::int64_t amount) {
  const auto bits = static_cast<std::uint64_t>(amount);
  return amount < 0 ? 0 - bits : bits;
}

inline deadline end_of(const operation& wanted, replica& me) {
  return wanted.lifetime ? me.time().after(*wanted.lifetime) : deadline();
}

inline void carry_out(common::counter& state, replica& me, const operation& wanted) {
  wanted.by < 0 ? state.decrement(me, magnitude(wanted.by)) : state.increment(me, magnitude(wanted.by));
}

inline void carry_out(common::counters& state, replica& me, const operation& wanted) {
  if (wanted.removes) {
    state.erase(me, std::string(wanted.key));
  } else if (wanted.by < 0) {
    state.decrement(me, std::string(wanted.key), magnitude(wanted.by), end_of(wanted, me));
  } else {
    state.increment(me, std::string(wanted.key), magnitude(wanted.by), end_of(wanted, me));
  }
}

inline void carry_out(common::set& state, replica& me, const operation& wanted) {
  wanted.removes ? state.remove(me, std::string(wanted.key)) : state.add(me, std::string(wanted.key));
}

inline void carry_out(common::map& state, replica& me, const operation& wanted) {
  wanted.removes ? state.erase(me, std::string(wanted.key))
                 : state.put(me, std::string(wanted.key), std::string(wanted.value));
}

inline void carry_out(common::expiring_map& state, replica& me, const operation& wanted) {
  if (wanted.removes) {
    state.erase(me, std::string(wanted.key));
  } else {
    state.update(me, std::string(wanted.key),
                 [&](auto& entry) { entry.set(me, std::string(wanted.value), end_of(wanted, me)); });
  }
}

inline void carry_out(common::text& state, replica& me, const operation& wanted) {
  const std::size_t size = state->text.size(), at = wanted.at.value_or(size);
  if (at > size || wanted.count > size - at) {
    throw std::invalid_argument(
        fmt::format("text: cannot replace {} characters at position {}, since there are only {}",
                    wanted.count, at, size));
  }
  detail::marked_editor().replace(state, me, at, wanted.count, wanted.value);
}

}  // namespace hearsay::dynamic
