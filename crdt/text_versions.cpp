// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <algorithm>
#include <exception>
#include <map>
#include <optional>
#include <stdexcept>
#include <string_view>
#include <utility>

#include <hearsay/common.hpp>

#include "marked_editor.hpp"
#include "text_positions.hpp"
#include "version_edits.hpp"

namespace hearsay {
namespace {

// Hands out a version piece by piece, from its beginning.
class version_reader {
 public:
  explicit version_reader(const common::text_snapshot& of) : rest_(of.value), later_(of.marks) {
    std::ranges::sort(later_, std::ranges::greater());
  }

  std::size_t bytes_left() const noexcept { return rest_.size(); }

  common::text_snapshot take_bytes(std::size_t bytes) {
    common::text_snapshot piece{std::string(rest_.substr(0, bytes))};
    rest_.remove_prefix(bytes);
    const std::size_t from = position_;
    position_ += detail::length_in(text_unit::characters, piece.value);
    for (; !later_.empty() && later_.back().position < position_; later_.pop_back())
      open_.push_back(std::move(later_.back()));
    for (marked_span each : open_) {
      const std::size_t end = std::min(each.position + each.count, position_) - from;
      each.position = std::max(each.position, from) - from;
      each.count = end - each.position;
      if (each.count != 0) piece.marks.push_back(std::move(each));
    }
    std::erase_if(open_, [this](const marked_span& each) { return each.position + each.count <= position_; });
    std::ranges::sort(piece.marks);
    return piece;
  }
  common::text_snapshot take_characters(std::size_t count) {
    constexpr std::uint64_t unknown_size = 0;
    return take_bytes(detail::length_of(rest_, count, unknown_size));
  }

 private:
  std::string_view rest_;
  std::size_t position_ = 0;
  std::vector<marked_span> later_, open_;  // the marks that begin after that position, and before it
};

void add_part(std::vector<common::text_part>& to, common::text_change change, common::text_snapshot content) {
  if (!content.value.empty()) to.push_back({change, std::move(content)});
}

// Compares the marks of equal characters.
void add_kept(std::vector<common::text_part>& to, const common::text_snapshot& before,
              const common::text_snapshot& after) {
  std::vector<std::pair<std::size_t, std::size_t>> differing;
  detail::for_each_difference(before.marks, after.marks, [&](const marked_span& each, bool) {
    differing.emplace_back(each.position, each.position + each.count);
  });
  std::ranges::sort(differing);
  version_reader reader(after);
  std::size_t done = 0;
  for (auto each = differing.begin(); each != differing.end();) {
    auto [from, end] = *each;
    for (; each != differing.end() && each->first <= end; ++each) end = std::max(end, each->second);
    add_part(to, common::text_change::same, reader.take_characters(from - done));
    add_part(to, common::text_change::formatted, reader.take_characters(end - from));
    done = end;
  }
  add_part(to, common::text_change::same, reader.take_bytes(reader.bytes_left()));
}

}  // namespace

void detail::require_valid(const common::text_snapshot& version) {
  const std::optional<std::uint64_t> size = count_characters(version.value);
  if (!size) throw std::invalid_argument("text: the version is not valid UTF-8");
  std::vector<marked_span> all = version.marks;
  std::ranges::sort(all);
  std::map<std::string_view, std::size_t> ends;
  for (const marked_span& each : all) {
    if (each.position > *size || each.count > *size - each.position) {
      throw std::invalid_argument(fmt::format(
          "text: the mark '{}' of {} characters from position {} on ends after its version, which "
          "has {}. Positions count code points",
          each.name, each.count, each.position, *size));
    }
    if (std::exchange(ends[each.name], each.position + each.count) > each.position) {
      throw std::invalid_argument(
          fmt::format("text: two marks '{}' of a version overlap at position {}. Give them different names",
                      each.name, each.position));
    }
  }
}

std::vector<common::text_part> common::difference(const text_snapshot& before, const text_snapshot& after) {
  detail::require_valid(before), detail::require_valid(after);
  std::vector<text_part> parts;
  version_reader old(before), fresh(after);
  const auto keep = [&](std::size_t size) { add_kept(parts, old.take_bytes(size), fresh.take_bytes(size)); };
  std::size_t done = 0;
  for (const detail::byte_edit& each : detail::version_edits(before.value, after.value)) {
    keep(each.from - std::exchange(done, each.to));
    add_part(parts, text_change::removed, old.take_bytes(each.to - each.from));
    add_part(parts, text_change::added, fresh.take_bytes(each.inserted.size()));
  }
  keep(old.bytes_left());
  return parts;
}

common::text common::restore(text& x, replica& by, const text_snapshot& version) {
  // The edits are made in a copy, so that the caller's journal hears of one change, which is whole.
  text copy = x;
  std::optional<text> delta;
  const auto edit = [&](text& state) { detail::marked_editor().restore(state, by, version); };
  if (const std::exception_ptr failure = detail::journal_of<text>(copy, delta, true, {}).run(edit))
    std::rethrow_exception(failure);
  if (!delta) return {};
  x.merge(*delta);
  return std::move(*delta);
}

}  // namespace hearsay
