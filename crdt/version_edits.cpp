// SPDX-License-Identifier: BSL-1.0
#include "version_edits.hpp"

#include <boost/unordered/unordered_flat_map.hpp>

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <span>
#include <utility>

#include "rich_form.hpp"

namespace hearsay::detail {
namespace {

// Tables, rows and cells within each other, as far as ProseMirror's binding reads them. What lies deeper is
// compared as plain text.
constexpr int most_frame_depth = 96;

using text_pieces = std::vector<std::string_view>;
using piece_span = std::span<const std::string_view>;
using index_pairs = std::vector<std::pair<std::size_t, std::size_t>>;

std::size_t offset_in(std::string_view whole, std::string_view part) {
  return static_cast<std::size_t>(part.data() - whole.data());
}

bool has_letters(std::string_view text) {
  return std::ranges::any_of(text, [](char byte) { return static_cast<unsigned char>(byte) > ' '; });
}

text_pieces lines_of(std::string_view text) {
  text_pieces all;
  for (; !text.empty(); text.remove_prefix(all.back().size()))
    all.push_back(text.substr(0, std::min(text.find('\n'), text.size() - 1) + 1));
  return all;
}

// The longest series of pieces that both texts have exactly once, and in the same order (patience diff).
// The old text can have further copies of a line or a frame. The first one counts, for everybody who
// restores.
index_pairs landmarks(piece_span old, piece_span fresh) {
  constexpr std::size_t none = std::string_view::npos;
  struct occurrences {
    std::size_t in_old = 0, in_fresh = 0, last_fresh = 0;
  };
  boost::unordered_flat_map<std::string_view, occurrences> found;
  for (const std::string_view each : old) ++found[each].in_old;
  for (std::size_t i = 0; i < fresh.size(); ++i) {
    if (const auto known = found.find(fresh[i]); known != found.end())
      ++known->second.in_fresh, known->second.last_fresh = i;
  }
  std::vector<std::size_t> partners(old.size()), previous(old.size());
  std::vector<std::size_t> ends;  // of the best series of each length
  for (std::size_t i = 0; i < old.size(); ++i) {
    occurrences& each = found[old[i]];
    const bool is_word = old[i].size() == 1 || static_cast<unsigned char>(old[i].back()) >= ' ';
    if (std::exchange(each.in_fresh, 0) != 1 || (is_word && each.in_old != 1)) continue;
    partners[i] = each.last_fresh;
    const auto longer =
        std::ranges::partition_point(ends, [&](std::size_t end) { return partners[end] < partners[i]; });
    previous[i] = longer == ends.begin() ? none : *std::prev(longer);
    longer == ends.end() ? ends.push_back(i) : void(*longer = i);
  }
  index_pairs all;
  for (std::size_t i = ends.empty() ? none : ends.back(); i != none; i = previous[i])
    all.emplace_back(i, partners[i]);
  std::ranges::reverse(all);
  return all;
}

// Calls `compare(part of the old text, part of the new one)` for what lies between the landmarks, without the
// equal pieces at its ends.
template <class Compare>
void between_landmarks(std::string_view old, std::string_view fresh, text_pieces (&split)(std::string_view),
                       const Compare& compare) {
  const text_pieces a = split(old), b = split(fresh);
  const auto joined = [](std::string_view whole, const text_pieces& all, std::size_t from, std::size_t to) {
    const auto start = [&](std::size_t i) {
      return i == all.size() ? whole.size() : static_cast<std::size_t>(all[i].data() - whole.data());
    };
    return whole.substr(start(from), start(to) - start(from));
  };
  auto stops = landmarks(a, b);
  stops.emplace_back(a.size(), b.size());
  std::size_t i = 0, j = 0;
  for (const auto& stop : stops) {
    auto [end_a, end_b] = stop;
    while (i < end_a && j < end_b && a[i] == b[j]) ++i, ++j;
    while (i < end_a && j < end_b && a[end_a - 1] == b[end_b - 1]) --end_a, --end_b;
    if (i != end_a || j != end_b) compare(joined(old, a, i, end_a), joined(fresh, b, j, end_b));
    i = stop.first + 1, j = stop.second + 1;
  }
}

// An erasure beside equal characters has several places with the same result, which lie within `room`. This
// chooses the last one that takes whole lines, or else the last one of all. So the choice does not depend on
// what else differs, and two people who both remove a doubled passage erase the same copy.
byte_edit in_usual_place(std::string_view whole, std::string_view room, byte_edit edit) {
  if (!edit.inserted.empty()) return edit;
  const std::size_t first = offset_in(whole, room), end = first + room.size(), size = edit.to - edit.from;
  const auto slides = [&](std::size_t from) { return whole[from] == whole[from + size]; };
  const auto begins_line = [&](std::size_t at) { return at == 0 || whole[at - 1] == '\n'; };
  std::size_t last = edit.from;
  while (last + size != end && slides(last)) ++last;
  while (!begins_character(whole[last])) --last;
  for (std::size_t at = last;; --at) {
    if (begins_line(at) && begins_line(at + size)) return {at, at + size, {}};
    if (at == first || !slides(at - 1)) return {last, last + size, {}};
  }
}

// The frames that share a word which no other frame has.
index_pairs sharing_words(piece_span old, piece_span fresh) {
  const auto words_in = [](piece_span frames) {
    std::pair<text_pieces, std::vector<std::size_t>> all;  // with the index of the frame for each word
    for (std::size_t i = 0; i != frames.size(); ++i) {
      for (const std::string_view each : words_of(frames[i])) {
        if (has_letters(each)) all.first.push_back(each), all.second.push_back(i);
      }
    }
    return all;
  };
  const auto a = words_in(old), b = words_in(fresh);
  index_pairs all;
  for (const auto& [in_old, in_fresh] : landmarks(a.first, b.first)) {
    const std::pair frames(a.second[in_old], b.second[in_fresh]);
    if (all.empty() || (all.back().first < frames.first && all.back().second < frames.second))
      all.push_back(frames);
  }
  return all;
}

index_pairs in_order(piece_span old, piece_span fresh) {
  index_pairs all;
  for (std::size_t i = 0; i != std::min(old.size(), fresh.size()); ++i) all.emplace_back(i, i);
  return all;
}

index_pairs equal_at_ends(piece_span old, piece_span fresh) {
  index_pairs all = in_order(old, fresh);
  auto each = std::ranges::find_if(all, [&](auto at) { return old[at.first] != fresh[at.second]; });
  std::size_t tail = 0;
  while (std::cmp_less(tail, all.end() - each) &&
         old[old.size() - 1 - tail] == fresh[fresh.size() - 1 - tail])
    ++tail;
  all.erase(each, all.end());
  for (; tail != 0; --tail) all.emplace_back(old.size() - tail, fresh.size() - tail);
  return all;
}

// Which table, row or cell has become which. Each rule pairs frames between those of the rules before it.
index_pairs partners_of(piece_span old, piece_span fresh) {
  // The columns of a row have most likely stayed if their number has, whatever has happened to the cells.
  const auto is_cell = [](std::string_view each) { return each.front() == cell_start; };
  if (old.size() == fresh.size() && std::ranges::all_of(old, is_cell) && std::ranges::all_of(fresh, is_cell))
    return in_order(old, fresh);
  index_pairs all;
  for (const auto rule : {landmarks, sharing_words, equal_at_ends, in_order}) {
    index_pairs stops = std::exchange(all, {});
    stops.emplace_back(old.size(), fresh.size());
    std::size_t i = 0, j = 0;
    for (const auto& [end_old, end_fresh] : stops) {
      for (const auto& [a, b] : rule(old.subspan(i, end_old - i), fresh.subspan(j, end_fresh - j)))
        all.emplace_back(i + a, j + b);
      all.emplace_back(end_old, end_fresh);
      i = end_old + 1, j = end_fresh + 1;
    }
    all.pop_back();
  }
  std::erase_if(all, [&](auto each) { return old[each.first].front() != fresh[each.second].front(); });
  return all;
}

// Collects the edits of one text, from its beginning to its end.
struct version_comparison {
  // Compares rows with rows, and cells with cells, so that no edit takes half of each of two rows.
  void compare(std::string_view old, std::string_view fresh, int depth) {
    if (old == fresh) return;
    if (depth == most_frame_depth) return compare_lines(old, fresh);
    const text_pieces a = frames_in(old), b = frames_in(fresh);
    for (const auto& [i, j] : partners_of(a, b)) {
      compare_lines(take_before(old, a[i]), take_before(fresh, b[j]));
      compare(a[i].substr(1, a[i].size() - 2), b[j].substr(1, b[j].size() - 2), depth + 1);
    }
    compare_lines(old, fresh);
  }

  // Returns the text before a frame, and leaves the `rest` behind it.
  static std::string_view take_before(std::string_view& rest, std::string_view frame) {
    const std::string_view taken = rest.substr(0, offset_in(rest, frame));
    rest.remove_prefix(taken.size() + frame.size());
    return taken;
  }

  void compare_lines(std::string_view old, std::string_view fresh) {
    if (old == fresh) return;
    std::vector<byte_edit> found;
    const auto add = [&](std::string_view part, const std::vector<byte_edit>& within) {
      const std::size_t start = offset_in(whole, part);
      for (const byte_edit& each : within)
        found.push_back({start + each.from, start + each.to, each.inserted});
    };
    between_landmarks(old, fresh, lines_of, [&](std::string_view old_lines, std::string_view new_lines) {
      if (const auto shortest = shortest_edits(old_lines, new_lines)) return add(old_lines, *shortest);
      between_landmarks(old_lines, new_lines, words_of,
                        [&](std::string_view a, std::string_view b) { add(a, word_edits(a, b)); });
    });
    std::size_t done = offset_in(whole, old);
    for (auto each = found.begin(); each != found.end(); ++each) {
      const std::size_t end = each + 1 == found.end() ? offset_in(whole, old) + old.size() : each[1].from;
      // A line keeps its own end, not that of an erased line behind it.
      const std::size_t line_end = whole.substr(0, each->to).find('\n', each->from);
      if (line_end != std::string_view::npos && each->to != end && whole[each->to] == '\n') {
        if (each->from != line_end || !each->inserted.empty())
          done = edits.emplace_back(byte_edit{each->from, line_end, each->inserted}).to;
        *each = {line_end + 1, each->to + 1, {}};
      }
      done = edits.emplace_back(in_usual_place(whole, whole.substr(done, end - done), *each)).to;
    }
  }

  std::string_view whole;
  std::vector<byte_edit> edits{};
};

}  // namespace

std::vector<byte_edit> version_edits(std::string_view before, std::string_view after) {
  version_comparison all{before};
  all.compare(before, after, 0);
  return std::move(all.edits);
}

}  // namespace hearsay::detail
