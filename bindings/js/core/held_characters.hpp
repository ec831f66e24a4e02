// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include <hearsay/document/document.hpp>

#include "crdt/document/defaults.hpp"
#include "crdt/document/route.hpp"
#include "crdt/document/text_reversal.hpp"
#include "crdt/text_edits.hpp"

namespace hearsay::js {

/// For valid UTF-8. It is faster than `detail::count_characters`, which checks that.
inline std::size_t characters_in(std::string_view bytes) {
  return static_cast<std::size_t>(std::ranges::count_if(bytes, detail::begins_character));
}

/// The characters at a path, which has to have a text.
inline detail::shown_text characters_at(const document& state, const json_path& path) {
  const detail::path_store& store = detail::causal_access::store(state);
  return {store, detail::route(path).require(store)};
}

/// The dots of the characters that an editor shows while it keeps the changes of others back. They lead its
/// edits to the right places in the text of a document. Positions count characters.
class held_characters {
 public:
  /// Characters of `shown` that the text lacks get no dot.
  held_characters(std::string_view shown, const detail::dot_text& live) {
    const std::string current = live.substr(0, live.size());
    std::size_t done = 0, position = 0;
    const auto keep = [&](std::size_t end) {
      const std::size_t count = characters_in(shown.substr(done, end - done));
      append(dots_, live, position, count), position += count;
    };
    for (const auto& [from, to, inserted] : detail::text_edits(shown, current, shown)) {
      keep(from);
      dots_.resize(dots_.size() + characters_in(shown.substr(from, to - from)));
      position += characters_in(inserted), done = to;
    }
    keep(shown.size());
  }

  /// Like `document::splice`. What others have typed between the removed characters stays.
  void splice(document& state, replica& me, const json_path& path, std::size_t at, std::size_t count,
              std::string_view inserted) {
    std::vector<std::size_t> gone;
    for (const auto live = characters_at(state, path); const dot each : std::span(dots_).subspan(at, count)) {
      if (const auto found = find(*live, each); found && found->second) gone.push_back(found->first);
    }
    for (std::size_t end = gone.size(), first = end; end != 0; end = first) {
      for (--first; first != 0 && gone[first - 1] + 1 == gone[first];) --first;
      state.splice(me, path, gone[first], end - first, {});
    }
    const std::size_t position = place_between(*characters_at(state, path), at, at + count);
    state.splice(me, path, position, 0, inserted);

    std::vector<dot> edited(dots_.begin(), dots_.begin() + static_cast<std::ptrdiff_t>(at));
    append(edited, *characters_at(state, path), position, characters_in(inserted));
    edited.insert(edited.end(), dots_.begin() + static_cast<std::ptrdiff_t>(at + count), dots_.end());
    dots_ = std::move(edited);
  }

  /// The dots as runs. A character without a dot gets one that no text has.
  detail::undoing::character_runs runs() const {
    detail::undoing::character_runs all;
    for (const auto& [by, counter] : dots_) {
      if (counter == 0) {
        all.push_back({by, UINT64_MAX - 1, UINT64_MAX - 1});
      } else if (all.empty() || all.back().by != by || all.back().last + 1 != counter) {
        all.push_back({by, counter, counter});
      } else {
        ++all.back().last;
      }
    }
    return all;
  }

 private:
  // The position of a character, and whether it is still there.
  static std::optional<std::pair<std::size_t, bool>> find(const detail::dot_text& in, dot which) {
    return which.counter == 0 ? std::nullopt : in.find(which);
  }

  // Where an insertion goes that has the dots before `left` on its left, and those from `right` on on its
  // right. It follows its left neighbour. If somebody has removed that one, earlier insertions of this editor
  // can be on either side of the tombstone, so the nearest characters that are still there bound the place.
  std::size_t place_between(const detail::dot_text& in, std::size_t left, std::size_t right) const {
    std::optional<std::size_t> tombstone;
    std::size_t lowest = 0, highest = in.size();
    while (left != 0 && lowest == 0) {
      const auto found = find(in, dots_[--left]);
      if (found && found->second) lowest = found->first + 1;
      if (found && !found->second && !tombstone) tombstone = found->first;
    }
    for (; tombstone && right < dots_.size() && highest == in.size(); ++right) {
      if (const auto found = find(in, dots_[right]); found && found->second) highest = found->first;
    }
    return std::max(lowest, std::min(tombstone.value_or(0), highest));
  }

  static void append(std::vector<dot>& to, const detail::dot_text& of, std::size_t position,
                     std::size_t count) {
    of.for_each_part(position, count, [&](const detail::text_piece& piece, interval counters) {
      for (std::uint64_t each = counters.lo; each <= counters.hi; ++each)
        to.push_back({piece.first.by, each});
    });
  }

  std::vector<dot> dots_;
};

}  // namespace hearsay::js
