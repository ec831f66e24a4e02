// SPDX-License-Identifier: BSL-1.0
#include "version_edits.hpp"

#include <boost/unordered/unordered_flat_map.hpp>

#include <algorithm>
#include <cstddef>
#include <functional>
#include <iterator>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "rich_form.hpp"

namespace hearsay::detail {
namespace {

// Tables, rows and cells within each other, as far as ProseMirror's binding reads them. What lies deeper is
// compared as plain text.
constexpr int most_frame_depth = 96;

using text_pieces = std::vector<std::string_view>;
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

// The pieces that both texts have exactly once, in the order of the old one. A line that is doubled in the
// old text counts with its first copy, for everybody who restores.
index_pairs unique_in_both(piece_span old, piece_span fresh) {
  struct occurrences {
    std::size_t in_old = 0, in_fresh = 0, last_fresh = 0;
  };
  boost::unordered_flat_map<std::string_view, occurrences> found;
  for (const std::string_view each : old) ++found[each].in_old;
  for (std::size_t i = 0; i < fresh.size(); ++i) {
    if (const auto known = found.find(fresh[i]); known != found.end())
      ++known->second.in_fresh, known->second.last_fresh = i;
  }
  index_pairs all;
  for (std::size_t i = 0; i < old.size(); ++i) {
    const occurrences& each = found[old[i]];
    const bool is_doubled = old[i].ends_with('\n') && i + 1 != old.size() && old[i + 1] == old[i];
    if (each.in_old == (is_doubled ? 2U : 1U) && each.in_fresh == 1) all.emplace_back(i, each.last_fresh);
  }
  return all;
}

// Of the series of pairs that ascend in both texts, returns the one with the largest sum of weights. The
// pairs have to ascend in the old text, and where they are equal in that, descend in the new one.
index_pairs heaviest_series(const index_pairs& pairs,
                            const std::function<std::size_t(index_pairs::value_type)>& weight_of) {
  constexpr std::size_t none = std::string_view::npos;
  struct series {
    std::size_t weight = 0, last = none;
  };
  std::map<std::size_t, series> best;  // by their ends in the new text; later ones are heavier
  std::vector<std::size_t> previous(pairs.size());
  for (std::size_t i = 0; i != pairs.size(); ++i) {
    auto later = best.lower_bound(pairs[i].second);
    const series before = later == best.begin() ? series() : std::prev(later)->second;
    const series made{before.weight + weight_of(pairs[i]), i};
    previous[i] = before.last;
    while (later != best.end() && later->second.weight <= made.weight) later = best.erase(later);
    best.try_emplace(later, pairs[i].second, made);
  }
  index_pairs all;
  for (std::size_t i = best.empty() ? none : best.rbegin()->second.last; i != none; i = previous[i])
    all.push_back(pairs[i]);
  std::ranges::reverse(all);
  return all;
}

// The longest series of pieces that both texts have exactly once, and in the same order (patience diff).
index_pairs landmarks(piece_span old, piece_span fresh) {
  return heaviest_series(unique_in_both(old, fresh), [](auto) { return std::size_t{1}; });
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

// Returns the text before a frame, and leaves the `rest` behind it.
std::string_view take_before(std::string_view& rest, std::string_view frame) {
  const std::string_view taken = rest.substr(0, offset_in(rest, frame));
  rest.remove_prefix(taken.size() + frame.size());
  return taken;
}

bool is_frame(std::string_view part) { return frames_in(part) == text_pieces{part}; }

// The outermost frames, and the lines between them.
text_pieces parts_of(std::string_view text) {
  text_pieces all;
  for (const std::string_view frame : frames_in(text)) {
    std::ranges::copy(lines_of(take_before(text, frame)), std::back_inserter(all));
    all.push_back(frame);
  }
  std::ranges::copy(lines_of(text), std::back_inserter(all));
  return all;
}

// Without empty lines, which say nothing about their neighbours. Nothing if there are no frames.
text_pieces parts_to_pair(std::string_view text) {
  if (frames_in(text).empty()) return {};
  text_pieces all = parts_of(text);
  std::erase_if(all, [](std::string_view each) { return !has_letters(each) && !is_frame(each); });
  return all;
}

// The words and lines of some parts.
struct pieces_of_parts {
  struct place {
    std::size_t part;
    std::string_view line;
  };

  explicit pieces_of_parts(piece_span parts) {
    for (std::size_t i = 0; i != parts.size(); ++i) {
      for (const std::string_view line : lines_of(parts[i])) {
        std::ranges::copy_if(words_of(line), std::back_inserter(pieces), has_letters);
        if (has_letters(line)) pieces.push_back(line);
        places.resize(pieces.size(), {i, line});
      }
    }
  }

  text_pieces pieces;
  std::vector<place> places;
};

// The parts that share words or lines which no other part has. Each line votes once with its words, however
// many these are, and once as a whole. Numbers have less weight, since a running one passes to the next row.
index_pairs sharing_words(piece_span old, piece_span fresh) {
  const auto is_alphabetic = [](char byte) { return static_cast<unsigned char>(byte) >= 'A'; };
  const pieces_of_parts a(old), b(fresh);
  std::set<std::tuple<const char*, bool, std::size_t>> voted;
  std::map<index_pairs::value_type, std::size_t> votes;
  for (const auto& [in_old, in_fresh] : unique_in_both(a.pieces, b.pieces)) {
    const auto [part, line] = a.places[in_old];
    const std::size_t partner = b.places[in_fresh].part;
    if (voted.emplace(line.data(), a.pieces[in_old].size() == line.size(), partner).second)
      votes[{part, partner}] += std::ranges::any_of(line, is_alphabetic) ? 3U : 1U;
  }
  index_pairs all;
  for (const auto& each : votes) all.push_back(each.first);
  std::ranges::sort(
      all, [](auto x, auto y) { return std::pair(x.first, y.second) < std::pair(y.first, x.second); });
  return heaviest_series(all, [&](auto parts) { return votes.at(parts); });
}

index_pairs equal_parts(piece_span old, piece_span fresh) {
  const auto script = shortest_script(old, fresh);
  if (!script) return landmarks(old, fresh);
  index_pairs all;
  std::size_t i = 0, j = 0;
  for (const piece_edit& each : *script) {
    while (i != each.old) all.emplace_back(i++, j++);
    ++(each.inserts ? j : i);
  }
  while (i != old.size()) all.emplace_back(i++, j++);
  return all;
}

index_pairs frames_in_order(piece_span old, piece_span fresh) {
  index_pairs all;
  for (std::size_t i = 0, j = 0;; all.emplace_back(i++, j++)) {
    while (i != old.size() && !is_frame(old[i])) ++i;
    while (j != fresh.size() && !is_frame(fresh[j])) ++j;
    if (i == old.size() || j == fresh.size()) return all;
  }
}

// The columns of a row have most likely stayed if their number has. Words that have moved in several cells
// speak against that, unless the table has an unchanged row.
bool has_same_columns(piece_span old, piece_span fresh, bool beside_equal) {
  const auto is_cell = [](std::string_view each) { return each.front() == cell_start; };
  const auto has_moved = [](auto cells) { return cells.first != cells.second; };
  return old.size() == fresh.size() && std::ranges::all_of(old, is_cell) &&
         std::ranges::all_of(fresh, is_cell) &&
         (beside_equal || std::ranges::count_if(sharing_words(old, fresh), has_moved) < 2);
}

// Which table, row or cell has become which. Each rule pairs parts between those of the rules before it.
// Lines take part, or all the text between two tables that have nothing in common could be written anew.
index_pairs partners_of(piece_span old, piece_span fresh, bool beside_equal) {
  if (old.empty() || fresh.empty() || has_same_columns(old, fresh, beside_equal))
    return frames_in_order(old, fresh);
  index_pairs all;
  for (const auto rule : {sharing_words, equal_parts, frames_in_order}) {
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
  std::erase_if(all, [&](auto each) {
    const std::string_view a = old[each.first], b = fresh[each.second];
    return a.front() != b.front() || !is_frame(a) || !is_frame(b);
  });
  return all;
}

// Collects the edits of one text, from its beginning to its end.
struct version_comparison {
  // Compares rows with rows, and cells with cells, so that no edit takes half of each of two rows.
  void compare(std::string_view old, std::string_view fresh, int depth, bool beside_equal) {
    if (old == fresh) return;
    if (depth == most_frame_depth) return compare_lines(old, fresh);
    const text_pieces a = parts_to_pair(old), b = parts_to_pair(fresh);
    const index_pairs partners = partners_of(a, b, beside_equal);
    const bool any_equal = std::ranges::any_of(
        partners, [&](auto each) { return a[each.first] == b[each.second] && has_letters(a[each.first]); });
    for (const auto& [i, j] : partners) {
      compare_lines(take_before(old, a[i]), take_before(fresh, b[j]));
      compare(a[i].substr(1, a[i].size() - 2), b[j].substr(1, b[j].size() - 2), depth + 1, any_equal);
    }
    compare_lines(old, fresh);
  }

  void compare_lines(std::string_view old, std::string_view fresh) {
    if (old == fresh) return;
    std::vector<byte_edit> found;
    const auto add = [&](std::string_view part, const std::vector<byte_edit>& within) {
      const std::size_t start = offset_in(whole, part);
      for (const byte_edit& each : within)
        found.push_back({start + each.from, start + each.to, each.inserted});
    };
    between_landmarks(old, fresh, parts_of, [&](std::string_view old_lines, std::string_view new_lines) {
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
  all.compare(before, after, 0, false);
  return std::move(all.edits);
}

}  // namespace hearsay::detail
