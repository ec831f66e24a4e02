// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cereal/types/utility.hpp>

#include <algorithm>
#include <utility>
#include <vector>

#include <hearsay/crdt/text.hpp>
#include <hearsay/wire.hpp>

#include "imports.hpp"

// What the handles of both kinds of texts need. The positions of JavaScript count units of UTF-16.
namespace hearsay::js {

inline std::size_t in_characters(const text& of, std::size_t position) {
  return of.convert(position, text_unit::utf16, text_unit::characters);
}
inline std::size_t in_units(const text& of, std::size_t position) {
  return of.convert(position, text_unit::characters, text_unit::utf16);
}

/// Encodes the anchors of a selection with `from` and `to`.
inline json anchors_of(const text& in, const json& selection) {
  const std::size_t from = in_characters(in, selection.at("from")),
                    to = in_characters(in, selection.at("to"));
  return wire::encode(
      std::pair(in.anchor(from, from == to ? text_side::left : text_side::right), in.anchor(to)));
}

/// The positions of such anchors, or null.
inline json positions_of(const text& in, const json& encoded) try {
  const auto data = encoded.get<std::vector<std::uint8_t>>();
  const auto [first, second] =
      wire::decode<std::pair<text_anchor, text_anchor>>(std::as_bytes(std::span(data)));
  const auto from = in.position(first), to = in.position(second);
  return from && to ? json{in_units(in, *from), in_units(in, std::max(*from, *to))} : json();
} catch (const std::exception&) {  // another client has published nonsense
  return nullptr;
}

}  // namespace hearsay::js
