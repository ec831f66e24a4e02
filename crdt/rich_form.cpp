// SPDX-License-Identifier: BSL-1.0
#include "rich_form.hpp"

#include <algorithm>
#include <cstddef>
#include <map>
#include <string>

#include "text_positions.hpp"

namespace hearsay::detail {
namespace {

constexpr std::string_view empty_block = "\x10\n";
constexpr std::string_view frame_starts = "\x11\x12\x13", frame_ends = "\x14\x15\x16";

bool is_of_frame(char byte) { return byte >= frame_starts.front() && byte <= frame_ends.back(); }
bool is_marker(char byte) { return is_of_frame(byte) || empty_block.find(byte) != std::string::npos; }

// Characters of a step that are still in the text, and stand together there.
struct own_piece {
  std::size_t insertion;  // the number of the edit that has inserted them
  replica_id by;
  interval counters;
  std::string_view characters;
};

struct own_marker {
  dot event;
  std::size_t position;
  std::size_t foreign_before;  // the number of characters before it that the step has not inserted
};

// The markers that one edit has inserted. Whatever else lies between two of them was typed later.
struct inserted_markers {
  std::string characters;
  std::vector<own_marker> places;
};

std::map<std::size_t, own_piece> pieces_by_position(const dot_text& in, const run_table<bool>& inserted) {
  std::map<std::size_t, own_piece> all;
  std::size_t insertions = 0;
  inserted.for_each([&](replica_id writer, interval run, bool) {
    in.for_each(writer, run, [&](interval together, const auto&) {
      in.for_each_restored(writer, together, [&](const text_piece& piece, interval counters) {
        all[in.find({piece.first.by, counters.lo})->first] = {insertions, piece.first.by, counters,
                                                              piece.characters(counters)};
      });
      ++insertions;
      return true;
    });
  });
  return all;
}

std::map<std::size_t, inserted_markers> markers_by_insertion(const std::map<std::size_t, own_piece>& pieces) {
  std::map<std::size_t, inserted_markers> all;
  std::size_t own = 0;
  for (const auto& [position, piece] : pieces) {
    std::size_t offset = 0;
    for (const char byte : piece.characters) {
      if (is_marker(byte)) {
        inserted_markers& to = all[piece.insertion];
        to.characters += byte;
        to.places.push_back({{piece.by, piece.counters.lo + offset}, position + offset, position - own});
      }
      if (begins_character(byte)) ++offset;
    }
    own += offset;
  }
  return all;
}

std::vector<own_marker> of_filled_frames(const std::map<std::size_t, inserted_markers>& insertions) {
  std::vector<own_marker> found, of_columns;
  bool fills_column = false;
  for (const auto& [number, each] : insertions) {
    const std::string_view characters = each.characters;
    std::vector<std::string_view> frames = frames_in(characters);
    for (auto at = characters.find(empty_block); at != std::string::npos;
         at = characters.find(empty_block, at + 1))
      frames.push_back(characters.substr(at, empty_block.size()));
    const std::size_t found_before = found.size();
    for (const std::string_view frame : frames) {
      const auto first = each.places.begin() + (frame.data() - characters.data());
      const auto end = first + std::ssize(frame);
      const bool is_filled = first->foreign_before != std::prev(end)->foreign_before;
      // A cell without a row belongs to a new column, whose cells stay or go together.
      if (frame.front() == cell_start) {
        of_columns.insert(of_columns.end(), first, end);
        fills_column = fills_column || is_filled;
      } else if (is_filled) {
        found.insert(found.end(), first, end);
      }
    }
    // The halves of a block that the edit has split cannot join around what stays.
    if (found.size() != found_before && characters.front() == empty_block.back() &&
        characters.back() == empty_block.front())
      found.insert(found.end(), {each.places.front(), each.places.back()});
  }
  if (fills_column) found.insert(found.end(), of_columns.begin(), of_columns.end());
  return found;
}

// The positions of the first and the last character of each outermost table that has one of these markers.
std::vector<interval> tables_with(const std::vector<own_marker>& sorted, std::string_view text) {
  std::vector<interval> all;
  std::size_t position = 0;
  for (const std::string_view table : frames_in(text)) {
    const auto before = static_cast<std::size_t>(table.data() - text.data());
    const std::size_t first = position + length_in(text_unit::characters, text.substr(0, before));
    position = first + length_in(text_unit::characters, table);
    text.remove_prefix(before + table.size());
    const auto next = std::ranges::lower_bound(sorted, first, {}, &own_marker::position);
    if (next != sorted.end() && next->position < position) all.push_back({first, position - 1});
  }
  return all;
}

}  // namespace

std::vector<std::string_view> frames_in(std::string_view text) {
  std::vector<std::string_view> all;
  std::vector<std::size_t> open;
  for (std::size_t at = 0; at != text.size(); ++at) {
    if (!is_of_frame(text[at])) continue;
    const std::size_t level = frame_ends.find(text[at]);
    if (level == std::string::npos) {
      open.push_back(at);
    } else if (open.empty() || text[open.back()] != frame_starts[level]) {
      open.clear();  // concurrent edits have left a marker without its partner
    } else {
      const std::string_view frame = text.substr(open.back(), at + 1 - open.back());
      while (!all.empty() && all.back().data() > frame.data()) all.pop_back();
      all.push_back(frame), open.pop_back();
    }
  }
  return all;
}

void spare_filled_frames(const text& in, run_table<bool>& inserted, std::span<const text_piece> erased,
                         std::vector<mark_change>& marked) {
  // Such a step may have moved a row or a column. The markers that return could then enclose those that stay.
  const auto is_of_table = [](const text_piece& each) { return std::ranges::any_of(each.text, is_of_frame); };
  if (std::ranges::any_of(erased, is_of_table)) return;
  const auto pieces = pieces_by_position(causal_access::store(in), inserted);
  std::vector<own_marker> spared = of_filled_frames(markers_by_insertion(pieces));
  if (spared.empty()) return;
  // A marker can be the copy that an undo has made, so the step has to name the characters of today.
  inserted = {};
  for (const auto& [position, each] : pieces) inserted.insert(each.by, each.counters, true);
  for (const own_marker& each : spared)
    inserted.erase(each.event.by, {each.event.counter, each.event.counter});
  std::ranges::sort(spared, {}, &own_marker::position);
  const std::vector<interval> tables = tables_with(spared, in.str());
  std::erase_if(marked, [&](const mark_change& each) {
    const mark_write& write = (each.made.empty() ? each.gone : each.made).at(0).second;
    const auto position = in.position(write.from);
    if (!position) return false;
    // The merged cells around a new row or column have made room for it.
    if (write.name == "@.rowspan" || write.name == "@.colspan" || write.name == "@.colwidth")
      return std::ranges::any_of(tables,
                                 [&](interval all) { return all.lo <= *position && *position <= all.hi; });
    return !each.made.empty() && std::ranges::binary_search(spared, *position, {}, &own_marker::position);
  });
}

}  // namespace hearsay::detail
