// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>
#include <utility>

#include <hearsay/crdt/marks.hpp>
#include <hearsay/crdt/text.hpp>

#include "text_positions.hpp"

namespace hearsay {
namespace {

void require_position(std::size_t position, std::size_t size) {
  if (position > size)
    throw std::out_of_range(fmt::format("text: position {} is after the end, which is {}", position, size));
}

}  // namespace

std::string text_contents::substr(std::size_t position, std::size_t count) const {
  require_position(position, size());
  return store_.substr(position, std::min(count, size() - position));
}

std::size_t detail::converted(const dot_text& in, std::size_t position, text_unit from, text_unit to) {
  const text_extent whole = in.extent();
  require_position(position, whole.in(from));
  if (whole.in(from) == whole.characters && whole.in(to) == whole.characters) return position;
  auto [piece, reached] = in.last([&](const text_extent& before) { return before.in(from) <= position; });
  for (std::string_view left = piece->text; reached.in(from) < position;) {
    std::uint32_t size = 1;
    while (size != left.size() && !begins_character(left[size])) ++size;
    reached = reached + text_extent{1, size, size == 4 ? 2u : 1u};
    left.remove_prefix(size);
  }
  if (reached.in(from) != position)
    throw std::out_of_range(fmt::format("text: position {} is inside a character", position));
  return reached.in(to);
}

text_anchor detail::anchor_in(const dot_text& in, std::size_t position, text_side side) {
  require_position(position, in.size());
  if (side == text_side::right && position < in.size()) return {in.at(position), false};
  return position == 0 ? text_anchor{} : text_anchor{in.at(position - 1), true};
}

std::optional<std::size_t> detail::position_in(const dot_text& in, const text_anchor& anchor) {
  if (anchor.neighbour.counter == 0) return 0;
  const auto found = in.find(in.stand_in(anchor.neighbour));
  if (!found) return std::nullopt;
  return found->first + (found->second && anchor.after ? 1 : 0);
}

std::size_t detail::length_in(text_unit unit, std::string_view string) {
  if (unit == text_unit::utf8) return string.size();
  std::size_t sum = 0;
  for (const char each : string) {
    if (begins_character(each)) ++sum;
    if (unit == text_unit::utf16 && static_cast<unsigned char>(each) >= 0xf0) ++sum;
  }
  return sum;
}

std::size_t text_contents::convert(std::size_t position, text_unit from, text_unit to) const {
  return detail::converted(store_, position, from, to);
}

text_anchor text_contents::anchor(std::size_t position, text_side side) const {
  return detail::anchor_in(store_, position, side);
}

std::optional<std::size_t> text_contents::position(const text_anchor& anchor) const {
  return detail::position_in(store_, anchor);
}

std::string text_contents::printed() const { return str(); }

text text::replace(replica& by, std::size_t position, std::size_t count, std::string_view string) {
  require_position(position, size());
  if (count > size() - position)
    throw std::out_of_range(
        fmt::format("text: {} characters from position {} on end after {}", count, position, size()));
  if (count == 0) detail::marked_edit::before_insert(*this, position);
  text delta;
  // Only a text within an update can know its marks.
  store_.replace(context_, by.author(), position, count, string, delta.context_, delta.store_,
                 !detail::journal::running());
  detail::journal::limits_of(this).count(string.size());
  return report(*this, std::move(delta));
}

std::vector<text_edit> text::apply(const text& delta, text_unit unit) {
  const auto before = store_.extent().in(unit);
  detail::text_record record{unit};
  if (is_bottom()) {
    merge(delta);
    record.complete = false;
  } else {
    struct recording {
      recording(detail::text_tree& t, detail::text_record& into) : tree(t) { tree.record(&into); }
      ~recording() { tree.record(nullptr); }
      detail::text_tree& tree;
    } const until_merged(store_.tree(), record);
    merge(delta);
  }
  if (!record.complete) record.steps = {{0, before, str()}};
  if (record.steps == std::vector<text_edit>{{0, 0, ""}}) record.steps.clear();
  return std::move(record.steps);
}

}  // namespace hearsay
