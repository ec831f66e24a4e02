// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cereal/types/utility.hpp>

#include <algorithm>
#include <utility>
#include <vector>

#include <hearsay/wire.hpp>

#include "crdt/text_positions.hpp"
#include "imports.hpp"

// What the handles of both kinds of texts need. The positions of JavaScript count units of UTF-16.
namespace hearsay::js {

inline std::size_t in_characters(const detail::dot_text& of, std::size_t position) {
  return detail::converted(of, position, text_unit::utf16, text_unit::characters);
}
inline std::size_t in_units(const detail::dot_text& of, std::size_t position) {
  return detail::converted(of, position, text_unit::characters, text_unit::utf16);
}

/// Encodes the anchors of a selection with `from` and `to`.
inline json anchors_of(const detail::dot_text& in, const json& selection) {
  const std::size_t from = in_characters(in, selection.at("from")),
                    to = in_characters(in, selection.at("to"));
  return wire::encode(std::pair(detail::anchor_in(in, from, from == to ? text_side::left : text_side::right),
                                detail::anchor_in(in, to)));
}

/// The positions of such anchors, or null.
inline json positions_of(const detail::dot_text& in, const json& encoded) try {
  const auto data = encoded.get<std::vector<std::uint8_t>>();
  const auto [first, second] =
      wire::decode<std::pair<text_anchor, text_anchor>>(std::as_bytes(std::span(data)));
  const auto from = detail::position_in(in, first), to = detail::position_in(in, second);
  return from && to ? json{in_units(in, *from), in_units(in, std::max(*from, *to))} : json();
} catch (const std::exception&) {  // another client has published nonsense
  return nullptr;
}

/// The news of a text: its steps or its whole value, and the other ranges whose marks may have changed.
inline json text_news(json steps, json ranges = json::array()) {
  json both = json::array();
  both.push_back(std::move(steps)), both.push_back(std::move(ranges));
  return both;
}

}  // namespace hearsay::js
