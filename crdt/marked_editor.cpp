// SPDX-License-Identifier: BSL-1.0
#include "marked_editor.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <string>
#include <utility>

#include "rich_form.hpp"
#include "text_positions.hpp"
#include "version_edits.hpp"

namespace hearsay::detail {
namespace {

// Whether the text that replaces the characters from `at` to `end` gets a mark.
bool is_inherited(const marked_span& mark, std::size_t at, std::size_t end) {
  const std::size_t from = mark.position, to = from + mark.count;
  if (mark.grows) return from < at ? at <= to : from == at && at != end;
  return at != end ? from <= at && end <= to : from < at && at < to;
}

// So that a mark which is too long fails before the characters change.
void require_sendable(const common::text& x, const std::vector<marked_span>& spans) {
  const std::string room_for_anchors(64, ' ');
  for (const marked_span& each : spans)
    journal::require_sendable<4>(&x, each.name, each.value, room_for_anchors);
}

}  // namespace

void for_each_difference(const std::vector<marked_span>& actual, const std::vector<marked_span>& wanted,
                         function_ref<void(const marked_span&, bool)> f) {
  using side = std::vector<const marked_span*>;
  std::map<std::string_view, std::array<side, 2>> by_name;
  for (const marked_span& each : actual) by_name[each.name][0].push_back(&each);
  for (const marked_span& each : wanted) by_name[each.name][1].push_back(&each);
  for (auto& [name, sides] : by_name) {
    std::vector<std::size_t> borders;
    for (side& some : sides) {
      std::ranges::sort(some, std::ranges::greater(), &marked_span::position);
      for (const marked_span* each : some)
        borders.insert(borders.end(), {each->position, each->position + each->count});
    }
    std::ranges::sort(borders);
    const auto covering = [](side& left, std::size_t at) -> const marked_span* {
      while (!left.empty() && left.back()->position + left.back()->count <= at) left.pop_back();
      return !left.empty() && left.back()->position <= at ? left.back() : nullptr;
    };
    marked_span open{.name = std::string(name)};  // the difference so far
    const marked_span* source = nullptr;          // of its value
    for (std::size_t i = 1; i < borders.size(); ++i) {
      const std::size_t from = borders[i - 1], to = borders[i];
      const marked_span *const is = covering(sides[0], from), *const should = covering(sides[1], from);
      if (from == to || (is != nullptr && should != nullptr ? is->value == should->value : is == should))
        continue;
      if (open.count == 0 || open.position + open.count != from || source != should) {
        if (open.count != 0) f(open, source != nullptr);
        open.position = from, source = should;
        if (should != nullptr) open.value = should->value, open.grows = should->grows;
      }
      open.count = to - open.position;
    }
    if (open.count != 0) f(open, source != nullptr);
  }
}

mark_index& marked_editor::index(const common::text& x) {
  index_.catch_up(shown(x), held_ != nullptr ? nullptr : &x->marks);
  return index_;
}

std::vector<text_edit> marked_editor::apply(text& copy, const text& delta) {
  return index_.follow(copy, [&] { return copy.apply(delta, index_.unit()); });
}

void marked_editor::replace_characters(common::text& x, replica& by, std::size_t position, std::size_t count,
                                       std::string_view string) {
  const std::size_t from = shown(x).convert(position, index_.unit(), text_unit::characters);
  const std::size_t size =
      count == 0 ? 0 : shown(x).convert(position + count, index_.unit(), text_unit::characters) - from;
  if (size == 0 && string.empty()) return;
  index_.follow(shown(x), [&] {
    x.update(&common::text_fields::text, [&](text& live) {
      text& edited = held_ != nullptr ? *held_ : live;
      const text delta = history_ != nullptr ? history_->replace(edited, by, from, size, string)
                                             : edited.replace(by, from, size, string);
      if (held_ != nullptr) live.merge(delta);
    });
    return std::vector<text_edit>{{position, count, std::string(string)}};
  });
}

void marked_editor::replace(common::text& x, replica& by, std::size_t position, std::size_t count,
                            std::string_view string, const std::vector<marked_span>* named) {
  if (string.empty() || (named == nullptr && x->marks.empty()))
    return replace_characters(x, by, position, count, string);
  std::vector<marked_span> wanted;
  if (named != nullptr) {
    require_sendable(x, wanted = *named);
  } else {
    // Tombstones would decide otherwise: the ends of a mark stay with them, wherever the new text goes.
    wanted = index(x).spans(position == 0 ? 0 : position - 1, position + count + 1);
    std::erase_if(wanted,
                  [&](const marked_span& each) { return !is_inherited(each, position, position + count); });
  }
  replace_characters(x, by, position, count, string);
  const std::size_t length = length_in(index_.unit(), string);
  for (marked_span& each : wanted) each.position = position, each.count = length;
  conform(x, by, position, position + length, wanted);
}

void marked_editor::conform(common::text& x, replica& by, std::size_t from, std::size_t to,
                            const std::vector<marked_span>& wanted) {
  for_each_difference(index(x).spans(from, to), wanted,
                      [&](const marked_span& span, bool adds) { mark(x, by, span, adds); });
}

void marked_editor::mark(common::text& x, replica& by, const marked_span& span, bool adds) {
  mark_index& all = index(x);
  mark_change made;
  x.update(&common::text_fields::marks, [&](marks& to) { all.write(to, by, shown(x), span, adds, made); });
  if (history_ != nullptr) history_->note(std::move(made));
}

void marked_editor::revert(common::text& x, replica& by, bool redo) {
  if (auto& steps = redo ? history_->undone_ : history_->done_;
      !steps.empty() && !steps.back().marks_reverted)
    spare_filled_frames(x->text, steps.back().inserted, steps.back().erased, steps.back().marked);
  const auto step = [&](auto& field) { redo ? history_->redo(field, by) : history_->undo(field, by); };
  x.update(&common::text_fields::marks, step), x.update(&common::text_fields::text, step);
}

void marked_editor::restore(common::text& x, replica& by, const common::text_snapshot& version) {
  require_valid(version);
  require_sendable(x, version.marks);
  const auto in_unit = [&](std::size_t position, text_unit of) {
    return shown(x).convert(position, of, index_.unit());
  };
  index(x);
  const std::string now = shown(x).str();
  const std::vector<byte_edit> edits = version_edits(now, version.value);
  // The last one first, so that the positions stay right.
  for (auto each = edits.rbegin(); each != edits.rend(); ++each) {
    const std::size_t from = in_unit(each->from, text_unit::utf8);
    replace_characters(x, by, from, in_unit(each->to, text_unit::utf8) - from, each->inserted);
  }
  std::vector<marked_span> wanted = version.marks;
  for (marked_span& each : wanted) {
    const std::size_t end = in_unit(each.position + each.count, text_unit::characters);
    each.position = in_unit(each.position, text_unit::characters);
    each.count = end - each.position;
  }
  conform(x, by, 0, in_unit(shown(x).size(), text_unit::characters), wanted);
}

}  // namespace hearsay::detail
