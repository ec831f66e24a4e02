// SPDX-License-Identifier: BSL-1.0
#include "text_view.hpp"

#include <algorithm>
#include <span>
#include <utility>
#include <vector>

#include "crdt/text_edits.hpp"
#include "text_positions.hpp"

namespace hearsay::js {
namespace {

using detail::undoing::character_run;

std::size_t units_in(std::string_view bytes) { return detail::length_in(text_unit::utf16, bytes); }
std::size_t size_of(const character_run& run) { return static_cast<std::size_t>(run.last - run.first + 1); }

// Some characters of one side of a comparison, and whether the other side has them.
struct stretch {
  dot first;
  std::size_t size;
  bool stays;
};

// The last one comes first.
std::vector<stretch> stretches_of(std::span<const character_run> side, std::span<const character_run> other) {
  causal_context theirs;
  for (const character_run& each : other) theirs.insert(each.by, {each.first, each.last});
  std::vector<stretch> all;
  for (const character_run& each : side) {
    theirs.for_each_piece(each.by, {each.first, each.last}, [&](interval piece, bool stays) {
      all.push_back({{each.by, piece.lo}, static_cast<std::size_t>(piece.hi - piece.lo + 1), stays});
    });
  }
  std::ranges::reverse(all);
  return all;
}

// Removes the stretches up to the next one that stays, or all of them. Returns their size.
std::size_t skip(std::vector<stretch>& side, bool all) {
  std::size_t sum = 0;
  for (; !side.empty() && (all || !side.back().stays); side.pop_back()) sum += side.back().size;
  return sum;
}

}  // namespace

std::string_view first_units(std::string_view of, std::size_t count) {
  std::size_t size = 0, units = 0;
  for (; size < of.size() && (units < count || !detail::begins_character(of[size])); ++size)
    units += !detail::begins_character(of[size]) ? 0 : static_cast<unsigned char>(of[size]) >= 0xf0 ? 2 : 1;
  if (units != count) throw std::out_of_range("text: the edit ends after the text, or splits a character");
  return of.substr(0, size);
}

void text_view::follow(std::string current) {
  const std::string_view old = shown_;
  std::size_t done = 0, at = 0;
  for (const auto& [from, to, inserted] : detail::text_edits(old, current, old)) {
    at += units_in(old.substr(done, from - done));
    steps_.push_back({at, units_in(old.substr(from, to - from)), inserted});
    at += units_in(inserted), done = to;
  }
  shown_ = std::move(current);
  runs_.clear();
}

void text_view::follow(const detail::dot_text& current) {
  runs now = detail::undoing::runs_in(current, 0, current.size());
  std::span<const character_run> old_rest = runs_, new_rest = now;
  std::size_t position = 0;
  for (; !old_rest.empty() && !new_rest.empty() && old_rest.front() == new_rest.front();
       old_rest = old_rest.subspan(1), new_rest = new_rest.subspan(1))
    position += size_of(old_rest.front());
  while (!old_rest.empty() && !new_rest.empty() && old_rest.back() == new_rest.back())
    old_rest = old_rest.first(old_rest.size() - 1), new_rest = new_rest.first(new_rest.size() - 1);
  auto old = stretches_of(old_rest, new_rest), fresh = stretches_of(new_rest, old_rest);
  if (old_rest.size() == runs_.size() && std::ranges::none_of(old, &stretch::stays)) {
    follow(current.substr(0, current.size()));
    old.clear(), fresh.clear();
  }
  while (!old.empty() || !fresh.empty()) {
    std::size_t removed = skip(old, false), added = skip(fresh, false);
    // Characters change their order only when an orphan finds its parent.
    if (!old.empty() && old.back().first != fresh.back().first)
      removed += skip(old, true), added += skip(fresh, true);
    if (removed != 0 || added != 0) {
      const std::size_t byte = detail::converted(current, position, text_unit::characters, text_unit::utf8);
      const std::string_view rest = std::string_view(shown_).substr(byte),
                             gone = rest.substr(0, detail::length_of(rest, removed, 0));
      const std::string inserted = current.substr(position, added);
      steps_.push_back({in_units(current, position), units_in(gone), inserted});
      shown_.replace(byte, gone.size(), inserted);
      position += added;
    }
    const std::size_t common = old.empty() ? 0 : std::min(old.back().size, fresh.back().size);
    for (std::vector<stretch>* const side : {&old, &fresh}) {
      if (common == 0) break;
      side->back().first.counter += common;
      if ((side->back().size -= common) == 0) side->pop_back();
    }
    position += common;
  }
  runs_ = std::move(now);
}

void text_view::edit(std::size_t byte, std::size_t at, std::size_t count, std::string_view inserted,
                     runs dots) {
  shown_.replace(byte, first_units(std::string_view(shown_).substr(byte), count).size(), inserted);
  runs_ = std::move(dots);
  steps_.push_back({at, count, inserted});
}

}  // namespace hearsay::js
